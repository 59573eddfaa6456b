/// What Package.swift says must be what is there.
let packageRules: [Rule] = [
    Rule(
        "Package.swift has one module for each module directory and no other",
        good: [
            packageTree(
                "module(.store, \"Raft\", .pure),\nmodule(\n    .store, \"RaftTests\", .tests)",
                ["Sources/Store/Raft/A.swift", "Tests/Store/RaftTests/A.swift"])
        ],
        bad: [
            packageTree("module(.store, \"Raft\", .pure)", []),
            packageTree("", ["Sources/Store/Raft/A.swift"]),
            packageTree("", ["Tests/Store/RaftTests/A.swift"]),
        ],
        check: mismatchedTargets),
    Rule(
        "no file names a path of the machine it was written on",
        good: [Tree(["docs/A.md": "network/work/a"])],
        bad: [Tree(["docs/A.md": "see /wo" + "rk/a"]), Tree(["Makefile": "cd /ro" + "ot/a"])],
        check: { tree in
            let place = #/(^|[\s"'`(=:])\/(work|root)\//#
            return tree.texts.keys.sorted().flatMap { path in
                numberedLines(tree.texts[path] ?? "").filter { $0.1.contains(place) }.map {
                    Violation(path: path, line: $0.0, message: "names a path of one machine")
                }
            }
        }),
]

private func packageTree(_ targets: String, _ paths: [String]) -> Tree {
    Tree(["Package.swift": targets], otherPaths: paths)
}

private func mismatchedTargets(in tree: Tree) -> [Violation] {
    let declared = Set(tree.manifest.modules.values.map { $0.directory.lowercased() })
    let present = ["Sources", "Tests"].flatMap { top in
        tree.names(in: top).flatMap { subject in
            tree.names(in: "\(top)/\(subject)").map { "\(top)/\(subject)/\($0)" }
        }
    }
    // Scenarios, benchmarks and packaging are directories of scripts.
    let compiled = present.filter { directory in
        tree.paths.contains { path in
            [".swift", ".h"].contains(where: path.hasSuffix) && path.hasPrefix(directory + "/")
        }
    }
    return declared.subtracting(present.map { $0.lowercased() }).sorted().map {
        Violation(path: $0, line: 0, message: "is a module of Package.swift, but no directory")
    }
        + compiled.filter { !declared.contains($0.lowercased()) }.map {
            Violation(path: $0, line: 0, message: "is a directory, but no module of Package.swift")
        }
}

private let topLevel: Set = [
    ".ci", ".gitignore", ".make", ".swift-format", "Makefile", "Package.swift", "README.md",
    "Sources", "Tests", "docs", "manifests",
]

private let extensions: Set = [
    "c", "conf", "cpp", "css", "csv", "gz", "h", "html", "js", "json", "md", "mk", "modulemap",
    "png", "py", "service", "sh", "socket", "svg", "swift", "toml", "txt", "xz", "yaml",
]

private let bytesMax = 1 << 20

/// Rules that keep stray files, such as a profile or a build's output, out of the repository.
let fileRules: [Rule] = [
    Rule(
        "the top level has only the known entries", good: [Tree(["docs/a.md": ""])],
        bad: [Tree(["notes.md": ""]), Tree(["tmp/a.md": "", "tmp/b.md": ""])]
    ) { tree in
        Set(tree.sizes.keys.map { String($0.prefix { $0 != "/" }) }).subtracting(topLevel).map {
            Violation(path: $0, line: 0, message: "does not belong at the top level")
        }
    },
    Rule(
        "a file has a known extension, or none",
        good: [Tree([".ci/run": "", ".gitignore": "", "Tests/a.b/c.tar.xz": ""])],
        bad: [Tree(["Tests/default.profraw": ""])]
    ) { tree in
        tree.sizes.keys.filter { path in
            let ending = path.split(separator: "/").last?.split(separator: ".").dropFirst().last
            return ending.map { !extensions.contains(String($0)) } ?? false
        }.map { Violation(path: $0, line: 0, message: "has an unknown extension") }
    },
    Rule(
        "no file is large", good: [Tree(["docs/a.md": String(repeating: "a", count: bytesMax)])],
        bad: [Tree(["docs/a.md": String(repeating: "a", count: bytesMax + 1)])]
    ) { tree in
        tree.sizes.filter { $0.value > bytesMax }.map {
            Violation(path: $0.key, line: 0, message: "is larger than \(bytesMax >> 10) KiB")
        }
    },
]

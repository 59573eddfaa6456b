/// Who may import whom, as Package.swift says.
let importRules: [Rule] = [
    importRule(
        "a module imports only its own subject and those that Package.swift allows",
        good: [("Raft", "import Primitives"), ("Raft", "// import Kinds"), ("Kinds", "import Raft")],
        bad: [("Raft", "package import Kinds"), ("Primitives", "import struct Raft.Entry")]
    ) { module, name, manifest in
        guard !module.isTest, let imported = manifest.modules[name] else { return true }
        return imported.subject == module.subject
            || manifest.importable[module.subject, default: []].contains(imported.subject)
    },
    importRule(
        "a pure module imports only pure and vocabulary modules",
        good: [("Raft", "import Primitives"), ("Storage", "import Raft")],
        bad: [("Raft", "import Storage")]
    ) { module, name, manifest in
        guard module.kind == "pure", let imported = manifest.modules[name] else { return true }
        return ["pure", "vocabulary"].contains(imported.kind)
    },
    importRule(
        "a module depends on what it imports",
        good: [("Raft", "import Primitives"), ("Storage", "import Glibc")],
        bad: [("Storage", "import NIOCore"), ("Storage", "import Raft")]
    ) { module, name, manifest in
        manifest.reachable(from: module).contains(name) || toolchainModules.contains(name)
            // For its experimental executors, which nothing that ships may use.
            || (name == "_Concurrency" && module.name == "ClusterSimulator")
            || (module.isTest && ["TestSupport", "TestThreads", "Testing"].contains(name))
    },
    // docs/internals/decisions/0014-foundation-essentials.md
    importRule(
        "only tools and tests import all of Foundation",
        good: [("Storage", "import FoundationEssentials")], bad: [("Storage", "import Foundation")]
    ) { module, name, _ in
        name != "Foundation" || module.isTest || module.subject == "tools"
    },
    Rule(
        "a module imports what it declares",
        good: [example("Raft", "import Primitives")], bad: [example("Raft", "")]
    ) { tree in
        Dictionary(grouping: tree.swiftFiles) { $0.module ?? "" }.flatMap { name, files in
            let imported = files.flatMap { $0.imports.map(\.module) }
            let unused = tree.manifest.modules[name]?.dependencies.subtracting(imported) ?? []
            return unused.map {
                Violation(path: "Package.swift", line: 0, message: "\(name) never imports \($0)")
            }
        }
    },
    // docs/internals/decisions/0018-models-above-the-core.md
    Rule(
        "no subject below Models names a model",
        good: ["let a: PodModel.Pod // Model", "let a = \"keelson.dev\""],
        bad: ["let a = ModelVolume()", "f(.servingRuntime)", "let a = \"models.keelson.dev/x\""],
        inFile: { file in
            let above = ["Models", "Cluster/ClusterHost", "Cluster/ProblemPlanning", "CLI", "Tools"]
            let isAbove = above.contains {
                file.path.hasPrefix("Sources/\($0)/")
            }
            guard file.path.hasPrefix("Sources/"), !isAbove,
                !file.path.hasSuffix("/ReleasedNames.swift")
            else { return [] }
            let prefixes = ["Model", "modelDeployment", "ServingRuntime", "servingRuntime"]
            let names = file.tokens.filter { prefixes.contains(where: $0.text.hasPrefix) }
            return names.map { Finding($0.line, "\($0.text) belongs in Sources/Models") }
                + file.literals.indices.filter { file.literals[$0].contains("models.keelson.dev") }
                .map { Finding($0 + 1, "this name belongs in Sources/Models") }
        }),
]

private let toolchainModules: Set = [
    "Dispatch", "Foundation", "FoundationEssentials", "Glibc", "Swift", "Synchronization",
]

private func importRule(
    _ name: String, good: [(String, String)], bad: [(String, String)],
    allows: @escaping @Sendable (Manifest.Module, String, Manifest) -> Bool
) -> Rule {
    Rule(name, good: good.map(example), bad: bad.map(example)) { tree in
        tree.swiftFiles.flatMap { file -> [Violation] in
            guard let module = tree.manifest.module(of: file) else { return [] }
            return file.imports.filter { !allows(module, $0.module, tree.manifest) }.map {
                Violation(
                    path: file.path, line: $0.line, message: "\(module.name) imports \($0.module)")
            }
        }
    }
}

private func example(_ module: String, _ text: String) -> Tree {
    Tree([
        "Sources/Subject/\(module)/A.swift": text,
        "Package.swift": """
        case .store: [.base]
        case .api: [.base, .store]
        module(.base, "Primitives", .vocabulary),
        module(.store, "Raft", .pure, "Primitives"),
        module(.store, "Storage", .library),
        module(.api, "Kinds", .pure),
        """,
    ])
}

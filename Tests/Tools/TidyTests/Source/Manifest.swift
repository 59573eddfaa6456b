/// The two tables of Package.swift: the modules, and which subjects may import which.
struct Manifest: Sendable {
    struct Module: Sendable {
        var subject: String
        var name: String
        var kind: String
        var dependencies: Set<String>

        var isTest: Bool {
            ["tests", "endToEndTests", "testSupport", "testC"]
                .contains(kind)
        }
        /// The subject is in lower case.
        var directory: String { "\(isTest ? "Tests" : "Sources")/\(subject)/\(name)" }
    }

    var modules: [String: Module] = [:]
    var importable: [String: Set<String>] = [:]

    init(_ text: String) {
        let row = #/module\(\s*\.(\w+),\s*"(\w+)",\s*\.(\w+)(?:,\s*"+([\w\s]*)")?/#
        for match in text.matches(of: row) {
            let dependencies = (match.4 ?? "").split(whereSeparator: \.isWhitespace)
            modules[String(match.2)] = Module(
                subject: String(match.1), name: String(match.2), kind: String(match.3),
                dependencies: Set(dependencies.map(String.init)))
        }
        for match in text.matches(of: #/case \.(\w+): \[([.\w, ]*)\]/#) {
            importable[String(match.1)] = Set(match.2.split { !$0.isLetter }.map(String.init))
        }
    }

    /// A module's dependencies, and theirs.
    func reachable(from module: Module) -> Set<String> {
        var found: Set<String> = []
        var pending = Array(module.dependencies)
        while let name = pending.popLast() {
            if found.insert(name).inserted { pending += modules[name]?.dependencies ?? [] }
        }
        return found
    }

    func module(of file: SourceFile) -> Module? { file.module.flatMap { modules[$0] } }
}

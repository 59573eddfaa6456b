/// What the compiler cannot prove and what it would not forbid.
let safetyRules: [Rule] = [
    Rule(
        "unsafe code is in listed files, each with a `SAFETY:` comment",
        good: [
            Tree([unsafeFiles[0]: "// SAFETY: one thread.\nfinal class A: @unchecked Sendable {}"]),
            Tree(["Sources/A/B/C.swift": "let a = \"unsafe\" // unsafe"]),
            Tree(["Sources/A/B/Generated/C.swift": "final class A: @unchecked Sendable {}"]),
            Tree(["Tests/A/B.swift": "// SAFETY: one thread.\nclass A: @unchecked Sendable {}"]),
        ],
        bad: [
            Tree([unsafeFiles[0]: "final class A: @unchecked Sendable {}"]),
            Tree(["Sources/A/B/C.swift": "// SAFETY: none.\nlet a = unsafe f()"]),
            Tree(["Sources/A/B/C.swift": "// SAFETY: none.\nnonisolated(unsafe) let a = 1"]),
            Tree(["Tests/A/B.swift": "class A: @unchecked Sendable {}"]),
            Tree([unsafeFiles[0]: "// SAFETY: long gone.\nlet a = 1"]),
        ],
        check: unsafeViolations),
    Rule(
        "paths are checked for `..` by BytePath, not by Characters",
        good: ["let a = BytePath(b).hasDotDot", "let a = b.split(separator: \"/\")"],
        bad: ["let a = b.split(separator: \"/\").contains(\"..\")"],
        inFile: { file in
            guard !file.isTest, !file.path.hasSuffix("/BytePath.swift") else { return [] }
            return file.lines.indices.filter { file.lines[$0].contains(".contains(\"..\")") }
                .map { Finding($0 + 1, "use BytePath.hasDotDot or BytePath.isLocal") }
        }),
    Rule(
        "the product reads the time of day through HostClock",
        good: ["let a = HostClock.now()", "let a = Date(timeIntervalSince1970: 1)"],
        bad: ["let a = Date()", "let a = Date.now", "clock_gettime(a, &b)"],
        inFile: { file in
            guard !file.isTest, !file.path.hasPrefix("Sources/Tools/"),
                !file.path.hasSuffix("/HostClock.swift")
            else { return [] }
            return file.tokens.indices.filter {
                file.text($0) == "clock_gettime"
                    || file.text($0) == "Date" && ["()", ".now"].contains(file.text($0 + 1) + file.text($0 + 2))
            }.map { Finding(file.tokens[$0].line, "use HostClock") }
        }),
    Rule(
        "tasks are structured: no bare `Task { }`",
        good: ["try Task.checkCancellation()", "struct Task2 {}", "// Task { }"],
        bad: [
            "Task { f() }", "Task(priority: .low) { f() }", "Task.detached { f() }",
            "let a = Task<Void, Never> { f() }",
        ],
        inFile: { file in
            // A simulated process is a root of tasks, as a real one is.
            if file.path.hasSuffix("/ClusterSimulator/Environment/Scheduler.swift") { return [] }
            // So is a thread that blocks until its task has ended.
            if file.path.hasSuffix("/ClusterAccess/CallerThread.swift") { return [] }
            return file.tokens.indices.compactMap { index in
                guard file.text(index) == "Task", startsTask(file, index + 1) else { return nil }
                return Finding(file.tokens[index].line, "a bare task")
            }
        }),
]

/// The lines of unsafe code.
private func unsafeLines(in file: SourceFile) -> [Int] {
    file.tokens.indices.filter { index in
        file.text(index) == "unsafe" || file.text(index) == "@unsafe"
            || (file.text(index) == "@unchecked" && file.text(index + 1) == "Sendable")
    }.map { file.tokens[$0].line }
}

/// Tests need the comment, but no place on the list: nothing ships with them.
private func unsafeViolations(in tree: Tree) -> [Violation] {
    tree.swiftFiles.filter { !$0.isGenerated }.compactMap { file in
        let lines = unsafeLines(in: file)
        let isListed = unsafeFiles.contains(file.path)
        let isExplained = file.comments.contains { $0?.contains("SAFETY:") == true }
        guard let first = lines.first else {
            guard isListed else { return nil }
            return Violation(
                path: file.path, line: 0, message: "listed in UnsafeFiles.swift for nothing")
        }
        if !isListed && !file.isTest {
            return Violation(
                path: file.path, line: first, message: "unsafe code; not in UnsafeFiles.swift")
        }
        guard isExplained else {
            return Violation(
                path: file.path, line: first, message: "unsafe code without a `SAFETY:` comment")
        }
        return nil
    }
}

/// Whether what follows the word `Task` makes one.
private func startsTask(_ file: SourceFile, _ index: Int) -> Bool {
    switch file.text(index) {
    case "{": return true
    case "(": return file.text(file.closing(index) + 1) == "{"
    case ".": return ["detached", "immediate"].contains(file.text(index + 1))
    case "<":
        let end = (index..<file.tokens.count).first { file.text($0) == ">" }
        return end.map { startsTask(file, $0 + 1) } ?? false
    default: return false
    }
}

private let testPath = "Tests/Store/ExampleTests/ExampleTests.swift"

/// No test passes without having run.
let testRules: [Rule] = [
    Rule(
        "no test is switched off", path: testPath,
        good: ["@Test func a() {}", "// .disabled(because)", "let a = disabled(1)"],
        bad: [
            "@Test(.disabled(\"flaky\")) func a() {}", "withKnownIssue { a() }",
            "@Test(.disabled()) func a() {}",
        ],
        inFile: { file in
            guard file.isTest else { return [] }
            return file.tokens.indices.filter { index in
                file.text(index) == "withKnownIssue"
                    || (file.text(index) == "disabled" && file.text(index - 1) == ".")
            }.map { Finding(file.tokens[$0].line, "a test is switched off") }
        }),
    Rule(
        "a test that can be skipped gives the reason", path: testPath,
        good: ["@Test(.enabled(if: f(a, b), \"needs root\")) func a() {}"],
        bad: ["@Test(.enabled(if: f(\"a\")), .timeLimit(b)) func a() {}"],
        inFile: { file in
            guard file.isTest else { return [] }
            return file.tokens.indices.filter { index in
                file.text(index) == "enabled" && file.text(index + 2) == "if"
                    && file.text(file.closing(index + 1) - 1) != "\""
            }.map { Finding(file.tokens[$0].line, "a skip without a reason") }
        }),
    Rule(
        "every scenario has a row in the table of suites",
        good: [
            scenarioExample(tablePath, "1  ?  root  keelson  Node/pods process"),
            scenarioExample(tablePath, "1  ?  root  keelson  run bash Tests/Scenarios/Node/pods.sh"),
            Tree(["Tests/Scenarios/Node/helpers.sh": "passed() { :; }\n"]),
            Tree(["Tests/Scenarios/Upgrades/record-server.sh": "must true\npassed\n"]),
        ],
        bad: [
            scenarioExample(tablePath, "1  ?  root  keelson  Node/pods-again"),
            scenarioExample("docs/a.md", "bash Tests/Scenarios/Node/pods.sh"),
        ],
        check: { scenariosThatNeverRun(in: $0) }),
]

private let scenarios = "Tests/Scenarios/"
private let tablePath = "Tests/suites.txt"

private func scenarioExample(_ path: String, _ text: String) -> Tree {
    Tree(["Tests/Scenarios/Node/pods.sh": "must true\npassed\n", path: text])
}

/// A scenario has the line `passed`, and a script that others source has not. The scripts
/// `Upgrades/record-*.sh` are no tests: they write the fixtures of a release, once.
private func scenariosThatNeverRun(in tree: Tree) -> [Violation] {
    let words = Set((tree.texts[tablePath] ?? "").split(whereSeparator: \.isWhitespace).map(String.init))
    var violations: [Violation] = []
    for (path, text) in tree.texts where path.hasPrefix(scenarios) && path.hasSuffix(".sh") {
        let name = String(path.dropFirst(scenarios.count).dropLast(".sh".count))
        guard text.contains("\npassed\n"),
            !name.hasPrefix("Upgrades/record-"),
            !words.contains(name), !words.contains(path)
        else { continue }
        violations.append(Violation(path: path, line: 0, message: "is never run"))
    }
    return violations
}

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
]

import CustomResources
import Foundation
import ResourceModel
import Testing

@Suite struct CustomSchemaTests {
    private static func schema(_ spec: JSON) -> CustomSchema {
        CustomSchema(["type": "object", "properties": ["spec": spec]])
    }

    private static func sorted(_ errors: [FieldError]) -> JSON {
        .array(Set(errors.map(\.text)).sorted().map(JSON.string))
    }

    /// Recorded/record.py says how the file is made.
    @Test func `errors are those of kube-apiserver`() throws {
        let file = URL(filePath: #filePath).deletingLastPathComponent()
            .appending(path: "Recorded/schemas.json")
        let cases = try #require(JSON(parsing: Array(Data(contentsOf: file))).arrayValue)
        #expect(cases.count > 40)
        for test in cases {
            let schema = Self.schema(try #require(test["schema"]))
            let problems = schema.problems(at: "spec.validation.openAPIV3Schema")
            if test["schemaErrors"].arrayValue?.first.stringValue?.contains("Internal error")
                == true
            {
                #expect(problems.count == 1)
                continue
            }
            #expect(Self.sorted(problems).encodedText == test["schemaErrors"]?.encodedText)
            for (value, wanted) in zip(
                test["values"].arrayValue ?? [], test["errors"].arrayValue ?? [])
            {
                let found = schema.validate(["spec": value], old: test["old"].map { ["spec": $0] })
                #expect(Self.sorted(found.errors).encodedText == wanted.encodedText)
            }
        }
    }

    @Test func `a rule that an unchanged value breaks is a warning`() {
        let schema = Self.schema([
            "type": "integer", "x-kubernetes-validations": [["rule": "self > 0"]],
        ])
        let found = schema.validate(["spec": 0, "a": 1], old: ["spec": 0])
        #expect(found.errors.isEmpty)
        #expect(found.warnings == [#"spec: Invalid value: "integer": failed rule: self > 0"#])
    }

    @Test func `an expensive rule ends the validation`() {
        let rules: JSON = [["rule": "self.all(a, self.all(b, a == b))"], ["rule": "false"]]
        let schema = Self.schema(
            ["type": "array", "items": ["type": "integer"], "x-kubernetes-validations": rules])
        let errors = schema.validate(["spec": .array(Array(repeating: 1, count: 1_000))], old: nil)
            .errors
        #expect(errors.count == 1)
        #expect(errors.first?.message.contains("call cost exceeds limit") == true)
    }

    @Test func `selectable fields are scalars of the schema`() {
        let schema = Self.schema(["type": "object", "properties": ["a": ["type": "string"]]])
        let paths: [JSON] = [".spec.a", ".spec.a", ".spec", ".spec.b", ".metadata.name"]
        let errors = schema.problems(selectableFields: paths.map { ["jsonPath": $0] }, at: "f")
        #expect(errors.map(\.path) == (1...4).map { "f[\($0)].jsonPath" })
    }

    @Test(
        arguments: [
            (".a[*].n", [1, 2, 3]), (".a[-1].n", [3]), (".a[1:].n", [2, 3]),
            (".a[0:3:2].n", [1, 3]),
            (".a[0,2].n", [1, 3]), ("..n", [1, 2, 3]), (".a[?(@.n >= 2)].n", [2, 3]),
            (".a[?(@.s.t=='x]')].n", [1]), (".a[?(@.s)].n", [1]), (".a[?(@.b == true)].n", [2]),
            (".a[?(@.n != 2)].n", [1, 3]), (#".k\.l"#, [0]), (".['k.l']", [0]), (".a[9]", []),
        ] as [(String, [JSON])])
    func `paths of printer columns`(_ path: String, _ wanted: [JSON]) {
        let object: JSON = [
            "k.l": 0, "a": [["n": 1, "s": ["t": "x]"]], ["n": 2, "b": true], ["n": 3]],
        ]
        #expect(JSONPath(path)?.values(in: object) == wanted)
    }

    @Test(arguments: ["", "a", ".a[", ".a[x]", ".a[::0]", ".a[?(@.n =! 1)]"])
    func `malformed paths are refused`(_ path: String) {
        #expect(JSONPath(path) == nil)
    }
}

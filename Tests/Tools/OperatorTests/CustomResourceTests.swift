import Foundation
import KeelsonOperator
import Testing

private enum Policy: CustomResource {
    static let group = "example.org"
    static let version = "v1"
    static let constraints: [String: JSON] = ["spec.rules.port": ["default": 80]]
    static var columns: KeyValuePairs<String, String> { ["Mode": "spec.mode"] }
    static let preservesUnknownFields = false

    enum Mode: String, Codable, CaseIterable { case allow, deny }

    struct Rule: Codable {
        var name: String
        var port: UInt16
        var nested: [Rule]?
    }

    struct Spec: Codable {
        var mode: Mode
        var rules: [Rule]
        var weights: [String: Double]?
        var until: Date?
        var extra: JSON?
    }

    struct Status: ConditionedStatus { var conditions: [Condition] = [] }
}

private enum Opaque: CustomResource {
    static let group = "example.org"
    static let version = "v1"

    enum Mode: String, Codable { case allow }
    struct Spec: Codable { var mode: Mode }
}

@Suite struct CustomResourceTests {
    @Test func `the schema follows from the type`() throws {
        let definition = try Policy.definition()
        #expect(definition["metadata"]["name"] == "policies.example.org")
        let version = definition["spec"]["versions"][0]
        let properties = version["schema"]["openAPIV3Schema"]["properties"]
        let expected = try JSON(
            parsing: """
                {"type": "object", "required": ["mode", "rules"], "properties": {
                  "mode": {"type": "string", "enum": ["allow", "deny"]},
                  "rules": {"type": "array", "items": {
                    "type": "object", "required": ["name"], "properties": {
                      "name": {"type": "string"},
                      "port": {"type": "integer", "minimum": 0, "maximum": 65535, "default": 80},
                      "nested": {"x-kubernetes-preserve-unknown-fields": true}}}},
                  "weights": {"type": "object", "additionalProperties": {"type": "number"}},
                  "until": {"type": "string", "format": "date-time"},
                  "extra": {"x-kubernetes-preserve-unknown-fields": true}}}
                """)
        #expect(properties["spec"] == expected)
        #expect(properties["status"]["properties"]["conditions"]["x-kubernetes-list-type"] == "map")
        #expect(version["additionalPrinterColumns"][0]["jsonPath"] == ".spec.mode")
    }

    @Test func `a field without a derivable schema is named`() {
        let error = #expect(throws: OperatorError.self) { try Opaque.definition() }
        #expect(error?.description.contains("spec.mode (Mode): make an enum CaseIterable") == true)
    }

    @Test func `unknown fields survive at every depth, and follow their items`() throws {
        let rules: JSON = [["name": "a", "port": 1, "x": 1], ["name": "b", "port": 2, "x": 2]]
        var policy = try Object<Policy>(
            Resource([
                "spec": ["mode": "allow", "rules": rules, "x": 0, "extra": ["a": [1, 2.5, true]]],
                "status": ["x": 3],
            ]))
        #expect(policy.spec.extra == ["a": [1, 2.5, true]])
        policy.spec.rules.removeFirst()
        policy.spec.rules[0].port = 9
        policy.spec.extra = nil
        policy.spec.until = Date(timeIntervalSince1970: 0)
        let expected: JSON = [
            "mode": "allow", "rules": [["name": "b", "port": 9, "x": 2]], "x": 0,
            "until": "1970-01-01T00:00:00Z",
        ]
        #expect(try policy.encoded() == ["spec": expected, "status": ["x": 3, "conditions": []]])
    }

    @Test func `a transition time changes only with the status`() throws {
        var json: JSON = ["spec": ["mode": "deny", "rules": []]]
        let times = try [false, false, true].enumerated().map { second, holds in
            var policy = try Object<Policy>(Resource(json), now: WallTime(seconds: Int64(second)))
            policy.setCondition("Ready", holds, reason: "R\(second)")
            json = try policy.encoded()
            return WallTime(json["status"]["conditions"][0]["lastTransitionTime"])?.seconds
        }
        #expect(times == [0, 0, 2])
    }
}

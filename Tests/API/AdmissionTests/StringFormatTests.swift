import Admission
import ResourceModel
import Testing

/// Formats of texts in the schemas of custom resources.
@Suite struct StringFormatTests {
    private static let uuid = "0e0f9a0c-1d1e-4a2b-9c3d-4e5f60718293"

    private static let formats: [(String, [String], [String])] = [
        (
            "date-time", ["2026-11-25T03:00:00Z", "2026-11-25t03:00:00.5+01:00"],
            ["", "2026-11-25", "2026-11-25T25:00:00Z", "now"]
        ),
        ("date", ["2026-11-25"], ["2026-02-30", "2026-11-25T03:00:00Z", "25.11.2026"]),
        ("uuid", [uuid, "0E0F9A0C1D1E4A2B9C3D4E5F60718293"], ["", "0e0f9a0c", uuid + "0"]),
        ("uuid4", [uuid], ["0e0f9a0c-1d1e-1a2b-9c3d-4e5f60718293"]),
        ("ipv4", ["10.0.0.1", "010.000.0.01"], ["10.0.0", "10..0.1", "10.0.0.0256", "::1"]),
        ("ipv6", ["::1", "2001:db8::ffff"], ["10.0.0.1", ":::"]),
        (
            "cidr", ["10.0.0.0/8", "010.0.0.0/08", "2001:db8::/128"],
            ["10.0.0.0", "10.0.0.0/33", "x/8", "::/+1"]
        ),
        ("byte", ["aGk="], ["a", "*"]),
        ("email", ["a@example.com", "A <a@example.com>"], ["a", "a@", "@example.com"]),
        ("uri", ["https://example.com", "mailto:a", "/a"], ["", "a/b", "1:a", ":a"]),
        (
            "duration", ["1h30m", "-1.5s", "0", "22 ns", "3 days", "7\u{B5}s", "PT5M", "5m, 3s"],
            ["", "5", "s", "5 apples", "PT"]
        ),
        ("password", ["", "x"], []), ("something", ["", "x"], []),
    ]

    @Test(arguments: formats)
    func `a text has the format that its schema names`(
        _ format: String, _ right: [String], _ wrong: [String]
    ) {
        var text = StringRules()
        text.format = format
        let schema = ObjectSchema("", "", [Field(0, "a", .string(text), "")])
        let kind = GroupVersionKind(group: "example.com", version: "v1", kind: "Widget")
        let rules = KindRules(kind, schema, .custom)
        for value in right {
            #expect(rules.validate(["a": .string(value)]).isEmpty, "\(value)")
        }
        for value in wrong {
            let errors = rules.validate(["a": .string(value)])
            #expect(errors.map(\.path) == ["a"], "\(value)")
            #expect(errors.text.contains("a in body must be of type \(format): "))
        }
    }
}

import PodModel
import ResourceModel
import Testing

@Suite struct EnvironmentFileTests {
    private func value(in text: String?, isOptional: Bool = false) throws -> String? {
        var surroundings = PodSurroundings()
        surroundings.readFile = { _, _ in text.map { Array($0.utf8) } }
        let reference: JSON = [
            "volumeName": "v", "path": "env", "key": "K", "optional": .bool(isOptional),
        ]
        return try ContainerEnvironment(
            of: ["env": [["name": "A", "valueFrom": ["fileKeyRef": reference]]]], in: [:],
            surroundings)["A"]
    }

    @Test(arguments: [
        ("K='a'", "a"), ("\u{FEFF}# note\r\n\r\n  K='$b \\n' # note\r\n", "$b \\n"),
        ("J='\nK=x'\nK='1\n2'\nK='3'", "1\n2"),
        ("K= # none", ""), ("K='\u{301}é'", "\u{301}é"),
    ])
    func `a value is taken as it stands between the quotes`(text: String, expected: String) throws {
        #expect(try value(in: text) == expected)
    }

    @Test(arguments: [
        "K=a", "K ='a'", "K= 'a'", "K='a", "K='a'b", "K='a'#b", "='a'", "K", "K='\0'",
    ])
    func `a malformed file is refused, also if the variable is optional`(text: String) {
        #expect(throws: ConfigurationFailure.self) { try value(in: text, isOptional: true) }
    }

    @Test(arguments: [nil, "", "J='a'"])
    func `only an optional variable may be missing`(text: String?) throws {
        #expect(try value(in: text, isOptional: true) == nil)
        #expect(throws: ConfigurationFailure.self) { try value(in: text) }
    }
}

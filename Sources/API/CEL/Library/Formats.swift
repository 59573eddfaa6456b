internal import ResourceModel

extension Library {
    private static let formatNames: [String] = [
        "dns1123Label", "dns1123Subdomain", "dns1035Label", "qualifiedName", "dns1123LabelPrefix",
        "dns1123SubdomainPrefix", "dns1035LabelPrefix", "labelValue", "uri", "uuid", "byte", "date",
        "datetime",
    ]

    static func formats() -> [Overload] {
        let named: [Overload] = formatNames.map { name in
            Overload("format.\(name) NamedFormat") { _ in namedFormat(name) }
        }
        return named + [
            Overload("format.named string NamedFormat?") {
                .optional(formatNames.contains($0[0].text) ? namedFormat($0[0].text) : nil)
            },
            Overload(".validate NamedFormat string problems") { call in
                let found: [String] = problems(of: call[1].text, format: call[0].content.text)
                return .optional(found.isEmpty ? nil : .list(found.map(Value.string)))
            },
        ]
    }

    private static func namedFormat(_ name: String) -> Value {
        .opaque("kubernetes.NamedFormat", .string(name))
    }

    private static func problems(of text: String, format: String) -> [String] {
        switch format {
        case "dns1123Label": NameRule.dns1123Label.problems(text)
        case "dns1123Subdomain": NameRule.dns1123Subdomain.problems(text)
        case "dns1035Label": NameRule.dns1035Label.problems(text)
        case "dns1123LabelPrefix": NameRule.dns1123Label.problemsOfPrefix(text)
        case "dns1123SubdomainPrefix": NameRule.dns1123Subdomain.problemsOfPrefix(text)
        case "dns1035LabelPrefix": NameRule.dns1035Label.problemsOfPrefix(text)
        case "qualifiedName": NameRule.qualifiedName.problems(text)
        case "labelValue": NameRule.labelValue.problems(text)
        case "uri": ParsedURL(text) == nil ? ["invalid URI for request"] : []
        case "uuid": isUUID(text) ? [] : ["does not match the UUID format"]
        case "byte": Base64.firstWrongByte(text) == nil ? [] : ["invalid base64"]
        case "date": Timestamp.seconds(text + "T00:00:00Z") == nil ? ["invalid date"] : []
        default: Timestamp.seconds(text.uppercased()) == nil ? ["invalid datetime"] : []
        }
    }

    private static func isUUID(_ text: String) -> Bool {
        var rest: Substring = text[...]
        for count in [8, 4, 4, 4, 12] {
            if count != 8, rest.first == "-" { rest.removeFirst() }
            guard rest.prefix(count).count(where: { $0.isASCII && $0.isHexDigit }) == count else {
                return false
            }
            rest = rest.dropFirst(count)
        }
        return rest.isEmpty
    }
}

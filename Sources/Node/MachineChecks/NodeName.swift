internal import ResourceModel

/// A Node's name is also the value of its label `kubernetes.io/hostname`, so both rules apply.
package enum NodeName {
    package static let expected: String =
        "at most 63 lower-case letters, digits, hyphens and dots, as in gpu-1.example.org"

    package static func isValid(_ name: String) -> Bool {
        NameRule.dns1123Subdomain.allows(name) && NameRule.labelValue.allows(name)
    }

    /// The host name in lower case, with a hyphen for each run of other characters.
    package static func ofHost(_ hostName: String) -> String {
        let lowered: String = hostName.lowercased()
        if isValid(lowered) { return lowered }
        let labels: [String] = lowered.prefix(63).split(separator: ".").map { label in
            label.split { !$0.isASCII || !($0.isLetter || $0.isNumber) }.joined(separator: "-")
        }
        let name: String = labels.filter { !$0.isEmpty }.joined(separator: ".")
        return name.isEmpty ? "node" : name
    }
}

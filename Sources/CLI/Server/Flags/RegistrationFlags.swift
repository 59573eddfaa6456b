internal import Authorization
internal import Objects
internal import PodModel
internal import ResourceModel
internal import ServiceModel

/// `--node-label`, `--node-taint` and `--node-external-ip`.
extension NodeRegistration {
    init(taking arguments: inout [String]) throws {
        self.init()
        for text in try OwnFlags.takeList("node-label", from: &arguments) {
            guard text.contains("="), let (key, value) = Self.pair(text[...]) else {
                throw InvalidFlagValue(
                    flag: "node-label", text: text, expected: "a label, as in disk=ssd")
            }
            guard !NodeRules.isReserved(label: key) else {
                throw FlagError(
                    "--node-label: a node may not set its label \(key); use: keelson label node")
            }
            labels[key] = value
        }
        for text in try OwnFlags.takeList("node-taint", from: &arguments) {
            let parts: [Substring] = text.split(separator: ":", omittingEmptySubsequences: false)
            guard parts.count == 2,
                ["NoSchedule", "PreferNoSchedule", "NoExecute"].contains(parts[1]),
                let (key, value) = Self.pair(parts[0])
            else {
                throw InvalidFlagValue(
                    flag: "node-taint", text: text,
                    expected: "KEY[=VALUE]:EFFECT, with NoSchedule, PreferNoSchedule or NoExecute")
            }
            var taint: JSON = ["key": .string(key), "effect": .string(String(parts[1]))]
            if !value.isEmpty { taint[as: Taint.self].value = value }
            taints.removeAll {
                Taint($0).key == Taint(taint).key && Taint($0).effect == Taint(taint).effect
            }
            taints.append(taint)
        }
        for text in try OwnFlags.takeList("node-external-ip", from: &arguments) {
            guard externalAddress == nil, let address = IPv4Address(text), address.bits != 0,
                !address.isLoopback
            else {
                throw InvalidFlagValue(
                    flag: "node-external-ip", text: text,
                    expected: "one IPv4 address, at which other machines reach this one")
            }
            externalAddress = "\(address)"
        }
    }

    private static func pair(_ text: Substring) -> (key: String, value: String)? {
        let key = String(text.prefix { $0 != "=" })
        let value = String(text.dropFirst(key.count + 1))
        return NameRule.qualifiedName.allows(key) && NameRule.labelValue.allows(value)
            ? (key, value) : nil
    }
}

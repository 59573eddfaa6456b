internal import ResourceModel

/// An IP address of 4 or 16 bytes.
private struct Address {
    var bytes: [UInt8]

    init(_ value: Value) { bytes = value.content.octets }

    init(parsing text: String) throws {
        if IPAddress.isV4(text) {
            bytes = text.split(separator: ".").compactMap { UInt8($0) }
            return
        }
        guard IPAddress.isV6(text) else {
            throw EvaluationError(
                "IP Address \(GoText.quoted(text)) parse error during conversion from string")
        }
        let halves: [[UInt8]] = text.split(separator: "::", omittingEmptySubsequences: false).map {
            $0.split(separator: ":").flatMap { (group: Substring) -> [UInt8] in
                guard let number = UInt16(group, radix: 16) else {
                    return group.split(separator: ".").compactMap { UInt8($0) }
                }
                return [UInt8(number >> 8), UInt8(number & 0xFF)]
            }
        }
        let tail: [UInt8] = halves.count > 1 ? halves[1] : []
        bytes = halves[0] + Array(repeating: 0, count: 16 - halves[0].count - tail.count) + tail
        guard !bytes.starts(with: [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF]) else {
            throw EvaluationError("IPv4-mapped IPv6 address \(GoText.quoted(text)) is not allowed")
        }
    }

    var value: Value { .opaque("net.IP", .bytes(bytes)) }
    var isV4: Bool { bytes.count == 4 }
    var isUnspecified: Bool { bytes.allSatisfy { $0 == 0 } }
    var isLoopback: Bool { isV4 ? bytes[0] == 127 : masked(127).isUnspecified && bytes[15] == 1 }
    var isMulticast: Bool { isV4 ? bytes[0] >> 4 == 14 : bytes[0] == 0xFF }
    var isLinkLocalUnicast: Bool { masked(isV4 ? 16 : 10).bytes.starts(with: linkLocalPrefix) }
    private var linkLocalPrefix: [UInt8] { isV4 ? [169, 254] : [0xFE, 0x80] }

    var isLinkLocalMulticast: Bool {
        isV4 ? bytes.starts(with: [224, 0, 0]) : isMulticast && bytes[1] & 0x0F == 2
    }

    var isGlobalUnicast: Bool {
        !(isUnspecified || isLoopback || isMulticast || isLinkLocalUnicast)
            && bytes != [255, 255, 255, 255]
    }

    func masked(_ length: Int) -> Address {
        var result: Address = self
        for index in bytes.indices {
            result.bytes[index] &= ~(UInt8.max >> max(0, length - index * 8))
        }
        return result
    }

    /// RFC 5952: the first of the longest runs of two or more zero groups becomes `::`.
    var text: String {
        if isV4 { return bytes.map { String($0) }.joined(separator: ".") }
        let groups: [String] = (0..<8).map { (index: Int) -> String in
            let high: Int = Int(bytes[index * 2])
            return String(high * 256 + Int(bytes[index * 2 + 1]), radix: 16)
        }
        var run: Range<Int> = 0..<0
        for start in groups.indices {
            let length: Int = groups[start...].prefix { $0 == "0" }.count
            if length > max(1, run.count) { run = start..<(start + length) }
        }
        guard !run.isEmpty else { return groups.joined(separator: ":") }
        return groups[..<run.lowerBound].joined(separator: ":") + "::"
            + groups[run.upperBound...].joined(separator: ":")
    }
}

private struct Network {
    var address: Address
    var length: Int

    /// From a CIDR, or from a string that spells one.
    init(_ value: Value) throws {
        guard let text = value.stringValue else {
            address = Address(value.content.items[0])
            length = Int(value.content.items[1].integer)
            return
        }
        let parts: [Substring] = text.split(separator: "/", omittingEmptySubsequences: false)
        guard parts.count == 2, let parsed = try? Address(parsing: String(parts[0])),
            let bits = UInt8(parts[1]), String(bits) == parts[1], bits <= parsed.bytes.count * 8
        else {
            throw EvaluationError(
                "network address parse error during conversion from string: \(GoText.quoted(text))")
        }
        address = parsed
        length = Int(bits)
    }

    var value: Value { .opaque("net.CIDR", .list([address.value, .count(length)])) }

    func contains(_ other: Address) -> Bool {
        other.masked(length).bytes == address.masked(length).bytes
    }
}

extension Library {
    static func addresses() -> [Overload] {
        var all: [Overload] = [
            Overload("ip string net.IP") { try Address(parsing: $0[0].text).value },
            Overload("isIP string bool") { .bool((try? Address(parsing: $0[0].text)) != nil) },
            Overload("ip.isCanonical string bool") {
                .bool(try Address(parsing: $0[0].text).text == $0[0].text)
            },
            Overload("string net.IP string") { .string(Address($0[0]).text) },
            Overload(".family net.IP int") { .int(Address($0[0]).isV4 ? 4 : 6) },
            Overload(".isUnspecified net.IP bool") { .bool(Address($0[0]).isUnspecified) },
            Overload(".isLoopback net.IP bool") { .bool(Address($0[0]).isLoopback) },
            Overload(".isGlobalUnicast net.IP bool") { .bool(Address($0[0]).isGlobalUnicast) },
            Overload(".isLinkLocalUnicast net.IP bool") {
                .bool(Address($0[0]).isLinkLocalUnicast)
            },
            Overload(".isLinkLocalMulticast net.IP bool") {
                .bool(Address($0[0]).isLinkLocalMulticast)
            },
            Overload("cidr string net.CIDR") { try Network($0[0]).value },
            Overload("isCIDR string bool") { .bool((try? Network($0[0])) != nil) },
            Overload(".ip net.CIDR net.IP") { try Network($0[0]).address.value },
            Overload(".prefixLength net.CIDR int") { .count(try Network($0[0]).length) },
            Overload("string net.CIDR string") { call in
                let network: Network = try Network(call[0])
                return .string("\(network.address.text)/\(network.length)")
            },
            Overload(".masked net.CIDR net.CIDR") { call in
                var network: Network = try Network(call[0])
                network.address = network.address.masked(network.length)
                return network.value
            },
        ]
        all += Overload.each("string net.IP", ".containsIP net.CIDR # bool") { call in
            let address: Address =
                try call[1].stringValue.map { try Address(parsing: $0) } ?? Address(call[1])
            return .bool(try Network(call[0]).contains(address))
        }
        all += Overload.each("string net.CIDR", ".containsCIDR net.CIDR # bool") { call in
            let outer: Network = try Network(call[0])
            let inner: Network = try Network(call[1])
            return .bool(outer.length <= inner.length && outer.contains(inner.address))
        }
        return all
    }
}

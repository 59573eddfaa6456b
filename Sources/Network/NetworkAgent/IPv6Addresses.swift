internal import NIOCore

/// Chooses the machine's IPv6 addresses on which the Ingress and LoadBalancers answer.
enum IPv6Addresses {
    /// - Parameter ranges: Addresses or CIDRs. Those of IPv4 are skipped.
    static func ofMachine(in ranges: [String]) -> [String] {
        guard ranges.contains(where: { $0.contains(":") }) else { return [] }
        // Addresses that cannot be listed now are tried again at the next check.
        let all: [String] = ((try? System.enumerateDevices()) ?? []).compactMap { device in
            guard case .v6? = device.address else { return nil }
            return device.address?.ipAddress
        }
        return choose(among: all, in: ranges)
    }

    /// A link-local address cannot be bound without its interface, and no visitor uses one.
    static func choose(among addresses: [String], in ranges: [String]) -> [String] {
        Set(addresses).filter { address in
            !contains("fe80::/10", address) && ranges.contains { contains($0, address) }
        }.sorted()
    }

    private static func contains(_ range: String, _ address: String) -> Bool {
        let parts: [String] = range.split(separator: "/").map(String.init)
        guard let first = parts.first.flatMap(number), let wanted = number(address),
            let length = parts.count == 1 ? 128 : Int(parts[1])
        else { return false }
        return (first ^ wanted).leadingZeroBitCount >= length
    }

    private static func number(_ text: String) -> UInt128? {
        let halves: [[UInt16?]] = text.split(separator: "::", omittingEmptySubsequences: false).map
        {
            $0.split(separator: ":").map { UInt16($0, radix: 16) }
        }
        let count: Int = halves.joined().count
        guard halves.count == 1 ? count == 8 : halves.count == 2 && count < 8,
            !halves.joined().contains(nil)
        else { return nil }
        return halves.joined(separator: Array(repeating: 0, count: 8 - count)).reduce(0) {
            $0 << 16 | UInt128($1 ?? 0)
        }
    }
}

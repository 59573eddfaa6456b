/// The text formats of /proc and of cgroups.
package enum KernelText {
    /// USER_HZ is 100 on every architecture that Keelson runs on.
    package static let tickNanoseconds: Int64 = 10_000_000

    /// The words of each line.
    package static func rows(_ text: String?) -> [[Substring]] {
        (text ?? "").utf8.split(separator: 0x0A).map {
            $0.split { $0 == 0x20 || $0 == 0x09 }.map(Substring.init)
        }
    }

    /// The number that a file begins with.
    package static func number(_ text: String?) -> Int64? {
        rows(text).first?.first.flatMap { Int64($0) }
    }

    /// Lines of a name and a number.
    package static func table(_ text: String?) -> [Substring: Int64] {
        var table: [Substring: Int64] = [:]
        for row in rows(text) where row.count > 1 { table[row[0]] = Int64(row[1]) }
        return table
    }

    /// The device files by `MAJOR:MINOR`, from /proc/diskstats.
    package static func devices(diskstats: String?) -> [String: String] {
        var devices: [String: String] = [:]
        for row in rows(diskstats) where row.count > 2 {
            devices["\(row[0]):\(row[1])"] = "/dev/\(row[2])"
        }
        return devices
    }

    /// The interfaces of /proc/PID/net/dev, without loopback and the host's ends of pods' links.
    package static func interfaces(_ text: String?) -> [InterfaceUsage] {
        (text ?? "").utf8.split(separator: 0x0A).compactMap { line in
            // A large count may follow the colon without a space.
            guard let colon = line.lastIndex(of: UInt8(ascii: ":")) else { return nil }
            let name: String = String(decoding: line[..<colon].drop { $0 == 0x20 }, as: UTF8.self)
            let counts: [Int64] = line[colon...].dropFirst().split(separator: 0x20).compactMap {
                Int64(Substring($0))
            }
            guard counts.count >= 12, name != "lo", !name.hasPrefix("veth") else { return nil }
            func traffic(_ at: Int) -> InterfaceUsage.Traffic {
                InterfaceUsage.Traffic(
                    bytes: counts[at], packets: counts[at + 1], errors: counts[at + 2],
                    dropped: counts[at + 3])
            }
            return InterfaceUsage(name: name, received: traffic(0), sent: traffic(8))
        }
    }
}

package struct InterfaceUsage: Sendable, Equatable {
    package struct Traffic: Sendable, Equatable {
        package var bytes: Int64
        package var packets: Int64
        package var errors: Int64
        package var dropped: Int64
    }

    package var name: String
    package var received: Traffic
    package var sent: Traffic
}

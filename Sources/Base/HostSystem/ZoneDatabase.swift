internal import FoundationEssentials
package import Primitives
internal import Synchronization

/// The machine's tzdata.
package enum ZoneDatabase {
    private static let directory: String =
        (ProcessInfo.processInfo.environment["TZDIR"] ?? "/usr/share/zoneinfo") + "/"
    private static let loaded: Mutex<[String: TimeZoneRules]> = Mutex([
        "UTC": .utc, "Etc/UTC": .utc,
    ])

    /// The zone of an IANA name, as in `Europe/Berlin`; nil if there is none.
    package static func zone(named name: String) -> TimeZoneRules? {
        // No dots, so that a name cannot lead out of the directory; `localtime` is a link that does.
        let parts: [Substring] = name.split(separator: "/", omittingEmptySubsequences: false)
        guard
            name.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "/_+-".contains($0)) }),
            !parts.contains(""), name != "localtime"
        else { return nil }
        if let known = loaded.withLock({ $0[name] }) { return known }
        guard let data = FileManager.default.contents(atPath: directory + name),
            let zone = TimeZoneRules(tzif: [UInt8](data))
        else { return nil }
        loaded.withLock { $0[name] = zone }
        return zone
    }
}

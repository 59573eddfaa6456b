internal import HostSystem

/// Pods of the process runtime share the machine's ports, so a program that listens on all
/// addresses also answers the probes of other pods.
package enum WildcardListener {
    /// Whether a port of a pod's address is served by a listener on all addresses that is not the
    /// pod's own, or by none any more. False where that cannot be told.
    /// - Parameter containers: the main processes of the pod's containers.
    package static func isForeign(address: String, port: Int, containers: [Int32]) -> Bool {
        let own: UInt32 = address.split(separator: ".").reversed().reduce(0) {
            $0 << 8 | (UInt32($1) ?? 0)
        }
        var wildcards: Set<String> = []
        for table in ["/proc/net/tcp", "/proc/net/tcp6"] {
            for line in (HostFiles.text(table) ?? "").split(separator: "\n").dropFirst() {
                let fields: [Substring] = line.split(separator: " ")
                // Listeners come first.
                guard fields.count > 9, fields[3] == "0A" else { break }
                let place: [Substring] = fields[1].split(separator: ":")
                guard place.count == 2, Int(place[1], radix: 16) == port else { continue }
                if UInt32(place[0].suffix(8), radix: 16) == own { return false }
                if place[0].allSatisfy({ $0 == "0" }) { wildcards.insert("socket:[\(fields[9])]") }
            }
        }
        guard !wildcards.isEmpty else { return HostFiles.status("/proc/net/tcp") != nil }
        return !mayHold(wildcards, containers)
    }

    private static func mayHold(_ sockets: Set<String>, _ containers: [Int32]) -> Bool {
        let families: [Int32: [ProcessFacts]] = ProcessTable.families()
        // From the shims down, which adopt processes that have left their parents.
        var parents: [Int32] = containers.compactMap { ProcessTable.facts($0)?.parent }
        while let parent = parents.popLast() {
            for child in families[parent] ?? [] where !child.isZombie {
                let directory: String = "/proc/\(child.identity.process)/fd"
                let files: [String] = HostFiles.names(in: directory).compactMap {
                    HostFiles.link(directory + "/" + $0)
                }
                if files.contains(where: sockets.contains) { return true }
                // It is there, but closed to us. One that is exiting has no files either, and has
                // given up its memory, and so its command line, before them.
                let words: String? = HostFiles.text("/proc/\(child.identity.process)/cmdline")
                if files.isEmpty, words?.isEmpty == false { return true }
                parents.append(child.identity.process)
            }
        }
        return false
    }
}

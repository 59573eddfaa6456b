package import ServiceModel

/// The records that ClusterSettings add outside the cluster's domain.
extension Zone {
    package var hasAddedRecords: Bool { !addedRecords.isEmpty }

    package mutating func replaceAddedRecords(with additions: DNSAdditions) {
        addedRecords = [:]
        for (text, record) in additions.records {
            guard let name = DNSName(text)?.lowercased else { continue }
            addedRecords[name] =
                switch record {
                case .addresses(let addresses):
                    Set(addresses).sorted().map { TypedData(.a, .address($0)) }
                case .alias(let target): DNSName(target).map { [TypedData(.cname, .name($0))] }
                }
        }
    }

    /// The records of the name itself, or else those of the nearest wildcard above it.
    func addedAuthority(for name: DNSName) -> Authority? {
        guard !addedRecords.isEmpty else { return nil }
        let candidates: [DNSName] = [name] + name.domains.dropFirst().compactMap { $0.below(["*"]) }
        return candidates.compactMap { addedRecords[$0] }.first.map {
            Authority(apex: name, labels: [], isReverse: false, added: $0)
        }
    }
}

extension DNSName {
    /// This name and all names above it, ending with the root.
    package var domains: [DNSName] {
        (0...labels.count).compactMap { DNSName(labels: Array(labels.dropFirst($0))) }
    }
}

import ResourceModel

/// Finds the Services that select a pod. A namespace's selectors use few different sets of label
/// names, and a search takes one lookup for each set, however many Services there are.
struct ServiceSelectorIndex: Sendable {
    /// Names of Services by namespace, a selector's sorted label names, and its values.
    private var services: [String: [[String]: [[String]: Set<String>]]] = [:]

    /// Objects of other kinds change nothing.
    mutating func replace(_ old: Resource?, with new: Resource?) {
        if let old, let (names, values) = Self.selector(of: old) {
            services[old.namespace]?[names]?[values]?.remove(old.name)
            services[old.namespace]?[names]?.removeIfEmpty(values)
            services[old.namespace]?.removeIfEmpty(names)
            services.removeIfEmpty(old.namespace)
        }
        if let new, let (names, values) = Self.selector(of: new) {
            services[new.namespace, default: [:]][names, default: [:]][values, default: []]
                .insert(new.name)
        }
    }

    /// Ordered by name.
    func services(selecting pod: Resource) -> [ObjectReference] {
        var found: [String] = []
        for (names, byValues) in services[pod.namespace] ?? [:] {
            found += byValues[names.compactMap { pod.labels[$0].stringValue }] ?? []
        }
        return found.sorted().map { ObjectReference(.service, pod.namespace, $0) }
    }

    private static func selector(of object: Resource) -> (names: [String], values: [String])? {
        guard object.json["kind"] == "Service",
            let terms = EndpointSlicePlanner.selector(of: object)?.requirements
                .sorted(by: { $0.key < $1.key })
        else { return nil }
        return (terms.map(\.key), terms.map { $0.values[0] })
    }
}

extension Dictionary where Value: Collection {
    fileprivate mutating func removeIfEmpty(_ key: Key) {
        if self[key]?.isEmpty == true { self[key] = nil }
    }
}

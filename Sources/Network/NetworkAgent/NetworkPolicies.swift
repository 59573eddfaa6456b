internal import Planning
internal import ResourceModel
internal import ServiceModel
internal import ServiceRules

/// The cluster's NetworkPolicies, with the pods and namespaces that their selectors refer to.
struct NetworkPolicies: Sendable {
    typealias Subject = (address: IPv4Address, pod: Resource)

    var policies: ObjectCache = ObjectCache()
    var pods: ObjectCache = ObjectCache()
    var namespaces: ObjectCache = ObjectCache()
    /// A pod that selectors find although it is not among `pods` with an address.
    var newcomer: Subject?

    /// What the policies allow the pods of a node; nil if there are no policies.
    func isolation(on node: String) -> PodIsolation? {
        guard policies.count > 0 else { return nil }
        return isolation(of: subjects { $0.json["spec"]["nodeName"].stringValue == node })
    }

    /// The pods that have an address of their own and meet a condition.
    func subjects(where isWanted: (Resource) -> Bool) -> [Subject] {
        pods.all(where: isWanted).compactMap { pod in Self.address(of: pod).map { ($0, pod) } }
    }

    static func has(_ type: JSON, _ policy: Resource) -> Bool {
        (policy.json["spec"]["policyTypes"].arrayValue ?? ["Ingress"]).contains(type)
    }

    func isolation(of candidates: [Subject]) -> PodIsolation {
        var isolation: PodIsolation = PodIsolation()
        isolation.pods = Set(candidates.map(\.address))
        for policy in policies.all {
            let spec: JSON? = policy.json["spec"]
            guard let selector = try? LabelSelector(object: spec["podSelector"] ?? .emptyObject)
            else { continue }
            let subjects: [Subject] = candidates.filter {
                $0.pod.namespace == policy.namespace && selector.matches($0.pod.labels)
            }
            guard !subjects.isEmpty else { continue }
            if Self.has("Ingress", policy) {
                let rules: [(AddressSet?, JSON)] = (spec["ingress"].arrayValue ?? []).map {
                    (peers($0["from"], in: policy.namespace), $0)
                }
                for (address, pod) in subjects {
                    isolation.ingress[address, default: []] += rules.flatMap {
                        Self.ingress($1, from: $0, to: pod)
                    }
                }
            }
            if Self.has("Egress", policy) {
                let allowances: [PodIsolation.Allowance] = (spec["egress"].arrayValue ?? []).flatMap
                {
                    egress($0, to: peers($0["to"], in: policy.namespace))
                }
                for (address, _) in subjects {
                    isolation.egress[address, default: []] += allowances
                }
            }
        }
        return isolation
    }

    /// Whether a change of a pod can change any node's rules.
    static func matters(from old: Resource, to new: Resource) -> Bool {
        address(of: old) != address(of: new) || old.labels != new.labels || old.uid != new.uid
    }

    /// Nil for a pod on the host's network, and for one that has ended and released its address.
    private static func address(of pod: Resource) -> IPv4Address? {
        guard pod.json["spec"]["hostNetwork"] != true, !Pod(pod).isFinished else { return nil }
        return Pod(pod).address.flatMap { IPv4Address($0) }
    }

    /// The addresses of a rule's `from` or `to`; nil for any.
    func peers(_ list: JSON?, in namespace: String) -> AddressSet? {
        guard let entries = list.arrayValue, !entries.isEmpty else { return nil }
        var set: AddressSet = AddressSet()
        for entry in entries {
            if let block = entry["ipBlock"] {
                guard let range = Self.range(block["cidr"]) else { continue }
                set.insert(
                    range, except: (block["except"].arrayValue ?? []).compactMap { Self.range($0) })
                continue
            }
            guard let selector = try? LabelSelector(object: entry["podSelector"] ?? .emptyObject)
            else { continue }
            var names: [String] = [namespace]
            if let given = entry["namespaceSelector"] {
                let chosen: LabelSelector? = try? LabelSelector(object: given)
                names = namespaces.all { chosen?.matches($0.labels) ?? false }.map(\.name)
            }
            if names.contains(IngressContract.service.namespace),
                selector.matches(IngressContract.peerLabels)
            {
                set.hasIngress = true
            }
            if let (address, pod) = newcomer, names.contains(pod.namespace),
                selector.matches(pod.labels)
            {
                set.insert(address)
            }
            for pod in names.flatMap({ pods.matching(selector, in: $0) }) {
                if let address = Self.address(of: pod) { set.insert(address) }
            }
        }
        return set
    }

    /// Nil for IPv6. As in Kubernetes, host bits and leading zeros are allowed.
    private static func range(_ cidr: JSON?) -> IPv4Range? {
        let parts: [Substring] = (cidr.stringValue ?? "").split { $0 == "." || $0 == "/" }
        let numbers: [UInt8] = parts.compactMap { UInt8($0) }
        guard parts.count == 5, numbers.count == 5 else { return nil }
        return IPv4Range(
            IPv4Address(numbers[0], numbers[1], numbers[2], numbers[3]), prefixBits: Int(numbers[4])
        )
    }

    private static func ingress(_ rule: JSON, from peers: AddressSet?, to pod: Resource)
        -> [PodIsolation.Allowance]
    {
        guard let entries = rule["ports"].arrayValue, !entries.isEmpty else {
            return [PodIsolation.Allowance(peers: peers, ports: nil)]
        }
        return entries.compactMap { ports($0, at: pod) }.map {
            PodIsolation.Allowance(peers: peers, ports: $0)
        }
    }

    /// A port name may stand for another number at each destination pod.
    private func egress(_ rule: JSON, to peers: AddressSet?) -> [PodIsolation.Allowance] {
        guard let entries = rule["ports"].arrayValue, !entries.isEmpty else {
            return [PodIsolation.Allowance(peers: peers, ports: nil)]
        }
        return entries.flatMap { entry -> [PodIsolation.Allowance] in
            if let numbered = Self.ports(entry, at: nil) {
                return [PodIsolation.Allowance(peers: peers, ports: numbered)]
            }
            var groups: [PodIsolation.Ports: AddressSet] = [:]
            for pod in pods.all {
                guard let address = Self.address(of: pod), peers?.contains(address) ?? true,
                    let named = Self.ports(entry, at: pod)
                else { continue }
                groups[named, default: AddressSet()].insert(address)
            }
            return groups.sorted { $0.key.numbers.lowerBound < $1.key.numbers.lowerBound }
                .map { PodIsolation.Allowance(peers: $0.value, ports: $0.key) }
        }
    }

    /// Nil for a name that the pod does not have.
    private static func ports(_ entry: JSON, at pod: Resource?) -> PodIsolation.Ports? {
        let name: String = entry["protocol"].stringValue ?? "TCP"
        guard let transport = PodIsolation.Ports.Transport(rawValue: name.lowercased()) else {
            return nil
        }
        guard let port = entry["port"] else { return PodIsolation.Ports(transport, 0...65_535) }
        var number: Int64? = port.integerValue
        if let pod, let named = port.stringValue {
            number = Pod(pod.json).spec.port(named: named, transport: name).map { Int64($0) }
        }
        guard let low = number.flatMap({ UInt16(exactly: $0) }) else { return nil }
        let high: UInt16 = entry["endPort"].integerValue.flatMap { UInt16(exactly: $0) } ?? low
        return PodIsolation.Ports(transport, low...max(low, high))
    }
}

internal import Planning
internal import ResourceModel
internal import ServiceModel
internal import ServiceRules

/// The cluster's NetworkPolicies, with the pods and namespaces that their selectors refer to.
struct NetworkPolicies: Sendable {
    typealias Subject = (address: IPv4Address, pod: Resource)

    /// The pods that one watch covers.
    enum Scope: Hashable, Sendable {
        case node
        case namespace(String)
        case cluster
    }

    /// Beyond this, one watch of all pods costs less than one for each namespace.
    private static let namespacesMax: Int = 100

    var policies: ObjectCache = ObjectCache()
    var pods: [Scope: ObjectCache] = [:]
    var namespaces: ObjectCache = ObjectCache()
    /// A pod that selectors find although it is not among `pods` with an address.
    var newcomer: Subject?

    /// What the policies allow the pods of a node; nil if there are no policies.
    func isolation(on node: String) -> PodIsolation? {
        guard policies.count > 0 else { return nil }
        return isolation(of: subjects { Pod($0).nodeName == node })
    }

    /// The pods that have an address of their own and meet a condition.
    func subjects(where isWanted: (Resource) -> Bool) -> [Subject] {
        var found: [ObjectKey: Resource] = [:]
        for pod in pods.values.flatMap({ $0.all(where: isWanted) })
        where pod.version >= found[pod.key]?.version ?? 0 {
            found[pod.key] = pod
        }
        return found.sorted { $0.key < $1.key }.compactMap { _, pod in
            Self.address(of: pod).map { ($0, pod) }
        }
    }

    /// The pods of other nodes that the rules for this node's pods and for its gateway's routes
    /// depend on.
    /// - Parameter routed: the namespaces of those routes.
    func neededScopes(routed: Set<String>) -> Set<Scope> {
        var names: Set<String> = routed
        for policy in policies.all {
            let spec: NetworkingV1.NetworkPolicySpec = NetworkingV1.NetworkPolicy(policy.json).spec
            let selector: LabelSelector? = Self.selector(spec.podSelector)
            let own: [Resource]? = selector.flatMap {
                pods[.node]?.matching($0, in: policy.namespace)
            }
            guard routed.contains(policy.namespace) || own?.isEmpty == false else { continue }
            var entries: [NetworkingV1.NetworkPolicyPeer] = spec.ingress.flatMap(\.from)
            for rule in spec.egress {
                let targets: [NetworkingV1.NetworkPolicyPeer] = rule.to
                let namesPort: Bool = rule.ports.contains { $0.port.stringValue != nil }
                if namesPort, targets.isEmpty || targets.contains(where: { $0.ipBlock != nil }) {
                    return [.cluster]
                }
                entries += targets
            }
            for entry in entries where entry.ipBlock == nil {
                names.formUnion(namespaces(of: entry, in: policy.namespace))
            }
        }
        return names.count > Self.namespacesMax ? [.cluster] : Set(names.map(Scope.namespace))
    }

    /// Those in which an entry of `from` or `to` selects pods.
    private func namespaces(of entry: NetworkingV1.NetworkPolicyPeer, in namespace: String)
        -> [String]
    {
        guard let given = entry.namespaceSelector else { return [namespace] }
        let chosen: LabelSelector? = Self.selector(given)
        return namespaces.all { chosen?.matches($0.labels) ?? false }.map(\.name)
    }

    /// An absent selector matches everything. Nil for a malformed one, which the API refuses.
    private static func selector(_ given: MetaV1.LabelSelector?) -> LabelSelector? {
        try? LabelSelector(object: .object(given?.json.objectValue ?? JSONObject()))
    }

    static func has(_ type: String, _ policy: Resource) -> Bool {
        NetworkingV1.NetworkPolicy(policy.json).restricts(type)
    }

    func isolation(of candidates: [Subject]) -> PodIsolation {
        var isolation: PodIsolation = PodIsolation()
        isolation.pods = Set(candidates.map(\.address))
        for policy in policies.all {
            let spec: NetworkingV1.NetworkPolicySpec = NetworkingV1.NetworkPolicy(policy.json).spec
            guard let selector = Self.selector(spec.podSelector) else { continue }
            let subjects: [Subject] = candidates.filter {
                $0.pod.namespace == policy.namespace && selector.matches($0.pod.labels)
            }
            guard !subjects.isEmpty else { continue }
            if Self.has("Ingress", policy) {
                let rules: [(AddressSet?, [NetworkingV1.NetworkPolicyPort])] = spec.ingress.map {
                    (peers($0.from, in: policy.namespace), $0.ports)
                }
                for (address, pod) in subjects {
                    isolation.ingress[address, default: []] += rules.flatMap {
                        Self.ingress($1, from: $0, to: pod)
                    }
                }
            }
            if Self.has("Egress", policy) {
                let allowances: [PodIsolation.Allowance] = spec.egress.flatMap {
                    egress($0.ports, to: peers($0.to, in: policy.namespace))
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
        guard !Pod(pod).spec.hostNetwork, !Pod(pod).isFinished else { return nil }
        return Pod(pod).address.flatMap { IPv4Address($0) }
    }

    /// The addresses of a rule's `from` or `to`; nil for any.
    func peers(_ entries: [NetworkingV1.NetworkPolicyPeer], in namespace: String) -> AddressSet? {
        guard !entries.isEmpty else { return nil }
        var set: AddressSet = AddressSet()
        for entry in entries {
            if let block = entry.ipBlock {
                guard let range = Self.range(block.cidr) else { continue }
                set.insert(range, except: block.except.compactMap(Self.range))
                continue
            }
            guard let selector = Self.selector(entry.podSelector) else { continue }
            let names: [String] = namespaces(of: entry, in: namespace)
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
            for name in names {
                let known: ObjectCache? = pods[.namespace(name)] ?? pods[.cluster]
                for pod in known?.matching(selector, in: name) ?? [] {
                    if let address = Self.address(of: pod) { set.insert(address) }
                }
            }
        }
        return set
    }

    /// Nil for IPv6. As in Kubernetes, host bits and leading zeros are allowed.
    private static func range(_ cidr: String) -> IPv4Range? {
        let parts: [Substring] = cidr.split { $0 == "." || $0 == "/" }
        let numbers: [UInt8] = parts.compactMap { UInt8($0) }
        guard parts.count == 5, numbers.count == 5 else { return nil }
        return IPv4Range(
            IPv4Address(numbers[0], numbers[1], numbers[2], numbers[3]), prefixBits: Int(numbers[4])
        )
    }

    private static func ingress(
        _ entries: [NetworkingV1.NetworkPolicyPort], from peers: AddressSet?, to pod: Resource
    )
        -> [PodIsolation.Allowance]
    {
        guard !entries.isEmpty else {
            return [PodIsolation.Allowance(peers: peers, ports: nil)]
        }
        return entries.compactMap { ports($0, at: pod) }.map {
            PodIsolation.Allowance(peers: peers, ports: $0)
        }
    }

    /// A port name may stand for another number at each destination pod.
    private func egress(_ entries: [NetworkingV1.NetworkPolicyPort], to peers: AddressSet?)
        -> [PodIsolation.Allowance]
    {
        guard !entries.isEmpty else {
            return [PodIsolation.Allowance(peers: peers, ports: nil)]
        }
        return entries.flatMap { entry -> [PodIsolation.Allowance] in
            if let numbered = Self.ports(entry, at: nil) {
                return [PodIsolation.Allowance(peers: peers, ports: numbered)]
            }
            var groups: [PodIsolation.Ports: AddressSet] = [:]
            for (address, pod) in subjects(where: { _ in true })
            where peers?.contains(address) ?? true {
                guard let named = Self.ports(entry, at: pod) else { continue }
                groups[named, default: AddressSet()].insert(address)
            }
            return groups.sorted { $0.key.numbers.lowerBound < $1.key.numbers.lowerBound }
                .map { PodIsolation.Allowance(peers: $0.value, ports: $0.key) }
        }
    }

    /// Nil for a name that the pod does not have.
    private static func ports(_ entry: NetworkingV1.NetworkPolicyPort, at pod: Resource?)
        -> PodIsolation.Ports?
    {
        guard let transport = PodIsolation.Ports.Transport(rawValue: entry.transport.lowercased())
        else { return nil }
        return entry.numbers(at: pod.map { Pod($0).spec }).map { PodIsolation.Ports(transport, $0) }
    }
}

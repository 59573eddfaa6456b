internal import Objects
internal import Planning
internal import ResourceModel

/// NetworkPolicies that cut a connection which another object asks for. Where a peer cannot be
/// decided, as an `ipBlock`, it is taken to match.
extension Analyzer {
    private typealias Peer = NetworkingV1.NetworkPolicyPeer

    func checkPolicies(
        from ingress: ObjectID, isBuiltIn: Bool, to service: CoreV1.Service,
        _ port: CoreV1.ServicePort
    ) {
        let denying: [ObjectID] = policiesDenying(service, ports: [port]) { peer in
            if isBuiltIn {
                return matches(
                    peer, of: service.namespace, IngressContract.peerLabels,
                    in: IngressContract.service.namespace)
            }
            // Another controller's pods are unknown. They are in this namespace only if it is exposed.
            return peer.ipBlock != nil || peer.namespaceSelector != nil
                || objects("Service", in: service.namespace).contains {
                    ["LoadBalancer", "NodePort"].contains(CoreV1.Service($0.json).spec.type)
                }
        }
        reportDenial(by: denying, from: ingress, to: service)
    }

    /// - Returns: the policies that deny the call.
    func checkPolicies(from client: Workload, to service: CoreV1.Service, isFailing: Bool)
        -> [ObjectID]
    {
        let namespace: String = client.id.namespace
        guard !client.template.spec.hostNetwork else { return [] }
        // A healthy client may not use every host that it is given, but then some other client does.
        var denying: [ObjectID] = policiesDenying(service, ports: service.spec.ports) {
            !isFailing || matches($0, of: service.namespace, client.template.labels, in: namespace)
        }
        let egress: [NetworkingV1.NetworkPolicy] = policies(
            "Egress", selecting: client.template.labels, in: namespace)
        let rules: [NetworkingV1.NetworkPolicyEgressRule] = egress.flatMap(\.spec.egress)
        if denying.isEmpty, !egress.isEmpty, isFailing || rules.isEmpty,
            let (pod, workload) = Self.readyPods(backends(of: service)).first
        {
            let isAllowed: Bool = rules.contains { rule in
                Self.admits(rule.ports, service.spec.ports, spec(of: pod, workload))
                    && (rule.to.isEmpty
                        || rule.to.contains {
                            matches($0, of: namespace, pod.labels, in: pod.namespace)
                        })
            }
            if !isAllowed { denying = egress.map { ObjectID($0) } }
        }
        reportDenial(by: denying, from: client.id, to: service)
        return denying
    }

    private func reportDenial(
        by policies: [ObjectID], from client: ObjectID, to service: CoreV1.Service
    ) {
        guard let policy = policies.first else { return }
        graph.link(client, needs: policy)
        var finding = Finding(
            policy, .trafficDenied,
            "denies traffic from \(client.shortName) to service/\(service.name), and no other policy allows it"
        )
        // Without a name it stands for all: the policy that allowed the traffic may have been deleted.
        finding.suspects = [
            Suspect(policy.sibling("NetworkPolicy", "")), Suspect(ObjectID(service), ["ports"]),
        ]
        finding.nextCommand = "keelson get networkpolicies -o yaml" + policy.namespaceFlag
        report(finding)
    }

    /// Empty if any ready pod of the Service admits the client.
    private func policiesDenying(
        _ service: CoreV1.Service, ports: [CoreV1.ServicePort], isClient: (Peer) -> Bool
    ) -> [ObjectID] {
        guard !objects("NetworkPolicy", in: service.namespace).isEmpty else { return [] }
        var denying: [NetworkingV1.NetworkPolicy] = []
        for (pod, workload) in Self.readyPods(backends(of: service)) {
            denying = policies("Ingress", selecting: pod.labels, in: pod.namespace)
            let spec: PodSpec = spec(of: pod, workload)
            let isAllowed: Bool = denying.flatMap(\.spec.ingress).contains {
                Self.admits($0.ports, ports, spec)
                    && ($0.from.isEmpty || $0.from.contains(where: isClient))
            }
            if denying.isEmpty || isAllowed || spec.hostNetwork { return [] }
        }
        return denying.map { ObjectID($0) }
    }

    private func policies(_ direction: String, selecting labels: JSON?, in namespace: String)
        -> [NetworkingV1.NetworkPolicy]
    {
        objects("NetworkPolicy", in: namespace).map { NetworkingV1.NetworkPolicy($0.json) }
            .filter {
                $0.restricts(direction) && $0.spec.podSelector.selects(labels)
            }
    }

    private func matches(
        _ peer: Peer, of policyNamespace: String, _ labels: JSON?, in namespace: String
    ) -> Bool {
        guard peer.ipBlock == nil else { return true }
        guard peer.podSelector?.selects(labels) != false else { return false }
        guard let selector = peer.namespaceSelector else { return namespace == policyNamespace }
        if let known = object(ObjectID("Namespace", "", namespace)) {
            return selector.selects(known.labels)
        }
        return selector.matchLabels["kubernetes.io/metadata.name"] ?? namespace == namespace
    }

    private static func admits(
        _ allowed: [NetworkingV1.NetworkPolicyPort], _ ports: [CoreV1.ServicePort], _ spec: PodSpec
    ) -> Bool {
        guard !allowed.isEmpty, !ports.isEmpty else { return true }
        return ports.contains { port in
            guard let number = spec.number(of: port) else { return true }
            return allowed.contains { rule in
                rule.transport == port.transport
                    && rule.numbers(at: spec)?.contains(UInt16(clamping: number)) == true
            }
        }
    }
}

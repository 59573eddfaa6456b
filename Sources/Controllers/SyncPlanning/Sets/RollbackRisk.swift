package import Objects
internal import ResourceModel

/// What a return to the last Ready commit could do to data.
package struct RollbackRisk: Sendable {
    package let target: RenderedCommit
    /// The objects that the rollback would change or delete.
    package let changed: Set<MemberID>
    package let current: RenderedCommit
    package let sinceSeconds: Int64
    /// The ConfigMaps and Secrets among them that the target has with other data.
    let reconfigured: Set<MemberID>
    /// Those of the commit's objects and hooks, and those that the set's spec adds.
    private let namespaces: Set<String>

    /// - Parameter sinceSeconds: when the first commit after the target was accepted.
    package init(
        from current: RenderedCommit, to target: RenderedCommit, sinceSeconds: Int64,
        dataNamespaces: [String] = []
    ) {
        self.current = current
        self.target = target
        self.sinceSeconds = sinceSeconds
        changed = current.changes(since: target)
        reconfigured = changed.filter { id in
            guard ["ConfigMap", "Secret"].contains(id.groupKind),
                let old = target.objects[id]?.document.json,
                let new = current.objects[id]?.document.json
            else { return false }
            return ["data", "binaryData", "stringData"].contains { old[$0] != new[$0] }
        }
        namespaces = Inventory(of: current.objects.keys + current.hooks.map(\.id)).namespaces.union(
            dataNamespaces)
    }

    /// Where the set's data can be; one empty name for all namespaces. A custom resource outside namespaces may own claims in any.
    package var claimNamespaces: [String] {
        let own: [String] = current.podNamespaces
        return own.isEmpty || own == [""] ? own : namespaces.count > 20 ? [""] : namespaces.sorted()
    }

    /// The objects that the rollback leaves as they are, because the commit has not created them.
    package var adopted: [MemberID] { current.adopted.sorted().filter { !target.declares($0) } }

    /// The namespaces in which the target has a Service with another spec.
    var reroutedNamespaces: Set<String> {
        let services: Set<MemberID> = changed.filter { id in
            guard id.groupKind == "Service", let earlier = target.objects[id] else { return false }
            return earlier.document.json["spec"] != current.objects[id]?.document.json["spec"]
        }
        return Set(services.map(\.namespace))
    }

    /// The containers of a pod that have started since the commit.
    package func startedContainers(of pod: Pod) -> [String] {
        (pod.status.initContainerStatuses + pod.status.containerStatuses).filter { status in
            [status.state, status.lastState].contains { state in
                guard state.running != nil || state.terminated != nil else { return false }
                let start: WallTime? = state.running?.startedAt ?? state.terminated?.startedAt
                return max(pod.creation.seconds, start?.seconds ?? 0) >= sinceSeconds
            }
        }.map(\.name)
    }

    /// A claim to which a container of the pod could write, if that container has started since the commit.
    package func writableClaim(of pod: Pod) -> String? {
        let started: [String] = startedContainers(of: pod)
        var written: [String] = []
        for container in pod.spec.initContainers + pod.spec.containers
        where started.contains(container.name) {
            written += container.volumeMounts.filter { !$0.readOnly }.map(\.name)
            written += container.volumeDevices.map(\.name)
        }
        return pod.spec.volumes.filter { written.contains($0.name) }.compactMap(
            \.persistentVolumeClaim
        ).first { !$0.readOnly }?.claimName
    }

    /// Whether the commit has changed the pod, one of its owners, or its configuration.
    package func isChanged(_ pod: Pod, owners: [MemberID]) -> Bool {
        changed.intersection(owners + [MemberID("Pod", pod.namespace, pod.name)]).contains {
            // A pod of the earlier template may start just after the commit.
            !(Self.runs(pod, target.objects[$0]) && !Self.runs(pod, current.objects[$0]))
        } || usesChangedConfiguration(pod.spec, in: pod.namespace)
    }

    /// Whether a pod has the programs of a workload's template, and no others.
    private static func runs(_ pod: Pod, _ workload: DeclaredObject?) -> Bool {
        func programs(_ spec: PodSpec) -> [[String]] {
            (spec.initContainers + spec.containers).map {
                [$0.image] + $0.command + $0.args + $0.env.map { "\($0.name)=\($0.value)" }
            }
        }
        return workload?.podSpec.map(programs) == programs(pod.spec)
    }

    /// Whether a claim is among the set's data: it is in one of the set's namespaces, or one of its objects
    /// owns it. Any program may reach a database over the network, so it does not matter which pod mounts the claim.
    package func isData(_ claim: MemberID, owners: [MemberID]) -> Bool {
        namespaces.contains(claim.namespace) || owners.contains { current.objects[$0] != nil }
    }

    /// Whether the commit changes a workload, its configuration or the owner of a claim, or runs a hook.
    package func changesWhatRuns(claimOwners: [MemberID]) -> Bool {
        current.hooks.contains(where: \.runsProgram) || !changed.isDisjoint(with: claimOwners)
            || workloads.contains { workload in
                changed.contains(workload.id)
                    || workload.podSpec.map {
                        usesChangedConfiguration($0, in: workload.id.namespace)
                    } == true
            }
    }

    private var workloads: [DeclaredObject] {
        current.objects.values.filter { $0.kind.podSpecPath != nil } + current.hooks.map(\.object)
    }

    private func usesChangedConfiguration(_ spec: PodSpec, in namespace: String) -> Bool {
        spec.references(in: namespace).contains { !$0.holdsData && changed.contains($0) }
    }

    /// The object whose controller may delete a claim when it gets its earlier spec back. The pruner guards against deleted owners.
    package func threat(to claim: PersistentVolumeClaim, owners: [MemberID]) -> MemberID? {
        guard !claim.isTerminating else { return nil }
        return changed.filter { id in
            guard let earlier = target.objects[id] else { return false }
            guard id.groupKind == "StatefulSet.apps" else {
                // What an operator does with the claims of an instance that is no longer wanted is unknown.
                return earlier.kind.isCustom && owners.contains(id)
                    && claim.creation.seconds >= sinceSeconds
                    && claim.controller?.kind?.kind != "Pod"
            }
            guard id.namespace == claim.namespace else { return false }
            let spec: AppsV1.StatefulSetSpec = StatefulSet(earlier.document.json).spec
            let later: AppsV1.StatefulSetSpec = StatefulSet(
                current.objects[id]?.document.json ?? .null
            ).spec
            // Without a change of these, further replicas are an autoscaler's, and the rollback leaves them.
            guard spec.persistentVolumeClaimRetentionPolicy?.whenScaled == "Delete",
                spec.replicas != later.replicas || spec.ordinals?.start != later.ordinals?.start
                    || later.persistentVolumeClaimRetentionPolicy?.whenScaled != "Delete"
            else { return false }
            return spec.volumeClaimTemplates.contains { template in
                let prefix: String = "\(template.name)-\(id.name)-"
                guard claim.name.hasPrefix(prefix),
                    let ordinal = Int32(claim.name.dropFirst(prefix.count))
                else { return false }
                let index: Int = Int(ordinal) - (spec.ordinals?.start ?? 0)
                return index < 0 || index >= spec.replicas ?? 1
            }
        }.min()
    }
}

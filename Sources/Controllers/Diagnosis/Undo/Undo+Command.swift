internal import Objects
internal import ResourceModel

/// What has changed since the last good state, and the command line that takes it back.
extension Undo {
    package struct Flags: Sendable {
        /// Name a recording to `keelson restore`.
        package var restore: [String] = []
        /// Name the cluster to every command.
        package var cluster: [String] = []

        package init() {}

        func line(of commands: [String]) -> String {
            commands.map { (["keelson", $0] + cluster.map(\.shellQuoted)).joined(separator: " ") }
                .joined(separator: " && ")
        }
    }

    /// Nil if nothing that matters differs between the two states.
    /// - Parameter writes: The latest first.
    package func change(
        from good: PastState, to now: PastState, _ writes: [HistoricWrite], flags: Flags
    )
        -> PrecedingChange?
    {
        let application = Application(failing: failing, outages: finding.outages, in: [good, now])
        var seen: Set<ObjectID> = []
        let since: [HistoricWrite] = writes.filter { $0.revision > good.revision }
        // A new object is credited to its creation, and any other to its last write.
        let created = Set(since.filter { $0.action == .created }.map(\.object))
        let changes: [PrecedingChange] = since.filter {
            let isNew: Bool = good.objects[$0.object] == nil && created.contains($0.object)
            return (!isNew || $0.action == .created) && seen.insert($0.object).inserted
        }
        .compactMap { difference(after: $0, good, now) }
        .filter { isSuspected($0) || application.includes($0.object) && isIncluded($0, good) }
        var steps: [PrecedingChange] = changes.filter(\.isReversible)
        if admitsNewerObject(restoring: steps.map(\.object), good, now) {
            steps.removeAll { Self.isGuard($0.object) }
        }
        let unread: [(step: PrecedingChange, pods: ConfigurationReaders)] = unreadChanges(
            among: steps, since, now)
        let others: [PrecedingChange] = steps.filter { step in
            !unread.contains { $0.step.object == step.object }
        }
        if let restart = restart(for: unread, beside: others, application, flags) { return restart }
        // With another cause, what some pod has read goes back with its release.
        let kept: [(step: PrecedingChange, pods: ConfigurationReaders)] = unread.filter(
            \.pods.isUnread)
        steps.removeAll { step in kept.contains { $0.step.object == step.object } }
        // Where no suspect has changed, the cause must be among what the application needs.
        let isAnyCause: Bool = mayFailUnchanged || !finding.outages.isEmpty
        let likeliest: PrecedingChange? =
            steps.first(where: isSuspected)
            ?? (isAnyCause
                ? steps.first { application.needed.contains($0.object) } ?? steps.first : nil)
        guard var change = likeliest else { return changes.first(where: isSuspected) }
        change.others = steps.filter { $0.object != change.object }
        change.remarks = kept.compactMap(\.pods.advice)
        var ofSets: [String] = []
        for name in Set(steps.compactMap(\.manifestSet)).sorted() {
            switch undo(
                ofSet: name, steps.filter { $0.manifestSet == name }, since, good, now, flags)
            {
            case .objectsAlone: break
            case .withData(let commands, let note):
                ofSets += commands
                change.remarks.append(note)
                steps.removeAll { $0.manifestSet == name }
            case .refused(let note):
                change.remarks = [note]
                return change
            }
        }
        let restarted: [ObjectID] = now.objects.keys.filter { id in
            coversNamespace && application.includes(id) && hasRead(steps, id, in: now)
        }.sorted()
        change.undo = flags.line(
            of: commands(for: steps, restarting: restarted, good, now, flags) + ofSets)
        change.isUndoUnconditional = steps.isEmpty
        if ofSets.isEmpty { change.keptData = keptData(by: steps, good, now, flags) }
        return change
    }

    /// The changes of configuration against which no pod speaks. Taking one back could restore a revoked password.
    private func unreadChanges(
        among steps: [PrecedingChange], _ writes: [HistoricWrite], _ now: PastState
    )
        -> [(step: PrecedingChange, pods: ConfigurationReaders)]
    {
        steps.compactMap { step in
            guard ["ConfigMap", "Secret"].contains(step.object.kind), step.action == .changed,
                step.concerns(Finding.Suspect(step.object, ["data", "binaryData"])),
                let first = writes.last(where: { $0.object == step.object })
            else { return nil }
            let pods = ConfigurationReaders(
                of: step.object, changedAt: first.seconds, among: now.podsWithOwners)
            // Any other finding that suspects it has seen the fault in the object itself, such as a missing key.
            let isUnread: Bool = pods.isUnread && (mayFailUnchanged || !isSuspected(step))
            return isUnread || pods.areStale(podsOf: finding) ? (step, pods) : nil
        }
    }

    /// The restart of the pods that have old values, unless one of the other steps is the likelier cause.
    private func restart(
        for unread: [(step: PrecedingChange, pods: ConfigurationReaders)],
        beside steps: [PrecedingChange],
        _ application: Application, _ flags: Flags
    ) -> PrecedingChange? {
        let needed: [(step: PrecedingChange, pods: ConfigurationReaders)] = unread.filter {
            application.needed.contains($0.step.object)
        }
        let failsWithOldValues: Bool = needed.contains { $0.pods.areStale(podsOf: finding) }
        let hasOtherCause: Bool = steps.contains { step in
            // A database may have got a new template in order to read the same password.
            let mayHaveRestarted: Bool =
                failsWithOldValues && Self.rollingKinds.contains(step.object.kind)
            return isSuspected(step)
                || !mayHaveRestarted && application.needed.contains(step.object)
                    && step.concerns(Finding.Suspect(step.object, ["spec", "data"]))
        }
        guard mayFailUnchanged, !hasOtherCause, var change = needed.first?.step else { return nil }
        let commands: [String] = Set(needed.flatMap(\.pods.restartCommands)).sorted()
        change.others = needed.dropFirst().map(\.step)
        change.remarks = needed.compactMap(\.pods.stalePods).map { $0 + "." }
        change.undo = commands.isEmpty ? nil : flags.line(of: commands)
        change.isUndoUnconditional = true
        return change
    }

    private func difference(after write: HistoricWrite, _ good: PastState, _ now: PastState)
        -> PrecedingChange?
    {
        let (before, after): (Resource?, Resource?) = (
            good.objects[write.object], now.objects[write.object]
        )
        // A controller would write its own object again.
        guard let object = after ?? before, object.controller == nil || after == nil else {
            return nil
        }
        var change = PrecedingChange(write.object, from: before?.json, to: after?.json)
        change.time = write.time
        change.revision = write.revision
        change.user = write.user
        change.manager = write.manager
        change.manifestSet = object.annotation("keelson.dev/manifest-set")
        return change
    }

    /// Whether a change that is not suspected goes back too. Nothing is deleted, and no guard or right is loosened.
    private func isIncluded(_ change: PrecedingChange, _ good: PastState) -> Bool {
        let id: ObjectID = change.object
        guard coversNamespace, id.namespace == namespace, !Self.untouchedKinds.contains(id.kind),
            let before = good.objects[id], before.controller == nil,
            CoreV1.Secret(before.json).type != "helm.sh/release.v1"
        else { return false }
        if id.kind == "RoleBinding" {
            return RbacV1.RoleBinding(before.json).subjects.allSatisfy {
                $0.kind == "ServiceAccount"
            }
        }
        return change.action == .deleted
            || !Self.isGuard(id)
                && change.fields.contains { !$0.path.contains("last-applied-configuration") }
    }

    /// Whether a pod has started with configuration that the undo takes back, and would keep it.
    private func hasRead(_ steps: [PrecedingChange], _ id: ObjectID, in now: PastState) -> Bool {
        let isReplaced: Bool = steps.contains { step in
            step.object == id && step.fields.contains { $0.path.hasPrefix("spec.template") }
        }
        guard Self.rollingKinds.contains(id.kind), !isReplaced,
            finding.pods.isEmpty || !finding.path.contains(id),
            let workload = now.objects[id], workload.controller == nil
        else { return false }
        let spec: PodSpec = Workload.template(of: workload).spec
        let used: [ObjectID] = spec.references(in: id.namespace).map(\.object)
        return steps.contains { step in
            step.action == .changed && used.contains(step.object)
                && now.pods(of: workload).contains { pod in
                    let starts: [WallTime] = pod.status.containerStatuses.compactMap {
                        $0.state.running?.startedAt
                    }
                    return !pod.isReady
                        || (starts.max() ?? pod.creation).seconds >= Timestamp.seconds(step.time)
                            ?? .max
                }
        }
    }

    private func isSuspected(_ change: PrecedingChange) -> Bool {
        let id: ObjectID = change.object
        if finding.suspects.contains(where: {
            [id, id.sibling(id.kind, "")].contains($0.object) && change.concerns($0)
        }) {
            return true
        }
        // The custom resource that owns a workload stands for it.
        return finding.affects.contains(id) && !ClusterSnapshot.listedKinds.contains(id.kind)
            && change.concerns(Finding.Suspect(id))
    }

    /// Whether going back on a guard would let something in that the good state did not have.
    private func admitsNewerObject(
        restoring restored: [ObjectID], _ good: PastState, _ now: PastState
    ) -> Bool {
        now.objects.contains { id, object in
            // Every workload of the namespace draws on its quota.
            guard
                finding.object.kind == "ResourceQuota" || id == finding.object
                    || finding.affects.contains(id),
                Workload.kinds.contains(id.kind) || ["Pod", "Ingress"].contains(id.kind),
                object.controller == nil || finding.path.contains(id),
                !restored.contains(id)
            else { return false }
            return PrecedingChange(id, from: good.objects[id]?.json, to: object.json).concerns(
                Finding.Suspect(id))
        }
    }

    private func commands(
        for steps: [PrecedingChange], restarting others: [ObjectID], _ good: PastState,
        _ now: PastState, _ flags: Flags
    ) -> [String] {
        // The set would apply its commit again at once.
        var commands: [String] = Set(steps.compactMap(\.manifestSet)).sorted().map {
            "sync suspend " + $0.shellQuoted
        }
        var restored: [ObjectID] = []
        for step in steps {
            let id: ObjectID = step.object
            if step.action == .created {
                commands.append("delete " + id.arguments)
            } else if ["Node", "Namespace"].contains(id.kind), let before = good.objects[id],
                let after = now.objects[id]
            {
                let patch: JSON = Self.mergePatch(
                    from: Self.settings(of: after), to: Self.settings(of: before))
                commands.append(
                    "patch \(id.arguments) --type merge -p \(patch.encodedText.shellQuoted)")
            } else {
                restored.append(id)
            }
        }
        let restarts: [String] =
            others.map { "rollout restart " + $0.arguments } + restarts(after: steps, good)
            + deletionsOfStuckPods(after: steps, now)
        for group in Dictionary(grouping: restored.sorted(), by: \.namespace).sorted(by: {
            $0.key < $1.key
        }).map(\.value) {
            let names: String = group.map(\.shortName.shellQuoted).joined(separator: " ")
            let waitsInVain: Bool =
                !restarts.isEmpty && group.contains { Self.rollingKinds.contains($0.kind) }
            let options: [String] =
                flags.restore.map(\.shellQuoted) + (waitsInVain ? ["--no-wait"] : [])
            commands.append(
                (["restore \(names)\(group[0].namespaceFlag) --to r\(good.revision)"] + options)
                    .joined(separator: " "))
        }
        return commands + restarts
    }

    /// Pods read their configuration once, and a StatefulSet does not replace a pod that is not ready.
    private func restarts(after steps: [PrecedingChange], _ good: PastState) -> [String] {
        let changed: Set<ObjectID> = Set(steps.filter { $0.action == .changed }.map(\.object))
        return finding.path.filter { Self.rollingKinds.contains($0.kind) && !finding.pods.isEmpty }
            .compactMap { id in
                guard let workload = good.objects[id], workload.controller == nil else {
                    return nil
                }
                let isStale: Bool =
                    !finding.hasReason(.keyNotFound)
                    && Workload.template(of: workload).spec.references(in: id.namespace).contains {
                        changed.contains($0.object)
                    }
                guard id.kind == "StatefulSet", !finding.hasReason(.requestsFail) else {
                    return isStale ? "rollout restart " + id.arguments : nil
                }
                let pods: [String] = Set(finding.pods.map(\.name)).sorted().filter {
                    $0.wholeMatch(of: #/(.*)-\d+/#)?.1 == id.name[...]
                }
                return !pods.isEmpty && (isStale || changed.contains(id))
                    ? "delete pod " + pods.joined(separator: " ") + id.namespaceFlag : nil
            }
    }

    /// The same for the other StatefulSets whose template goes back, and whose pods are no part of the finding.
    private func deletionsOfStuckPods(after steps: [PrecedingChange], _ now: PastState) -> [String]
    {
        steps.compactMap { step in
            let id: ObjectID = step.object
            guard id.kind == "StatefulSet", let workload = now.objects[id],
                step.fields.contains(where: { $0.path.hasPrefix("spec.template") }),
                !finding.path.contains(id) || finding.pods.isEmpty
                    || finding.hasReason(.requestsFail)
            else { return nil }
            let stuck: [String] = now.pods(of: workload).filter { !$0.isReady }.map(\.name).sorted()
            return stuck.isEmpty
                ? nil : "delete pod " + stuck.joined(separator: " ") + id.namespaceFlag
        }
    }

    /// What a user sets on a Node or a Namespace.
    private static func settings(of object: Resource) -> JSON {
        ["metadata": ["labels": object.labels ?? [:]], "spec": object.json["spec"] ?? [:]]
    }

    private static func mergePatch(from present: JSON?, to wanted: JSON?) -> JSON {
        guard let old = present.objectValue, let new = wanted.objectValue else {
            return wanted ?? .null
        }
        var patch: JSON = [:]
        for name in (old.members + new.members).map(\.name) where old[name] != new[name] {
            patch[name] = mergePatch(from: old[name], to: new[name])
        }
        return patch
    }
}

internal import Kinds
package import Objects
internal import Primitives
package import ResourceModel
internal import StoreModel

/// The rules that hold for a store and an API alike (docs/reference/RESTORE.md).
extension RestoreSelection {
    private static let controllerAnnotations: [String: String] = [
        "deployments.apps": "deployment.kubernetes.io/revision",
        "daemonsets.apps": "deprecated.daemonset.template.generation",
        "cronjobs.batch": "keelson.dev/schedule-changed-at",
    ]

    /// With what only the saved objects can say: labels, rollout history and autoscalers.
    package func resolved(in source: any SavedObjects) -> RestoreSelection {
        guard !isResolved else { return self }
        var result: RestoreSelection = self
        result.isResolved = true
        if namespace == nil {
            forEach("namespaces", in: source) {
                if $1.isExcludedFromBackup { result.excludedNamespaces.insert($0.name) }
            }
        }
        if filter.hasSelector {
            result.labelled = []
            source.forEachObject(of: self) {
                if filter.matches($1.value) { result.labelled?.insert($0) }
            }
        }
        func workload(_ json: JSON?, beside name: ObjectName) -> ObjectName {
            let reference = CoreV1.ObjectReference(json ?? .null)
            return ObjectName(
                kind: reference.kind.lowercased() + "s.apps",
                namespace: name.namespace, name: reference.name)
        }
        forEach("horizontalpodautoscalers.autoscaling", in: source) { name, scaler in
            let spec: AutoscalingV2.HorizontalPodAutoscalerSpec =
                AutoscalingV2.HorizontalPodAutoscaler(scaler.json).spec
            let least: Int = spec.minReplicas ?? 1
            result.autoscaled[workload(spec.scaleTargetRef.json, beside: name)] =
                least...max(least, spec.maxReplicas)
        }
        var revisions: [ObjectName: [ObjectName]] = [:]
        for kind in ["replicasets.apps", "controllerrevisions.apps"] where !includesOwned {
            forEach(kind, in: source) { name, revision in
                guard let owner = revision.controller, owner.kind?.group == "apps",
                    !filter.excludes(name)
                else { return }
                revisions[workload(owner.json, beside: name), default: []].append(name)
            }
        }
        for (owner, names) in revisions where result.wants(owner) {
            guard let value = source.entry(owner)?.value, !result.skips(value, owner) else {
                continue
            }
            // A controller recreates only the current revision, and none while it is paused.
            guard names.count > 1 || (try? Deployment(JSON(parsing: value)).spec.paused) == true
            else {
                continue
            }
            result.history.formUnion(names.filter { objects.isEmpty || !wants($0) })
        }
        // Keelson's own kinds keep in these what they cannot derive again, such as a lock of packages.
        var wanted: Set<String> = []
        for owner in addedKinds where owner.traits.rolloutHistory == .status && !includesOwned {
            forEach(owner.resource + "." + owner.group, in: source) {
                if result.wants($0) { wanted.insert($1.uid) }
            }
        }
        for kind in ["controllerrevisions.apps", "configmaps"] where !wanted.isEmpty {
            forEach(kind, in: source) { name, object in
                guard wanted.contains(object.controller?.uid ?? ""), !filter.excludes(name),
                    objects.isEmpty || !wants(name)
                else { return }
                result.history.insert(name)
            }
        }
        // A StatefulSet would create these pods from its new template.
        var updates: [ObjectName: String] = [:]
        forEach("statefulsets.apps", in: source) { name, set in
            guard revisions[name]?.contains(where: result.history.contains) == true else { return }
            updates[name] = StatefulSet(set.json).status[optional: \.updateRevision]
        }
        guard !updates.isEmpty else { return result }
        forEach("pods", in: source) { name, pod in
            guard let update = updates[workload(pod.controller?.json, beside: name)],
                !pod.isTerminating,
                pod.metadata.labels["controller-revision-hash"] ?? update != update,
                !filter.excludes(name), objects.isEmpty || !wants(name)
            else { return }
            result.history.insert(name)
        }
        return result
    }

    package func forEach(
        _ kind: String, in source: any SavedObjects, _ body: (ObjectName, Resource) -> Void
    ) {
        var reader: BackupReader = BackupReader(
            source, range: .prefix(ObjectName(kind: kind, namespace: namespace, name: "").key))
        while let next = reader.next() {
            // What cannot be decoded is reported where it is restored.
            guard let name = ObjectName(key: next.key), let object = try? JSON(parsing: next.value)
            else { continue }
            body(name, Resource(object))
        }
    }

    /// A saved object with the fields that stay as they are now, and a warning for each that matters.
    package func adjusted(_ saved: JSON, _ name: ObjectName, over present: JSON?) -> (
        object: JSON, caveats: [String]
    ) {
        var (object, caveats): (JSON, [String]) = (saved, [])
        func keep(_ field: String, because reason: String) {
            guard object["spec"][field] != present["spec"][field] else { return }
            object["spec"][field] = present["spec"][field]
            caveats.append("spec.\(field) is not restored: \(reason)")
        }
        if name.kind == "pods" {
            keep("ephemeralContainers", because: "they belong to a debugging session")
            // It starts anew, and the rollout must not take it for ready.
            if history.contains(name) {
                var pod = Pod(object)
                pod.spec[optional: \.nodeName] = nil
                pod.status = .with { $0.phase = .pending }
                object = pod.json
            }
        }
        let pod = Resource(name.kind == "pods" ? saved : saved["spec"]["template"] ?? .null)
        if present == nil,
            ["init", "post"].contains(where: {
                pod.annotation($0 + ".hook.restore.velero.io/command") != nil
            })
        {
            caveats.append(
                "Velero's restore hooks are not run: run the command yourself, or in an init container"
            )
        }
        if name.kind == "jobs.batch", present == nil, Self.mustNotRepeat(saved, name) {
            caveats.append(
                "it had started and allows no retry, but will run again. To leave it out, give --exclude-resources jobs"
            )
        }
        guard let present else { return (object, caveats) }
        switch name.kind {
        case "persistentvolumes":
            if PersistentVolume(present).spec.persistentVolumeReclaimPolicy == "Retain" {
                keep("persistentVolumeReclaimPolicy", because: "a retained volume stays retained")
            }
            keep("capacity", because: "a volume keeps its size")
            keep("nodeAffinity", because: "its data has moved")
            // These say what its node has done, as a status would.
            for member in [saved, present].flatMap({
                $0["metadata"]["annotations"].objectValue?.members ?? []
            })
            where member.name.hasPrefix("backup.keelson.dev/")
                || member.name == LocalStorage.stateAnnotation
                || member.name == "pv.kubernetes.io/bound-by-controller"
            {
                AssignedFields.take(
                    ["metadata", "annotations", member.name], from: present, into: &object)
            }
        case "persistentvolumeclaims":
            for field in [
                "resources", "accessModes", "storageClassName", "volumeMode", "selector",
                "dataSource", "dataSourceRef",
            ] {
                keep(field, because: "a claim is never replaced or resized")
            }
        case "statefulsets.apps"
        where StatefulSet(saved).spec.persistentVolumeClaimRetentionPolicy?.whenScaled == "Delete":
            if StatefulSet(saved).spec.replicas ?? 1 < StatefulSet(present).spec.replicas ?? 1 {
                keep("replicas", because: "scaling down would delete claims. Scale it yourself")
            }
        default: break
        }
        if let key = Self.controllerAnnotations[name.kind] {
            AssignedFields.take(["metadata", "annotations", key], from: present, into: &object)
        }
        if let range = autoscaled[name],
            [saved, present].allSatisfy({
                range.contains(Resource($0).integer("spec.replicas") ?? 1)
            })
        {
            keep("replicas", because: "an autoscaler sets it")
        }
        return (object, caveats)
    }

    /// Whether a Job was running its only permitted attempt. Its pods are not restored, so it would start over.
    private static func mustNotRepeat(_ job: JSON, _ name: ObjectName) -> Bool {
        let object = Job(job)
        return object.spec.backoffLimitPerIndex ?? object.spec.backoffLimit == 0
            && object.status.startTime != nil && !RestorePlanner.hasFinished(job, name)
    }

    /// The CronJob that has made a Job.
    package static func cronJob(of job: Resource, _ name: ObjectName) -> ObjectName? {
        guard name.kind == "jobs.batch", let owner = job.controller, owner.kind?.group == "batch",
            owner.kind?.kind == "CronJob"
        else { return nil }
        return ObjectName(kind: "cronjobs.batch", namespace: name.namespace, name: owner.name)
    }

    /// What the checks after the restore may expect of a saved object.
    package func expectation(of saved: JSON, _ name: ObjectName) -> RestoreRecord.Expectation? {
        let object: Resource = Resource(saved)
        if history.contains(name) || Self.cronJob(of: object, name) != nil
            || (name.kind == "pods" && object.controller != nil && Pod(object).isFinished)
            || (name.kind == "jobs.batch" && Job(saved).spec.ttlSecondsAfterFinished != nil)
        {
            return .transient
        }
        if name.kind == "pods", object.controller == nil, Pod(object).isReady { return .ready }
        guard name.group == "apps" else { return nil }
        // StatefulSets and ReplicaSets count their replicas in the same fields.
        let workload = Deployment(saved)
        let isUnready: Bool =
            workload.spec.paused || workload.status.readyReplicas < workload.spec.replicas ?? 0
            || workload.status.unavailableReplicas > 0
            || DaemonSet(saved).status.numberUnavailable > 0
        return isUnready ? .unready : nil
    }
}

extension ObjectName {
    package static let claims: String = "persistentvolumeclaims"
    package static let definitions: String = "customresourcedefinitions.apiextensions.k8s.io"
    private static let builtInGroups: Set<String> = Set(BuiltInKinds.all.map(\.group))

    /// Whether an operator manages it, which may keep in its status what it cannot find again.
    package var isCustom: Bool {
        !Self.builtInGroups.contains(group) && !group.hasSuffix(".keelson.dev")
    }
}

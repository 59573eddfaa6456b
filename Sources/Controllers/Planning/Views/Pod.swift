import ResourceModel

/// What planners ask of a pod.
extension Pod {
    /// Since when its readiness is what it is.
    var readinessChange: WallTime? { WallTime(Conditions(self)["Ready"]["lastTransitionTime"]) }

    /// How often its containers were started again.
    package var restartCount: Int64 {
        status.containerStatuses.reduce(0) { $0 + Int64($1.restartCount) }
    }

    var sidecarStatuses: [CoreV1.ContainerStatus] {
        let names: [String] = spec.initContainers.filter(\.isSidecar).map(\.name)
        return status.initContainerStatuses.filter { names.contains($0.name) }
    }

    /// In how many seconds it will have been ready for long enough; 0 if it is available, nil if
    /// it is not ready.
    func secondsUntilAvailable(minReadySeconds: Int, at now: WallTime) -> Int64? {
        guard isReady else { return nil }
        guard minReadySeconds > 0 else { return 0 }
        guard let since = readinessChange else { return nil }
        return max(0, since.adding(seconds: Int64(minReadySeconds)).seconds(since: now))
    }
}

extension Pod {
    /// So old a pod gets before another takes its place, however soon it ends: one that cannot run
    /// does not come and go all the time.
    private static let ageOfEndedSeconds: Int64 = 10

    /// In how many seconds another pod may take the place of this one, which has ended; 0 if it
    /// may do so now.
    func secondsUntilReplaced(at now: WallTime) -> Int64 {
        max(0, creation.adding(seconds: Self.ageOfEndedSeconds).seconds(since: now))
    }
}

extension Pod {
    /// A pod as a template has it.
    static func make(from template: JSON?, name: String, ownedBy owner: some ObjectView) -> JSON {
        var metadata: JSON = ["name": .string(name), "namespace": .string(owner.namespace)]
        for field in ["labels", "annotations", "finalizers"] {
            metadata[field] = template["metadata"][field]
        }
        metadata["ownerReferences"] = [owner.controllerReference]
        return [
            "apiVersion": "v1", "kind": "Pod", "metadata": metadata,
            "spec": template["spec"] ?? .emptyObject,
        ]
    }
}

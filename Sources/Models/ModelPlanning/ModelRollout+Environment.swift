internal import ModelKinds
internal import Planning
internal import ResourceModel

/// A revision on the Python server has a ConfigMap of its name. Until that has a lock, the revision runs one
/// replica, which resolves it, and does not count as ready.
extension ModelRollout {
    static func awaitsLock(
        _ name: String, _ template: JSON?, of owner: ModelDeployment, in observed: Observed
    ) -> Bool {
        PythonServer.isUsed(by: template["spec"]["containers"][0])
            && environment(name, of: owner, in: observed)?.json["data"][PythonServer.lockKey] == nil
    }

    private static func environment(
        _ name: String, of owner: ModelDeployment, in observed: Observed
    ) -> Resource? {
        let found: Resource? = observed[ModelDeploymentPlanner.configMapKind][
            ObjectKey(owner.namespace, name)]
        return found?.controller?.uid == owner.uid ? found : nil
    }

    func environment(of name: String) -> Resource? {
        Self.environment(name, of: deployment, in: observed)
    }

    /// It comes before the Deployment in a plan, so no pod starts from the ConfigMap of an earlier owner.
    mutating func prepareEnvironment(of revision: ModelRevision) {
        guard PythonServer.isUsed(by: revision.template["spec"]["containers"][0]),
            environment(of: revision.name) == nil
        else { return }
        var data: JSON = PythonServer.variables(
            modules: settings.pythonModules, example: revision.pinnedSpec["example"])
        data[PythonServer.previousLockKey] =
            stable.flatMap(environment(of:))?.json["data"][PythonServer.lockKey]
        let metadata: JSON = [
            "name": .string(revision.name), "namespace": .string(deployment.namespace),
            "labels": [ModelRevision.deploymentLabel: .string(deployment.name)],
            "ownerReferences": [deployment.controllerReference],
        ]
        plan.append(
            .create(["apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data]))
    }

    /// `status.locking`, which `LockRecorder` acts on.
    var locking: JSON? {
        let entries: [JSON] = revisions.filter(\.value.awaitsLock).keys.sorted().compactMap {
            name in
            pods(of: name).first { $0.isActive && $0.isReady }.map { pod in
                [
                    "revision": .string(name), "pod": .string(pod.name),
                    "container": revisions[name]?.json["spec"]["template"]["spec"]["containers"][0][
                        "name"] ?? "",
                ]
            }
        }
        return entries.isEmpty ? nil : .array(entries)
    }
}

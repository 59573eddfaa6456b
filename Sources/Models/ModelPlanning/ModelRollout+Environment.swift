internal import ModelKinds
internal import Planning
internal import ResourceModel

/// A revision on the Python server has a ConfigMap of its name. Until that has a lock, the revision runs one
/// replica, which resolves it, and does not count as ready.
extension ModelRollout {
    static func awaitsLock(
        _ name: String, _ template: JSON?, of owner: ModelDeployment, in observed: Observed
    ) -> Bool {
        PythonServer.isUsed(by: CoreV1.PodTemplateSpec(template ?? .null).server.json)
            && environment(name, of: owner, in: observed)?.data[PythonServer.lockKey] == nil
    }

    private static func environment(
        _ name: String, of owner: ModelDeployment, in observed: Observed
    ) -> CoreV1.ConfigMap? {
        let found: Resource? = observed[ModelDeploymentPlanner.configMapKind][
            ObjectKey(owner.namespace, name)]
        return found?.controller?.uid == owner.uid ? found.map { CoreV1.ConfigMap($0.json) } : nil
    }

    func environment(of name: String) -> CoreV1.ConfigMap? {
        Self.environment(name, of: deployment, in: observed)
    }

    /// It comes before the Deployment in a plan, so no pod starts from the ConfigMap of an earlier owner.
    mutating func prepareEnvironment(of revision: ModelRevision) {
        guard PythonServer.isUsed(by: CoreV1.PodTemplateSpec(revision.template).server.json),
            environment(of: revision.name) == nil
        else { return }
        var data = StringMap(
            PythonServer.variables(
                modules: settings.pythonModules, example: revision.pinnedSpec["example"]))
        data[PythonServer.previousLockKey] =
            stable.flatMap(environment(of:))?.data[PythonServer.lockKey]
        let variables = CoreV1.ConfigMap.with {
            $0.metadata = childMetadata(revision.name)
            $0.data = data
        }
        plan.append(.create(variables.json))
    }

    /// `status.locking`, which `LockRecorder` acts on.
    var locking: JSON? {
        let entries: [JSON] = revisions.filter(\.value.awaitsLock).keys.sorted().compactMap {
            name in
            pods(of: name).first { $0.isActive && $0.isReady }.map { pod in
                ModelsV1alpha1.ModelLocking.with {
                    $0.revision = name
                    $0.pod = pod.name
                    $0.container = revisions[name]?.resource.spec.template.server.name ?? ""
                }.json
            }
        }
        return entries.isEmpty ? nil : .array(entries)
    }
}

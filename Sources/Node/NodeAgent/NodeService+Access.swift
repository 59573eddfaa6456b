internal import Planning
internal import Primitives
package import ResourceModel
package import Runtimes

/// Finds the containers and network namespaces that logs, exec and port forwarding lead to.
extension NodeService {
    /// The container of the runtime whose log is meant.
    /// - Throws: in kubelet's words if there is none.
    package func logContainer(
        of pod: JSON, _ container: String, isPrevious: Bool
    ) async throws(APIFailure) -> String {
        let pod: Resource = Resource(pod)
        let attempts: [ContainerRecord] = try await attempts(of: pod, container)
        let place: String =
            "container \(GoText.quoted(container)) in pod \(GoText.quoted(pod.name))"
        if isPrevious {
            // While it waits for its restart, its last run is the one before the next.
            let previous: ContainerRecord? = attempts.last { $0.state.exit != nil }
            guard let previous, attempts.count > 1 else {
                throw .badRequest("previous terminated \(place) not found")
            }
            return previous.id
        }
        guard let latest = attempts.last(where: { $0.state != .created }) else {
            throw .badRequest("\(place) is waiting to start: ContainerCreating")
        }
        return latest.id
    }

    /// The container of the runtime in which processes can be started.
    /// - Throws: in kubelet's words if it does not run.
    package func runningContainer(
        of pod: JSON, _ container: String
    ) async throws(APIFailure) -> String {
        guard let latest = try await attempts(of: Resource(pod), container).last,
            latest.state.isRunning
        else {
            throw .badRequest("container not found (\(GoText.quoted(container)))")
        }
        return latest.id
    }

    /// The runs of a container of a pod that are known, in order.
    private func attempts(
        of pod: Resource, _ container: String
    ) async throws(APIFailure) -> [ContainerRecord] {
        try checkReach(of: pod.json)
        var records: [ContainerRecord] = []
        do throws(RuntimeFailure) {
            for sandbox in try await runtime.sandboxes(ofPod: pod.uid) {
                records += try await runtime.containers(in: sandbox.id)
            }
        } catch {
            throw .serviceUnavailable(error.description)
        }
        return records.filter { $0.spec.name == container }
            .sorted { $0.spec.attempt < $1.spec.attempt }
    }

    /// The file of a pod's network namespace; nil if it has the machine's.
    package func networkNamespace(of pod: JSON) async throws(RuntimeFailure) -> String? {
        guard runtime.images != nil else { return nil }
        let sandboxes: [SandboxRecord] = try await runtime.sandboxes(ofPod: Resource(pod).uid)
        guard let sandbox = sandboxes.last(where: \.isReady) else {
            throw .invalid("the pod has no running sandbox")
        }
        return try await runtime.networkNamespace(of: sandbox.id)
    }

    /// - Throws: if a pod is not of this node.
    package nonisolated func checkReach(of pod: JSON) throws(APIFailure) {
        let pod = Pod(pod)
        let node: String = pod.spec.nodeName
        guard node != settings.name else { return }
        throw .serviceUnavailable(
            "pod \(GoText.quoted(pod.name)) runs on node \(GoText.quoted(node)), which this "
                + "server (node \(GoText.quoted(settings.name))) cannot reach")
    }
}

internal import Objects
internal import PodModel
internal import ResourceModel
internal import Runtimes

/// Changes to a running pod: ephemeral containers, and new resources.
extension PodWorker {
    /// The container whose PID namespace an ephemeral container joins. A host process has none.
    func target(of name: String) async throws -> String? {
        let target: String = CoreV1.EphemeralContainer(spec(of: name)).targetContainerName
        guard !target.isEmpty else {
            return nil
        }
        guard
            let run = try await observe().containers.last(where: {
                $0.name == target && $0.isRunning
            })
        else {
            throw PodFailure.configuration(
                "target container \(GoText.quoted(target)) is not running")
        }
        guard run.imageID.isEmpty else { return run.id }
        let image: String = Container(spec(of: name)).image
        guard runtime.images == nil || ImageReference.isHost(image) else {
            throw PodFailure.configuration(
                "target container \(GoText.quoted(target)) is a host process: debug it with --image=host"
            )
        }
        return nil
    }

    func refusal(of wanted: JSON) async -> ResizeRejection? {
        let others: [JSON] = await node.activePods().filter { Pod($0).uid != uid }
        return ResizeRejection(
            wanted, present: life.pod, beside: others,
            allocatable: NodeResources(node.settings).allocatable)
    }

    func resize(_ run: ContainerRun, to resources: JSON) async throws {
        let pod: JSON = life.pod
        func limit(_ name: String) -> Int64? { PodResources.limit(name, of: resources, in: pod) }
        // The kernel would kill the container to get below the limit.
        if let bytes = limit("memory"), let used = try? await runtime.stats(run.id).memoryBytes,
            used > bytes
        {
            throw PodFailure.other(
                "cannot decrease memory limits: container \(GoText.quoted(run.name)) uses more than \(bytes) bytes"
            )
        }
        let limits: CgroupLimits = CgroupLimits(
            cpuRequestThousandths: PodResources.amount(resources["requests"], "cpu"),
            cpuThousandthsMax: limit("cpu"), memoryBytes: limit("memory"))
        try await runtime.resize(run.id, to: limits, in: factory.sandboxSpec(attempt: 0))
    }
}

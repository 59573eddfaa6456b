internal import APIClient
internal import HostSystem
internal import Objects
internal import PodModel
internal import ResourceModel
internal import Runtimes

/// What a pod may take of its node, and with which runtime.
extension ContainerFactory {
    /// The handler of the pod's RuntimeClass; empty if it names none.
    func runtimeHandler() async throws -> String {
        guard let name = podSpec.runtimeClassName, !name.isEmpty, hasEngine
        else {
            return ""
        }
        let kind: GroupVersionKind = GroupVersionKind(
            group: "node.k8s.io", version: "v1", kind: "RuntimeClass")
        guard let found = try await runtimeClass(at: ObjectClient.Address(kind, name: name)) else {
            throw PodFailure.delay(
                reason: "FailedCreatePodSandBox",
                message:
                    "Failed to create pod sandbox: RuntimeClass \(GoText.quoted(name)) not found",
                milliseconds: PodStateMachine.refreshInterval.milliseconds)
        }
        return NodeV1.RuntimeClass(found).handler
    }

    private func runtimeClass(at address: ObjectClient.Address) async throws(APIFailure) -> JSON? {
        do throws(APIFailure) {
            return try await client.getCached(address)
        } catch {
            guard error.reason == .notFound else { throw error }
            return nil
        }
    }

    /// The size of a memory emptyDir: its pages count against the pod's limit.
    func tmpfsBytes(sizeLimit: Int64?) -> Int64 {
        let bounds: [Int64?] = [
            sizeLimit, PodResources(of: pod).memoryBytesMax,
            NodeResources(settings).allocatableMemoryBytes,
        ]
        return bounds.compactMap { $0 }.filter { $0 > 0 }.min() ?? settings.memoryBytes
    }

    /// Measures the pod's emptyDir volumes on disk, its logs and its writable layers.
    func ephemeralStorage(of running: [ContainerRun]) async -> EphemeralStorage {
        let volumes: [String] = podSpec.volumes.filter {
            $0.emptyDir != nil && ($0.emptyDir?.medium != "Memory" || !ProcessRuntime.mayMount)
        }.map(\.name)
        let containers: [String] = PodContainers.includingEphemeral(of: pod).map {
            Container($0).name
        }
        // Measuring does not throw.
        var usage: EphemeralStorage =
            await runBlocking { [folder, logFolder, driven] in
                var usage: EphemeralStorage = EphemeralStorage()
                for name in volumes {
                    usage.volumeBytes[name] = VolumeTree.usedBytes(
                        driven?.caches[name] ?? "\(folder)/volumes/\(name)")
                }
                for name in containers {
                    usage.containerBytes[name] = VolumeTree.usedBytes("\(logFolder)/\(name)")
                }
                return usage
            }
        // While the engine is away the layers count as empty.
        for run in running where !run.imageID.isEmpty {
            let bytes: Int64 = (try? await runtime.stats(run.id).writableLayerBytes) ?? 0
            usage.containerBytes[run.name, default: 0] += bytes
        }
        return usage
    }
}

package import APIClient
internal import Environment
internal import HostSystem
package import Logging
internal import Planning
package import Reconciliation
package import ResourceModel
package import Runtimes

/// Brings a node's CSI and NFS mounts to what its pods need, in the background, with a task for each
/// volume. A mount stays until its pod is released, also across restarts of the node.
package actor MountManager {
    struct Parts: Sendable {
        let name: String
        let dataDirectory: String
        let directory: KubeletDirectory
        let client: ObjectClient
        let clockwork: Clockwork
        let registry: PluginRegistry
        let ledger: MountCheckpoint
    }

    /// One pod's use of a volume.
    struct Use {
        var pod: MountRecord.Publication
        /// Nil after a restart, until the pod asks again.
        var request: MountRequest?
        var isMounted: Bool = false
        var isReleased: Bool = false
        /// When to publish it again; nil if the driver does not ask for that.
        var republishAt: MonotonicInstant?
        var problem: String?
        var failures: Int = 0
    }

    struct Volume {
        /// By target path.
        var uses: [String: Use] = [:]
        var isAttached: Bool = false
        var mayHaveGrown: Bool = true
        let wakeups: Wakeups = Wakeups()
    }

    let parts: Parts
    let recorder: EventRecorder
    let log: Logger
    /// By `MountRequest.key`.
    var volumes: [String: Volume] = [:]
    /// The targets that a backup or a restore is working in.
    var lent: Set<String> = []
    /// What the Node's `volumesInUse` is known to have.
    private var reported: Set<String> = []
    private var isReporting: Bool = false
    private let starts: AsyncStream<String>
    private let start: AsyncStream<String>.Continuation

    package nonisolated var directory: KubeletDirectory { parts.directory }

    package init(
        node: String, dataDirectory: String, client: ObjectClient, recorder: EventRecorder,
        clockwork: Clockwork, log: Logger
    ) {
        let directory: KubeletDirectory = KubeletDirectory(nodeDirectory: dataDirectory)
        parts = Parts(
            name: node, dataDirectory: dataDirectory, directory: directory, client: client,
            clockwork: clockwork,
            registry: PluginRegistry(
                node: node, directory, client: client, clockwork: clockwork, log: log),
            ledger: MountCheckpoint(path: dataDirectory + "/mounts.json", log: log))
        (self.recorder, self.log) = (recorder, log)
        // As many as the node's pods have volumes.
        (starts, start) = AsyncStream.makeStream()
        for (key, record) in parts.ledger.all {
            volumes[key] = Volume(
                uses: record.publications.mapValues { Use(pod: $0) }, isAttached: record.isAttached)
            start.yield(key)
        }
    }

    /// Runs until the task is cancelled; mounts stay after that.
    package func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask { await self.parts.registry.run { await self.wakeAll() } }
            group.addTask { await self.keepReporting() }
            for await key in starts { group.addTask { await self.reconcile(key) } }
        }
    }

    // MARK: Pods

    /// Has a volume mounted.
    /// - Returns: where it will be, once `obstacle` says that nothing is missing.
    package func request(_ request: MountRequest) -> String {
        if volumes[request.key] == nil {
            volumes[request.key] = Volume()
            start.yield(request.key)
        }
        let pod: MountRecord.Publication = MountRecord.Publication(
            podUID: request.pod.uid, podNamespace: request.pod.namespace, podName: request.pod.name,
            volumeName: request.name)
        let known: Use? = volumes[request.key]?.uses[request.target]
        if known?.request == nil, known?.isReleased != true {
            volumes[request.key]?.uses[request.target] = Use(pod: pod, request: request)
            volumes[request.key]?.wakeups.send()
        }
        return parts.directory.path + request.target
    }

    /// Why a pod's containers cannot start yet; nil if all that it has requested is mounted.
    package func obstacle(toStarting uid: String) async -> String? {
        await first(ofPod: uid) { $0.request != nil && !$0.isMounted }.map {
            $0.problem ?? "mounting volume \(GoText.quoted($0.pod.volumeName))"
        }
    }

    /// Has the volumes of pods unmounted, whose containers have ended for good.
    package func release(pods: Set<String>) {
        for (key, volume) in volumes {
            for (target, use) in volume.uses where pods.contains(use.pod.podUID) && !use.isReleased
            {
                volumes[key]?.uses[target] = Use(pod: use.pod, isReleased: true)
                volume.wakeups.send()
            }
        }
    }

    /// Releases a pod.
    /// - Returns: whether nothing is mounted for it any more.
    package func unmount(pod uid: String) async -> Bool {
        release(pods: [uid])
        return await first(ofPod: uid) { _ in true } == nil
    }

    /// The UIDs of the pods that have mounts.
    package var holders: Set<String> {
        Set(volumes.values.flatMap(\.uses.values).map(\.pod.podUID))
    }

    /// Hears of a PersistentVolume that has changed, and may have grown.
    package func notice(_ object: JSON) {
        guard let key = PersistentVolume(object).csi?.uniqueName else { return }
        volumes[key]?.mayHaveGrown = true
        volumes[key]?.wakeups.send()
    }

    /// A use that is still pending after a second, which is enough for most.
    private func first(ofPod uid: String, where isPending: (Use) -> Bool) async -> Use? {
        func pending() -> Use? {
            volumes.values.lazy.flatMap(\.uses.values).first {
                $0.pod.podUID == uid && isPending($0)
            }
        }
        for _ in 0..<40 {
            guard let use = pending(), use.failures < 8, !Task.isCancelled else { break }
            await parts.clockwork.pause(milliseconds: 25)
        }
        return pending()
    }

    private func wakeAll() {
        for volume in volumes.values { volume.wakeups.send() }
    }

    // MARK: Backups

    /// Runs `body` in a pod's mount of a PersistentVolume, a writable one if there is any. The pod's
    /// release cancels it, and the unmount waits for that.
    /// - Returns: nil if no pod has the volume mounted, or the work was cancelled.
    package func withMount<Value: Sendable>(
        of volume: String, _ body: @escaping @Sendable (_ path: String) async throws -> Value
    ) async throws -> Value? {
        let requests: [MountRequest] = volumes.values.flatMap(\.uses.values).filter(\.isMounted)
            .compactMap(\.request).filter { $0.volume?.name == volume }
        guard let request = requests.first(where: { !$0.isReadOnly }) ?? requests.first else {
            return nil
        }
        lent.insert(request.target)
        defer {
            lent.remove(request.target)
            if !isMounted(request) { volumes[request.key]?.wakeups.send() }
        }
        return try await withThrowingTaskGroup(of: Value?.self) { [parts] group in
            group.addTask { try await body(parts.directory.path + request.target) }
            group.addTask {
                while await self.isMounted(request), !Task.isCancelled {
                    await parts.clockwork.pause(milliseconds: 100)
                }
                return nil
            }
            defer { group.cancelAll() }
            return try await group.next() ?? nil
        }
    }

    private func isMounted(_ request: MountRequest) -> Bool {
        volumes[request.key]?.uses[request.target]?.isMounted == true
    }

    // MARK: The Node's status

    private var inUse: Set<String> { Set(volumes.filter(\.value.isAttached).keys) }

    /// Returns once the Node's status lists the attached volumes that are, or are about to be,
    /// mounted.
    func reportUse(evenIfKnown: Bool = false) async throws(APIFailure) {
        // One at a time, or an older list could overwrite a newer one.
        while isReporting, !Task.isCancelled { await parts.clockwork.pause(milliseconds: 10) }
        let wanted: Set<String> = inUse
        guard wanted != reported || evenIfKnown else { return }
        isReporting = true
        defer { isReporting = false }
        // A write that fails may still take effect.
        reported = [""]
        let list: JSON = wanted.isEmpty ? .null : .array(wanted.sorted().map(JSON.string))
        _ = try await parts.client.patch(
            ObjectClient.Address(.node, name: parts.name, subresource: "status"),
            ["status": ["volumesInUse": list]])
        reported = wanted
    }

    /// The list may be wrong after a failed write, a crash, a restore or a new registration.
    private func keepReporting() async {
        var isFirst: Bool = HostFiles.isFolder(parts.directory.path)
        while !Task.isCancelled {
            do throws(APIFailure) {
                try await reportUse(evenIfKnown: isFirst || !inUse.isEmpty)
                isFirst = false
                await parts.clockwork.pause(milliseconds: 10_000)
            } catch {
                log.debug(
                    "failed to report volumes in use", metadata: ["reason": "\(error.message)"])
                await parts.clockwork.pause(milliseconds: 2_000)
            }
        }
    }
}

internal import FoundationEssentials
internal import Glibc
internal import HostSystem
internal import Logging
internal import NodeMetrics
internal import Objects
internal import Planning
internal import PodModel
internal import ResourceModel
internal import Runtimes
internal import VolumeData

/// Watches the machine's memory and the data directory's disk, and evicts one pod at a time while
/// either is short. Evicting needs no API server: a full disk may have stopped the store.
actor NodePressure {
    private static let checkMilliseconds: Int64 = 2_000
    /// Pressure ends after this many checks without it, so that the condition does not flap.
    private static let calmChecks: Int = 15

    private let settings: NodeSettings
    private let kept: RetainedVolumes
    private let log: Logger
    /// The signals under pressure, with the checks left until it ends.
    private var pressed: [Eviction.Signal: Int] = [:]

    init(_ settings: NodeSettings, kept: RetainedVolumes, log: Logger) {
        self.kept = kept
        self.settings = settings
        self.log = log
    }

    var signals: Set<Eviction.Signal> { Set(pressed.keys) }

    /// Runs until the task is cancelled.
    func run(workers: @Sendable () async -> [PodWorker]) async {
        while await Ticks.next(every: .milliseconds(Self.checkMilliseconds)) {
            for signal in Eviction.Signal.allCases {
                // Deleted claims give way first, and before the node is tainted.
                while signal == .disk, isDiskShort, await kept.removeOldest() {}
                guard let message = check(signal) else { continue }
                var candidates: [PodWorker] = []
                var usage: [(pod: JSON, usedBytes: Int64)] = []
                for worker in await workers() {
                    guard let bytes = await worker.usedBytes(signal) else { continue }
                    candidates.append(worker)
                    usage.append((await worker.life.pod, bytes))
                }
                guard let index = Eviction.victim(among: usage, for: signal) else { continue }
                settings.meter.note { $0.add(.evictions, ["eviction_signal": signal.rawValue]) }
                await candidates[index].evict(message)
            }
        }
    }

    private var isDiskShort: Bool {
        Self.disk(of: settings.dataFolder).map {
            $0.available < settings.eviction.threshold(of: .disk, capacity: $0.capacity)
        } ?? false
    }

    /// - Returns: the kubelet's message for an eviction; nil while there is enough.
    private func check(_ signal: Eviction.Signal) -> String? {
        guard
            let (available, capacity) = signal == .memory
                ? Self.memory() : Self.disk(of: settings.dataFolder)
        else {
            return nil
        }
        let threshold: Int64 = settings.eviction.threshold(of: signal, capacity: capacity)
        guard available < threshold else {
            pressed[signal] = pressed[signal].flatMap { $0 > 1 ? $0 - 1 : nil }
            return nil
        }
        if pressed.updateValue(Self.calmChecks, forKey: signal) == nil {
            log.warning(
                "the node is low on \(signal.resource)",
                metadata: ["available": "\(available)", "threshold": "\(threshold)"])
        }
        return "The node was low on resource: \(signal.resource). "
            + "Threshold quantity: \(threshold), available: \(available >> 10)Ki."
    }

    private static func memory() -> (available: Int64, capacity: Int64)? {
        let text: String = (try? String(contentsOfFile: "/proc/meminfo", encoding: .utf8)) ?? ""
        func bytes(_ name: String) -> Int64? {
            text.split(separator: "\n").first { $0.hasPrefix(name) }
                .flatMap { Int64($0.filter(\.isNumber)) }.map { $0 << 10 }
        }
        guard let available = bytes("MemAvailable:"), let total = bytes("MemTotal:") else {
            return nil
        }
        return (available, total)
    }

    // SAFETY: `statvfs` fills the structure that is passed to it.
    static func fileSystem(of path: String) -> statvfs? {
        var facts: statvfs = statvfs()
        return unsafe statvfs(path, &facts) == 0 && facts.f_blocks > 0 ? facts : nil
    }

    static func disk(of path: String) -> (available: Int64, capacity: Int64)? {
        guard let facts = fileSystem(of: path) else { return nil }
        return (
            Int64(clamping: facts.f_bavail &* facts.f_frsize),
            Int64(clamping: facts.f_blocks &* facts.f_frsize)
        )
    }
}

extension PodWorker {
    /// Nil for a pod that is ending or over.
    func usedBytes(_ signal: Eviction.Signal) async -> Int64? {
        guard life.rejection == nil, !life.isTerminating, !Pod(life.pod).isFinished else {
            return nil
        }
        let runs: [ContainerRun] = await running()
        guard signal == .memory else { return await factory.ephemeralStorage(of: runs).totalBytes }
        guard !runs.isEmpty else { return nil }
        var total: Int64 = 0
        for run in runs { total += (try? await runtime.stats(run.id).memoryBytes) ?? 0 }
        return total
    }

    /// Ends the pod without its grace period, as the kubelet does at a hard threshold. It does not
    /// wait for the pod's next round, which may wait for the API.
    func evict(_ message: String) async {
        take(.evicted(message))
        node.log.warning("evicting pod", metadata: ["pod": "\(name)", "reason": "\(message)"])
        // The next round stops and frees whatever is left.
        for run in await running() { try? await runtime.stopContainer(run.id, grace: .zero) }
        try? PodFolders.remove(factory.folder + "/volumes")
    }
}

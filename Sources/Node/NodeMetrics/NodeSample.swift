/// What a node and its running pods use at one moment. All pages of the kubelet API that tell of
/// usage are made from it.
package struct NodeSample: Sendable {
    package var name: String
    /// Since 1970.
    package var nanoseconds: Int64
    /// The whole machine, whose cgroup is `/`.
    package var machine: Consumer = Consumer()
    package var processors: Int = 0
    package var memoryBytes: Int64 = 0
    /// That of the node's data directory.
    package var fileSystem: FileSystemUsage?
    /// The device files by `MAJOR:MINOR`.
    package var devices: [String: String] = [:]
    package var tasks: Int64?
    package var tasksMax: Int64?
    package var pods: [PodSample] = []
    /// The runtime did not list its containers, so there are no pods.
    package var hasFailed: Bool = false

    package init(name: String, nanoseconds: Int64) {
        self.name = name
        self.nanoseconds = nanoseconds
    }
}

/// The machine, a pod or a container.
package struct Consumer: Sendable {
    /// Its cgroup; where it has none, a path made of its ID.
    package var cgroup: String = "/"
    /// Since 1970.
    package var startSeconds: Int64 = 0
    package var usage: CgroupUsage = CgroupUsage()
    package var interfaces: [InterfaceUsage] = []
    /// The recent rate of its CPU time.
    package var nanocores: Int64?

    package init() {}
}

package struct PodSample: Sendable {
    package var name: String
    package var namespace: String
    package var uid: String
    package var whole: Consumer = Consumer()
    /// cAdvisor reports a pod's network under its sandbox.
    package var sandboxID: String = ""
    package var sandboxImage: String = ""
    package var containers: [ContainerSample] = []
    package var volumes: [VolumeSample] = []
    package var ephemeralBytes: Int64?

    package init(name: String, namespace: String, uid: String) {
        self.name = name
        self.namespace = namespace
        self.uid = uid
    }
}

package struct ContainerSample: Sendable {
    package var name: String
    package var id: String
    package var image: String
    package var own: Consumer = Consumer()
    package var writableLayerBytes: Int64?
    package var logBytes: Int64?

    package init(name: String, id: String, image: String) {
        self.name = name
        self.id = id
        self.image = image
    }
}

package struct VolumeSample: Sendable {
    package var name: String
    /// Nil for an emptyDir.
    package var claim: String?
    package var usage: FileSystemUsage

    package init(name: String, claim: String?, usage: FileSystemUsage) {
        self.name = name
        self.claim = claim
        self.usage = usage
    }
}

package struct FileSystemUsage: Sendable {
    package var capacityBytes: Int64 = 0
    package var availableBytes: Int64 = 0
    package var usedBytes: Int64 = 0
    package var inodes: Int64 = 0
    package var freeInodes: Int64 = 0

    package init() {}
}

/// Turns CPU times into rates, from one sample to the next.
package struct CPURates: Sendable {
    private struct Mark {
        var cpuNanoseconds: Int64
        var nanoseconds: Int64
        var nanocores: Int64?
    }

    /// By cgroup.
    private var marks: [String: Mark] = [:]

    package init() {}

    /// The first rate of a consumer is its average since it started.
    package mutating func fill(_ sample: inout NodeSample) {
        let (known, now): ([String: Mark], Int64) = (marks, sample.nanoseconds)
        marks = [:]
        func rate(_ consumer: inout Consumer) {
            guard let cpu = consumer.usage.cpuNanoseconds else { return }
            var mark: Mark =
                known[consumer.cgroup].flatMap { $0.nanoseconds <= now ? $0 : nil }
                ?? Mark(cpuNanoseconds: 0, nanoseconds: consumer.startSeconds &* 1_000_000_000)
            let elapsed: Int64 = now &- mark.nanoseconds
            // A shorter window would show the kernel's ticks.
            if elapsed >= 1_000_000_000 {
                let busy: Int128 = Int128(max(0, cpu &- mark.cpuNanoseconds))
                mark = Mark(
                    cpuNanoseconds: cpu, nanoseconds: now,
                    nanocores: Int64(clamping: busy * 1_000_000_000 / Int128(elapsed)))
            }
            marks[consumer.cgroup] = mark
            consumer.nanocores = mark.nanocores ?? 0
        }
        rate(&sample.machine)
        for pod in sample.pods.indices {
            rate(&sample.pods[pod].whole)
            for container in sample.pods[pod].containers.indices {
                rate(&sample.pods[pod].containers[container].own)
            }
        }
    }
}

extension Int64 {
    /// Of nanoseconds.
    var secondsText: String { "\(Double(self) / 1e9)" }
}

internal import Glibc
internal import HostSystem
internal import NodeMetrics
internal import Objects
internal import PodModel
internal import Primitives
package import ResourceModel
internal import Runtimes

/// The read-only pages of the kubelet API. The caller has authorized the client.
package struct KubeletHandlers: Sendable {
    package typealias Page = (contentType: String, body: [UInt8])

    private static let logDirectory: String = "/var/log"
    private static let logBytesMax: Int = 32 << 20

    let settings: NodeSettings
    let runtime: any ContainerRuntime
    let sampler: NodeSampler
    let workers: [PodWorker]

    /// - Parameter isBrief: the summary has only CPU and memory.
    package func page(_ path: [String], isBrief: Bool) async throws(APIFailure) -> Page {
        switch path {
        case ["healthz"], ["healthz", "ping"]:
            return ("text/plain; charset=utf-8", Array("ok".utf8))
        case ["metrics"]: return Self.metrics(await ownMetrics())
        case ["metrics", "cadvisor"]:
            return Self.metrics(await sampler.sample(workers).cadvisorPage)
        case ["metrics", "resource"]:
            return Self.metrics(await sampler.sample(workers).resourcePage)
        case ["metrics", "probes"]: return Self.metrics(settings.meter.counters.probesPage)
        case ["stats", "summary"]:
            let sample: NodeSample =
                isBrief ? await sampler.sample(workers) : await sampler.sampleWithStorage(workers)
            guard !sample.hasFailed else {
                throw .serviceUnavailable("the container runtime does not list its containers")
            }
            return Self.json(sample.summary)
        case ["pods"]:
            return Self.json([
                "kind": "PodList", "apiVersion": "v1", "metadata": [:],
                "items": .array(await pods()),
            ])
        case ["configz"]: return Self.json(["kubeletconfig": configuration])
        case _ where path.first == "logs":
            // Reading does not throw.
            return try await runBlocking {
                Self.log(Array(path.dropFirst()))
            }.get()
        default: throw .pageNotFound
        }
    }

    private static func metrics(_ text: String) -> Page {
        (MetricsPage.contentType, Array(text.utf8))
    }

    private static func json(_ value: JSON) -> Page { ("application/json", value.encoded + [0x0A]) }

    private func pods() async -> [JSON] {
        var pods: [JSON] = []
        for worker in workers { pods.append(await worker.life.pod) }
        return pods
    }

    /// The fields of a KubeletConfiguration that have a value here.
    private var configuration: JSON {
        var json: JSON = [
            "address": .string(settings.address), "port": .integer(Int64(settings.kubeletPort())),
            "authentication": ["anonymous": ["enabled": false], "webhook": ["enabled": true]],
            "authorization": ["mode": "Webhook"], "clusterDomain": "cluster.local",
            "maxPods": .integer(Int64(settings.podsMax)), "nodeLeaseDurationSeconds": 40,
            "podLogsDir": .string(settings.dataFolder + "/logs"), "containerLogMaxSize": "10Mi",
            "containerLogMaxFiles": 5, "volumeStatsAggPeriod": "1m0s",
        ]
        json["clusterDNS"] = settings.clusterDNS.map { [.string($0)] }
        return json
    }

    private func ownMetrics() async -> String {
        var page: MetricsPage = MetricsPage()
        page.family(
            "kubelet_node_name", "The node's name.",
            [(MetricsPage.labels(["node": settings.name]), "1")])
        let build: String = MetricsPage.labels([
            "git_version": "v\(settings.version)-keelson",
            "platform": "linux/" + settings.architecture,
        ])
        page.family("kubernetes_build_info", "The node agent's version.", [(build, "1")])
        // While the runtime is away these gauges are absent, not zero.
        if let records = try? await runtime.containers() { await writeWorkloads(records, &page) }
        await writeClaims(&page)
        Self.writeProcess(&page)
        var text: String = page.text + settings.meter.counters.text
        for source in settings.addedMetrics { text += await source() }
        return text
    }

    private func writeWorkloads(_ records: [ContainerRecord], _ page: inout MetricsPage) async {
        let running: Set<String> = Set(
            records.filter(\.state.isRunning).compactMap { $0.spec.labels[PodWorker.uidLabel] })
        page.gauge("kubelet_running_pods", "Pods with a running container.", running.count)
        page.family(
            "kubelet_running_containers", "Containers, by state.",
            [
                ("container_state=\"created\"", "\(records.count { $0.state == .created })"),
                ("container_state=\"exited\"", "\(records.count { $0.state.exit != nil })"),
                ("container_state=\"running\"", "\(records.count { $0.state.isRunning })"),
            ])
        let created: Set<String> = Set(records.compactMap { $0.spec.labels[PodWorker.uidLabel] })
        var (desired, actual): (Int, Int) = (0, 0)
        for pod in await pods().map({ Pod($0) }) where !pod.isFinished {
            let count: Int = pod.spec.volumes.count
            desired += count
            if created.contains(pod.uid) { actual += count }
        }
        page.head(
            "volume_manager_total_volumes", "gauge", "Volumes that pods name, and that are ready.")
        page.value("volume_manager_total_volumes", "{state=\"actual_state_of_world\"}", "\(actual)")
        page.value(
            "volume_manager_total_volumes", "{state=\"desired_state_of_world\"}", "\(desired)")
    }

    private func writeClaims(_ page: inout MetricsPage) async {
        let claims: [(labels: String, usage: FileSystemUsage)] = await sampler.claims(workers).map {
            (
                MetricsPage.labels([
                    "namespace": $0.namespace, "persistentvolumeclaim": $0.volume.claim ?? "",
                ]), $0.volume.usage
            )
        }
        func add(_ name: String, _ help: String, _ value: (FileSystemUsage) -> Int64) {
            page.family(
                "kubelet_volume_stats_" + name, help + " of the claim's file system.",
                claims.map { ($0.labels, "\(value($0.usage))") })
        }
        add("capacity_bytes", "Size") { $0.capacityBytes }
        add("available_bytes", "Available bytes") { $0.availableBytes }
        add("used_bytes", "Used bytes") { $0.usedBytes }
        add("inodes", "Inodes") { $0.inodes }
        add("inodes_free", "Free inodes") { $0.freeInodes }
        add("inodes_used", "Used inodes") { max(0, $0.inodes - $0.freeInodes) }
    }

    private static func writeProcess(_ page: inout MetricsPage) {
        // proc_pid_stat(5), from the third field on; the second is a name that may have spaces.
        let stat: Substring? = HostFiles.text("/proc/self/stat")?.split(separator: ")").last
        let fields: [Int64] = (stat ?? "").split(separator: " ").map { Int64($0) ?? 0 }
        guard fields.count > 21 else { return }
        page.family(
            "process_cpu_seconds_total", "CPU time of the node agent's process.",
            [("", "\(Double((fields[11] + fields[12]) * KernelText.tickNanoseconds) / 1e9)")])
        page.gauge(
            "process_resident_memory_bytes", "Its resident memory.",
            fields[21] * Int64(getpagesize()))
        page.gauge("process_threads", "Its threads.", fields[17])
    }

    /// A directory or a file below /var/log. No link leads out of it. Blocks.
    private static func log(_ path: [String]) -> Result<Page, APIFailure> {
        guard path.allSatisfy({ $0 != ".." && !$0.utf8.contains { $0 == 0x2F || $0 == 0 } }),
            let root = HostMounts.canonical(logDirectory),
            let place = HostMounts.canonical(([root] + path).joined(separator: "/")),
            (place + "/").utf8.starts(with: (root + "/").utf8)
        else { return .failure(.pageNotFound) }
        if HostFiles.isFolder(place) {
            let links: [String] = HostFiles.names(in: place).sorted().map { name in
                let slash: String = HostFiles.isFolder(place + "/" + name) ? "/" : ""
                let text: String = name.unicodeScalars.map {
                    "<>&\"".unicodeScalars.contains($0) ? "&#\($0.value);" : String($0)
                }.joined()
                return "<a href=\"./\(text)\(slash)\">\(text)\(slash)</a>\n"
            }
            return .success(
                ("text/html; charset=utf-8", Array("<pre>\n\(links.joined())</pre>\n".utf8)))
        }
        guard let directory = try? HostFiles.open(root, O_RDONLY | O_DIRECTORY),
            let file = HostFiles.openRegularFile(path.joined(separator: "/"), beneath: directory)
        else { return .failure(.pageNotFound) }
        return withExtendedLifetime(file) {
            guard HostFiles.status(of: file.number)?.st_size ?? 0 <= logBytesMax else {
                return .failure(.badRequest("the log has more than 32 MiB: read it on the node"))
            }
            do throws(HostFailure) {
                let bytes: Bytes = try HostFiles.read(
                    "/proc/self/fd/\(file.number)", bytesMax: 2 * logBytesMax)
                return .success(("text/plain; charset=utf-8", bytes))
            } catch {
                return .failure(.internalError("cannot read the log: \(error)"))
            }
        }
    }
}

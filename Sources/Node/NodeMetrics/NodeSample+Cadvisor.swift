internal import Primitives

/// `/metrics/cadvisor`: a series for the machine, for each pod and for each container.
extension NodeSample {
    private typealias Row = (labels: String, consumer: Consumer)

    package var cadvisorPage: String {
        var rows: [Row] = [(Self.labels(machine.cgroup), machine)]
        var networks: [Row] = rows
        for pod in pods {
            rows.append((Self.labels(pod.whole.cgroup, pod), pod.whole))
            let sandbox: String = Self.labels(
                pod.whole.cgroup + "/" + pod.sandboxID, pod, image: pod.sandboxImage,
                name: pod.sandboxID)
            networks.append((sandbox, pod.whole))
            for container in pod.containers {
                let labels: String = Self.labels(
                    container.own.cgroup, pod, container: container.name, image: container.image,
                    name: container.id)
                rows.append((labels, container.own))
            }
        }
        var page: MetricsPage = MetricsPage()
        page.gauge("machine_cpu_cores", "Logical CPU cores.", processors)
        page.gauge("machine_memory_bytes", "Memory of the machine.", memoryBytes)
        page.gauge(
            "container_scrape_error", "1 if containers could not be listed.", hasFailed ? 1 : 0)
        page.family(
            "container_start_time_seconds", "Start time, since 1970.",
            rows.map { ($0.labels, "\($0.consumer.startSeconds)") })
        page.family(
            "container_last_seen", "Time of this sample, since 1970.",
            rows.map { ($0.labels, "\(nanoseconds / 1_000_000_000)") })
        Self.writeUsage(rows, &page)
        writeDisks(rows, &page)
        Self.writeNetworks(networks, &page)
        return page.text
    }

    private static func labels(
        _ cgroup: String, _ pod: PodSample? = nil, container: String = "", image: String = "",
        name: String = ""
    ) -> String {
        MetricsPage.labels([
            "container": container, "id": cgroup, "image": image, "name": name,
            "namespace": pod?.namespace ?? "", "pod": pod?.name ?? "",
        ])
    }

    private static func writeUsage(_ rows: [Row], _ page: inout MetricsPage) {
        func add(
            _ name: String, _ help: String, _ field: KeyPath<CgroupUsage, Int64?>,
            label: String = ""
        ) {
            let isTime: Bool = name.hasSuffix("_seconds_total")
            page.family(
                "container_" + name, help,
                rows.map { row in
                    let value: Int64? = row.consumer.usage[keyPath: field]
                    return (row.labels + label, isTime ? value?.secondsText : value?.description)
                })
        }
        add("cpu_usage_seconds_total", "CPU time.", \.cpuNanoseconds, label: ",cpu=\"total\"")
        add("cpu_user_seconds_total", "CPU time in user mode.", \.userNanoseconds)
        add("cpu_system_seconds_total", "CPU time in the kernel.", \.systemNanoseconds)
        add("cpu_cfs_periods_total", "Elapsed periods of the CPU limit.", \.periods)
        add("cpu_cfs_throttled_periods_total", "Throttled periods.", \.throttledPeriods)
        add("cpu_cfs_throttled_seconds_total", "Time spent throttled.", \.throttledNanoseconds)
        add("spec_cpu_quota", "CPU time allowed in a period, in microseconds.", \.quotaMicroseconds)
        add("spec_cpu_period", "Period of the CPU limit, in microseconds.", \.periodMicroseconds)
        add("spec_cpu_shares", "CPU shares.", \.shares)
        add("spec_memory_limit_bytes", "Memory limit; 0 for none.", \.memoryLimitBytes)
        add("memory_usage_bytes", "Memory, with all of the page cache.", \.memoryBytes)
        add("memory_working_set_bytes", "Memory without inactive page cache.", \.workingSetBytes)
        add("memory_rss", "Anonymous memory, in bytes.", \.rssBytes)
        add("memory_cache", "Page cache, in bytes.", \.cacheBytes)
        add("memory_swap", "Swap, in bytes.", \.swapBytes)
        add("oom_events_total", "Processes killed for lack of memory.", \.oomKills)
        add("threads", "Threads.", \.threads)
    }

    private func writeDisks(_ rows: [Row], _ page: inout MetricsPage) {
        let disks: [(labels: String, disk: CgroupUsage.Disk)] = rows.flatMap { row in
            row.consumer.usage.disks.sorted { $0.key < $1.key }.map {
                (
                    row.labels + "," + MetricsPage.labels(["device": devices[$0.key] ?? $0.key]),
                    $0.value
                )
            }
        }
        func add(_ name: String, _ help: String, _ field: KeyPath<CgroupUsage.Disk, Int64>) {
            page.family(
                "container_fs_" + name, help,
                disks.map { ($0.labels, "\($0.disk[keyPath: field])") })
        }
        add("reads_total", "Completed reads.", \.reads)
        add("writes_total", "Completed writes.", \.writes)
        add("reads_bytes_total", "Bytes read.", \.readBytes)
        add("writes_bytes_total", "Bytes written.", \.writtenBytes)
    }

    private static func writeNetworks(_ rows: [Row], _ page: inout MetricsPage) {
        for way in ["receive", "transmit"] {
            let links: [(labels: String, traffic: InterfaceUsage.Traffic)] = rows.flatMap { row in
                row.consumer.interfaces.map {
                    (
                        row.labels + "," + MetricsPage.labels(["interface": $0.name]),
                        way == "receive" ? $0.received : $0.sent
                    )
                }
            }
            func add(
                _ name: String, _ help: String, _ field: KeyPath<InterfaceUsage.Traffic, Int64>
            ) {
                page.family(
                    "container_network_\(way)_\(name)_total", "\(help) (\(way)).",
                    links.map { ($0.labels, "\($0.traffic[keyPath: field])") })
            }
            add("bytes", "Bytes", \.bytes)
            add("packets", "Packets", \.packets)
            add("packets_dropped", "Dropped packets", \.dropped)
            add("errors", "Errors", \.errors)
        }
    }
}

internal import Primitives
package import ResourceModel

extension NodeSample {
    /// `/metrics/resource`. metrics-server takes its windows from the samples' timestamps.
    package var resourcePage: String {
        typealias Rows = [(labels: String, consumer: Consumer)]
        let containers: Rows = pods.flatMap { pod in
            pod.containers.map {
                (
                    MetricsPage.labels([
                        "container": $0.name, "namespace": pod.namespace, "pod": pod.name,
                    ]), $0.own
                )
            }
        }
        let wholes: Rows = pods.map {
            (MetricsPage.labels(["namespace": $0.namespace, "pod": $0.name]), $0.whole)
        }
        let stamp: String = " \(nanoseconds / 1_000_000)"
        var page: MetricsPage = MetricsPage()
        for (level, rows) in [
            ("container", containers), ("node", [("", machine)]), ("pod", wholes),
        ] {
            page.family(
                level + "_cpu_usage_seconds_total", "CPU time.",
                rows.map {
                    ($0.labels, $0.consumer.usage.cpuNanoseconds.map { $0.secondsText + stamp })
                })
            page.family(
                level + "_memory_working_set_bytes", "Memory without inactive page cache.",
                rows.map { ($0.labels, $0.consumer.usage.workingSetBytes.map { "\($0)" + stamp }) })
        }
        page.family(
            "container_start_time_seconds", "Start time, since 1970.",
            containers.map { ($0.labels, "\($0.consumer.startSeconds)") })
        page.gauge(
            "resource_scrape_error", "1 if containers could not be listed.", hasFailed ? 1 : 0)
        return page.text
    }

    /// `/stats/summary`, in the schema `stats/v1alpha1`.
    package var summary: JSON {
        var node: JSON = stats(machine, limitBytes: memoryBytes)
        node["nodeName"] = .string(name)
        node["fs"] = fileSystem.map { stats($0) }
        node["runtime"] = fileSystem.map { ["imageFs": stats($0), "containerFs": stats($0)] }
        if tasks != nil { node["rlimit"] = timed(["maxpid": tasksMax, "curproc": tasks]) }
        return ["node": node, "pods": .array(pods.map(stats))]
    }

    private func stats(_ pod: PodSample) -> JSON {
        var json: JSON = stats(pod.whole, limitBytes: pod.whole.usage.memoryLimitBytes)
        json["podRef"] = [
            "name": .string(pod.name), "namespace": .string(pod.namespace), "uid": .string(pod.uid),
        ]
        json["containers"] = .array(
            pod.containers.map { container in
                var json: JSON = stats(
                    container.own, limitBytes: container.own.usage.memoryLimitBytes)
                json["name"] = .string(container.name)
                json["rootfs"] = share(container.writableLayerBytes)
                json["logs"] = share(container.logBytes)
                return json
            })
        json["ephemeral-storage"] = share(pod.ephemeralBytes)
        guard !pod.volumes.isEmpty else { return json }
        json["volume"] = .array(
            pod.volumes.map { volume in
                var json: JSON = stats(volume.usage)
                json["name"] = .string(volume.name)
                json["pvcRef"] = volume.claim.map {
                    ["name": .string($0), "namespace": .string(pod.namespace)]
                }
                return json
            })
        return json
    }

    private func stats(_ consumer: Consumer, limitBytes: Int64?) -> JSON {
        let usage: CgroupUsage = consumer.usage
        let available: Int64? = limitBytes.flatMap {
            $0 > 0 ? max(0, $0 &- (usage.workingSetBytes ?? 0)) : nil
        }
        var json: JSON = [
            "startTime": .string(Timestamp.text(seconds: consumer.startSeconds)),
            "cpu": timed([
                "usageNanoCores": consumer.nanocores, "usageCoreNanoSeconds": usage.cpuNanoseconds,
            ]),
            "memory": timed([
                "availableBytes": available, "usageBytes": usage.memoryBytes,
                "workingSetBytes": usage.workingSetBytes, "rssBytes": usage.rssBytes,
                "pageFaults": usage.pageFaults, "majorPageFaults": usage.majorPageFaults,
            ]),
        ]
        let interfaces: [JSON] = consumer.interfaces.map {
            [
                "name": .string($0.name), "rxBytes": .integer($0.received.bytes),
                "rxErrors": .integer($0.received.errors), "txBytes": .integer($0.sent.bytes),
                "txErrors": .integer($0.sent.errors),
            ]
        }
        guard var network = interfaces.first(where: { $0["name"] == "eth0" }) ?? interfaces.first
        else { return json }
        network["time"] = time
        network["interfaces"] = .array(interfaces)
        json["network"] = network
        return json
    }

    /// Some bytes of the node's file system.
    private func share(_ usedBytes: Int64?) -> JSON? {
        guard let usedBytes else { return nil }
        return timed([
            "availableBytes": fileSystem?.availableBytes,
            "capacityBytes": fileSystem?.capacityBytes,
            "usedBytes": usedBytes, "inodesFree": fileSystem?.freeInodes,
            "inodes": fileSystem?.inodes,
        ])
    }

    private func stats(_ usage: FileSystemUsage) -> JSON {
        timed([
            "availableBytes": usage.availableBytes, "capacityBytes": usage.capacityBytes,
            "usedBytes": usage.usedBytes, "inodesFree": usage.freeInodes, "inodes": usage.inodes,
            "inodesUsed": max(0, usage.inodes &- usage.freeInodes),
        ])
    }

    private var time: JSON { .string(Timestamp.text(seconds: nanoseconds / 1_000_000_000)) }

    private func timed(_ numbers: KeyValuePairs<String, Int64?>) -> JSON {
        var json: JSON = ["time": time]
        for case (let name, let number?) in numbers { json[name] = .integer(number) }
        return json
    }
}

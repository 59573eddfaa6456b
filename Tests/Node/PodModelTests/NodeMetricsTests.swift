import NodeMetrics
import ResourceModel
import Testing

struct NodeMetricsTests {
    static let version1 = [
        "cpuacct/cpuacct.usage": "2500000000\n", "cpuacct/cpuacct.stat": "user 200\nsystem 50\n",
        "cpu/cpu.stat": "nr_periods 40\nnr_throttled 7\nthrottled_time 300000000\n",
        "cpu/cpu.cfs_period_us": "100000\n", "cpu/cpu.cfs_quota_us": "50000\n",
        "cpu/cpu.shares": "2\n", "memory/memory.usage_in_bytes": "1000\n",
        "memory/memory.stat":
            "rss 1\ntotal_rss 600\ntotal_cache 400\ntotal_inactive_file 300\ntotal_swap 5\n"
            + "total_pgfault 9\ntotal_pgmajfault 2\n",
        "memory/memory.limit_in_bytes": "4096\n",
        "memory/memory.oom_control": "oom_kill_disable 0\nunder_oom 0\noom_kill 1\n",
        "pids/pids.current": "3\n",
        "blkio/blkio.throttle.io_service_bytes_recursive":
            "8:0 Read 4096\n8:0 Write 8192\n8:0 Total 12288\n7:0 Read 0\nTotal 12288\n",
        "blkio/blkio.throttle.io_serviced_recursive":
            "8:0 Read 1\n8:0 Write 2\n8:0 Sync 3\nTotal 3\n",
    ]
    static let version2 = [
        "/cpu.stat":
            "usage_usec 2500000\nuser_usec 2000000\nsystem_usec 500000\nnr_periods 40\n"
            + "nr_throttled 7\nthrottled_usec 300000\n",
        "/cpu.max": "50000 100000\n", "/cpu.weight": "1\n", "/memory.current": "1000\n",
        "/memory.stat": "anon 600\nfile 400\ninactive_file 300\npgfault 9\npgmajfault 2\n",
        "/memory.swap.current": "5\n", "/memory.max": "4096\n",
        "/memory.events": "low 0\noom 4\noom_kill 1\n", "/pids.current": "3\n",
        "/io.stat": "7:0 \n8:0 rbytes=4096 wbytes=8192 rios=1 wios=2 dbytes=0 dios=0\n",
    ]

    static func usage(_ files: [String: String], _ changes: [String: String] = [:]) -> CgroupUsage {
        CgroupUsage { changes["\($0 ?? "")/\($1)"] ?? files["\($0 ?? "")/\($1)"] }
    }

    static var sample: NodeSample {
        var container = ContainerSample(name: "app", id: "c1", image: "a\"b\\c")
        container.own.cgroup = "/pod1/c1"
        container.own.startSeconds = 90
        container.own.usage = usage(version2)
        var pod = PodSample(name: "web", namespace: "shop", uid: "1")
        (pod.whole.cgroup, pod.sandboxID, pod.sandboxImage) = ("/pod1", "s1", "pause")
        pod.whole.interfaces = KernelText.interfaces(
            """
            Inter-|   Receive                                                |  Transmit
             face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop
                lo: 9 9 0 0 0 0 0 0 9 9 0 0 0 0 0 0
              eth0:12345678901 2 3 4 0 0 0 0 5 6 7 8 0 0 0 0

            """)
        pod.containers = [container]
        var sample = NodeSample(name: "n", nanoseconds: 100_000_000_000)
        sample.devices = KernelText.devices(diskstats: "   8       0 sda 1 2 3\n")
        sample.pods = [pod]
        return sample
    }

    @Test func `both cgroup versions give the same figures`() {
        let usage = Self.usage(Self.version1)
        #expect(usage == Self.usage(Self.version2))
        #expect(usage.cpuNanoseconds == 2_500_000_000 && usage.workingSetBytes == 700)
        #expect(usage.throttledNanoseconds == 300_000_000 && usage.oomKills == 1)
        #expect(usage.disks.keys.sorted() == ["8:0"])
    }

    @Test func `no limit is zero memory and no throttling series`() {
        for usage in [
            Self.usage(
                Self.version1,
                [
                    "cpu/cpu.cfs_quota_us": "-1\n",
                    "memory/memory.limit_in_bytes": "9223372036854771712\n",
                ]),
            Self.usage(Self.version2, ["/cpu.max": "max 100000\n", "/memory.max": "max\n"]),
        ] {
            #expect(
                usage.memoryLimitBytes == 0 && usage.periods == nil
                    && usage.quotaMicroseconds == nil)
        }
    }

    @Test func `a hybrid machine counts CPU where the processes are`() {
        let unified = ["/cpu.stat": "usage_usec 9000000\n"]
        #expect(Self.usage(Self.version1, unified).cpuNanoseconds == 9_000_000_000)
        #expect(Self.usage(unified).workingSetBytes == nil)
    }

    @Test func `a cgroup that vanishes while it is read gives no wrong kind of value`() {
        #expect(Self.usage([:]) == CgroupUsage())
        for files in [Self.version1, Self.version2] {
            for (name, text) in files {
                for count in 0..<text.count {
                    #expect(
                        Self.usage(files, [name: String(text.prefix(count))]).workingSetBytes ?? 0
                            >= 0)
                }
            }
        }
    }

    @Test(arguments: [
        #"container_cpu_usage_seconds_total{LABELS,cpu="total"} 2.5"#,
        "container_memory_working_set_bytes{LABELS} 700",
        "container_cpu_cfs_throttled_periods_total{LABELS} 7",
        #"container_fs_writes_bytes_total{LABELS,device="/dev/sda"} 8192"#,
        #"container_network_receive_bytes_total{container="",id="/pod1/s1",image="pause",name="s1","#
            + #"namespace="shop",pod="web",interface="eth0"} 12345678901"#,
        "# TYPE container_network_transmit_packets_dropped_total counter",
    ])
    func `the cAdvisor page has the series`(line: String) {
        let labels =
            #"container="app",id="/pod1/c1",image="a\"b\\c",name="c1",namespace="shop",pod="web""#
        let lines = Self.sample.cadvisorPage.split(separator: "\n").map(String.init)
        #expect(lines.contains(line.replacing("LABELS", with: labels)))
    }

    @Test func `resource metrics have timestamps`() {
        #expect(
            Self.sample.resourcePage.contains(
                #"container_cpu_usage_seconds_total{container="app",namespace="shop",pod="web"} 2.5 100000"#
            ))
    }

    @Test func `the summary has a rate from the first sample on`() {
        var (rates, sample) = (CPURates(), Self.sample)
        func container() -> JSON? {
            rates.fill(&sample)
            return sample.summary["pods"][0]["containers"][0]
        }
        #expect(container()["cpu"]["usageNanoCores"] == 250_000_000)
        #expect(container()["memory"]["availableBytes"] == 3_396)
        sample.nanoseconds += 2_000_000_000
        sample.pods[0].containers[0].own.usage.cpuNanoseconds = 5_500_000_000
        #expect(container()["cpu"]["usageNanoCores"] == 1_500_000_000)
        #expect(sample.summary["pods"][0]["network"]["txErrors"] == 7)
    }

    @Test func `probes leave with their pod`() {
        var counters = NodeCounters()
        for _ in 0..<2 {
            counters.probe(
                "Liveness", of: "app", in: ("shop", "web", "1"), result: "failed", .seconds(1))
        }
        #expect(counters.probesPage.contains(#"probe_type="Liveness",result="failed"} 2"#))
        counters.forget(pod: "1")
        #expect(!counters.probesPage.contains("web"))
    }
}

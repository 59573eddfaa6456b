import PodModel
import ResourceModel
import Testing

@Suite struct EvictionTests {
    @Test func `thresholds are bytes or a share`() throws {
        #expect(Eviction().threshold(of: .disk, capacity: 1 << 40) == 1 << 30)
        #expect(Eviction().threshold(of: .disk, capacity: 2_000) == 100)
        let given = try #require(Eviction(flag: "nodefs.available<10%"))
        #expect(given.threshold(of: .disk, capacity: 100 << 30) == 10 << 30)
        #expect(given.threshold(of: .memory, capacity: 1 << 30) == 0)
        for wrong in ["memory.available", "pid.available<5", "nodefs.available<101%"] {
            #expect(Eviction(flag: wrong) == nil)
        }
    }

    @Test func `the victim is chosen as the kubelet chooses it`() {
        func pod(used: Int64, request: String = "0", priority: Int64 = 0) -> (JSON, Int64) {
            let container: JSON = ["resources": ["requests": ["memory": .string(request)]]]
            return (
                ["spec": ["priority": .integer(priority), "containers": [container]]], used << 20
            )
        }
        func victim(_ pods: (JSON, Int64)...) -> Int? { Eviction.victim(among: pods, for: .memory) }
        #expect(victim(pod(used: 900, request: "1Gi"), pod(used: 5, priority: 9)) == 1)
        #expect(victim(pod(used: 900, priority: 9), pod(used: 5)) == 1)
        #expect(victim(pod(used: 5), pod(used: 900)) == 1)
        #expect(victim(pod(used: 0), pod(used: 900, priority: 2_000_000_000)) == nil)
    }
}

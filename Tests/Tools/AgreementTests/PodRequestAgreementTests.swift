import AdmissionControl
import Describing
import Kinds
import Planning
import PodModel
import Primitives
import ResourceModel
import Testing

/// A valid pod, and its memory request in MiB as found by replaying its start.
private struct RandomPod {
    var json: JSON
    var mebibytes: Int64

    init(_ random: inout SplitMix64) {
        var spec: JSON = .emptyObject
        var (running, peak): (Int64, Int64) = (0, 0)
        for list in ["initContainers", "containers"] {
            var containers: [JSON] = []
            for index in 0..<random.below(4) + (list == "containers" ? 1 : 0) {
                var container: JSON = ["name": .string("\(list.prefix(1))\(index)"), "image": "x"]
                let amount = random.chance(0.2) ? 0 : Int64(1 + random.below(512))
                // A limit without a request is the request too.
                let field = random.chance(0.3) ? "limits" : "requests"
                if amount > 0 {
                    container["resources"][field]["memory"] = Self.text(amount, &random)
                }
                let isSidecar = list == "initContainers" && random.chance(0.5)
                if isSidecar { container["restartPolicy"] = "Always" }
                peak = max(peak, running + amount)
                if isSidecar || list == "containers" { running += amount }
                containers.append(container)
            }
            spec[list] = .array(containers)
        }
        if random.chance(0.4) {
            peak += Int64(1 + random.below(512))
            spec["resources"]["requests"]["memory"] = Self.text(peak, &random)
        }
        if peak == 0 || random.chance(0.3) {
            let overhead = Int64(1 + random.below(64))
            spec["overhead"]["memory"] = Self.text(overhead, &random)
            peak += overhead
        }
        (json, mebibytes) = (["metadata": ["name": "p", "namespace": "n"], "spec": spec], peak)
        KindDefinition.pod.strategy.setDefaults(&json)
        KindDefinition.pod.strategy.prepareForCreate(&json)
    }

    private static func text(_ mebibytes: Int64, _ random: inout SplitMix64) -> JSON {
        .string(["\(mebibytes)Mi", "\(mebibytes << 10)Ki", "\(mebibytes << 20)"][random.below(3)])
    }
}

@Suite struct PodRequestAgreementTests {
    @Test(arguments: 1...4 as ClosedRange<UInt64>)
    func `quota, scheduler, node, eviction and describe agree on what a pod requests`(seed: UInt64)
        throws
    {
        var random = SplitMix64(seed: seed)
        for _ in 0..<100 {
            let made = RandomPod(&random)
            let (pod, bytes) = (made.json, made.mebibytes << 20)
            let comment = Comment(rawValue: pod.encodedText)
            try #require(KindDefinition.pod.strategy.validate(pod, nil).isEmpty, comment)
            #expect(charged(pod) == bytes, comment)
            #expect(try described(pod) == bytes, comment)
            for (room, fits) in [(bytes, true), (bytes - 1, false)] {
                #expect(isScheduled(pod, on: room) == fits, comment)
                #expect(isAllocated(pod, on: room) == fits, comment)
                #expect(isWithinRequest(pod, using: 2 * bytes - room) == fits, comment)
            }
        }
    }

    private func charged(_ pod: JSON) -> Int64? {
        ResourceQuota(["spec": ["hard": ["requests.memory": "1Pi"]]])
            .usage(of: pod, GroupName("pods", group: ""))["requests.memory"]?.roundedUp
    }

    private func node(bytes: Int64) -> JSON {
        ["status": ["allocatable": ["memory": .integer(bytes), "cpu": 1, "pods": 1]]]
    }

    private func isScheduled(_ pod: JSON, on bytes: Int64) -> Bool {
        NodeFit.obstacle(to: pod, on: node(bytes: bytes)) == nil
    }

    private func isAllocated(_ pod: JSON, on bytes: Int64) -> Bool {
        ResizeRejection(pod, present: [:], beside: [], allocatable: ["memory": .integer(bytes)])
            == nil
    }

    /// Beside a pod of lower priority that is within its request, only one above its own goes first.
    private func isWithinRequest(_ pod: JSON, using bytes: Int64) -> Bool {
        let container: JSON = ["resources": ["requests": ["memory": "1Gi"]]]
        let other: JSON = ["spec": ["priority": -1, "containers": [container]]]
        return Eviction.victim(among: [(pod, bytes), (other, 1 << 20)], for: .memory) == 1
    }

    private func described(_ pod: JSON) throws -> Int64 {
        var description = ObjectDescription(
            node(bytes: 1 << 40), kind: "Node", clock: .init(nowSeconds: 0))
        description.related[.podsOfNode] = [pod]
        let rows = description.text.split(separator: "\n").map { $0.split(separator: " ") }
        let row = try #require(rows.first { $0.first == "memory" })
        return try Quantity(parsing: String(row[1])).roundedUp
    }
}

import Patching
import Primitives
import ResourceModel
import Testing

/// The patches of client-side apply. Transcripts/merging.txt holds them against kubectl's.
@Suite struct ThreeWayPatchTests {
    private let merger = StrategicMergePatch(Sample.schema)

    /// Some of a few labels, finalizers, containers and ports, in any order.
    private func configuration(_ random: inout SplitMix64) -> JSON {
        func some() -> [String] {
            var names: [String] = []
            for name in ["a", "b", "c"] where random.below(3) > 0 {
                names.insert(name, at: random.below(names.count + 1))
            }
            return names
        }
        var labels = JSON.emptyObject
        for name in some() { labels[name] = .string("\(random.below(2))") }
        let containers = some().map { name -> JSON in
            var container: JSON = ["name": .string(name), "args": .array(some().map(JSON.string))]
            // Their numbers, by which they are merged, are often the same.
            let ports = some().map { name -> JSON in
                ["name": .string(name), "containerPort": .integer(Int64(random.below(4)))]
            }
            if random.below(3) > 0 { container["ports"] = .array(ports) }
            return container
        }
        return [
            "metadata": ["labels": labels, "finalizers": .array(some().map(JSON.string))],
            "spec": ["containers": .array(containers)],
        ]
    }

    @Test func `what nobody else has changed becomes exactly what is wanted`() throws {
        var random = SplitMix64(seed: 1)
        for _ in 0..<500 {
            let (last, wanted) = (configuration(&random), configuration(&random))
            let patch = merger.threeWay(last: last, wanted: wanted, live: last)
            #expect(try merger.applied(patch, to: last) == wanted, "\(patch.encodedText)")
            let plain = StrategicMergePatch(ObjectSchema("Custom", "", []))
                .threeWay(last: last, wanted: wanted, live: last)
            #expect(try MergePatch.applied(plain, to: last) == wanted, "\(plain.encodedText)")
        }
    }

    @Test func `what others have added stays, and is no reason for another patch`() throws {
        let added: JSON = [
            "metadata": ["labels": ["z": "1"], "finalizers": ["z"]],
            "spec": ["replicas": 3, "containers": [["name": "z"]]],
        ]
        var random = SplitMix64(seed: 2)
        for _ in 0..<500 {
            let (last, wanted) = (configuration(&random), configuration(&random))
            let live = try merger.applied(added, to: last)
            let after = try merger.applied(
                merger.threeWay(last: last, wanted: wanted, live: live), to: live)
            #expect(after["metadata"]["labels"]["z"] == "1" && after["spec"]["replicas"] == 3)
            #expect(after["metadata"]["finalizers"].arrayValue?.contains("z") == true)
            #expect(after["spec"]["containers"].arrayValue?.contains(["name": "z"]) == true)
            #expect(merger.threeWay(last: wanted, wanted: wanted, live: after) == .emptyObject)
        }
    }
}

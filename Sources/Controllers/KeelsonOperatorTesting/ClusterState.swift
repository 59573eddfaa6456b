internal import Planning
internal import ResourceModel

/// The objects without what may differ between correct runs: events, uids, versions, timestamps,
/// managed fields, generated names, and the order of conditions and finalizers.
struct ClusterState {
    private var objects: [String: JSON] = [:]

    init(_ resources: [Resource], outside: JSON) {
        objects["outside state"] = outside
        var generated: [String: String] = [:]
        for resource in resources {
            generated[resource.name] = resource.metadata["generateName"].stringValue.map {
                $0 + "*"
            }
        }
        let normal: [JSON] = resources.filter { $0.kind.kind != "Event" }.map { resource in
            var json: JSON = resource.json
            for field in ["resourceVersion", "generation", "managedFields"] {
                json["metadata"][field] = nil
            }
            json["metadata"]["finalizers"] = .array(resource.finalizers.sorted().map(JSON.string))
            return Self.normalized(json, generation: resource.generation, generated)
        }
        for json in normal.map({ ($0.encodedText, $0) }).sorted(by: { $0.0 < $1.0 }).map(\.1) {
            var label: String = Resource(json).reference.description
            while objects[label] != nil { label += "'" }
            objects[label] = json
        }
    }

    private static func normalized(
        _ json: JSON, generation: Int64, _ generated: [String: String]
    ) -> JSON {
        switch json {
        case .string(let text) where text.hasPrefix(ObjectStore.uidPrefix): return "<uid>"
        case .string(let text) where Timestamp.seconds(text) != nil: return "<time>"
        case .string(let text): return .string(generated[text] ?? text)
        case .array(let items):
            return .array(items.map { normalized($0, generation: generation, generated) })
        case .object(let object):
            var result: JSON = .emptyObject
            for member in object.members.sorted(by: { $0.name < $1.name }) {
                var value: JSON = normalized(member.value, generation: generation, generated)
                if member.name == "observedGeneration" {
                    value = value == .integer(generation) ? "<current>" : "<outdated>"
                } else if member.name == "conditions" {
                    value.withItems { items in
                        items.sort { $0["type"].stringValue ?? "" < $1["type"].stringValue ?? "" }
                    }
                }
                result[member.name] = value
            }
            return result
        default: return json
        }
    }

    func differences(from expected: ClusterState) -> [String] {
        Set(objects.keys).union(expected.objects.keys).sorted().flatMap { label -> [String] in
            guard let actual = objects[label] else { return ["\(label) is missing"] }
            guard let wanted = expected.objects[label] else { return ["\(label) should not exist"] }
            return Self.differences(actual, wanted, at: "").map { "\(label): \($0)" }
        }
    }

    private static func differences(_ actual: JSON?, _ wanted: JSON?, at path: String) -> [String] {
        guard actual != wanted else { return [] }
        guard let left = actual.objectValue, let right = wanted.objectValue else {
            let (found, expected): (String, String) =
                (actual?.encodedText ?? "absent", wanted?.encodedText ?? "absent")
            return ["\(path.isEmpty ? "it" : path) is \(found), expected \(expected)"]
        }
        return Set((left.members + right.members).map(\.name)).sorted().flatMap {
            differences(left[$0], right[$0], at: path + "." + $0)
        }
    }
}

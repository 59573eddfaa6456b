internal import Objects
internal import ResourceModel

/// Finds what a selector matches, without a pass over all pods for each selector.
struct LabelIndex {
    /// A group of pods, or the pod template of a workload.
    struct Entry {
        let workload: Workload
        /// Nil for the template.
        let group: PodGroup?
        let labels: JSON?
    }

    /// Controllers add these to pods, so no template has them.
    private static let addedLabels: Set<String> = [
        "statefulset.kubernetes.io/pod-name", "apps.kubernetes.io/pod-index", "pod-template-hash",
    ]

    private var entries: [Entry] = []
    private var byNamespace: [String: [Int]] = [:]
    /// By the label's key, the namespace and the label's value.
    private var byLabel: [ObjectID: [Int]] = [:]

    init(_ workloads: [Workload]) {
        for workload in workloads {
            for group in workload.groups {
                add(Entry(workload: workload, group: group, labels: group.pod.labels))
            }
            if workload.id.kind != "Pod" {
                add(Entry(workload: workload, group: nil, labels: workload.template.labels))
            }
        }
    }

    private mutating func add(_ entry: Entry) {
        let id: ObjectID = entry.workload.id
        byNamespace[id.namespace, default: []].append(entries.count)
        for (key, value) in StringMap(entry.labels ?? .null).entries {
            byLabel[id.sibling(key, value), default: []].append(entries.count)
        }
        entries.append(entry)
    }

    /// - Parameter required: labels that every match has.
    func entries(in namespace: String, with required: StringMap = [:]) -> [Entry] {
        let labels: [(key: String, value: String)] = required.entries
        let lists: [[Int]] = labels.filter { !Self.addedLabels.contains($0.key) }
            .map { byLabel[ObjectID($0.key, namespace, $0.value)] ?? [] }
        let candidates: [Int] = lists.min { $0.count < $1.count } ?? byNamespace[namespace] ?? []
        return candidates.map { entries[$0] }.filter { entry in
            labels.allSatisfy {
                entry.labels[$0.key].stringValue == $0.value
                    || entry.group == nil && Self.addedLabels.contains($0.key)
                        && entry.workload.isIdle
            }
        }
    }
}

extension MetaV1.LabelSelector {
    /// An invalid selector matches nothing.
    func selects(_ labels: JSON?) -> Bool {
        json.isNull || (try? ResourceModel.LabelSelector(object: json))?.matches(labels) == true
    }
}

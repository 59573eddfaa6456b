internal import Objects
internal import Planning
internal import Primitives
internal import ResourceModel

/// Divides a namespace into the application that fails and its healthy neighbours. Each is seen in all the given
/// states, since a release may have moved a workload to other objects.
struct Application {
    /// The labels by which tools say that workloads are one application.
    private static let groupingLabels: [String] = [
        "app.kubernetes.io/instance", "app.kubernetes.io/part-of",
    ]

    /// The objects that the failing ones need, directly or through others.
    let needed: Set<ObjectID>
    /// What belongs only to other workloads, which are healthy.
    private let foreign: Set<ObjectID>

    /// - Parameter states: The present one is the last.
    init(failing: Set<ObjectID>, outages: [Outage], in states: [PastState]) {
        var needs: [ObjectID: Set<ObjectID>] = [:]
        var seeds: Set<ObjectID> = failing
        var workloads: [ObjectID: Resource] = [:]
        for state in states {
            for (id, object) in state.objects {
                needs[id, default: []].formUnion(Self.needs(of: object, in: state))
                if Workload.kinds.contains(id.kind), object.controller == nil {
                    workloads[id] = object
                }
                if id.kind == "Ingress", outages.contains(where: { $0.isNamed(by: object) }) {
                    seeds.insert(id)
                }
            }
        }
        var graph = DependencyGraph()
        for (user, all) in needs {
            for id in all { graph.link(user, needs: id) }
        }
        /// A workload, its configuration, the Services that select it, and their Ingresses.
        func parts(of workload: ObjectID) -> Set<ObjectID> {
            let services: [ObjectID] = needs.filter {
                $0.key.kind == "Service" && $0.value.contains(workload)
            }.map(\.key)
            let ingresses: [ObjectID] = needs.filter {
                $0.key.kind == "Ingress" && !$0.value.isDisjoint(with: services)
            }.map(\.key)
            let configuration: [ObjectID] = ([workload] + ingresses).flatMap(graph.needs).filter {
                $0.kind != "Service"
            }
            return Set([workload] + services + ingresses + configuration)
        }
        func groups(of workload: ObjectID) -> [String] {
            Self.groupingLabels.compactMap { label in
                workloads[workload]?.labels[label].stringValue.map { label + $0 }
            }
        }
        let needed = Set(graph.closure(of: seeds.sorted()))
        let ownGroups = Set(needed.flatMap(groups))
        let neighbours: [ObjectID] = workloads.keys.filter { id in
            let replicas: (desired: Int, ready: Int)? = states.last?.objects[id].flatMap {
                Workload($0).replicas
            }
            return !needed.contains(id) && ownGroups.isDisjoint(with: groups(of: id))
                && replicas.map { $0.desired == 0 || $0.ready > 0 } ?? true
        }
        let own = Set(Set(workloads.keys).subtracting(neighbours).flatMap(parts)).union(needed)
        self.needed = needed
        foreign = Set(neighbours.flatMap(parts)).subtracting(own)
    }

    /// Whether the undo takes back a write to an object.
    func includes(_ id: ObjectID) -> Bool { !foreign.contains(id) }

    private static func needs(of object: Resource, in state: PastState) -> [ObjectID] {
        let id = ObjectID(object)
        switch id.kind {
        case "Ingress":
            let ingress = NetworkingV1.Ingress(object.json)
            return ingress.backendServices.map { id.sibling("Service", $0) }
                + ingress.spec.tls.map { id.sibling("Secret", $0.secretName) }
        case "Service":
            let selector: StringMap = CoreV1.Service(object.json).spec.selector
            return state.objects.filter { key, workload in
                guard Workload.kinds.contains(key.kind), workload.controller == nil,
                    !selector.isEmpty
                else { return false }
                let labels: StringMap = Workload.template(of: workload).metadata.labels
                return selector.entries.allSatisfy { labels[$0.key] == $0.value }
            }.map(\.key)
        case _ where Workload.kinds.contains(id.kind) && object.controller == nil:
            let spec: PodSpec = Workload.template(of: object).spec
            let configuration: [ObjectID] = spec.references(in: id.namespace).map(\.object)
            let words: Set<String> = Self.words(
                in: spec, configuration.compactMap { state.objects[$0] })
            return configuration
                + state.objects.keys.filter { $0.kind == "Service" && words.contains($0.name) }
        default: return []
        }
    }

    /// A workload calls a Service if its command, variables or configuration have the Service's name as a word.
    private static func words(in spec: PodSpec, _ configuration: [Resource]) -> Set<String> {
        var texts: [Bytes] = (spec.containers + spec.initContainers).flatMap { container in
            (container.command + container.args + container.env.map(\.value)).map { Bytes($0.utf8) }
        }
        for object in configuration {
            let isSecret: Bool = ObjectID(object).kind == "Secret"
            texts += CoreV1.ConfigMap(object.json).data.entries.map {
                isSecret ? Base64.decode($0.value) ?? [] : Bytes($0.value.utf8)
            }
        }
        return Set(
            texts.flatMap { text in
                text.split {
                    !(0x61...0x7A).contains($0) && !(0x30...0x39).contains($0)
                        && $0 != UInt8(ascii: "-")
                }
                .map { String(decoding: $0, as: UTF8.self) }
            })
    }
}

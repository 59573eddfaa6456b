package import Objects
internal import Primitives
internal import ResourceModel

/// The state of one diagnosis: indexes over the snapshot, and what the rules have found so far.
final class Analyzer {
    typealias Suspect = Finding.Suspect

    let snapshot: ClusterSnapshot
    var graph = DependencyGraph()
    private(set) var findings: [Finding] = []
    private(set) var queries: Set<ClusterSnapshot.Query> = []
    private(set) var workloads: [Workload] = []
    /// The ports of each Service that an Ingress sends requests to.
    var ingressPorts: [ObjectID: Set<Int>] = [:]
    /// The nodes that are not ready.
    var lostNodes: Set<String> = []
    private(set) lazy var labelIndex = LabelIndex(workloads)
    /// The failing requests to the Services of Ingresses, by Service.
    private(set) lazy var failingBackends: [ObjectID: Finding] = readFailingBackends()

    private var objects: [ObjectID: Resource] = [:]
    /// By kind and namespace, with an empty name.
    private var collections: [ObjectID: [Resource]] = [:]
    private var eventsByUID: [String: [CoreV1.Event]] = [:]
    private var readyServices: Set<ObjectID> = []
    private var findingIndices: [ObjectID: [Int]] = [:]

    init(_ snapshot: ClusterSnapshot) {
        self.snapshot = snapshot
        for object in snapshot.lists.values.joined() {
            let id = ObjectID(object)
            objects[id] = object
            collections[id.sibling(id.kind, ""), default: []].append(object)
        }
        eventsByUID = Dictionary(grouping: snapshot.events, by: \.involvedObject.uid)
        for slice in snapshot.all(DiscoveryV1.EndpointSlice.self)
        where slice.endpoints.contains(where: { $0.conditions.ready != false }) {
            let name: String = slice.labels["kubernetes.io/service-name"].stringValue ?? ""
            readyServices.insert(ObjectID("Service", slice.namespace, name))
        }
        collectWorkloads()
    }

    private func collectWorkloads() {
        var byMember: [ObjectID: Workload] = [:]
        func workload(of object: Resource) -> Workload {
            let owner: ObjectID? = object.controller.map {
                ObjectID($0.kind?.kind ?? "", object.namespace, $0.name)
            }
            if let known = owner.flatMap({ byMember[$0] }) { return known }
            let workload = Workload(object)
            workloads.append(workload)
            // A static pod is owned by its Node, which does not need it.
            if let owner, owner.kind != "Node" { graph.link(owner, needs: workload.id) }
            return workload
        }
        // Owners precede what they own in `Workload.kinds`.
        for object in Workload.kinds.flatMap({ snapshot.lists[$0] ?? [] }) {
            let root: Workload = workload(of: object)
            byMember[ObjectID(object)] = root
            if root.id != ObjectID(object) { root.children.append(object) }
        }
        for group in snapshot.pods { workload(of: Resource(group.pod.json)).groups.append(group) }
    }

    /// Adds a finding, or merges it into one with the same object and reason.
    func report(_ finding: Finding) {
        guard
            let index = findingIndices[finding.object]?.first(where: {
                findings[$0].reason == finding.reason
            })
        else {
            findingIndices[finding.object, default: []].append(findings.count)
            return findings.append(finding)
        }
        let wasSparing: Bool = findings[index].isLatent || findings[index].sparesUsers
        findings[index].pods += finding.pods
        findings[index].isLatent = findings[index].isLatent && finding.isLatent
        // A latent finding spares users too.
        findings[index].sparesUsers = wasSparing && (finding.isLatent || finding.sparesUsers)
        findings[index].isNote = findings[index].isNote && finding.isNote
        findings[index].isHarmlessAlone = findings[index].isHarmlessAlone && finding.isHarmlessAlone
        let isNew: Bool =
            finding.message != findings[index].message
            && !findings[index].evidence.contains(finding.message)
        if isNew, finding.pods.isEmpty { findings[index].evidence.append(finding.message) }
    }

    /// Reports that an object needs one that does not exist, if that is known.
    /// - Parameter fields: where the user names it.
    /// - Returns: the needed object, if it could be read.
    @discardableResult
    func require(
        _ needed: ObjectID, for user: ObjectID, fields: [String],
        adjust: (inout Finding) -> Void = { _ in }
    ) -> Resource? {
        graph.link(user, needs: needed)
        guard isMissing(needed) else { return object(needed) }
        let hint: String = nearMiss(of: needed).map { "; `\($0)` does" } ?? ""
        var finding = Finding(
            needed, .notFound, "\(needed.kind) `\(needed.name)` does not exist\(hint)")
        finding.evidence = ["\(user.shortName) refers to it"]
        finding.nextCommand =
            "keelson get " + needed.kind.lowercased().shellQuoted + needed.namespaceFlag
        finding.suspects = [Suspect(needed, []), Suspect(user, fields)]
        adjust(&finding)
        report(finding)
        return nil
    }

    func answer(to query: ClusterSnapshot.Query) -> ClusterSnapshot.Answer {
        if let answer = snapshot.answers[query] { return answer }
        queries.insert(query)
        return .unknown
    }

    func object(_ id: ObjectID) -> Resource? {
        if isListed(id.kind) { return objects[id] }
        if case .object(let object) = answer(to: .object(id)) { return object }
        return nil
    }

    func isMissing(_ id: ObjectID) -> Bool {
        if isListed(id.kind) { return objects[id] == nil && hasRead(id.kind, in: id.namespace) }
        if case .missing = answer(to: .object(id)) { return true }
        return false
    }

    private func isListed(_ kind: String) -> Bool {
        kind != "Pod" && ClusterSnapshot.listedKinds.contains(kind)
    }

    func hasRead(_ kind: String, in namespace: String) -> Bool {
        snapshot.lists[kind] != nil
            && (snapshot.namespace.isEmpty || namespace.isEmpty || namespace == snapshot.namespace)
    }

    func objects(_ kind: String, in namespace: String) -> [Resource] {
        collections[ObjectID(kind, namespace, "")] ?? []
    }

    /// The name of an existing object that may have been meant.
    func nearMiss(of id: ObjectID) -> String? {
        var names: [String] = objects(id.kind, in: id.namespace).map(\.name)
        if !isListed(id.kind),
            case .names(let read) = answer(to: .names(kind: id.kind, namespace: id.namespace))
        {
            names = read
        }
        return Suggestion.nearest(to: id.name, among: names)
    }

    /// Whether a Service is known to have no ready endpoint.
    func lacksEndpoints(_ service: ObjectID) -> Bool {
        hasRead("EndpointSlice", in: service.namespace) && !readyServices.contains(service)
            && objects[service].map { CoreV1.Service($0.json).spec.type } != "ExternalName"
    }

    func lastEvent(
        of object: some ObjectView, where matches: (CoreV1.Event) -> Bool = { $0.type == "Warning" }
    ) -> CoreV1.Event? {
        eventsByUID[object.uid]?.filter(matches).max { $0.lastSeen < $1.lastSeen }
    }

    /// Seconds since a time; 0 if there is none.
    func age(_ time: WallTime?) -> Int { time.map { Int(snapshot.now.seconds(since: $0)) } ?? 0 }
}

extension CoreV1.Event {
    var lastSeen: WallTime {
        series.flatMap { WallTime(.string($0.lastObservedTime)) } ?? lastTimestamp ?? creation
    }
}

extension WallTime {
    package var text: String { Timestamp.text(seconds: seconds) }
}

extension String {
    /// The text after a marker, up to a quote, comma, colon or space.
    func word(after marker: String) -> String? {
        firstRange(of: marker).map {
            String(self[$0.upperBound...].prefix { !"\",: ".contains($0) })
        }
    }

    /// This text, and after a colon the detail if there is one.
    func detailed(_ detail: String?) -> String {
        guard let detail, !detail.isEmpty else { return self }
        return self + ": " + detail
    }
}

internal import APIClient
package import Diagnosis
internal import HostSystem
internal import Kinds
internal import Objects
internal import Planning
internal import ResourceModel

/// Lists what the diagnosis needs from any Kubernetes API, and notes what it could not read.
package struct SnapshotReader: Sendable {
    static let width: Int = 6
    static let tableType: String = "application/json;as=Table;v=v1;g=meta.k8s.io"
    static let kinds = Dictionary(BuiltInKinds.all.map { ($0.kind, $0) }) { first, _ in first }
    private static let page: String = "?limit=2000"
    /// Beyond so many unhealthy pods, one list is cheaper than a request for each.
    private static let singlePodsMax: Int = 300

    let transport: any APITransport
    let client: ObjectClient
    let rules: DiagnosisRules
    package internal(set) var snapshot: ClusterSnapshot
    /// What the user may not read.
    package internal(set) var forbidden: Set<String> = []
    /// What could not be read for another reason, each with that reason.
    package private(set) var failures: [String: String] = [:]

    /// Takes lists that the caller has read.
    init(_ transport: any APITransport, _ snapshot: ClusterSnapshot, rules: DiagnosisRules) {
        self.transport = transport
        self.rules = rules
        self.snapshot = snapshot
        client = ObjectClient(transport, manager: "keelson")
    }

    init(_ transport: any APITransport, namespace: String, home: String, rules: DiagnosisRules)
        async throws
    {
        self.init(
            transport, ClusterSnapshot(now: WallTime(seconds: HostClock.unixSeconds)), rules: rules)
        snapshot.namespace = namespace
        snapshot.isStockKubernetes = try await !client.call(APIRequest("GET", "/version"))[
            string: "gitVersion"
        ].contains("keelson")
        do {
            try await readPods()
        } catch let failure as APIFailure where failure.code == 403 && namespace.isEmpty {
            snapshot.namespace = home
            try await readPods()
        }
        try await readLists(adding: rules.kinds)
        await tryAdmission(in: snapshot.namespace.isEmpty ? home : snapshot.namespace)
        snapshot.reported = rules.findings(snapshot)
        snapshot.recordedOutages = rules.recordedOutages(snapshot)
    }

    static func path(_ kind: KindDefinition, _ namespace: String, _ name: String = "") -> String {
        let scope: String =
            kind.isNamespaced && !namespace.isEmpty
            ? "/namespaces/" + ObjectClient.escaped(namespace) : ""
        return "/\(kind.group.isEmpty ? "api" : "apis")/\(kind.apiVersion)\(scope)/\(kind.resource)"
            + (name.isEmpty ? "" : "/" + ObjectClient.escaped(name))
    }

    private mutating func readPods() async throws {
        let target: String = Self.path(.pod, snapshot.namespace) + Self.page
        var others: [ObjectID] = []
        var token: String = ""
        repeat {
            var request = APIRequest(
                "GET", target + (token.isEmpty ? "" : "&continue=" + ObjectClient.escaped(token)))
            request.headers["accept"] = Self.tableType
            let table: JSON = try await client.call(request)
            let rows = PodGroup.read(table: table)
            snapshot.pods += rows.healthy
            others += rows.others
            token = table["metadata"]["continue"].stringValue ?? ""
        } while !token.isEmpty
        if others.count <= Self.singlePodsMax {
            // If one is gone by now, or may only be listed, the list below has the rest.
            let pods: [JSON] = await others.concurrentMap(width: Self.width) { [client] in
                try await client.call(APIRequest("GET", Self.path(.pod, $0.namespace, $0.name)))
            }.compactMap { try? $0.get() }
            if pods.count == others.count {
                snapshot.pods += pods.map { PodGroup(Pod($0)) }
                return
            }
        }
        snapshot.pods = try await client.list(target: target).objects.map { PodGroup(Pod($0)) }
    }

    private mutating func readLists(adding added: [KindDefinition]) async throws {
        var lists: [(kind: KindDefinition, query: String)] =
            (ClusterSnapshot.listedKinds.filter { $0 != "Pod" }.compactMap { Self.kinds[$0] }
            + added).map { ($0, Self.page) }
        for fields in ["type=Warning", "reason=Pulling", "reason=Killing"] {
            lists.append((.coreEvent, Self.page + "&fieldSelector=" + ObjectClient.escaped(fields)))
        }
        if !snapshot.isStockKubernetes, let leases = Self.kinds["Lease"] {
            lists.append(
                (leases, Self.page + "&labelSelector=" + ObjectClient.escaped(BackendFailure.label))
            )
        }
        let results = await lists.concurrentMap(width: Self.width) {
            [client, namespace = snapshot.namespace] in
            try await client.list(
                target: Self.path($0.kind, namespace) + $0.query, of: $0.kind.groupVersionKind
            ).objects
        }
        for ((kind, _), result) in zip(lists, results) {
            do {
                let objects: [Resource] = try result.get().map { Resource($0) }
                snapshot.lists[kind.kind, default: []] += objects
            } catch let failure as APIFailure {
                note(failure, of: kind)
            }
        }
        snapshot.events = snapshot.all(CoreV1.Event.self)
        snapshot.lists["Event"] = nil
        snapshot.backendReports = snapshot.lists.removeValue(forKey: "Lease") ?? []
        await readCentralReports()
    }

    /// The outage of a host whose Service is gone is reported in the namespace of the Ingress's own Service.
    private mutating func readCentralReports() async {
        let central: ObjectKey = IngressContract.service
        guard !snapshot.isStockKubernetes, !["", central.namespace].contains(snapshot.namespace),
            let leases = Self.kinds["Lease"]
        else { return }
        let selector: String = ObjectClient.escaped("\(BackendFailure.label)=\(central.name)")
        do {
            snapshot.backendReports += try await client.list(
                target: Self.path(leases, central.namespace) + Self.page + "&labelSelector="
                    + selector,
                of: leases.groupVersionKind
            ).objects.map { Resource($0) }
        } catch {
            // A tenant may not read them, and learns of such an outage from its Problem.
            if error.code != 403 { note(error, of: leases) }
        }
    }

    /// Creates a pod as a dry run. A webhook that cannot be called refuses every pod, and nothing else
    /// shows that until a pod is created.
    private mutating func tryAdmission(in namespace: String) async {
        let pod: JSON = [
            "apiVersion": "v1", "kind": "Pod", "metadata": ["generateName": "keelson-status-"],
            "spec": ["containers": [["name": "trial", "image": "localhost/trial"]]],
        ]
        do {
            _ = try await client.call(
                APIRequest(
                    "POST", Self.path(.pod, namespace) + "?dryRun=All",
                    contentType: "application/json", body: pod.encoded))
        } catch {
            // A policy, a quota or RBAC that refuses this pod is at work.
            if error.message.contains("failed calling webhook") {
                snapshot.admissionFailure = (namespace, error.message)
            }
        }
    }

    /// A kind that the server does not have leaves nothing unchecked.
    mutating func note(_ failure: APIFailure, of kind: KindDefinition) {
        if failure.code == 403 {
            forbidden.insert(kind.resource)
        } else if failure.code != 404 {
            failures[kind.resource] = failure.message
        }
    }
}

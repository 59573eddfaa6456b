internal import ClusterAccess
package import Diagnosis
internal import HostSystem
internal import Objects
internal import Printing
internal import ResourceModel

/// Lists what the diagnosis needs from any Kubernetes API, and notes what it could not read.
package struct SnapshotReader {
    private static let pageSize: Int = 2_000
    /// Beyond so many unhealthy pods, one list is cheaper than a request for each.
    private static let singlePodsMax: Int = 300

    let session: Session
    package var snapshot = ClusterSnapshot(now: WallTime(seconds: Standard.nowSeconds))
    /// What the user may not read.
    package var forbidden: Set<String> = []
    /// What could not be read for another reason, each with that reason.
    package var failures: [String: String] = [:]

    /// - Parameter namespace: empty for all. A user who may not list all pods gets the context's.
    init(_ session: Session, namespace: String) throws {
        self.session = session
        snapshot.namespace = namespace
        snapshot.isStockKubernetes = try !session.isKeelson()
        do {
            try readPods()
        } catch let failure as APIFailure where failure.code == 403 && namespace.isEmpty {
            snapshot.namespace = session.namespace
            try readPods()
        }
        try readLists()
        let home: String = snapshot.namespace.isEmpty ? session.namespace : snapshot.namespace
        snapshot.admissionFailure = try AdmissionDryRun.failure(session, namespace: home).map {
            (home, $0)
        }
        snapshot.reported = MachineFindings.all(in: snapshot) + ModelFindings.all(in: snapshot)
    }

    private mutating func readPods() throws {
        let kind: ResourceKind = try session.directory.kind(named: "pods")
        var request = ClusterClient.Request("GET", kind.path(namespace: snapshot.namespace))
        request.accept = ServerTable.accept
        var others: [ObjectID] = []
        var token: String = ""
        repeat {
            request.query = [("limit", "\(Self.pageSize)"), ("continue", token)]
            let page: JSON = try session.client.json(request)
            let rows = PodGroup.read(table: page)
            snapshot.pods += rows.healthy
            others += rows.others
            token = page["metadata"]["continue"].stringValue ?? ""
        } while !token.isEmpty
        if others.count <= Self.singlePodsMax {
            let requests: [ClusterClient.Request] = others.map {
                .init("GET", kind.path(namespace: $0.namespace, name: $0.name))
            }
            // If one is gone by now, or may only be listed, the list below has the rest.
            let pods: [JSON] = session.client.json(all: requests).compactMap {
                try? $0.result.get()
            }
            if pods.count == others.count {
                snapshot.pods += pods.map { PodGroup(Pod($0)) }
                return
            }
        }
        snapshot.pods = try session.list(kind, namespace: snapshot.namespace, chunk: Self.pageSize)
            .items.map { PodGroup(Pod($0)) }
    }

    private mutating func readLists() throws {
        var pending: [(kind: ResourceKind, fields: String, token: String)] = []
        for name in ClusterSnapshot.listedKinds + [ModelFindings.kind] where name != "Pod" {
            pending.append((try session.directory.kind(named: name), "", ""))
        }
        for fields in ["type=Warning", "reason=Pulling", "reason=Killing"] {
            pending.append((try session.directory.kind(named: "events"), fields, ""))
        }
        while !pending.isEmpty {
            let round = exchange(&pending, with: [])
            let requests: [ClusterClient.Request] = round.map { kind, fields, token in
                var request = ClusterClient.Request("GET", kind.path(namespace: snapshot.namespace))
                request.query = [
                    ("fieldSelector", fields), ("limit", "\(Self.pageSize)"), ("continue", token),
                ]
                return request
            }
            for ((kind, fields, _), outcome) in zip(round, session.client.json(all: requests)) {
                do {
                    let page: JSON = try outcome.result.get()
                    snapshot.lists[kind.kind, default: []] += page[items: "items"].map {
                        Resource(kind.naming($0))
                    }
                    let token: String = page["metadata"]["continue"].stringValue ?? ""
                    if !token.isEmpty { pending.append((kind, fields, token)) }
                } catch let failure as APIFailure {
                    snapshot.lists[kind.kind] = nil
                    note(failure, of: kind)
                }
            }
        }
        snapshot.events = snapshot.all(CoreV1.Event.self)
        snapshot.lists["Event"] = nil
    }

    /// A kind that the server does not have leaves nothing unchecked.
    mutating func note(_ failure: APIFailure, of kind: ResourceKind) {
        if failure.code == 403 {
            forbidden.insert(kind.resource)
        } else if failure.code != 404 {
            failures[kind.resource] = failure.message
        }
    }
}

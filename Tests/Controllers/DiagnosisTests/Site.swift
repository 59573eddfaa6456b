import Diagnosis
import Manifests
import Objects
import ResourceModel

/// A healthy application, which a test edits and diagnoses.
struct Site {
    private static let healthy = """
        Node/n: {status: {conditions: [{type: Ready, status: "True"}]}}
        IngressClass/keelson: {spec: {controller: keelson.dev/gateway}}
        Ingress/shop: {spec: {ingressClassName: keelson, defaultBackend: {service: {name: web, port: {number: 80}}}}}
        Service/web: {spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}}
        Service/db: {spec: {selector: {app: db}, ports: [{port: 5432}]}}
        EndpointSlice/web: {metadata: {labels: {kubernetes.io/service-name: web}}, endpoints: [{}]}
        EndpointSlice/db: {metadata: {labels: {kubernetes.io/service-name: db}}, endpoints: [{}]}
        Secret/login: {data: {password: eA==}}
        Deployment/web:
          status: {readyReplicas: 1}
          spec:
            template:
              metadata: {labels: {app: web}}
              spec: &web
                nodeName: "n"
                restartPolicy: Always
                containers:
                - {name: c, image: "web:1", ports: [{containerPort: 8080}], readinessProbe: {httpGet: {path: /, port: 8080}},
                   env: [{name: DB_HOST, value: db}, {name: P, valueFrom: {secretKeyRef: {name: login, key: password}}}]}
        ReplicaSet/web-1: {metadata: {ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: web, controller: true}]}}
        Pod/web:
          metadata: {labels: {app: web}, ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-1, controller: true}]}
          spec: *web
          status: &ready {phase: Running, conditions: [{type: Ready, status: "True"}]}
        StatefulSet/db: {status: {readyReplicas: 1}, spec: {template: {metadata: {labels: {app: db}}, spec: {containers: [{name: c}]}}}}
        Pod/db:
          metadata: {labels: {app: db}, ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: db, controller: true}]}
          spec: {nodeName: "n", containers: [{name: c}]}
          status: *ready
        """

    var objects: JSON = [:]
    var unreadable: Set<String> = []
    var connection = ClusterSnapshot.Answer.unknown
    var certificate: ClusterSnapshot.Certificate?

    /// Each edit is a merge patch by `Kind/name`. `OLD` is an hour ago, and `NEW` two seconds.
    init(_ edits: [String]) throws {
        for edit in [Self.healthy] + edits {
            objects = Self.merge(try Self.parse(edit), into: objects)
        }
    }

    static func parse(_ yaml: String) throws -> JSON {
        let text = yaml.replacing("OLD", with: "'1970-01-01T00:00:00Z'").replacing(
            "NEW", with: "'1970-01-01T00:59:58Z'")
        return try Manifest.documents(in: Array(text.utf8))[0].value
    }

    private static func merge(_ patch: JSON, into old: JSON?) -> JSON {
        guard let members = patch.objectValue?.members else { return patch }
        var result = old ?? .emptyObject
        for member in members {
            result[member.name] =
                member.value.isNull ? .none : merge(member.value, into: result[member.name])
        }
        return result
    }

    var all: [Resource] {
        (objects.objectValue?.members ?? []).map { member in
            let words = member.name.split(separator: "/").map(String.init)
            let isGlobal =
                ["Namespace", "Node", "PersistentVolume"].contains(words[0])
                || words[0].hasSuffix("Class")
                || words[0].hasSuffix("Configuration")
            let metadata: JSON = [
                "name": .string(words[1]), "namespace": isGlobal ? "" : "shop",
                "uid": .string(member.name),
            ]
            return Resource(
                Self.merge(["kind": .string(words[0]), "metadata": metadata], into: member.value))
        }
    }

    func diagnose() -> DiagnosisReport { DiagnosisReport(snapshot) }

    /// With the answers to all queries.
    var snapshot: ClusterSnapshot {
        let all = all
        let byKind = Dictionary(grouping: all) { ObjectID($0).kind }
        var snapshot = ClusterSnapshot(now: WallTime(seconds: 3_600))
        for kind in ClusterSnapshot.listedKinds where kind != "Pod" && !unreadable.contains(kind) {
            snapshot.lists[kind] = byKind[kind] ?? []
        }
        snapshot.pods = (byKind["Pod"] ?? []).map { PodGroup(Pod($0)) }
        snapshot.events = (byKind["Event"] ?? []).map { CoreV1.Event($0.json) }
        snapshot.backendReports = byKind["Lease"] ?? []
        snapshot.certificates[ObjectID("Secret", "shop", "login")] = certificate
        while true {
            let report = DiagnosisReport(snapshot)
            if report.queries.isEmpty { return snapshot }
            for query in report.queries {
                let answer: ClusterSnapshot.Answer =
                    switch query {
                    case .object(let id) where unreadable.contains(id.kind): .unknown
                    case .object(let id):
                        all.first { ObjectID($0) == id }.map { .object($0) } ?? .missing
                    case .names(let kind, _): .names((byKind[kind] ?? []).map(\.name))
                    case .connection: connection
                    }
                snapshot.answers[query] = answer
            }
        }
    }
}

package import Kinds
package import Objects
internal import ResourceModel

/// What has been read of a cluster. An object counts as missing only if it was looked for.
package struct ClusterSnapshot: Sendable {
    /// The kinds that are listed. ConfigMaps and Secrets are read one by one, on a `Query`.
    package static let listedKinds: [String] = [
        "Pod", "Node", "Deployment", "ReplicaSet", "StatefulSet", "DaemonSet",
        "ReplicationController",
        "CronJob", "Job", "Service", "EndpointSlice", "Ingress", "IngressClass", "NetworkPolicy",
        "PersistentVolumeClaim", "StorageClass", "HorizontalPodAutoscaler", "PodDisruptionBudget",
        "LimitRange", "Namespace", "MutatingWebhookConfiguration", "ValidatingWebhookConfiguration",
        "APIService",
    ]

    /// Something that the diagnosis needs beyond the lists.
    package enum Query: Hashable, Sendable {
        case object(ObjectID)
        case names(kind: String, namespace: String)
        case connection(pod: ObjectID, port: Int)
    }

    package enum Answer: Sendable {
        case object(Resource)
        case missing
        case names([String])
        case connection(isAccepted: Bool)
        case unknown
    }

    /// The certificate of a TLS Secret.
    package struct Certificate: Sendable {
        let notBefore: WallTime
        let notAfter: WallTime
        let names: [String]
        let matchesKey: Bool

        package init(notBefore: WallTime, notAfter: WallTime, names: [String], matchesKey: Bool) {
            self.notBefore = notBefore
            self.notAfter = notAfter
            self.names = names
            self.matchesKey = matchesKey
        }
    }

    package internal(set) var now: WallTime
    /// Empty for all.
    package var namespace: String = ""
    /// By kind, without pods. A kind that could not be read has no entry.
    package var lists: [String: [Resource]] = [:]
    package var pods: [PodGroup] = []
    package var events: [CoreV1.Event] = []
    /// The gateways' reports of failing Ingress backends.
    package var backendReports: [Resource] = []
    package var recordedOutages: [RecordedOutage] = []
    /// Whether to connect to the pods behind an Ingress although nothing points to a wrong port.
    package var triesEveryBackend: Bool = true
    package var answers: [Query: Answer] = [:]
    /// By Secret. One that holds no readable certificate has no entry.
    package var certificates: [ObjectID: Certificate] = [:]
    /// By Secret: why an Ingress cannot use it in each way.
    package var secretFlaws: [ObjectID: [IngressSecret.Use: String]] = [:]
    package var isStockKubernetes: Bool = false
    /// The error of a pod's dry run, if a webhook could not be called.
    package var admissionFailure: (namespace: String, message: String)?
    /// The findings of rules outside this module. They are merged like its own.
    package var reported: [Finding] = []

    package init(now: WallTime) { self.now = now }

    package func all<View: JSONView & BuiltInKind>(_: View.Type) -> [View] {
        (lists[View.groupVersionKind.kind] ?? []).map { View($0.json) }
    }
}

package import APIClient
internal import BackupPlan
package import ClusterAccess
package import Messages
internal import ObjectHistory
internal import Objects
internal import Primitives
package import ResourceModel

/// How far a restored workload is.
package enum WorkloadState {
    case ready, waiting(String), failed(String)
}

/// A command's connection to the API of a cluster. Its requests block, which holds up nothing: the restore is the
/// command's only task.
package protocol RestoreConnection: RestoreAPI {
    var client: ClusterClient { get }
    var directory: ResourceDirectory { get }

    /// False for a stock Kubernetes.
    func isKeelson() throws -> Bool
    func isBuiltIn(_ kind: ResourceKind) -> Bool
    func state(ofWorkload object: JSON) -> WorkloadState
}

extension RestoreConnection {
    package func discover(isFresh: Bool) throws -> [ServedKind] {
        if isFresh { directory.forget() }
        return try directory.all().map {
            ServedKind(
                name: $0.printedResource, apiVersion: $0.apiVersion, kind: $0.kind,
                isNamespaced: $0.isNamespaced, verbs: $0.verbs)
        }
    }

    package func send(_ requests: [APIRequest]) -> [Response] {
        client.json(
            all: requests.map { given in
                var request = ClusterClient.Request(given.method, given.target)
                if !given.contentType.isEmpty {
                    (request.contentType, request.body) = (given.contentType, given.body)
                }
                return request
            }
        ).map { ($0.result, $0.warnings) }
    }

    package func warn(_ text: String) { client.onWarning(text) }

    /// What the recorder of a stock Kubernetes says of itself; nil if there is none.
    package func recorder() throws -> KeelsonV1.Recorder? {
        try client.detour?(ClusterClient.Request("GET", RecorderLink.route), client).map {
            try KeelsonV1.Recorder(JSON(parsing: $0))
        }
    }

    /// The UID of `kube-system`; nil for a tenant.
    func clusterUID() async throws -> String? {
        try await APIObjects(self).findIfPermitted(ObjectName.systemNamespace).map {
            Resource($0).uid
        }
    }

    /// The state that a restore to a moment uses. It is not exact if the history lacks the moment.
    func state(at moment: Moment) throws -> (state: DatedRevision, isExact: Bool) {
        var request = ClusterClient.Request("GET", RecorderLink.historyRoute + "/moment")
        request.query = [("at", moment.description)]
        let found: KeelsonV1.HistoryMoment
        do {
            found = try KeelsonV1.HistoryMoment(client.json(request))
        } catch let failure as APIFailure where [403, 404].contains(failure.code) {
            throw BackupError(
                description:
                    "this server keeps no history: give --from with a recording or an etcd snapshot"
            )
        }
        guard let revision = found.revision, case .time(let time)? = Moment(found.time) else {
            throw BackupError(description: "the server has named no revision for \(moment)")
        }
        return (DatedRevision(Revision(revision), milliseconds: time), found.isExact)
    }
}

extension ObjectName {
    static var systemNamespace: ObjectName { ObjectName(kind: "namespaces", name: "kube-system") }
}

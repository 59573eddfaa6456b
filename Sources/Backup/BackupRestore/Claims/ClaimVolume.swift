package import BackupPlan
package import ClusterAccess
internal import HostSystem
package import Messages
package import Objects
package import ResourceModel
internal import VolumeProtocol

/// A claim's volume, as the server's routes show it.
package struct ClaimVolume {
    private static let serverTimeout: Duration = .seconds(120)

    package let claim: ObjectName
    package let label: String
    private let client: ClusterClient
    private let path: String

    /// - Parameter given: `NAME` or `pvc/NAME`.
    package init(_ client: ClusterClient, name given: String, namespace: String) throws {
        let name: String = String(
            given.trimmingPrefix("pvc/").trimmingPrefix("persistentvolumeclaim/")
                .trimmingPrefix("persistentvolumeclaims/"))
        for text in [name, namespace]
        where !NameRule.dns1123Subdomain.allows(text) {
            throw BackupError(
                description: "\(GoText.quoted(text)) is not the name of a claim or a namespace")
        }
        claim = ObjectName(
            kind: ObjectName.claims, namespace: namespace, name: name)
        label = "persistentvolumeclaim/" + name
        self.client = client
        path = "\(VolumeKeys.route)/claims/\(namespace)/\(name)"
    }

    package init(_ client: ClusterClient, _ claim: ObjectName) throws {
        try self.init(client, name: claim.name, namespace: claim.namespace ?? "")
    }

    package static func list(_ client: ClusterClient, in namespace: String?) throws
        -> KeelsonV1.ClaimList
    {
        let path: String = VolumeKeys.route + "/claims" + (namespace.map { "/" + $0 } ?? "")
        return try plainly { try client.json(ClusterClient.Request("GET", path)) }
    }

    package static func rows(_ client: ClusterClient, in namespace: String?) throws -> [KeelsonV1
        .ClaimStatus]
    {
        try list(client, in: namespace).items
    }

    /// The rows of all claims; none where the server is older, or the user may not list claims.
    private static func visibleRows(_ client: ClusterClient) throws -> [KeelsonV1.ClaimStatus] {
        do {
            return try rows(client, in: nil)
        } catch let failure as APIFailure where [403, 404].contains(failure.code) {
            return []
        }
    }

    package static func problems(in rows: [KeelsonV1.ClaimStatus]) -> [String] {
        rows.compactMap { row in
            row.problem.map {
                "persistentvolumeclaim/\(row.name) in "
                    + "\(row.namespace): \($0)"
            }
        }
    }

    /// For `keelson node remove`: what goes with a node, and how to bring it up on another.
    package static func advice(onLosing node: String, _ client: ClusterClient) throws -> [String] {
        try visibleRows(client).filter { $0.node == node }.map { row in
            let start: String =
                "removing this node loses the volume of claim \(row.namespace)/\(row.name); "
            guard let age = age(row) else {
                return start + "it has no backup: its data is only in the node's data directory"
            }
            return start + "last backup \(age). To bring it up on another node: "
                + "keelson volume move \(row.name) -n \(row.namespace)"
        }
    }

    package static func age(_ row: KeelsonV1.ClaimStatus) -> String? {
        row.lastBackup.map {
            HumanDuration.age($0, nowSeconds: Standard.nowSeconds) + " ago"
        }
    }

    package func get() throws -> KeelsonV1.ClaimStatus {
        try Self.plainly { try client.json(ClusterClient.Request("GET", path)) }
    }

    package func backups() throws -> KeelsonV1.BackupList {
        try Self.plainly { try client.json(ClusterClient.Request("GET", path + "/backups")) }
    }

    package func post(_ suffix: String, _ body: KeelsonV1.ClaimRequest = .init()) throws
        -> KeelsonV1.ClaimResponse
    {
        var request: ClusterClient.Request = ClusterClient.Request("POST", path + suffix)
        request.body = body.json.encoded
        return try Self.plainly { try client.json(request) }
    }

    /// Follows an accepted request until it ends.
    /// - Parameters:
    ///   - acceptsLater: whether a later request for a backup may take its place, since that saves the same files.
    ///   - takeOver: makes a new request if the node is lost before it has handed over.
    /// - Returns: the claim with the request's outcome, which may be an error.
    package func follow(
        _ request: String?, acceptsLater: Bool = false,
        takeOver: (() throws -> KeelsonV1.ClaimResponse)? = nil, onActivity: (String) -> Void
    ) throws -> KeelsonV1.ClaimStatus {
        var id: String? = request
        var seen: ContinuousClock.Instant = .now
        while true {
            Standard.pause(.milliseconds(100))
            let row: KeelsonV1.ClaimStatus
            do {
                row = try get()
            } catch {
                // The work goes on while a server restarts.
                guard Self.isTransient(error), seen.duration(to: .now) < Self.serverTimeout else {
                    throw error
                }
                continue
            }
            if row.outcome.id == id { return row }
            if acceptsLater, row.action == "backup" { id = row.request }
            // The outcome is written just after the request is removed.
            if row.request == id { seen = .now }
            guard row.request ?? id == id, seen.duration(to: .now) < Self.serverTimeout else {
                throw BackupError(description: "another request for \(label) has replaced this one")
            }
            if row.isNodeReady == false {
                guard let takeOver, row.action == "handOver" else {
                    throw BackupError(description: Self.interruption(by: row.node ?? ""))
                }
                id = try takeOver().request
            }
            if let activity = row.activity { onActivity(activity) }
        }
    }

    static func interruption(by node: String) -> String {
        "interrupted: node \(node) is not ready. It starts over when the node is back; the volume and its backups are unchanged"
    }

    /// Whether a request has failed because its server is away.
    package static func isTransient(_ error: any Error) -> Bool {
        !(error is BackupError) && (error as? APIFailure)?.code ?? 500 >= 500
    }

    /// What the volume's state refuses needs no prefix of a Status.
    package static func plainly<Response: JSONView>(_ call: () throws -> JSON) throws -> Response {
        do {
            return try Response(call())
        } catch {
            guard let failure = error as? APIFailure, failure.code == 424 else { throw error }
            throw BackupError(description: PlainText.line(failure.message))
        }
    }
}

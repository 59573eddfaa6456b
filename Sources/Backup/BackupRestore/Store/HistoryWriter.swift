internal import BackupPlan
internal import ClusterAccess
internal import Messages
internal import ObjectHistory
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// A restore from the cluster's own history. The server writes an administrator's objects
/// to the store, and a tenant's claims; the tenant's other objects go through the API from here.
final class HistoryWriter: ObjectWriter {
    let state: DatedRevision
    /// False if the history lacks the moment, so that an earlier state stands in for it.
    let isExact: Bool
    var options: RestoreOptions
    var allowsDataLoss: Bool = false
    private(set) var volumes: [KeelsonV1.RestoredVolume] = []
    private let connection: any RestoreConnection
    private let selection: RestoreSelection
    private var rest: APIWriter?
    private var hasFilters: Bool = false

    init(to moment: Moment, _ selection: RestoreSelection, _ connection: any RestoreConnection)
        throws
    {
        (self.connection, self.selection) = (connection, selection)
        (state, isExact) = try connection.state(at: moment)
        options = RestoreOptions(state)
        if case .time(let asked) = moment { options.milliseconds = asked }
        (options.namespace, options.objects) = (selection.namespace, selection.objects)
        if selection.filter != RestoreFilter() { options.filter = selection.filter.message }
    }

    func run(_ pass: RestorePass, report: (RestoreRecord) -> Void) async throws {
        var options: RestoreOptions = options
        (options.isDryRun, volumes) = (pass != .write, [])
        var claims: [ObjectName: RestoreRecord] = [:]
        var isComplete: Bool = false
        repeat {
            var request: ClusterClient.Request = ClusterClient.Request(
                "POST", RecorderLink.historyRoute + "/restore")
            request.body = options.json.encoded
            let page: KeelsonV1.RestoreResponse = try ClaimVolume.plainly {
                try connection.client.json(request)
            }
            guard options.filter == nil || page.hasFilters else {
                throw BackupError(
                    description: "the server is too old for a restore with filters: upgrade it")
            }
            guard options.toNamespace == nil || page.isolatesCopies else {
                throw BackupError(
                    description: "the server would give the copy its original's hosts: upgrade it")
            }
            hasFilters = page.hasFilters
            isComplete = page.isComplete
            for record in page.items.map(RestoreRecord.init) {
                if isComplete || record.action == .create { report(record) }
                if !isComplete { claims[record.name] = record }
            }
            volumes += page.volumes
            options.after = page.next
        } while options.after != nil
        guard !isComplete else { return }
        let rest: APIWriter =
            try self.rest
            ?? APIWriter(
                selection.filter.mapped(objects(at: .revision(options.revision))), selection,
                api: connection)
        (self.rest, rest.allowsDataLoss) = (rest, allowsDataLoss)
        rest.restored = Set(claims.values.filter { $0.action == .create }.map(\.name))
        try await rest.run(pass) { planned in
            var record: RestoreRecord = planned
            if let claim = claims[record.name] {
                (record.volume, record.note) = (claim.volume, claim.note)
            }
            report(record)
        }
    }

    func read(_ names: [ObjectName]) async throws -> [ObjectName: Bytes?] {
        try await APIObjects(connection).read(names).mapValues { $0?.encoded }
    }

    /// For a restore point; nil if the server is too old to undo a restore.
    func presentRevision() throws -> Revision? {
        guard hasFilters else { return nil }
        return try KeelsonV1.History(
            connection.client.json(ClusterClient.Request("GET", RecorderLink.historyRoute))
        ).revision.map { Revision($0) }
    }

    func pruning() throws -> RestorePruner {
        guard isExact || options.milliseconds != state.milliseconds else {
            throw BackupError(
                description:
                    "--prune cannot tell what was created since a revision that no backup has: give a time, or r\(state.revision)"
            )
        }
        let saved: ObjectList = try objects(at: .revision(options.revision))
        var pruning: RestorePruner = RestorePruner(
            RestoreOutline(saved, selection).surplus(among: try objects(at: nil)),
            through: connection)
        pruning.wasSaved = { saved.entry($0) != nil }
        if !isExact { pruning.newSinceSeconds = options.milliseconds / 1_000 + 1 }
        pruning.recoverableClaims = try keptClaims(needsArchive: true)
        return pruning
    }

    /// The claims whose directories a node keeps after their deletion.
    /// - Parameter needsArchive: no backup has these claims yet, so only a continuous one will.
    func keptClaims(needsArchive: Bool) throws -> Set<ObjectName> {
        let found: KeelsonV1.ClaimList = try ClaimVolume.list(
            connection.client, in: selection.namespace)
        guard found.policy.keepsDeleted != false,
            !needsArchive || found.policy.isContinuous
        else { return [] }
        return Set(
            found.items.filter { $0.node != nil }.map {
                ObjectName(kind: ObjectName.claims, namespace: $0.namespace, name: $0.name)
            })
    }

    private func objects(at moment: Moment?) throws -> ObjectList {
        let place: (String, String) = ("namespace", selection.namespace ?? "")
        func read(_ query: [(name: String, value: String)]) throws -> [KeelsonV1.HistoryObject] {
            var request = ClusterClient.Request("GET", RecorderLink.historyRoute + "/objects")
            request.query = query + [("at", moment?.description ?? "")]
            return try KeelsonV1.HistoryObjectList(connection.client.json(request)).items
        }
        guard !selection.objects.isEmpty else {
            return ObjectList(history: try read([place]))
        }
        return ObjectList(
            history: try selection.objects.flatMap { kind, name -> [KeelsonV1.HistoryObject] in
                // A kind that is not served has no objects now, and none that the API could take.
                guard let served = try? connection.directory.kind(named: kind) else { return [] }
                return try read(
                    (served.isNamespaced ? [place] : []) + [("resource", kind), ("name", name)])
            })
    }
}

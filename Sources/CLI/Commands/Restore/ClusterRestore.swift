internal import Backups
internal import ClusterAccess
internal import ObjectHistory
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// Where `keelson restore` takes its objects from, and how they are written.
protocol RestoreMethod {
    var session: Session { get }
    /// One pass, as a dry run or not.
    /// - Returns: the claims whose data is on its way.
    func run(isDryRun: Bool, report: (RestoreRecord) -> Void) throws -> [JSON]
    /// What was created since the moment, each with its UID.
    func surplus() throws -> [(name: ObjectName, uid: JSON?)]
    /// The flags that name the present state as a moment to restore; nil if nothing has it.
    func flagsOfPresent() throws -> [String]?
}

/// A restore from the cluster's own history. The server writes an administrator's objects
/// to the store, and a tenant's claims; the tenant's other objects go through the API from here.
struct ClusterRestore: RestoreMethod {
    let session: Session
    let options: RestoreOptions
    let selection: RestoreSelection

    func run(isDryRun: Bool, report: (RestoreRecord) -> Void) throws -> [JSON] {
        var options: RestoreOptions = options
        options.isDryRun = isDryRun
        var (volumes, claims): ([JSON], [ObjectName: RestoreRecord]) = ([], [:])
        var isComplete: Bool = false
        repeat {
            var request: ClusterClient.Request = ClusterClient.Request(
                "POST", HistoryRequests.root + "/restore")
            request.body = options.json.encoded
            let page: JSON = try ClaimVolume.plainly { try session.client.json(request) }
            isComplete = page["isComplete"] == true
            for record in (page["items"].arrayValue ?? []).map(RestoreRecord.init) {
                if isComplete || record.action == .create { report(record) }
                if !isComplete { claims[record.name] = record }
            }
            volumes += page["volumes"].arrayValue ?? []
            options.after = page["next"].stringValue
        } while options.after != nil
        guard !isComplete else { return volumes }
        let rest: APIRestoreRun = APIRestoreRun(session: session, isDryRun: isDryRun)
        rest.restored = Set(claims.values.filter { $0.action == .create }.map(\.name))
        try rest.run(try objects(at: .revision(options.revision)), selection) { planned in
            var record: RestoreRecord = planned
            if let claim = claims[record.name] {
                (record.volume, record.note) = (claim.volume, claim.note)
            }
            report(record)
        }
        return volumes
    }

    func flagsOfPresent() throws -> [String]? {
        let now: JSON = try session.client.json(ClusterClient.Request("GET", HistoryRequests.root))
        return ["--to r\(now["revision"].integerValue ?? 0)"]
    }

    func surplus() throws -> [(name: ObjectName, uid: JSON?)] {
        let present: ObjectList = try objects(at: nil)
        return try RestoreOutline(try objects(at: .revision(options.revision)), selection)
            .surplus(among: present).map {
                ($0, try JSON(parsing: present.entry($0)?.value ?? [])["metadata"]["uid"])
            }
    }

    private func objects(at moment: Moment?) throws -> ObjectList {
        let place: (String, String) = ("namespace", selection.namespace ?? "")
        guard !selection.objects.isEmpty else {
            return APIRestore.objects(try HistoryRequests.objects([place], at: moment, session))
        }
        return APIRestore.objects(
            try selection.objects.flatMap { kind, name -> [JSON] in
                // A kind that is not served has no objects now, and none that the API could take.
                guard let served = try? session.directory.kind(named: kind) else { return [] }
                return try HistoryRequests.objects(
                    (served.isNamespaced ? [place] : []) + [("resource", kind), ("name", name)],
                    at: moment, session)
            })
    }
}

extension RestoreMethod {
    /// Through the API, so that finalizers and the garbage collector do their work.
    func delete(_ name: ObjectName, uid: JSON?) -> RestoreRecord {
        var record: RestoreRecord = RestoreRecord(name, .delete)
        do {
            let place: ObjectPlace = ObjectPlace(
                try session.directory.kind(named: name.kind), namespace: name.namespace ?? "",
                name: name.name)
            var request: ClusterClient.Request = ClusterClient.Request("DELETE", try place.path())
            let body: JSON = [
                "propagationPolicy": "Background", "preconditions": ["uid": uid ?? ""],
            ]
            request.body = body.encoded
            try session.client.json(request)
        } catch {
            // It may have gone with its owner.
            guard (error as? APIFailure)?.code != 404 else { return record }
            record.error = String(session.text(error).trimmingPrefix("error: "))
        }
        return record
    }
}

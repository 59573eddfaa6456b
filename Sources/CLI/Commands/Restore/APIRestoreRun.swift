internal import Backups
internal import ClusterAccess
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// Restores objects through the API, with the user's permissions.
struct APIRestoreRun {
    let session: Session
    let isDryRun: Bool
    /// Objects that are back already, and only lack their owners.
    var restored: Set<ObjectName> = []

    /// An object that is refused has an `error`, and does not hold up the others.
    func run(
        _ source: any SavedObjects, _ selection: RestoreSelection, report: (RestoreRecord) -> Void
    ) throws {
        var outline: RestoreOutline = RestoreOutline(source, selection)
        var releases: [ObjectName: JSON] = [:]
        for store in outline.helmStores {
            for record in try session.list(
                try session.directory.kind(named: store.kind), namespace: store.namespace ?? "",
                labels: "owner=helm"
            ).items {
                releases[
                    ObjectName(
                        kind: store.kind, namespace: store.namespace, name: record.objectName)] =
                    record
            }
        }
        outline.reconcileReleases(with: releases)
        let objects: [(name: ObjectName, saved: JSON, isSkipped: Bool)] = try outline.names.map {
            let value: Bytes = outline.entry($0)?.value ?? []
            return ($0, try JSON(parsing: value), selection.skips(value, $0))
        }
        // The UIDs of those that are still to be written.
        var coming: Set<String?> = Set(
            objects.filter { !$0.isSkipped }.map { $0.saved["metadata"]["uid"].stringValue })
        var untied: [(name: ObjectName, saved: JSON)] = []
        func attempt(_ saved: JSON, _ name: ObjectName) -> RestoreRecord {
            do {
                return RestoreRecord(try restore(saved, name, coming: coming))
            } catch {
                var record: RestoreRecord = RestoreRecord(name, .change)
                record.error = String(session.text(error).trimmingPrefix("error: "))
                return record
            }
        }
        for (name, saved, isSkipped) in objects {
            guard !isSkipped else {
                report(RestoreRecord(name, .skip))
                continue
            }
            let owners: [JSON] = saved["metadata"]["ownerReferences"].arrayValue ?? []
            if !isDryRun,
                owners.contains(where: {
                    restored.contains(name) || coming.contains($0["uid"].stringValue)
                })
            {
                untied.append((name, saved))
            }
            guard !restored.contains(name) else { continue }
            var record: RestoreRecord = attempt(saved, name)
            record.note = record.note ?? outline.note(on: name)
            report(record)
            if !isDryRun { coming.remove(saved["metadata"]["uid"].stringValue) }
        }
        coming = []
        for (name, saved) in untied {
            let record: RestoreRecord = attempt(saved, name)
            if record.error != nil { report(record) }
        }
    }

    private func restore(_ given: JSON, _ name: ObjectName, coming: Set<String?>) throws
        -> RestoreStep
    {
        func uid(of owner: JSON) throws -> JSON? {
            try place(of: owner, name: owner["name"].stringValue ?? "", in: name.namespace)
                .flatMap(session.find)["metadata"]["uid"]
        }
        // Until an owner is back, the garbage collector would delete what names it.
        var saved: JSON = given
        saved["metadata"]["ownerReferences"] = try given["metadata"]["ownerReferences"].arrayValue
            .map {
                .array(
                    try $0.filter {
                        try !coming.contains($0["uid"].stringValue) || uid(of: $0) != nil
                    })
            }
        guard let place = try place(of: saved, name: name.name, in: name.namespace) else {
            throw CommandFailure(
                "the server no longer has \(saved["apiVersion"].stringValue ?? "")")
        }
        var attempts: Int = 0
        while true {
            let present: JSON? = try session.find(place)
            guard present["metadata"]["deletionTimestamp"] == nil else {
                throw CommandFailure("it is being deleted: restore it when it is gone")
            }
            var step: RestoreStep = try APIRestore.step(saved, name, over: present, ownerUID: uid)
            guard !isDryRun, step.action != .none else { return step }
            do {
                try write(&step, to: place)
                return step
            } catch let failure as APIFailure {
                // A controller has written the status, or made a new namespace's defaults.
                attempts += 1
                guard failure.code == 409, attempts < 5 else { throw failure }
            }
        }
    }

    private func write(_ step: inout RestoreStep, to place: ObjectPlace) throws {
        var request: ClusterClient.Request =
            step.action == .create
            ? ClusterClient.Request("POST", place.kind.path(namespace: place.namespace))
            : ClusterClient.Request("PUT", try place.path())
        (request.body, request.query) = (step.value, [("fieldManager", "keelson-restore")])
        do {
            try session.client.json(request)
        } catch let failure as APIFailure {
            guard failure.code == 422, step.name.kind == "services", step.action == .create else {
                throw failure
            }
            request.body = APIRestore.withoutAllocations(try JSON(parsing: step.value)).encoded
            try session.client.json(request)
            step.note = "with a new address and node ports: its own are taken"
        }
    }

    /// - Parameter typed: an object or an owner reference.
    private func place(of typed: JSON, name: String, in namespace: String?) throws -> ObjectPlace? {
        try session.directory.kind(
            apiVersion: typed["apiVersion"].stringValue ?? "", kind: typed["kind"].stringValue ?? ""
        ).map { ObjectPlace($0, namespace: namespace ?? "", name: name) }
    }
}

extension Session {
    /// Prints what a restore does with an object, or why it does not.
    func show(_ record: RestoreRecord, isDryRun: Bool) {
        if let error = record.error {
            return tell(PlainText.line("error: \(record.name): \(error)"))
        }
        Standard.say(record.lines(isDryRun: isDryRun).map { PlainText.line($0) })
    }
}

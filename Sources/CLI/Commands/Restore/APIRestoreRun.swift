internal import Backups
internal import ClusterAccess
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// Restores objects through the API, with the user's permissions. Those of one kind are written side
/// by side.
final class APIRestoreRun {
    private struct Item {
        let name: ObjectName
        let saved: JSON

        var apiVersion: String? { saved["apiVersion"].stringValue }
        var uid: String? { saved["metadata"]["uid"].stringValue }
    }

    private struct Write {
        var record: RestoreRecord
        var request: ClusterClient.Request?
        var place: ObjectPlace?
    }

    private static let definitions: String = "customresourcedefinitions.apiextensions.k8s.io"
    private static let webhookFailures: [String] = [
        "failed calling webhook", "conversion webhook for",
    ]
    private static let batchMax: Int = 1_000

    private let session: Session
    private let isDryRun: Bool
    private let target: RestoreDestination
    /// Objects that are back already, and only lack their owners.
    var restored: Set<ObjectName> = []
    /// Set for the objects of a backup, which may be another cluster's.
    var portability: Portability?
    /// How long to wait for an admission webhook that the restore itself may have to start.
    var patience: Waiting?
    /// The UIDs of those that are still to be written.
    private var coming: Set<String?> = []
    /// What this run has created, or would.
    private var created: [ObjectName: JSON] = [:]

    init(session: Session, isDryRun: Bool) {
        (self.session, self.isDryRun, target) = (session, isDryRun, RestoreDestination(session))
    }

    /// An object that is refused has an `error`, and does not hold up the others.
    func run(
        _ source: any SavedObjects, _ selection: RestoreSelection, report: (RestoreRecord) -> Void
    ) throws {
        let outline: RestoreOutline = try outline(source, selection)
        var items: [Item] = []
        for name in outline.names {
            let value: Bytes = outline.entry(name)?.value ?? []
            let saved: JSON? = try? JSON(parsing: value)
            if selection.skips(value, name)
                || portability?.isMachinery(saved ?? .null, name) == true
            {
                report(RestoreRecord(name, .skip))
            } else if let saved {
                items.append(Item(name: name, saved: saved))
            } else {
                report(
                    failed(
                        name,
                        CommandFailure(
                            DecryptedObjects.obstacle(to: value) ?? "it cannot be decoded")))
            }
        }
        coming = Set(items.map(\.uid))
        var (untied, waiting): ([Item], [Item]) = ([], [])
        func perform(_ items: [Item], mayWait: Bool) throws {
            for batch in Self.batches(items) {
                untied += batch.filter { item in
                    (item.saved["metadata"]["ownerReferences"].arrayValue ?? []).contains {
                        restored.contains(item.name) || coming.contains($0["uid"].stringValue)
                    }
                }
                let due: [Item] = batch.filter { !restored.contains($0.name) }
                for (item, var record) in zip(due, try write(due)) {
                    if mayWait, let error = record.error,
                        Self.webhookFailures.contains(where: error.contains)
                    {
                        waiting.append(item)
                        continue
                    }
                    record.note = record.note ?? outline.note(on: item.name)
                    report(record)
                    if !isDryRun { coming.remove(item.uid) }
                }
            }
        }
        try perform(items, mayWait: !isDryRun && patience != nil)
        if let first = waiting.first {
            Standard.complain("waiting for the webhook of \(first.name)")
        }
        while !waiting.isEmpty {
            Standard.pause(.seconds(1))
            try perform(exchange(&waiting, with: []), mayWait: patience?.isOver == false)
        }
        coming = []
        var seen: Set<ObjectName> = []
        for batch in Self.batches(isDryRun ? [] : untied.filter { seen.insert($0.name).inserted }) {
            for record in try write(batch) where record.error != nil { report(record) }
        }
    }

    private func outline(_ source: any SavedObjects, _ selection: RestoreSelection) throws
        -> RestoreOutline
    {
        var outline: RestoreOutline = RestoreOutline(source, selection)
        if portability != nil {
            let dependencies: ClusterDependencies = ClusterDependencies(source, selection)
            for name in dependencies.required + dependencies.related {
                do {
                    try outline.include(name, over: try target.find(name))
                } catch let failure as APIFailure where failure.code == 403 {
                    // A tenant could not create it either.
                }
            }
        }
        var releases: [ObjectName: JSON] = [:]
        for store in outline.helmStores {
            let kind: ResourceKind = try session.directory.kind(named: store.kind)
            for record in try session.list(
                kind, namespace: store.namespace ?? "", labels: "owner=helm"
            ).items {
                releases[
                    ObjectName(
                        kind: store.kind, namespace: store.namespace, name: record.objectName)] =
                    record
            }
        }
        outline.reconcileReleases(with: releases)
        return outline
    }

    private static func batches(_ items: [Item]) -> [[Item]] {
        items.reduce(into: []) { batches, item in
            if batches.last?.last?.name.kind != item.name.kind { batches.append([]) }
            batches[batches.count - 1].append(item)
        }
    }

    private func failed(_ name: ObjectName, _ error: any Error) -> RestoreRecord {
        var record: RestoreRecord = RestoreRecord(name, .change)
        record.error = String(session.text(error).trimmingPrefix("error: "))
        return record
    }

    /// - Parameter batch: objects of one kind.
    private func write(_ batch: [Item]) throws -> [RestoreRecord] {
        guard let first = batch.first else { return [] }
        if !isDryRun, created[ObjectName(kind: Self.definitions, name: first.name.kind)] != nil {
            try target.awaitKind(first.name.kind)
        }
        try target.read(batch.map(\.name), apiVersion: first.apiVersion)
        return stride(from: 0, to: batch.count, by: Self.batchMax).flatMap {
            send(Array(batch[$0...].prefix(Self.batchMax)))
        }
    }

    private func send(_ items: [Item]) -> [RestoreRecord] {
        var writes: [Write] = items.map { item in
            do {
                return try plan(item)
            } catch {
                return Write(record: failed(item.name, error))
            }
        }
        let due: [Int] = writes.indices.filter { writes[$0].request != nil }
        var patches: [(index: Int, request: ClusterClient.Request)] = []
        for (index, outcome) in zip(due, session.client.json(all: writes.compactMap(\.request))) {
            let item: Item = items[index]
            if isDryRun {
                writes[index].record.caveats += outcome.warnings
                // Other refusals may be for what the restore has yet to create.
                if case .failure(let failure as APIFailure) = outcome.result,
                    [400, 422].contains(failure.code),
                    item.name.kind != "services" || failure.code != 422
                {
                    writes[index].record = failed(item.name, failure)
                }
                continue
            }
            for warning in outcome.warnings where portability?.isMove != true {
                session.client.onWarning(warning)
            }
            do {
                guard let written = try settle(&writes[index], item, after: outcome.result) else {
                    continue
                }
                target.note(written, as: item.name)
                guard let patch = APIRestore.ownership(of: item.saved),
                    let place = writes[index].place
                else { continue }
                var request: ClusterClient.Request = ClusterClient.Request(
                    "PATCH", try place.path())
                (request.contentType, request.body) = (PatchType.merge.contentType, patch.encoded)
                patches.append((index, request))
            } catch {
                created[item.name] = nil
                writes[index].record = failed(item.name, error)
            }
        }
        for (patch, outcome) in zip(patches, session.client.json(all: patches.map(\.request))) {
            guard case .failure(let error) = outcome.result else { continue }
            session.client.onWarning(
                "\(items[patch.index].name) has lost its field managers, so the next server-side apply may "
                    + "conflict: \(session.text(error))")
        }
        return writes.map(\.record)
    }

    /// Repeats a write that may succeed at another attempt.
    /// - Returns: the object as it was written; nil if that is no longer needed.
    private func settle(_ write: inout Write, _ item: Item, after first: Result<JSON, any Error>)
        throws -> JSON?
    {
        var result: Result<JSON, any Error> = first
        for attempt in 0..<7 {
            guard case .failure(let failure as APIFailure) = result, var request = write.request
            else { break }
            if failure.code == 422, item.name.kind == "services", write.record.action == .create,
                attempt < 2
            {
                request.body =
                    APIRestore.withoutAllocations(try JSON(parsing: request.body ?? [])).encoded
                write.record.note = "with a new address and node ports: its own are taken"
            } else if failure.code == 409 {
                // A controller has written the status, or made a new namespace's defaults.
                target.forget(item.name)
                write = try plan(item)
                guard let again = write.request else { return nil }
                request = again
            } else if failure.code == 404,
                created[ObjectName(kind: Self.definitions, name: item.name.kind)] != nil
            {
                // Another API server does not serve the new kind yet.
                Standard.pause(.milliseconds(100 << attempt))
            } else {
                break
            }
            result = Result { try session.client.json(request) }
        }
        return try result.get()
    }

    private func plan(_ item: Item) throws -> Write {
        let name: ObjectName = item.name
        let kind: ResourceKind? = try target.kind(name.kind, apiVersion: item.apiVersion)
        guard
            kind != nil
                || (isDryRun && created[ObjectName(kind: Self.definitions, name: name.kind)] != nil)
        else {
            throw CommandFailure("the server does not serve \(name.kind)")
        }
        let present: JSON? = try target.find(name, apiVersion: item.apiVersion)
        guard present["metadata"]["deletionTimestamp"] == nil else {
            throw CommandFailure("it is being deleted: restore it when it is gone")
        }
        var (saved, caveats): (JSON, [String]) =
            try portability?.adapted(item.saved, name) {
                $0 == name ? present : try created[$0] ?? target.find($0)
            }
            ?? (item.saved, [])
        let isConverted: Bool = kind != nil && kind?.apiVersion != item.apiVersion
        if let kind, isConverted {
            saved["apiVersion"] = .string(kind.apiVersion)
            caveats.append(
                "\(item.apiVersion ?? "") is not served, so its fields are written as \(kind.apiVersion)"
            )
        }
        func uid(of owner: JSON) throws -> JSON? {
            try target.find(owner: owner, in: name.namespace)["metadata"]["uid"]
        }
        // Until an owner is back, the garbage collector would delete what names it.
        saved["metadata"]["ownerReferences"] = try saved["metadata"]["ownerReferences"].arrayValue
            .map { owners in
                .array(
                    try owners.filter {
                        try !coming.contains($0["uid"].stringValue) || uid(of: $0) != nil
                    })
            }
        var step: RestoreStep = try APIRestore.step(saved, name, over: present, ownerUID: uid)
        if let portability { try fitStorage(&step, saved, portability) }
        var write: Write = Write(record: RestoreRecord(step))
        guard step.action != .none, step.action != .skip else { return write }
        write.record.caveats = caveats
        if step.action == .create { created[name] = saved }
        guard let kind, !isDryRun || isConverted || portability?.isMove == true else {
            return write
        }
        var place: ObjectPlace = ObjectPlace(kind, namespace: name.namespace ?? "", name: name.name)
        if isDryRun, created[ObjectName(kind: "namespaces", name: place.namespace)] != nil {
            // The server validates nothing for a namespace that is not there yet.
            var trial: JSON = try JSON(parsing: step.value)
            (place.namespace, trial["metadata"]["namespace"]) = ("default", "default")
            step.value = trial.encoded
        }
        var request: ClusterClient.Request =
            step.action == .create
            ? ClusterClient.Request("POST", kind.path(namespace: place.namespace))
            : ClusterClient.Request("PUT", try place.path())
        request.body = step.value
        request.query = [
            ("fieldManager", "keelson-restore"), ("dryRun", isDryRun ? "All" : ""),
            ("fieldValidation", isConverted ? "Strict" : ""),
        ]
        (write.request, write.place) = (request, place)
        return write
    }

    /// A backup has no volume contents, so only a retained volume brings data back.
    private func fitStorage(_ step: inout RestoreStep, _ saved: JSON, _ portability: Portability)
        throws
    {
        if step.name.kind == "persistentvolumes", step.action == .create,
            let objection = portability.objection(toCreating: saved)
        {
            (step.action, step.note) = (.skip, objection)
        }
        guard step.name.kind == "persistentvolumeclaims", step.note != nil else { return }
        let name: ObjectName = ObjectName(
            kind: "persistentvolumes", name: saved["spec"]["volumeName"].stringValue ?? "")
        step.note =
            step.action == .create ? "it gets an empty volume" : "it keeps its present volume"
        guard step.action == .create else { return }
        let volume: JSON?
        do {
            volume = try created[name] ?? target.find(name)
        } catch let failure as APIFailure where failure.code == 403 {
            step.note = "it gets an empty volume: only an administrator binds a retained one"
            return
        }
        guard Portability.isRetained(volume, for: step.name), let kind = try target.kind(name.kind)
        else { return }
        if !isDryRun, created[name] == nil, volume["spec"]["claimRef"]["uid"] != nil {
            _ = try session.patch(
                ObjectPlace(kind, namespace: "", name: name.name),
                ["spec": ["claimRef": ["uid": .null, "resourceVersion": .null]]], type: .merge,
                manager: "keelson-restore")
        }
        var claim: JSON = try JSON(parsing: step.value)
        claim["spec"]["volumeName"] = .string(name.name)
        claim["spec"]["storageClassName"] = volume["spec"]["storageClassName"] ?? ""
        (step.value, step.note) = (claim.encoded, "bound again to its retained volume \(name.name)")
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

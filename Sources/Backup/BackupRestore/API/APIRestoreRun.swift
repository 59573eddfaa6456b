internal import APIClient
internal import BackupPlan
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// One pass of an `APIWriter`. Objects of one kind are sent concurrently.
final class APIRestoreRun {
    struct Item {
        let name: ObjectName
        let saved: JSON

        var apiVersion: String? { saved["apiVersion"].stringValue }
        var uid: String { Resource(saved).uid }
    }

    struct Write {
        let item: Item
        var record: RestoreRecord
        var present: JSON?
        var request: APIRequest?
        var conflicts: Int = 0
        var outgoingRevision: String?
        /// Sent after it, each only if the one before has succeeded.
        var patches: [(request: APIRequest, failure: String)] = []
    }

    private static let webhookFailures: [String] = [
        "failed calling webhook", "conversion webhook for",
    ]
    private static let batchMax: Int = 1_000

    let writer: APIWriter
    let pass: RestorePass
    let objects: APIObjects
    var planner: RestorePlanner
    /// The claims that should have data and lack it. No workload of their namespaces may start.
    var unfilled: Set<ObjectName> = []

    var api: any RestoreAPI { writer.api }

    init(_ writer: APIWriter, _ pass: RestorePass) {
        (self.writer, self.pass, objects) = (writer, pass, APIObjects(writer.api))
        planner = RestorePlanner(writer.source, writer.selection, for: .api)
        planner.portability = writer.portability
        planner.allowsDataLoss = writer.allowsDataLoss
        if case .plan = pass { planner.isDryRun = true }
    }

    /// An object that is refused has an `error`, and does not hold up the others.
    func run(report: (RestoreRecord) -> Void) async throws {
        if writer.outline == nil { try await prepare() }
        guard let (outline, items, others) = writer.outline else { return }
        planner.selection = outline.selection
        others.forEach(report)
        planner.coming = Set(items.map(\.uid))
        var (untied, refused): ([ObjectName: Item], [Item]) = ([:], [])
        func perform(_ items: [Item], retries: (String) -> Bool) async throws {
            for batch in Self.batches(items) {
                for item in batch
                where Resource(item.saved).owners.contains(where: {
                    writer.restored.contains(item.name) || planner.coming.contains($0.uid)
                }) {
                    untied[item.name] = item
                }
                for write in try await send(
                    batch.filter { !writer.restored.contains($0.name) })
                {
                    var record: RestoreRecord = write.record
                    if record.error != nil { untied[record.name] = nil }
                    if let error = record.error,
                        outline.selection.finishedPods.contains(record.name)
                    {
                        // Its service account may have gone with the end of its Job, as a Helm hook's does.
                        (record.action, record.note, record.error) = (
                            .skip, "it had finished, and is refused: " + error, nil
                        )
                    }
                    if pass == .write, record.error.map(retries) == true {
                        refused.append(write.item)
                        continue
                    }
                    if record.action != .skip {
                        record.note = record.note ?? outline.note(on: record.name)
                    }
                    report(record)
                    if pass == .write { planner.coming.remove(write.item.uid) }
                }
            }
        }
        // A refused object may refer to a later one in a way that the order does not know.
        try await perform(items) { _ in true }
        let deadline: ContinuousClock.Instant? = writer.webhookTimeout.map { .now + $0 }
        var isAnnounced: Bool = false
        while !refused.isEmpty {
            try await Task.sleep(for: .seconds(1))
            try await perform(exchange(&refused, with: [])) { error in
                Self.webhookFailures.contains(where: error.contains)
                    && deadline.map { .now < $0 } != false
            }
            if let first = refused.first, !exchange(&isAnnounced, with: true) {
                api.warn("waiting for the webhook of \(first.name)")
            }
        }
        planner.coming = []
        for batch in Self.batches(pass == .write ? items.compactMap { untied[$0.name] } : []) {
            for write in try await send(batch) where write.record.error != nil {
                report(write.record)
            }
        }
    }

    private func prepare() async throws {
        var outline: RestoreOutline = RestoreOutline(writer.source, writer.selection)
        try await outline.fit(read: objects.read) { store in
            guard let kind = try await objects.kind(store.kind) else { return [:] }
            return try await objects.list(kind, in: store.namespace, labels: "owner=helm")
        }
        planner.selection = outline.selection
        var (items, others): ([Item], [RestoreRecord]) = ([], [])
        for name in outline.names {
            let value: Bytes = outline.entry(name)?.value ?? []
            // What cannot be decoded is reported below.
            let saved: JSON? = try? JSON(parsing: value)
            if let step = planner.omission(of: value, name, parsed: saved) {
                others.append(RestoreRecord(step))
            } else if let saved {
                items.append(Item(name: name, saved: saved))
            } else {
                others.append(
                    failed(
                        name,
                        BackupError(
                            description: EncryptedValue.obstacle(to: value)
                                ?? "it cannot be decoded")))
            }
        }
        writer.outline = (outline, items, others)
    }

    private static func batches(_ items: [Item]) -> [[Item]] {
        items.reduce(into: []) { batches, item in
            if batches.last?.last?.name.kind != item.name.kind { batches.append([]) }
            batches[batches.count - 1].append(item)
        }
    }

    func failed(_ name: ObjectName, _ error: any Error) -> RestoreRecord {
        var record: RestoreRecord = RestoreRecord(name, .change)
        record.error = api.describe(error)
        return record
    }

    func restoresDefinition(of name: ObjectName) -> Bool {
        planner.touched.contains(ObjectName(kind: ObjectName.definitions, name: name.kind))
    }

    /// - Parameter batch: objects of one kind.
    private func send(_ batch: [Item]) async throws -> [Write] {
        guard let first = batch.first else { return [] }
        if pass == .write, restoresDefinition(of: first.name) {
            try await objects.awaitKind(first.name.kind)
        }
        try await objects.refresh(batch.map(\.name), apiVersion: first.apiVersion)
        var done: [Write] = []
        for start in stride(from: 0, to: batch.count, by: Self.batchMax) {
            var writes: [Write] = []
            for item in batch[start...].prefix(Self.batchMax) {
                do {
                    if pass == .write, writer.replaced.contains(item.name) {
                        try await remove(item)
                    }
                    writes.append(try await plan(item))
                } catch {
                    writes.append(Write(item: item, record: failed(item.name, error)))
                }
            }
            let due: [Int] = writes.indices.filter { writes[$0].request != nil }
            for (index, response) in zip(due, await api.send(writes.compactMap(\.request))) {
                do {
                    if pass == .write {
                        try await complete(&writes[index], after: response)
                    } else {
                        try await judge(&writes[index], by: response)
                    }
                } catch {
                    planner.created[writes[index].item.name] = nil
                    writes[index] = Write(
                        item: writes[index].item, record: failed(writes[index].item.name, error))
                }
            }
            if pass == .write { await patch(&writes) }
            for write in writes where pass == .write { try await resumeRollout(write) }
            done += writes
        }
        if pass == .write, first.name.kind == ObjectName.claims, let filler = writer.filler {
            let written: [ObjectName] = done.filter { $0.record.error == nil }.map(\.item.name)
            let errors: [ObjectName: String] = await filler.fill(
                written, holding: writer.changedTemplates)
            unfilled.subtract(written.filter { errors[$0] == nil })
            for index in done.indices {
                done[index].record.error = done[index].record.error ?? errors[done[index].item.name]
            }
        }
        planner.touched.formUnion(
            done.filter { $0.record.writes && $0.record.error == nil }.map(\.item.name))
        for item in batch
        where pass == .write && item.name.kind == "resourcequotas"
            && planner.created[item.name] != nil
        {
            // A quota holds only once its controller has counted.
            guard
                try await objects.poll(
                    item.name, for: .seconds(5),
                    until: {
                        let quota = CoreV1.ResourceQuota($0 ?? .null)
                        return quota.status.hard == quota.spec.hard
                    })
            else { break }
        }
        return done
    }

    /// Repeats a write that may succeed at another attempt.
    private func complete(_ write: inout Write, after first: RestoreAPI.Response) async throws {
        let name: ObjectName = write.item.name
        for warning in first.warnings where writer.portability?.isMove != true {
            api.warn(warning)
        }
        var (result, taken): (Result<JSON, any Error>, Set<String>) = (first.result, [])
        for attempt in 0..<7 {
            guard case .failure(let failure as APIFailure) = result, var request = write.request
            else { break }
            if RestorePlanner.isAllocation(failure, name) {
                let isAddress: Bool = failure.message.contains("clusterIP")
                guard taken.insert(isAddress ? "a new address" : "new node ports").inserted else {
                    break
                }
                request.body =
                    AssignedFields.withoutAllocations(
                        try JSON(parsing: request.body), address: isAddress
                    ).encoded
                write.request = request
                write.record.note =
                    "with \(taken.sorted().joined(separator: " and ")) because the saved values are in use"
            } else if failure.code == 409 {
                // A controller has written the status, or made a new namespace's defaults.
                objects.forget(name)
                (write, taken) = (try await plan(write.item), [])
            } else if failure.code == 404, restoresDefinition(of: name) {
                // Another API server does not serve the new kind yet.
                try await Task.sleep(
                    for: Backoff(firstMilliseconds: 100, longestMilliseconds: 60_000).delay(
                        retry: attempt))
            } else {
                break
            }
            guard let again = write.request else { return }
            result = await api.send([again])[0].result
        }
        let written: JSON = try result.get()
        objects.note(written, as: name)
        writer.written[name] = written
        if writer.replaced.remove(name) != nil { write.record.action = .replace }
    }

    /// The controller takes a new StatefulSet's template for the current one, and a sync that is under
    /// way overwrites the correction.
    private func resumeRollout(_ write: Write) async throws {
        let name: ObjectName = write.item.name
        guard let revision = write.outgoingRevision, let kind = try await objects.kind(name.kind)
        else { return }
        _ = try await objects.poll(name, for: .seconds(5)) {
            !StatefulSet($0 ?? .null).status.updateRevision.isEmpty
        }
        for _ in 0..<5 {
            // A failure shows in the next line.
            _ = await api.send([
                Self.patch(
                    try kind.path(of: name) + "/status",
                    StatefulSet.patch { $0.status.currentRevision = revision })
            ])
            guard
                try await objects.poll(
                    name, for: .seconds(1),
                    until: { StatefulSet($0 ?? .null).status.currentRevision != revision })
            else { return }
        }
        api.warn("\(name) was in a rollout, which its controller now takes for complete")
    }

    private func patch(_ writes: inout [Write]) async {
        while case let due = writes.indices.filter({ !writes[$0].patches.isEmpty }), !due.isEmpty {
            for (index, response) in zip(
                due, await api.send(due.map { writes[$0].patches[0].request }))
            {
                let failure: String = writes[index].patches.removeFirst().failure
                // Without a status subresource, the status was written with the object.
                guard case .failure(let error) = response.result,
                    (error as? APIFailure)?.code != 404
                else { continue }
                writes[index].record.error = "\(failure): \(api.describe(error))"
                writes[index].patches = []
            }
        }
    }
}

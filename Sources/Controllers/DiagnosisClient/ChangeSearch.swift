internal import APIClient
internal import Diagnosis
internal import Kinds
internal import Messages
internal import Objects
internal import ResourceModel
internal import VolumeProtocol

/// Reads the history that `Undo` needs to find the last good state before a finding.
struct ChangeSearch {
    /// How many past states are diagnosed for one finding.
    private static let statesMax: Int = 20
    /// A backup is slow to read, so a day of history is read in growing steps.
    private static let stepsSeconds: [Int64] = [120, 3_600, 86_400]
    private static let pagesMax: Int = 20

    let client: ObjectClient
    let history: ObjectClient
    let diagnosis: ClusterDiagnosis
    let flags: Undo.Flags
    let deadline: ContinuousClock.Instant

    func change(before finding: Finding) async throws(APIFailure) -> PrecedingChange? {
        guard !finding.suspects.isEmpty else { return nil }
        let snapshot: ClusterSnapshot = diagnosis.reader.snapshot
        let undo = Undo(finding, in: diagnosis.report, of: snapshot)
        guard let newest = try await get("", [:])["revision"].integerValue else {
            return await lastManager(of: finding, until: undo.onset.seconds + 2)
        }
        var writes: [HistoricWrite] = []
        var latest: PrecedingChange?
        search: for step in Self.stepsSeconds {
            let known: Int = writes.count
            writes = try await self.writes(for: undo, after: undo.onset.seconds - step)
            guard writes.count > known,
                let now = try await state(for: undo, at: "r\(newest)", snapshot.now.seconds, writes)
            else { continue }
            // A host has provably worked only at the moment without a revision, and before it.
            var hasWorked: Bool = finding.outages.isEmpty
            for moment in undo.candidates(writes, now: now).prefix(Self.statesMax) {
                hasWorked = hasWorked || moment.revision == nil
                guard .now < deadline else {
                    throw .serviceUnavailable("the search timed out; run keelson status TYPE/NAME")
                }
                let point: String =
                    moment.revision.map { "r\($0)" } ?? Timestamp.text(seconds: moment.seconds)
                guard let past = try await state(for: undo, at: point, moment.seconds, writes)
                else { break }
                let change: PrecedingChange? = undo.change(
                    from: past, to: now, writes, flags: flags)
                latest = latest ?? change
                if undo.predates(past) { break search }
                guard undo.isGood(past, writes) else { continue }
                if let change { return await addingBackups(to: addingCommit(to: change)) }
                if undo.mayFailUnchanged, hasWorked { break search }
            }
        }
        // Without a good state, the last change is still worth knowing.
        if latest?.isUndoUnconditional == false {
            latest?.undo = nil
            latest?.keptData = nil
        }
        return latest
    }

    private func addingBackups(to given: PrecedingChange) async -> PrecedingChange {
        guard var data = given.keptData else { return given }
        for claim in data.claims where .now < deadline {
            let path: String = [claim.namespace, claim.name].map(ObjectClient.escaped).joined(
                separator: "/")
            // A cluster may take no backups of volumes, and the note then says that none was found.
            let list: JSON? = try? await history.call(
                APIRequest("GET", "/keelson/v1/volumes/claims/\(path)/backups"))
            let earlier: [VolumeBackup] = KeelsonV1.BackupList(list ?? .null).items
                .compactMap { VolumeBackup(name: $0) }.filter { $0.seconds <= data.seconds }
            data.backups[claim] = earlier.max { $0.milliseconds < $1.milliseconds }?.time
        }
        var change: PrecedingChange = given
        change.keptData = data
        return change
    }

    /// The writes of people and tools to the namespace, and to the suspects outside it. The latest is first.
    private func writes(for undo: Undo, after seconds: Int64) async throws(APIFailure)
        -> [HistoricWrite]
    {
        let apart: [ObjectID] = undo.suspects.sorted().filter {
            !undo.coversNamespace || $0.namespace != undo.namespace
        }
        var writes: [HistoricWrite] = []
        for var query in (undo.coversNamespace ? [["namespace": undo.namespace]] : [])
            + apart.compactMap(scope)
        {
            query["after"] = Timestamp.text(seconds: seconds)
            query["limit"] = "1000"
            for _ in 0..<Self.pagesMax where .now < deadline {
                let page = KeelsonV1.ChangeList(try await get("/changes", query) ?? .null)
                for item in page.items where !item.byController {
                    let id = ObjectID(item.kind, item.namespace ?? "", item.name)
                    // A custom kind may have the name of a built-in one.
                    guard scope(of: id)?["resource"] ?? item.resource == item.resource,
                        undo.isSuspect(id) || !Undo.untouchedKinds.contains(id.kind)
                    else { continue }
                    writes.append(Self.write(item, to: id))
                }
                guard let next = page.next else { break }
                query["until"] = next
            }
        }
        return writes.sorted { $0.revision > $1.revision }
    }

    private static func write(_ item: KeelsonV1.Change, to id: ObjectID) -> HistoricWrite {
        var write = HistoricWrite(
            id, item.type == "ADDED" ? .created : item.type == "DELETED" ? .deleted : .changed,
            revision: item.revision, time: item.time)
        write.user = item.user
        write.manager = item.manager
        return write
    }

    /// Nil if history does not reach that far.
    private func state(
        for undo: Undo, at point: String, _ seconds: Int64, _ writes: [HistoricWrite]
    ) async throws(APIFailure) -> PastState? {
        let outside: Set<ObjectID> = Set(
            writes.map(\.object).filter { $0.namespace.isEmpty || $0.namespace != undo.namespace })
        var objects: [Resource] = []
        var revision: Int64 = 0
        for var query in (undo.namespace.isEmpty ? [] : [["namespace": undo.namespace]])
            + outside.compactMap(scope)
        {
            query["at"] = point
            guard let list = try await get("/objects", query) else { return nil }
            revision = list["revision"].integerValue ?? 0
            // A custom kind may have the name of a built-in one.
            objects += KeelsonV1.HistoryObjectList(list).items.map { Resource($0.object.json) }
                .filter { kind(named: $0.kind.kind)?.group ?? $0.kind.group == $0.kind.group }
        }
        var state = PastState(
            revision: revision, time: WallTime(seconds: seconds), objects: objects)
        for (id, object) in state.objects where id.kind == "Secret" {
            state.certificates[id] = SnapshotReader.certificate(in: object.json)
        }
        return state
    }

    /// A tenant may not read the set, and learns only its name.
    private func addingCommit(to given: PrecedingChange) async -> PrecedingChange {
        guard let name = given.manifestSet else { return given }
        var change: PrecedingChange = given
        let set: JSON? = try? await client.call(
            APIRequest("GET", SnapshotReader.path(.manifestSet, "", name)))
        change.commit = set.map { SyncV1alpha1.ManifestSet($0).status.commit }
        return change
    }

    private func lastManager(of finding: Finding, until end: Int64) async -> PrecedingChange? {
        var written: [PrecedingChange] = []
        for suspect in finding.suspects where !suspect.object.name.isEmpty {
            // What cannot be read has no known manager.
            guard let kind = kind(named: suspect.object.kind),
                let object = try? await client.call(
                    APIRequest(
                        "GET",
                        SnapshotReader.path(kind, suspect.object.namespace, suspect.object.name))),
                let change = PrecedingChange(lastManagerOf: object, suspect)
            else { continue }
            written.append(change)
        }
        return written.filter { Timestamp.seconds($0.time) ?? 0 <= end }.max { $0.time < $1.time }
    }

    private func kind(named name: String) -> KindDefinition? {
        SnapshotReader.kinds[name] ?? diagnosis.reader.rules.kinds.first { $0.kind == name }
    }

    private func scope(of id: ObjectID) -> [String: String]? {
        kind(named: id.kind).map {
            [
                "resource": $0.resource + ($0.group.isEmpty ? "" : "." + $0.group),
                "namespace": id.namespace, "name": id.name,
            ]
        }
    }

    /// Nil for what the user may not read, or history does not have.
    private func get(_ route: String, _ query: [String: String]) async throws(APIFailure) -> JSON? {
        let text: String = query.filter { !$0.value.isEmpty }.map {
            $0.key + "=" + ObjectClient.escaped($0.value)
        }.sorted().joined(separator: "&")
        do throws(APIFailure) {
            return try await history.call(
                APIRequest("GET", "/keelson/v1/history" + route + (text.isEmpty ? "" : "?" + text)))
        } catch {
            guard [400, 403, 404, 410].contains(error.code) else { throw error }
            return nil
        }
    }
}

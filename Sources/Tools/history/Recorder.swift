internal import Dispatch
internal import Primitives
internal import StoreModel
internal import Verification

/// What the clients of `history` did and saw. Each value is written once, so that the fate of a
/// write without a response can be read from the events.
actor Recorder {
    static let keys: KeyRange = KeyRange(key: Bytes("history/".utf8), end: Bytes("history0".utf8))
    static var now: Int64 { Int64(clamping: DispatchTime.now().uptimeNanoseconds) }

    private var operations: [Operation] = []
    private var batches: [Int: [WatchBatch]] = [:]
    private var brokenWatches: [String] = []
    private var count: Int = 0
    private var failedAt: Int64?
    private var recoveries: [Int64] = []

    var awaitsRecovery: Bool { failedAt != nil }

    func leaderFailed(at time: Int64) { failedAt = failedAt ?? time }

    /// - Returns: the revision, if the write was acknowledged.
    @discardableResult
    func put(_ store: any KeyValueClient, as client: Int) async -> Revision? {
        let request: PutRequest = PutRequest(key: nextKey(), value: Bytes("\(count)".utf8))
        let began: Int64 = Self.now
        let revision: Revision? = try? await store.transaction(
            TransactionRequest(success: [.put(request)])
        ).revision
        operations.append(
            Operation(
                client: client, request: .put(request), invokedAt: began,
                outcome: revision.map { .completed(at: Self.now, revision: $0, .put(nil)) }
                    ?? .unknown))
        if revision != nil, let time = failedAt, began > time {
            recoveries.append((Self.now - time) / 1_000_000)
            failedAt = nil
        }
        return revision
    }

    func get(_ store: any KeyValueClient, as client: Int) async {
        let request: RangeRequest = RangeRequest(KeyRange(key: nextKey()))
        let began: Int64 = Self.now
        guard let found = try? await store.range(request, isSerializable: false) else { return }
        operations.append(
            Operation(
                client: client, request: .range(request, isSerializable: false), invokedAt: began,
                outcome: .completed(at: Self.now, revision: found.revision, .range(found.answer))))
    }

    func watch(_ store: any KeyValueClient, as client: Int, from start: Revision) async {
        let watch: any KeyValueWatch = store.watch(WatchRequest(Self.keys, startRevision: start))
        do {
            while let batch = try await watch.next() {
                if !batch.events.isEmpty { batches[client, default: []].append(batch) }
            }
        } catch {
            brokenWatches.append("\(error)")
        }
    }

    func allHaveSeen(_ revision: Revision?, count: Int) -> Bool {
        (0..<count).allSatisfy { (batches[$0]?.last?.revision ?? .zero) >= revision ?? .zero }
    }

    /// Prints the verdicts and the figures; returns whether all is well.
    /// - Parameter last: an abandoned write may commit after it, and reach only some watchers.
    func judge(through last: Revision?) -> Bool {
        let batches: [Int: [WatchBatch]] = self.batches.mapValues { seen in
            seen.map { batch in
                WatchBatch(
                    revision: batch.revision,
                    events: batch.events.filter {
                        $0.keyValue.modRevision <= last ?? Revision(.max)
                    }
                )
            }.filter { !$0.events.isEmpty }
        }
        let events: [Event] = (batches[0] ?? []).flatMap(\.events)
        let numbering: Numbering = Numbering(revisions: events.map(\.keyValue.modRevision))
        let log: EventLog = EventLog(
            events.map {
                EventLog.Entry(
                    revision: numbering[$0.keyValue.modRevision], events: [numbering[$0]])
            })
        let watches: [ObservedWatch] = batches.map { client, batches in
            let deliveries: [(Revision, WatchDelivery.Body)] =
                [(Revision(1), .created)]
                + batches.map { batch in
                    let events: [Event] = batch.events.map { numbering[$0] }
                    return (numbering[batch.revision], .events(events, hasMoreFragments: false))
                }
            return ObservedWatch(
                client: client, request: WatchRequest(Self.keys, startRevision: Revision(2)),
                deliveries: deliveries.map {
                    WatchDelivery(stream: WatchStreamID(1), watchID: 0, revision: $0.0, body: $0.1)
                })
        }
        let order: Verdict = RevisionOrderChecker(log: log).check(operations.map { numbering[$0] })
        let watched: Verdict = WatchChecker(log: log).check(watches, mustReach: log.last)
        let acknowledged: Int = operations.count {
            if case .put = $0.request { $0.outcome != .unknown } else { false }
        }
        print("\(operations.count) operations, \(acknowledged) acknowledged writes")
        print("linearizability: \(order)\nwatches: \(watched)")
        for reason in brokenWatches { print("a watch ended: \(reason)") }
        let times: [Int64] = recoveries.sorted()
        if !times.isEmpty {
            print(
                "first write after \(times.count) leader faults: median \(times[times.count / 2]) ms, "
                    + "p99 \(times[(times.count * 99 + 99) / 100 - 1]) ms")
        }
        return order.isOK && watched.isOK && brokenWatches.isEmpty && acknowledged > 0
    }

    private func nextKey() -> Bytes {
        count += 1
        return Bytes("history/\(count % 7)".utf8)
    }
}

/// Leaves out the revisions that the API server made, since the checkers explain every revision.
struct Numbering {
    /// Ours, in order.
    let revisions: [Revision]

    subscript(revision: Revision) -> Revision {
        var (low, high): (Int, Int) = (0, revisions.count)
        while low < high {
            let middle: Int = (low + high) / 2
            if revisions[middle] <= revision { low = middle + 1 } else { high = middle }
        }
        return Revision(Int64(low) + 1)
    }

    subscript(entry: KeyValue) -> KeyValue {
        var entry: KeyValue = entry
        entry.createRevision = self[entry.createRevision]
        entry.modRevision = self[entry.modRevision]
        return entry
    }

    subscript(event: Event) -> Event { Event(kind: event.kind, keyValue: self[event.keyValue]) }

    subscript(operation: Operation) -> Operation {
        guard case .completed(let time, let revision, var response) = operation.outcome else {
            return operation
        }
        if case .range(var found) = response {
            found.keyValues = KeyValueList(found.keyValues.map { self[$0] })
            response = .range(found)
        }
        var operation: Operation = operation
        operation.outcome = .completed(at: time, revision: self[revision], response)
        return operation
    }
}

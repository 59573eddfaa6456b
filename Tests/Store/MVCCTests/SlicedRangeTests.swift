import MVCC
import Primitives
import StoreModel
import Testing

/// Ranges that are read in pieces give what they would have given at once.
@Suite struct SlicedRangeTests {
    /// Reads a range to its end; `between` runs before each piece.
    private func finish(
        _ start: RangeCursor, _ store: inout TestStore,
        between: (inout TestStore) throws -> Void = { _ in }
    ) throws -> (response: RangeResponse, pieces: Int) {
        var (cursor, found, pieces) = (start, [KeyValue](), 0)
        while !cursor.isComplete {
            try between(&store)
            found += store.machine.nextPiece(&cursor)
            pieces += 1
        }
        let response = RangeResponse(
            keyValues: KeyValueList(found), hasMore: cursor.hasMore, count: cursor.count)
        return (response, pieces)
    }

    private func fill(
        _ response: TransactionResponse, _ ranges: [Int: RangeResponse], _ ordinal: inout Int
    ) -> TransactionResponse {
        var filled = response
        for (position, part) in response.parts.enumerated() {
            if case .transaction(let nested) = part {
                filled.parts[position] = .transaction(fill(nested, ranges, &ordinal))
            } else if case .range = part {
                if let range = ranges[ordinal] { filled.parts[position] = .range(range) }
                ordinal += 1
            }
        }
        return filled
    }

    @Test(arguments: 1...6 as ClosedRange<UInt64>)
    func `random ranges and transactions equal the naive store's`(seed: UInt64) throws {
        var (store, naive, random) = (try TestStore(), NaiveStore(), RandomCommands(seed: seed))
        store.machine.readMode = .deferred
        var deferredCount = 0
        for step in 0..<500 {
            let command =
                step % 2 == 0 ? random.command(naive) : .transaction(random.transaction(naive))
            let expected = naive.apply(command, term: store.term).result
            var result = store.apply(command).result
            var ranges: [Int: RangeResponse] = [:]
            for range in store.machine.takeDeferredRanges() {
                let cursor = try store.machine.beginRange(range)
                ranges[range.ordinal] = try finish(cursor, &store).response
            }
            deferredCount += ranges.count
            if case .success(.transaction(let response)) = result {
                var ordinal = 0
                result = .success(.transaction(fill(response, ranges, &ordinal)))
            }
            try #require(result == expected, "step \(step): \(command)")
            if step % 50 == 0 { try store.commit() }
            let request = random.rangeRequest(naive)
            guard RangeCursor.canServe(request), let whole = try? store.machine.range(request)
            else { continue }
            let cursor = try store.machine.beginRange(request)
            let sliced = try finish(cursor, &store).response
            try #require(sliced == whole, "step \(step): \(request)")
        }
        #expect(deferredCount > 0)
    }

    /// A put, as many reads as a transaction may have, and another put, all of the same keys.
    private func readsBetweenPuts(_ range: KeyRange) -> Command {
        let reads = [TransactionOperation](repeating: .range(RangeRequest(range)), count: 126)
        let first = TransactionOperation.put(PutRequest(key: bytes("k1"), value: bytes("first")))
        let last = TransactionOperation.put(PutRequest(key: bytes("k2"), value: bytes("last")))
        return .transaction(TransactionRequest(success: [first] + reads + [last]))
    }

    private func bytesRead(_ outcome: ApplyOutcome) throws -> Int {
        guard case .transaction(let response) = try outcome.result.get() else { return -1 }
        return response.parts.reduce(0) { sum, part in
            guard case .range(let range) = part else { return sum }
            return sum + range.keyValues.byteCount
        }
    }

    @Test func `reads between two puts are deferred, and see the first put only`() throws {
        var store = try TestStore()
        for key in ["k1", "k2", "k3"] { try store.put(key, "old") }
        store.machine.readMode = .deferred
        #expect(try bytesRead(store.apply(readsBetweenPuts(everything))) == 0)
        let deferred = store.machine.takeDeferredRanges()
        #expect(deferred.map(\.ordinal) == Array(0..<126))
        let cursor = try store.machine.beginRange(deferred[125])
        let response = try finish(cursor, &store) { store in
            try store.delete("k1")
            try store.commit()
        }.response
        #expect(response.keyValues.map(\.value) == ["first", "old", "old"].map(bytes))
    }

    @Test func `many reads of one large key are not all held in memory`() throws {
        var store = try TestStore()
        let large = String(repeating: "v", count: 600_000)
        try store.put("large", large)
        store.machine.readMode = .deferred
        let held = try bytesRead(store.apply(readsBetweenPuts(KeyRange(key: bytes("large")))))
        let deferred = store.machine.takeDeferredRanges()
        #expect(held < 2 << 20 && deferred.count == 124)
        let response = try finish(try store.machine.beginRange(deferred[0]), &store).response
        #expect(response.keyValues.map(\.value) == [bytes(large)] && response.count == 1)
    }

    @Test(arguments: 1...4 as ClosedRange<UInt64>)
    func `a member that skips the reads makes the same changes`(seed: UInt64) throws {
        var (reading, skipping) = (try TestStore(), try TestStore())
        var (naive, random) = (NaiveStore(), RandomCommands(seed: seed))
        skipping.machine.readMode = .skipped
        for step in 0..<500 {
            let command =
                step % 2 == 0 ? random.command(naive) : .transaction(random.transaction(naive))
            _ = naive.apply(command, term: reading.term)
            let (read, skipped) = (reading.apply(command), skipping.apply(command))
            try #require(
                read.events == skipped.events && read.revision == skipped.revision, "step \(step)")
            if case .success(.transaction) = skipped.result { #expect(try bytesRead(skipped) == 0) }
        }
        #expect(reading.machine.stateHash() == skipping.machine.stateHash())
    }

    @Test(arguments: RangeRequest.SortTarget.allCases, [0, 70, Int64.max])
    func `a sorted range keeps its revision while keys change`(
        target: RangeRequest.SortTarget, limit: Int64
    ) throws {
        var (store, random) = (try TestStore(), SplitMix64(seed: 5))
        for _ in 0..<900 {
            try store.put("k\(random.below(400))", "equal first bytes \(random.below(50))")
        }
        try store.commit()
        for order in RangeRequest.SortOrder.allCases {
            var request = RangeRequest(everything, limit: limit)
            (request.sortTarget, request.sortOrder) = (target, order)
            let whole = try store.machine.range(request)
            let cursor = try store.machine.beginRange(request)
            let (response, pieces) = try finish(cursor, &store) { store in
                try store.put("k\(random.below(500))", "new")
                try store.delete("k\(random.below(500))")
            }
            #expect(response == whole)
            #expect(pieces > 1)
        }
    }

    @Test func `a purge takes compacted values out of blocks that are mostly alive`() throws {
        var store = try TestStore()
        try store.put("secret", "hunter2")
        for number in 0..<100 { try store.put("k\(number)", String(repeating: "v", count: 200)) }
        try store.commit()
        try store.delete("secret")
        try store.succeed(.compact(try store.put("last", "v")))
        try store.compactAll()
        func isStored() -> Bool { store.rows().contains { text($0.value).contains("hunter2") } }
        #expect(isStored())
        while !store.machine.purgeCompacted() { try store.commit() }
        #expect(!isStored())
        #expect(store.machine.keyCount == 101)
    }
}

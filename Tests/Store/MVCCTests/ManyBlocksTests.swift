import Primitives
import StoreModel
import Testing

@testable import MVCC

/// Reads from more blocks than are open at once.
@Suite struct ManyBlocksTests {
    @Test func `a range over many blocks and the tail has the value of each key`() throws {
        var store = try TestStore()
        var random = SplitMix64(seed: 3)
        var values: [String: String] = [:]
        func put(bytes count: Int) -> PutRequest {
            let key = "key \(random.below(500))"
            let value = "\(random.next())" + String(repeating: ".", count: count)
            values[key] = value
            return PutRequest(key: bytes(key), value: bytes(value))
        }
        for round in 0..<120 {
            try store.commit()
            for count in [0, 700, 9_000, 30] { try store.succeed(.put(put(bytes: count))) }
            guard round % 40 == 0 else { continue }
            // One revision in several blocks, in another order than its keys.
            let keys = [3, 0, 5, 1, 4, 2].map { "wide \(round) \($0)" }
            for key in keys { values[key] = key + String(repeating: ".", count: 50_000) }
            let puts = keys.map { PutRequest(key: bytes($0), value: bytes(values[$0] ?? "")) }
            try store.succeed(.transaction(TransactionRequest(success: puts.map { .put($0) })))
        }
        #expect(store.machine.records.blocks.count > 100)
        func check() throws {
            let found = try store.machine.range(RangeRequest(everything)).keyValues
            #expect(found.map { text($0.key) } == values.keys.sorted())
            for version in found {
                let single = try store.machine.range(RangeRequest(KeyRange(key: version.key)))
                let isRight = text(version.value) == values[text(version.key)]
                #expect(isRight && single.keyValues == [version], "\(text(version.key))")
            }
        }
        try check()
        // Blocks that are written again have their records at other places.
        try store.succeed(.compact(store.machine.revision))
        try store.compactAll()
        try check()
    }

    /// The search begins with a guess, which uneven blocks lead astray.
    @Test(arguments: 1...40 as ClosedRange<UInt64>)
    func `a record's block is found however revisions are spread`(seed: UInt64) throws {
        var random = SplitMix64(seed: seed)
        var records = try TestStore().machine.records
        var base = RecordID(main: Revision(2), sub: 0)
        for _ in 0..<(seed < 4 ? Int(seed) : random.below(200)) {
            records.blocks.append(BlockInfo(base: base, count: 1))
            let step = Int64(random.below(1 << random.below(seed % 2 == 0 ? 3 : 40)))
            base = RecordID(main: Revision(base.main.rawValue + step), sub: base.sub + 2)
        }
        for near in records.blocks.map(\.base) + [base] {
            for (main, sub): (Int64, Int32) in [(0, 0), (0, 1), (-1, 0), (1, 0), (0, -1)] {
                let id = RecordID(main: Revision(near.main.rawValue + main), sub: near.sub + sub)
                #expect(records.block(of: id) == records.blocks.lastIndex { $0.base <= id })
            }
        }
    }

    // They go into the hashes of records on disk.
    @Test func `the last bytes of a key are padded with zeros`() {
        for count in 0...20 {
            let key = (0..<count).map { UInt8(0xE0 + $0) }
            for offset in 0...count + 1 {
                let padded = (key + Bytes(repeating: 0, count: 9))[offset..<offset + 8]
                let found = head(of: key.span, at: offset)
                #expect(found == padded.reduce(0) { $0 << 8 | UInt64($1) })
            }
        }
    }
}

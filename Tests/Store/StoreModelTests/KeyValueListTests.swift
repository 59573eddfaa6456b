import Primitives
import Testing

@testable import StoreModel

@Suite struct KeyValueListTests {
    private func version(_ number: Int, valueBytes: Int) -> KeyValue {
        KeyValue(
            key: Bytes("key \(number)".utf8),
            value: Bytes(repeating: UInt8(truncatingIfNeeded: number), count: valueBytes),
            createRevision: Revision(Int64(number + 1)), modRevision: Revision(Int64(number + 2)),
            version: Int64(number + 3), lease: LeaseID(Int64(-number)))
    }

    private func packed(_ versions: [KeyValue], order: [Int]) -> KeyValueList {
        var packed = PackedKeyValues(count: versions.count)
        for position in order {
            let one = versions[position]
            packed.set(key: one.key.span, value: one.value.span, one.numbers, at: position)
        }
        return KeyValueList(packed)
    }

    /// Sizes that fit what the first promises, that outgrow it, and that outgrow every buffer.
    @Test(arguments: [
        [], [0], [256, 256, 256, 256], [0, 0, 1, 5_000, 0, 70_000, 3],
        [9, PackedKeyValues.bufferBytesMax + 1, 9, PackedKeyValues.bufferBytesMax - 5, 0],
    ])
    func `packed versions are read as they were set, in whatever order`(sizes: [Int]) {
        let versions = sizes.enumerated().map { version($0, valueBytes: $1) }
        var random = SplitMix64(seed: 1)
        let forward = Array(versions.indices)
        for order in [forward, forward.reversed(), forward.shuffled(using: &random)] {
            let list = packed(versions, order: order)
            let isSame = Array(list) == versions && list == KeyValueList(versions)
            #expect(isSame)
            #expect(list.byteCount == sizes.reduce(0, +) + 5 * sizes.count)
            #expect(list.byteCount == KeyValueList(versions).byteCount)
        }
    }

    @Test func `lists that differ in anything are not equal`() {
        let versions = (0..<3).map { version($0, valueBytes: 4) }
        let list = packed(versions, order: [2, 0, 1])
        let changes: [(inout KeyValue) -> Void] = [
            { $0.key[0] = 0 }, { $0.value[3] = 9 }, { $0.createRevision = Revision(99) },
            { $0.modRevision = Revision(99) }, { $0.version = 99 }, { $0.lease = LeaseID(99) },
            { $0.key.append($0.value.removeFirst()) },
        ]
        for change in changes {
            var other = versions
            change(&other[1])
            #expect(list != packed(other, order: [2, 0, 1]))
        }
        #expect(list != KeyValueList(Array(versions.dropLast())))
    }

    @Test func `a list with a position that was never set is a bug`() async {
        await #expect(processExitsWith: .failure) { _ = KeyValueList(PackedKeyValues(count: 1)) }
    }
}

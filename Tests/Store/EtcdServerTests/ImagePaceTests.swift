import Dispatch
import Environment
import Primitives
import Testing

@testable import EtcdServer

/// How long the making of an image rests between pieces.
@Suite struct `The pace of images` {
    private struct Case {
        let bytes: Int
        let tookMicroseconds: Int
        let changes: UInt64
        let pauseMicroseconds: Int
    }

    private static let cases: [Case] = [
        // 8 MiB a second beside writes: the rest of a second's eighth.
        Case(bytes: 1 << 20, tookMicroseconds: 10_000, changes: 1_000, pauseMicroseconds: 115_000),
        Case(bytes: 1 << 20, tookMicroseconds: 124_000, changes: 1_000, pauseMicroseconds: 1_000),
        Case(bytes: 256 << 10, tookMicroseconds: 0, changes: 1, pauseMicroseconds: 31_250),
        // A slow disk rests enough.
        Case(bytes: 1 << 20, tookMicroseconds: 130_000, changes: 1_000, pauseMicroseconds: 0),
        // Few changes, or none: nobody is in the way.
        Case(bytes: 1 << 20, tookMicroseconds: 10_000, changes: 4, pauseMicroseconds: 0),
        Case(bytes: 1 << 20, tookMicroseconds: 10_000, changes: 0, pauseMicroseconds: 0),
        // The first piece after a while.
        Case(bytes: 1 << 20, tookMicroseconds: 2_000_000, changes: 1_000_000, pauseMicroseconds: 0),
    ]

    @Test(arguments: cases)
    private func `a piece is followed by a rest where clients write`(example: Case) {
        let took = Duration.microseconds(example.tookMicroseconds)
        let pause = ImagePace.pause(bytes: example.bytes, took: took, changes: example.changes)
        #expect(pause == .microseconds(example.pauseMicroseconds))
    }

    @Test func `who is in a hurry is not held up`() {
        let pace = ImagePace()
        var index: UInt64 = 0
        func rest() -> Duration {
            index += 1_000_000
            pace.note(applied: index)
            return pace.rest(after: 1 << 20)
        }
        // A piece for which this thread had to wait long gets no rest either.
        #expect((0..<1_000).contains { _ in rest() > .zero })
        pace.hurry()
        #expect((0..<1_000).allSatisfy { _ in rest() == .zero })
    }

    // `etcdctl snapshot save` said nothing for as long as the disk was full.
    @Test func `a snapshot waits for a slow commit, but not for room on a full disk`() {
        var patience = BackendPatience(wanted: LogIndex(7))
        func verdict(_ seconds: Int64, _ durable: UInt64, isFull: Bool) -> BackendPatience.Verdict {
            patience.verdict(
                durable: LogIndex(durable), waitsForSpace: isFull,
                MonotonicInstant(nanoseconds: seconds * 1_000_000_000))
        }
        #expect(verdict(0, 6, isFull: false) == .waits)
        #expect(verdict(100, 6, isFull: false) == .waits)
        #expect(verdict(101, 6, isFull: true) == .waits)
        // It is being tried again.
        #expect(verdict(107, 6, isFull: false) == .waits)
        #expect(verdict(108, 6, isFull: true) == .isHopeless)
        #expect(verdict(109, 7, isFull: false) == .isDurable)
    }

    /// An image that nobody waits for any more, or whose client does not read, must not keep the
    /// backend's old pages, nor go on being made.
    @Test func `an image ends with its client`() {
        let room = PartRoom(patienceSeconds: 0)
        room.open()
        #expect(throws: Never.self) { try room.wait() }
        #expect(throws: PartRoom.Failure.stalled(seconds: 0)) { try room.wait() }
        room.open()
        room.abandon()
        #expect(throws: PartRoom.Failure.abandoned) { try room.wait() }
    }

    @Test func `more quiet work than there is room for is refused`() {
        let work = QuietWork()
        let (begun, end) = (DispatchSemaphore(value: 0), DispatchSemaphore(value: 0))
        for _ in 0..<QuietWork.piecesMax {
            #expect(
                work.start {
                    begun.signal()
                    end.wait()
                })
        }
        for _ in 0..<QuietWork.piecesMax { begun.wait() }
        #expect(!work.start {})
        for _ in 0..<QuietWork.piecesMax { end.signal() }
        work.wait()
        #expect(work.start {})
        work.wait()
    }

    @Test(arguments: [0, 1, 262_143, 262_144, 262_145, 700_000])
    func `a backup comes in whole parts, its rest and its sum`(count: Int) {
        var parts = SnapshotParts(bytes: count + 32)
        let whole = (0..<count).map { UInt8(truncatingIfNeeded: $0 / 7) }
        let sum = Bytes(repeating: 1, count: 32)
        var found: [SnapshotParts.Part] = []
        for start in stride(from: 0, to: count, by: 99_999) {
            found += parts.cut(Bytes(whole[start..<min(start + 99_999, count)]))
        }
        #expect(found.flatMap(\.bytes) == whole)
        #expect(found.dropLast().allSatisfy { $0.bytes.count == SnapshotParts.partBytes })
        #expect(found.map(\.remainingBytes).last ?? 0 == 0)
        #expect(parts.cut([]).isEmpty)
        #expect(parts.cut(sum) == [SnapshotParts.Part(bytes: sum, remainingBytes: 0)])
    }
}

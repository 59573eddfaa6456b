internal import HTTPClient
internal import ModelSources
internal import Primitives

/// Many connections for one model, since servers limit the rate of each.
extension ModelDownload {
    private static let connectionsMax: Int = 8
    /// Ranges wait in memory for their turn, so a download holds at most 128 MiB.
    private static let rangeBytes: ClosedRange<Int64> = (128 << 10)...(16 << 20)
    /// A smaller file is not worth more requests.
    static let splitBytesMin: Int64 = 1 << 20

    /// Reads ranges side by side and writes them in order, so that hashing and resuming work as for
    /// one stream.
    /// - Parameter offset: how much is written, also after a failure.
    func copyRanges(
        from offset: inout Int64, to size: Int64,
        read: @escaping @Sendable (_ start: Int64, _ count: Int) async throws -> Bytes
    ) async throws {
        let share: Int64 = (size - offset) / Int64(Self.connectionsMax) + 1
        let step: Int64 =
            size < Self.splitBytesMin
            ? size : min(max(share, Self.rangeBytes.lowerBound), Self.rangeBytes.upperBound)
        try await withThrowingTaskGroup(of: (start: Int64, bytes: Bytes).self) { group in
            var asked: Int64 = offset
            var arrived: [Int64: Bytes] = [:]
            while offset < size {
                while asked < size, asked - offset < step * Int64(Self.connectionsMax) {
                    let (start, count): (Int64, Int) = (asked, Int(min(step, size - asked)))
                    group.addTask {
                        let bytes: Bytes = try await read(start, count)
                        guard bytes.count == count else {
                            throw HTTPFailure.lost("a range was cut short")
                        }
                        return (start, bytes)
                    }
                    asked += Int64(count)
                }
                guard let range = try await group.next() else { return }
                arrived[range.start] = range.bytes
                while let bytes = arrived.removeValue(forKey: offset) {
                    try await keep(bytes)
                    offset += Int64(bytes.count)
                }
            }
        }
    }

    /// One range of a file of `size` bytes.
    func range(
        _ address: String, _ headers: [HTTPHeader], _ start: Int64, _ count: Int, of size: Int64
    )
        async throws -> Bytes
    {
        let span: String = "\(start)-\(start + Int64(count) - 1)"
        let answer: HTTPAnswer = try await source.get(
            address, headers + [HTTPHeader("Range", "bytes=" + span)])
        defer { answer.close() }
        guard answer.status == 206, answer.header("content-range") == "bytes \(span)/\(size)" else {
            throw ModelFailure.answer(status: answer.status)
        }
        var bytes: Bytes = []
        bytes.reserveCapacity(count)
        while bytes.count <= count, let piece = try await answer.next() {
            bytes += piece
            draft.activity.note()
        }
        return bytes
    }

    /// Downloads small files side by side, then each large one, whose ranges are.
    func downloadAll<File: Sendable>(
        _ files: [File], size: (File) -> Int64,
        each: @escaping @Sendable (ModelDownload, File) async throws -> Void
    ) async throws {
        try await cache.expect(files.reduce(0) { $0 + min(max(0, size($1)), 1 << 44) }, for: volume)
        let small: [File] = files.filter { size($0) < Self.splitBytesMin }
        try await withThrowingTaskGroup(of: Void.self) { group in
            for (index, file) in small.enumerated() {
                if index >= Self.connectionsMax { try await group.next() }
                group.addTask {
                    let lane: ModelDraft = draft.sibling()
                    try await each(
                        ModelDownload(
                            volume: volume, access: access, draft: lane, web: web, cache: cache),
                        file)
                    try await draft.absorb(lane)
                }
            }
            try await group.waitForAll()
        }
        for file in files where size(file) >= Self.splitBytesMin { try await each(self, file) }
    }
}

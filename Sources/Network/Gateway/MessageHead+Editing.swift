internal import NIOCore

/// Reads and changes single headers without taking the others apart.
extension MessageHead {
    package subscript(name: String) -> String? {
        lines?.value(of: name) ?? fields.first { $0.name == name }?.text
    }

    /// - Parameter names: in lower case.
    package mutating func remove(_ names: [String]) {
        fields.removeAll { names.contains($0.name) }
        lines?.remove(names)
    }

    package mutating func add(_ name: String, _ value: String) {
        fields.append(HeaderField(name, value))
    }
}

/// SAFETY: the pointer is used within its closure. `PlainHead` has checked that each line is a name,
/// a colon, a space, a value and CRLF.
extension HeaderLines {
    /// The first line of that name from an offset on, with its CRLF.
    private func line(named wanted: String, from offset: Int = 0) -> Range<Int>? {
        var wanted: String = wanted
        return wanted.withUTF8 { name in
            unsafe bytes.withUnsafeReadableBytes { all in
                var start: Int = offset
                while start < all.count {
                    var end: Int = start
                    while unsafe end < all.count - 1 && all[end] != 0x3A { end += 1 }
                    let isWanted: Bool =
                        end - start == name.count
                        && (0..<name.count).allSatisfy { unsafe name[$0] == all[start + $0] | 0x20 }
                    while unsafe end < all.count - 1 && all[end] != 0x0A { end += 1 }
                    if isWanted, start != gap.lowerBound || gap.isEmpty { return start..<end + 1 }
                    start = end + 1
                }
                return nil
            }
        }
    }

    private func lines(named names: [String]) -> [Range<Int>] {
        Set(names).flatMap { name in
            line(named: name).map {
                Array(sequence(first: $0) { line(named: name, from: $0.upperBound) })
            } ?? []
        }
    }

    fileprivate func value(of name: String) -> String? {
        guard let line = line(named: name) else { return nil }
        return unsafe bytes.withUnsafeReadableBytes { all in
            var (start, end): (Int, Int) = (
                line.lowerBound + name.utf8.count + 2, line.upperBound - 2
            )
            while unsafe start < end && all[start] == 0x20 { start += 1 }
            while unsafe start < end && all[end - 1] == 0x20 { end -= 1 }
            return unsafe String(
                decoding: UnsafeRawBufferPointer(rebasing: all[start..<end]), as: UTF8.self)
        }
    }

    fileprivate mutating func remove(_ names: [String]) {
        let unwanted: [Range<Int>] = lines(named: names)
        guard !unwanted.isEmpty else { return }
        let last: Range<Int> = bytes.readableBytes..<bytes.readableBytes
        var kept: ByteBuffer = ByteBuffer()
        kept.reserveCapacity(bytes.readableBytes)
        var start: Int = 0
        let holes: [Range<Int>] = unwanted + (gap.isEmpty ? [last] : [gap, last])
        for hole in holes.sorted(by: { $0.lowerBound < $1.lowerBound }) {
            if let part = bytes.getSlice(
                at: bytes.readerIndex + start, length: hole.lowerBound - start)
            {
                kept.writeImmutableBuffer(part)
            }
            start = hole.upperBound
        }
        (bytes, gap) = (kept, 0..<0)
        hasLength = hasLength && !names.contains("content-length")
        hasHost = hasHost && !names.contains("host")
        hasDate = hasDate && !names.contains("date")
    }
}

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
    /// The lines with one of these names, each with its CRLF.
    private func lines(named names: [String]) -> [Range<Int>] {
        unsafe bytes.withUnsafeReadableBytes { all in
            var (found, start): ([Range<Int>], Int) = ([], 0)
            while start < all.count {
                var end: Int = start
                while unsafe end < all.count - 1 && all[end] != 0x3A { end += 1 }
                let name: Range<Int> = start..<end
                while unsafe end < all.count - 1 && all[end] != 0x0A { end += 1 }
                let isWanted: Bool = names.contains { wanted in
                    wanted.utf8.count == name.count
                        && zip(wanted.utf8, name).allSatisfy { unsafe $0 == all[$1] | 0x20 }
                }
                if isWanted, start != gap.lowerBound || gap.isEmpty {
                    found.append(start..<end + 1)
                }
                start = end + 1
            }
            return found
        }
    }

    fileprivate func value(of name: String) -> String? {
        guard let line = lines(named: [name]).first else { return nil }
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

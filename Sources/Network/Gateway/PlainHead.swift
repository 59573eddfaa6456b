internal import NIOCore

/// Header lines that were checked and are forwarded as they came.
struct HeaderLines {
    /// Each ends with CRLF.
    var bytes: ByteBuffer
    /// Where in `bytes` a `Connection: keep-alive` line is, which stays behind.
    var gap: Range<Int> = 0..<0
    var hasLength: Bool = false
    var hasHost: Bool = false
    var hasDate: Bool = false
    /// False if no name begins like Forwarded or X-Forwarded-.
    var mayDescribeClient: Bool = true

    var fields: [HeaderField] {
        // SAFETY: the pointer is used within the closure. Each line is a name of letters, digits and
        // hyphens, a colon, a space, a value and CRLF.
        unsafe bytes.withUnsafeReadableBytes { all in
            var (fields, start): ([HeaderField], Int) = ([], 0)
            fields.reserveCapacity(12)
            while start < all.count {
                var colon: Int = start
                while unsafe all[colon] != 0x3A { colon += 1 }
                var end: Int = colon
                while unsafe all[end] != 0x0D { end += 1 }
                var (first, last): (Int, Int) = (colon + 1, end)
                while unsafe first < last && all[first] == 0x20 { first += 1 }
                while unsafe first < last && all[last - 1] == 0x20 { last -= 1 }
                let (line, count): (Int, Int) = (start, colon - start)
                start = end + 2
                guard !gap.contains(line),
                    let value = bytes.getSlice(at: bytes.readerIndex + first, length: last - first)
                else { continue }
                let name: String = unsafe String(unsafeUninitializedCapacity: count) { text in
                    for index in 0..<count { unsafe text[index] = all[line + index] | 0x20 }
                    return count
                }
                let spelling: ByteBuffer? = bytes.getSlice(
                    at: bytes.readerIndex + line, length: count)
                fields.append(HeaderField(name: name, value: value, spelling: spelling))
            }
            return fields
        }
    }

    // SAFETY: the pointer is used within the closure, and `gap` lies within the bytes.
    func write(to output: inout ByteBuffer) {
        unsafe bytes.withUnsafeReadableBytes { all in
            unsafe output.writeBytes(UnsafeRawBufferPointer(rebasing: all[..<gap.lowerBound]))
            unsafe output.writeBytes(UnsafeRawBufferPointer(rebasing: all[gap.upperBound...]))
        }
    }
}

/// Reads the usual HTTP/1.1 head in one pass, without taking its headers apart. It accepts a strict
/// subset of what `HTTP1Parser` does: a head that is incomplete, malformed, or has any hop-by-hop
/// header but `Connection: keep-alive` is left to that.
///
/// SAFETY: `bytes` is valid during `read`, the only place where a value exists, and every index is
/// compared with its count first.
@safe
struct PlainHead {
    private let bytes: UnsafeRawBufferPointer
    private var index: Int = 0
    private var head: MessageHead = MessageHead()
    private var length: Int?
    private var hasHost: Bool = false
    private var hasDate: Bool = false
    private var describesClient: Bool = false
    private var gap: Range<Int>?

    private init(_ bytes: UnsafeRawBufferPointer) {
        unsafe self.bytes = UnsafeRawBufferPointer(rebasing: bytes.prefix(HTTP1Parser.headBytesMax))
    }

    /// Consumes the head only if it is a plain one.
    /// - Returns: it, and its Content-Length.
    static func read(from input: inout ByteBuffer, isRequest: Bool) -> (MessageHead, Int?)? {
        let all: ByteBuffer = input
        return unsafe all.withUnsafeReadableBytes { bytes -> (MessageHead, Int?)? in
            var reader: PlainHead = unsafe PlainHead(bytes)
            guard isRequest ? reader.requestLine() : reader.statusLine() else { return nil }
            let start: Int = reader.index
            while !reader.take("\r\n") {
                guard reader.header() else { return nil }
            }
            guard
                reader.hasHost || !isRequest,
                let block = all.getSlice(
                    at: all.readerIndex + start, length: reader.index - 2 - start)
            else { return nil }
            let gap: Range<Int> = reader.gap ?? start..<start
            reader.head.lines = HeaderLines(
                bytes: block, gap: (gap.lowerBound - start)..<(gap.upperBound - start),
                hasLength: reader.length != nil, hasHost: reader.hasHost, hasDate: reader.hasDate,
                mayDescribeClient: reader.describesClient)
            input.moveReaderIndex(forwardBy: reader.index)
            return (reader.head, reader.length)
        }
    }

    private mutating func requestLine() -> Bool {
        let method: Range<Int> = skip { $0 >= 0x41 && $0 <= 0x5A }
        guard !method.isEmpty, !matches(method, "connect"), take(" ") else { return false }
        let target: Range<Int> = skip { $0 > 0x20 && $0 < 0x7F && $0 != 0x23 }
        guard matches(target.prefix(1), "/"), take(" HTTP/1.1\r\n") else { return false }
        (head.method, head.target) = (text(method), text(target))
        return true
    }

    private mutating func statusLine() -> Bool {
        guard take("HTTP/1.1 "), let status = number(), (200...999).contains(status), take(" ")
        else { return false }
        head.status = status
        _ = skip { $0 >= 0x20 }
        return take("\r\n")
    }

    private mutating func header() -> Bool {
        let name: Range<Int> = skip {
            ($0 | 0x20 >= 0x61 && $0 | 0x20 <= 0x7A) || $0 == 0x2D || ($0 >= 0x30 && $0 <= 0x39)
        }
        guard !name.isEmpty, take(": ") else { return false }
        if matches(name, "content-length") {
            guard length == nil else { return false }
            length = number()
            return length != nil && take("\r\n")
        }
        let value: Range<Int> = skip { $0 >= 0x20 }
        guard take("\r\n") else { return false }
        if matches(name, "connection") {
            guard gap == nil, matches(value, "keep-alive") else { return false }
            gap = name.lowerBound..<index
        }
        if matches(name, "host") {
            guard !hasHost, unsafe MessageHead.isAuthority(bytes[value]) else { return false }
            hasHost = true
        }
        if matches(name, "date") { hasDate = true }
        if matches(name, "forwarded") || matches(name.prefix(12), "x-forwarded-") {
            describesClient = true
        }
        return
            !(matches(name, "transfer-encoding") || matches(name, "upgrade") || matches(name, "te")
            || matches(name, "expect") || matches(name, "keep-alive")
            || matches(name, "proxy-connection") || matches(name, "http2-settings")
            || matches(name, "grpc-status") || matches(name, "x-real-ip"))
    }

    private mutating func number() -> Int? {
        let digits: Range<Int> = skip { $0 >= 0x30 && $0 <= 0x39 }
        guard (1...15).contains(digits.count) else { return nil }
        return digits.reduce(0) { unsafe $0 * 10 + Int(bytes[$1] - 0x30) }
    }

    @inline(__always)
    private mutating func skip(while belongs: (UInt8) -> Bool) -> Range<Int> {
        let start: Int = index
        while unsafe index < bytes.count && belongs(bytes[index]) { index += 1 }
        return start..<index
    }

    @inline(__always)
    private mutating func take(_ word: StaticString) -> Bool {
        let count: Int = word.utf8CodeUnitCount
        guard unsafe index + count <= bytes.count else { return false }
        for offset in 0..<count where unsafe bytes[index + offset] != word.utf8Start[offset] {
            return false
        }
        index += count
        return true
    }

    /// Ignores case. The range holds no control characters, which would fold into others.
    @inline(__always)
    private func matches(_ range: Range<Int>, _ lowercase: StaticString) -> Bool {
        range.count == lowercase.utf8CodeUnitCount
            && range.allSatisfy {
                unsafe bytes[$0] | 0x20 == lowercase.utf8Start[$0 - range.lowerBound]
            }
    }

    private func text(_ range: Range<Int>) -> String {
        unsafe String(decoding: UnsafeRawBufferPointer(rebasing: bytes[range]), as: UTF8.self)
    }
}

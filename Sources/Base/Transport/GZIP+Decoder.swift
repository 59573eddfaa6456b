internal import CZLIB
package import Primitives

extension GZIP {
    /// Decompresses gzip or zlib data part by part, with any number of members.
    ///
    /// SAFETY: zlib keeps the address of its stream, so that is allocated, and freed in `deinit`.
    /// It is given each buffer with its size, anew for each call.
    @safe
    package final class Decoder {
        /// The largest window, and either header.
        private static let windowBits: Int32 = 15 + 32

        private let stream: UnsafeMutablePointer<z_stream>
        private var bytesLeft: Int

        /// Nil if zlib has no memory.
        /// - Parameter bytesMax: of all output, so that a small input cannot take long.
        package init?(bytesMax: Int) {
            bytesLeft = bytesMax
            unsafe stream = .allocate(capacity: 1)
            unsafe stream.initialize(to: z_stream())
            guard unsafe keelson_inflate_gzip(stream) == Z_OK,
                unsafe inflateReset2(stream, Self.windowBits) == Z_OK
            else { return nil }
        }

        deinit {
            unsafe inflateEnd(stream)
            unsafe stream.deallocate()
        }

        package func decode(_ part: Bytes, into take: (ArraySlice<UInt8>) -> Void) throws(Failure) {
            var input: Bytes = part
            let room: Int = 16 << 10
            var chunk = Bytes(repeating: 0, count: room)
            var (unread, made): (Int, Int) = (part.count, 0)
            while unread > 0 || made == room {
                let status: Int32 = unsafe input.withUnsafeMutableBufferPointer { input in
                    unsafe stream.pointee.next_in = input.baseAddress?.advanced(
                        by: part.count - unread)
                    unsafe stream.pointee.avail_in = UInt32(unread)
                    return unsafe chunk.withUnsafeMutableBufferPointer { chunk in
                        unsafe stream.pointee.next_out = chunk.baseAddress
                        unsafe stream.pointee.avail_out = UInt32(room)
                        return unsafe inflate(stream, Z_NO_FLUSH)
                    }
                }
                guard [Z_OK, Z_STREAM_END, Z_BUF_ERROR].contains(status) else { throw .damaged }
                unread = unsafe Int(stream.pointee.avail_in)
                made = unsafe room - Int(stream.pointee.avail_out)
                bytesLeft -= made
                guard bytesLeft >= 0 else { throw .tooLarge }
                take(chunk[..<made])
                if status == Z_STREAM_END { unsafe inflateReset(stream) }
            }
        }
    }
}

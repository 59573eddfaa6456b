internal import NIOCore
internal import Primitives
internal import ResourceModel
internal import Transport

extension Exchange {
    /// A list with more bytes of objects than this is streamed.
    static let streamedBytesMin: Int = 1 << 20
    private static let partBytes: Int = 256 << 10
    /// A larger page counts as this, or its client could never have it.
    private static let pageBytesMax: Int = 32 << 20

    /// Encodes a list part by part, as fast as the client reads it. The memory that it takes does
    /// not grow with the size of the objects. Each part waits for its turn, and a client that reads
    /// slowly holds no seat.
    func stream(
        _ page: ListPage, _ view: ObjectView, headers more: [(name: String, value: String)]
    ) async throws(APIFailure) {
        let own: Int = page.isCached ? 32 * page.objects.count : page.byteCount
        let memory: Int =
            min(own, Self.pageBytesMax) + HTTPStream.bufferedBytesMax + 2 * Self.partBytes
        // It fails only when the loop has shut down.
        guard (try? await loop.submit { inlet.value.reserve(memory) }.get()) == true else {
            throw .busy
        }
        let encoder: GZIP.Encoder? = acceptsGZIP ? GZIP.Encoder() : nil
        let encoding: [(name: String, value: String)] =
            encoder == nil ? [] : [("content-encoding", "gzip"), ("vary", "Accept-Encoding")]
        let headers: [(name: String, value: String)] =
            more + flowHeaders + encoding + [("content-type", "application/json")]
        var part: Bytes = view.head(of: page)
        var index: Int = 0
        while true {
            part.reserveCapacity(Self.partBytes + Self.partBytes / 8)
            while index < page.objects.count, part.count < Self.partBytes {
                view.write(item: page.objects[index], isFirst: index == 0, to: &part)
                index += 1
            }
            let isLast: Bool = index == page.objects.count
            if isLast { part += ObjectView.listEnd }
            let bytes: Bytes = encoder?.encode(part, isLast: isLast) ?? part
            part = []
            guard await send(bytes, headers, isLast: isLast) else { return }
            guard await seat?.resume() ?? true else {
                return loop.execute { inlet.value.fail() }
            }
        }
    }

    /// Returns once there is room for more; false if nothing more is to be sent.
    private func send(
        _ part: Bytes, _ headers: [(name: String, value: String)], isLast: Bool
    ) async -> Bool {
        let room: EventLoopFuture<Bool> = loop.flatSubmit {
            // Only now, or parts would pile up on the loop ahead of other clients' responses.
            defer { seat?.release() }
            return inlet.value.send(part, headers: headers, isLast: isLast, on: loop)
        }
        return await withTaskCancellationHandler {
            // It fails only when the loop has shut down, and the connection with it.
            (try? await room.get()) ?? false
        } onCancel: {
            loop.execute { inlet.value.abandon() }
        }
    }
}

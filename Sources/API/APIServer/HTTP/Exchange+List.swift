internal import NIOCore
internal import Primitives
internal import Transport

extension Exchange {
    /// A list with more bytes of objects than this is streamed.
    static let streamedBytesMin: Int = 1 << 20
    private static let partBytes: Int = 256 << 10

    /// Encodes a list part by part, as fast as the client reads it. The memory that it takes does
    /// not grow with the size of the objects.
    func stream(
        _ page: ListPage, _ view: ObjectView, headers more: [(name: String, value: String)]
    ) async {
        let encoder: GZIP.Encoder? = acceptsGZIP ? GZIP.Encoder() : nil
        let encoding: [(name: String, value: String)] =
            encoder == nil ? [] : [("content-encoding", "gzip"), ("vary", "Accept-Encoding")]
        let headers: [(name: String, value: String)] =
            more + encoding + [("content-type", "application/json")]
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
        }
    }

    /// Returns once there is room for more; false if nothing more is to be sent.
    private func send(
        _ part: Bytes, _ headers: [(name: String, value: String)], isLast: Bool
    ) async -> Bool {
        let room: EventLoopFuture<Bool> = loop.flatSubmit {
            inlet.value.send(part, headers: headers, isLast: isLast, on: loop)
        }
        return await withTaskCancellationHandler {
            // It fails only when the loop has shut down, and the connection with it.
            (try? await room.get()) ?? false
        } onCancel: {
            loop.execute { inlet.value.abandon() }
        }
    }
}

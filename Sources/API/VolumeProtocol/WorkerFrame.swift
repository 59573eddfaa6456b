package import Messages
package import Primitives
internal import ResourceModel

/// A message on the standard streams of `keelson volume-worker`: a line of JSON, then `length` bytes
/// (docs/internals/formats/volume-backups.md).
package struct WorkerFrame: Sendable {
    package static let verb: String = "volume-worker"

    package var head: KeelsonV1.WorkerMessage
    package var body: Bytes

    package init(_ head: KeelsonV1.WorkerMessage, body: Bytes = []) {
        (self.head, self.body) = (head, body)
    }

    /// Takes a whole frame from the start of a buffer; nil if it has none yet.
    package init?(taking buffer: inout Bytes) throws(VolumeError) {
        let end: Int? = buffer.firstIndex(of: 0x0A)
        if end == nil, buffer.count < 1 << 16 { return nil }
        guard let end,
            let head = try? KeelsonV1.WorkerMessage(JSON(parsing: Bytes(buffer[..<end]))),
            let length = head.length,
            (0...VolumeKeys.fileBytesMax).contains(length)
        else { throw VolumeError("the pod's output is not that of this release's image") }
        guard buffer.count > end + length else { return nil }
        self.init(head, body: Bytes(buffer[end + 1..<end + 1 + length]))
        buffer.removeFirst(end + 1 + length)
    }

    package var encoded: Bytes {
        var line: KeelsonV1.WorkerMessage = head
        line.length = body.count
        return line.json.encoded + [0x0A] + body
    }
}

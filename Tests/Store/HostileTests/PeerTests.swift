import Primitives
import TestThreads
import Testing

/// What comes to the port for other members (docs/internals/formats/peer.md).
@Suite(.ownThreads) struct `Connections of members` {
    // After a partition or a power cut the old one stayed for ever; a thousand of them kept all
    // members out.
    @Test func `a member that connects anew takes the place of its old connection`() throws {
        let store = try StoreProcess()
        let port = try #require(store.peerPorts.first)
        let question = try RawConnection(port: port)
        question.send(Self.greeting(purpose: 2, cluster: 0, from: 0, to: 0))
        // A frame's head, what every answer begins with, and the kind of answer.
        var reader = ByteReader(try #require(question.receiveAll()), from: 8 + 12 + 1)
        let cluster: UInt64 = try reader.read()
        let count: UInt32 = try reader.read()
        let member: UInt64 = try reader.read()
        #expect(count == 1)

        // One that the log does not know yet is let in.
        let greeting = Self.greeting(purpose: 1, cluster: cluster, from: 77, to: member)
        let old = try RawConnection(port: port)
        old.send(greeting)
        try #require(Self.isBytes(old.receive()))
        let new = try RawConnection(port: port)
        new.send(greeting)
        #expect(Self.isBytes(new.receive()))
        #expect(old.receive() == .closed)
        #expect(new.receive(patience: 200) == .silence)
    }

    private static func isBytes(_ received: RawConnection.Received) -> Bool {
        if case .bytes = received { return true }
        return false
    }

    /// The first frame of who connects.
    private static func greeting(
        purpose: UInt8, cluster: UInt64, from: UInt64, to: UInt64
    ) -> Bytes {
        var body = ByteWriter()
        body.bytes += Bytes("KEELPEER".utf8)
        body.write(UInt32(1 << 16 | 2))
        body.write(purpose)
        for number in [cluster, from, to, 0] { body.write(number) }
        body.write(UInt32(0))
        var frame = ByteWriter()
        frame.write(UInt32(body.bytes.count))
        frame.write(CRC32C.checksum(of: body.bytes))
        frame.bytes += body.bytes
        return frame.bytes
    }
}

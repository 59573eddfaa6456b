import Primitives
import TestThreads
import Testing

/// A member that cannot reach the others.
@Suite(.ownThreads) struct `Without a quorum` {
    private static let flags = [
        "--name", "a", "--initial-cluster", "a=http://10.255.0.1:2380,b=http://10.255.0.2:2380",
        "--initial-advertise-peer-urls", "http://10.255.0.1:2380",
        "--heartbeat-interval", "20", "--election-timeout", "100",
    ]

    /// A transaction that reads a key.
    private static func reading(isSerializable: Bool) -> Bytes {
        let range = Message.key("k") + Message.numbers([(7, isSerializable ? 1 : 0)])
        return Message.inside(2, Message.inside(1, range))
    }

    private static func call(_ method: String, _ message: Bytes, _ more: (String, String)...)
        -> Call
    {
        Call(
            "/etcdserverpb.KV/" + method, headers: more, body: Call.framed(message))
    }

    private static let expired = Answer.status(4, "context deadline exceeded")
    private static let short = ("grpc-timeout", "300m")

    @Test func `only serializable reads are answered`() throws {
        let store = try StoreProcess(Self.flags, isAlone: true)
        let client = try Conversation(port: store.port)
        let rows: [(name: String, call: Call, expected: Answer)] = [
            (
                "serializable range",
                Self.call("Range", Message.key("k") + Message.numbers([(7, 1)])), .served
            ),
            ("range", Self.call("Range", Message.key("k"), Self.short), Self.expired),
            (
                "serializable transaction",
                Self.call("Txn", Self.reading(isSerializable: true)), .served
            ),
            ("transaction without operations", Self.call("Txn", []), .served),
            (
                "transaction with one range that is not serializable",
                Self.call(
                    "Txn",
                    Self.reading(isSerializable: true) + Self.reading(isSerializable: false),
                    Self.short), Self.expired
            ),
            ("put", Self.call("Put", Message.put("k", "v"), Self.short), Self.expired),
            (
                "put of a client that wants a leader",
                Self.call("Put", Message.put("k", "v"), ("hasleader", "true")),
                .status(14, "etcdserver: no leader")
            ),
            (
                "put of a client that waits", Self.call("Put", Message.put("k", "v")),
                .status(14, "etcdserver: request timed out")
            ),
        ]
        for row in rows {
            let answer = client.call(row.call)
            #expect(answer == row.expected, "\(row.name): \(answer)")
        }
        for (path, line) in [
            ("/health", "HTTP/1.1 503"), ("/health?serializable=true", "HTTP/1.1 200"),
            ("/livez", "HTTP/1.1 200"),
        ] {
            let page = try RawConnection(port: store.port)
            page.send(Bytes("GET \(path) HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n".utf8))
            let text = String(decoding: page.receiveAll() ?? [], as: UTF8.self)
            #expect(text.hasPrefix(line), "\(path): \(text)")
        }
    }

    /// The member knows of none, whatever the others have raised.
    @Test func `nobody is told that all alarms are disarmed`() throws {
        let store = try StoreProcess(Self.flags, isAlone: true)
        let client = try Conversation(port: store.port)
        let disarm = Call(
            "/etcdserverpb.Maintenance/Alarm", headers: [Self.short],
            body: Call.framed(Message.numbers([(1, 2)])))
        #expect(client.call(disarm) == Self.expired)
    }

    /// It may have been added a moment ago: who cannot ask the others does not know.
    @Test func `nobody is told that a member is not there`() throws {
        let store = try StoreProcess(Self.flags, isAlone: true)
        let client = try Conversation(port: store.port)
        let update = Message.make { $0.write(1, 7 as UInt64); $0.write(2, "http://a:1") }
        for (method, message) in [
            ("MemberPromote", Message.numbers([(1, 7)])), ("MemberUpdate", update),
            ("MemberRemove", Message.numbers([(1, 7)])),
        ] {
            let call = Call(
                "/etcdserverpb.Cluster/" + method, headers: [Self.short],
                body: Call.framed(message))
            #expect(client.call(call) == Self.expired, "\(method)")
        }
    }
}

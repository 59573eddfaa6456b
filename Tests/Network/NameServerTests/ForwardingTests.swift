import NIOCore
import NameServer
import NameService
import Primitives
import ServiceModel
import Testing

/// The upstream server is a second one on loopback, with the zone `example.test`.
@Suite(.timeLimit(.minutes(15))) struct ForwardingTests {
    private static let outside = IPv4Address(192, 0, 2, 7)

    private func upstreamZone() throws -> Zone {
        var zone = try Zone(domain: #require(DNSName("example.test")), serverAddress: .localhost)
        try zone.replace(ServiceRecord(namespace: "a", name: "b", form: .virtual(Self.outside)))
        return zone
    }

    private func clusterZone() throws -> Zone {
        var zone = try exampleZone()
        let aliases = [
            "far": "b.a.svc.example.test", "near": "web.default.svc.cluster.local",
            "loop": "loop.default.svc.cluster.local",
        ]
        for (name, target) in aliases {
            try zone.replace(
                ServiceRecord(namespace: "default", name: name, form: .external(target)))
        }
        return zone
    }

    private func ask(_ name: String, _ carrier: DNSCarrier, _ server: TestServer) throws
        -> DNSMessage
    {
        let client = try Client(carrier, port: server.port)
        guard carrier == .stream else {
            try client.send(query(name, id: 7))
            return try DNSMessage(decoding: client.receive())
        }
        try client.sendFrame(query(name, id: 7))
        client.endSending()
        return try #require(try client.receiveFrame())
    }

    @Test(arguments: [DNSCarrier.datagram, .stream])
    func `outside names and aliases are resolved`(carrier: DNSCarrier) async throws {
        try await TestServer.run(zone: upstreamZone()) { upstream in
            try await TestServer.run(zone: clusterZone()) { server in
                #expect(try ask("b.a.svc.example.test", carrier, server).flags.result == .refused)
                server.server.forward(to: [
                    try SocketAddress(ipAddress: "127.0.0.1", port: upstream.port)
                ])
                #expect(
                    try ask("b.a.svc.example.test", carrier, server).addresses == [Self.outside])
                #expect(
                    try ask("c.a.svc.example.test", carrier, server).flags.result == .noSuchName)
                let far = try ask("far.default.svc.cluster.local", carrier, server)
                #expect(far.answers.map(\.type) == [.cname, .a] && far.addresses == [Self.outside])
                let near = try ask("near.default.svc.cluster.local", carrier, server)
                #expect(
                    near.addresses == [IPv4Address(127, 64, 0, 1)] && near.flags.offersRecursion)
                let loop = try ask("loop.default.svc.cluster.local", carrier, server)
                #expect(loop.flags.result == .serverFailure)

                try await upstream.server.close().get()
                let lost = try ask("b.a.svc.example.test", carrier, server)
                #expect(lost.flags.result == .serverFailure && lost.id == 7)
                #expect(
                    try ask("web.default.svc.cluster.local", carrier, server).answers.count == 1)
            }
        }
    }
}

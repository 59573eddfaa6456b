import CTLS
import Certificates
import Foundation
import NIOCore
import Primitives
import Testing

@testable import Transport

/// Both ends of TLS, talking to each other.
@Suite struct TLSHandlerTests {
    private static let versions = [TLS1_2_VERSION, TLS1_3_VERSION]

    /// What a client offers, and what a server chooses that speaks HTTP/2 and HTTP/1.1.
    private static let offers: [(offered: [String], chosen: String?)] = [
        (["h2", "http/1.1"], "h2"), (["http/1.1", "h2"], "h2"), (["http/1.1"], "http/1.1"),
        (["spdy/3"], nil), ([], nil),
    ]

    @Test(arguments: versions)
    func `both ends agree on a protocol, or do without one`(version: Int32) throws {
        let papers = try Papers()
        for (offered, chosen) in Self.offers {
            let pair = try TLSPair(
                client: TLSContext(
                    client: nil, protocols: offered, authorities: papers.path("ca")),
                server: TLSContext(server: papers["server"], protocols: ["h2", "http/1.1"]),
                version: version)
            try pair.carry()
            #expect(pair.client.listener.protocols == [chosen], "\(offered)")
            #expect(pair.server.listener.protocols == [chosen], "\(offered)")
        }
    }

    @Test(arguments: versions)
    func `a megabyte arrives each way in whatever pieces it comes`(version: Int32) throws {
        let pair = try TLSPair(Papers(), version: version)
        let there = Bytes((0..<1 << 20).map { UInt8(truncatingIfNeeded: $0 / 3) })
        let back = Bytes(there.reversed())
        pair.client.say(there)
        pair.server.say(back)
        try pair.carry(pieceBytesMax: 12_347)
        #expect(pair.server.listener.heard == there)
        #expect(pair.client.listener.heard == back)
        #expect(pair.client.listener.errors + pair.server.listener.errors == [])
    }

    @Test(arguments: versions)
    func `a conversation may come byte by byte`(version: Int32) throws {
        let papers = try Papers()
        let pair = try TLSPair(
            client: TLSContext(client: papers["client"], authorities: papers.path("ca")),
            server: TLSContext(
                server: papers["server"], clients: .required, authorities: papers.path("ca")),
            version: version)
        // Waits until hands are shaken.
        pair.client.say([1, 2, 3])
        try pair.carry(pieceBytesMax: 1)
        #expect(pair.server.listener.heard == [1, 2, 3])
        pair.server.say([4])
        try pair.carry(pieceBytesMax: 1)
        #expect(pair.client.listener.heard == [4])
    }

    @Test func `small writes share records, and large ones fill them`() throws {
        let pair = try TLSPair(Papers())
        var said: Bytes = []
        // Lengths on both sides of a record's 16,384.
        for count in [Int](repeating: 100, count: 1_000) + [16_383, 1, 50_000, 16_384, 7] {
            let part = Bytes(repeating: UInt8(truncatingIfNeeded: said.count), count: count)
            said += part
            pair.client.channel.write(ByteBuffer(bytes: part), promise: nil)
        }
        pair.client.channel.flush()
        let records = try pair.client.takeRecords()
        var lengths: [Int] = []
        var start = 0
        while let length = records.getInteger(at: start + 3, as: UInt16.self) {
            lengths.append(Int(length))
            start += 5 + Int(length)
        }
        #expect(lengths.count == (said.count + 16_383) / 16_384, "\(lengths)")
        try pair.server.channel.writeInbound(records)
        #expect(pair.server.listener.heard == said)
    }

    @Test func `a write is done when all of it is written`() throws {
        let pair = try TLSPair(Papers())
        var done: [String] = []
        func write(_ name: String, _ count: Int) {
            let promise = pair.client.channel.eventLoop.makePromise(of: Void.self)
            promise.futureResult.assumeIsolated().whenComplete { result in
                if case .failure(let error) = result {
                    #expect(error as? ChannelError == .ioOnClosedChannel)
                    done.append("not " + name)
                } else {
                    done.append(name)
                }
            }
            pair.client.channel.write(
                ByteBuffer(bytes: Bytes(repeating: 0, count: count)), promise: promise)
        }
        write("much", 100_000)
        write("nothing", 0)
        #expect(done == [])
        pair.client.channel.flush()
        #expect(done == ["much", "nothing"])
        write("nothing more", 0)
        pair.client.channel.flush()
        #expect(done.last == "nothing more")
        write("late", 1)
        pair.client.channel.close(promise: nil)
        write("too late", 1)
        #expect(done.suffix(2) == ["not late", "not too late"])
    }

    @Test(arguments: ["ca", "other"], ["ca", "other"])
    func `a verdict is outdated when the client's CA gains or loses trust`(
        before: String, after: String
    ) throws {
        let papers = try Papers()
        func context(trusting name: String) throws -> TLSContext {
            try TLSContext(
                server: papers["server"], clients: .optional, authorities: papers.path(name))
        }
        let handler = TLSHandler(server: try context(trusting: before))
        let pair = try TLSPair(
            client: TLSHandler(
                client: TLSContext(client: papers["client"], authorities: papers.path("ca")),
                host: "127.0.0.1"),
            server: handler)
        try pair.carry()
        #expect((handler.peerCertificate != nil) == (before == "ca"))
        #expect(try handler.hasOutdatedVerdict(under: context(trusting: after)) == (before != after))
    }

    @Test func `a server knows who has shown a good certificate`() throws {
        let papers = try Papers()
        for name in ["client", nil] {
            let handler = TLSHandler(
                server: try TLSContext(
                    server: papers["server"], clients: .optional, authorities: papers.path("ca")))
            let pair = try TLSPair(
                client: TLSHandler(
                    client: TLSContext(
                        client: name.map { papers[$0] }, authorities: papers.path("ca")),
                    host: "127.0.0.1"),
                server: handler)
            try pair.carry()
            let expected = try name.map {
                try PEM.bytes(
                    "CERTIFICATE", in: String(contentsOfFile: papers.path($0), encoding: .utf8))
            }
            #expect(handler.peerCertificate == expected)
        }
    }
}

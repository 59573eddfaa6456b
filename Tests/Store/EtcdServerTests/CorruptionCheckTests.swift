import Primitives
import Testing

@testable import EtcdServer

struct CorruptionCheckTests {
    /// The hashes of members 1, 2, …; the size of the cluster; who gets the alarm.
    private static let cases: [([UInt32], Int, [UInt64])] = [
        ([7, 7, 7], 3, []), ([7], 3, []), ([8, 7, 7], 3, [1]), ([7, 8], 3, [0]),
        ([7, 8, 9], 3, [0]),
        ([7, 7, 8, 8], 4, [0]), ([7, 8, 7, 9, 7], 5, [2, 4]),
    ]

    @Test(arguments: cases)
    func `the minority is suspected, or else the whole cluster`(
        hashes: [UInt32], count: Int, suspects: [UInt64]
    ) {
        let digests = hashes.enumerated().map {
            (
                PeerID(UInt64($0 + 1)),
                HistoryDigest(hash: $1, revision: Revision(5), compactRevision: .zero)
            )
        }
        let found = CorruptionCheck.suspects(
            Dictionary(uniqueKeysWithValues: digests), memberCount: count)
        #expect(found.map(\.rawValue) == suspects)
    }

    /// The peers' hashes beside an own hash of 7; the size of the cluster; who prevents the start.
    private static let starts: [([UInt32], Int, [UInt64])] = [
        ([], 3, []), ([7], 3, []), ([8], 3, [1]), ([7, 8], 3, []), ([8, 8], 3, [1, 2]),
        ([7, 8], 5, [2]), ([7, 7, 8, 8], 5, []),
    ]

    @Test(arguments: starts)
    func `a member starts unless a peer differs and no majority agrees`(
        hashes: [UInt32], count: Int, objectors: [UInt64]
    ) {
        func digest(_ hash: UInt32, at revision: Int64 = 5) -> HistoryDigest {
            HistoryDigest(hash: hash, revision: Revision(revision), compactRevision: .zero)
        }
        var peers = [PeerID(9): digest(1, at: 4)]
        for (index, hash) in hashes.enumerated() { peers[PeerID(UInt64(index + 1))] = digest(hash) }
        let found = CorruptionCheck.objectors(to: digest(7), among: peers, memberCount: count)
        #expect(found.map(\.rawValue) == objectors)
    }

    @Test func `the question and its response survive the wire, and no part of them does`() throws {
        var greeting = PeerGreeting(
            purpose: .hash, clusterID: 1, from: PeerID(2), to: PeerID(3), appliedIndex: LogIndex(4),
            peerURLs: [])
        greeting.revision = Revision(5)
        let answer = PeerAnswer.hash(
            HistoryDigest(hash: 6, revision: Revision(7), compactRevision: Revision(2)))
        #expect(try PeerGreeting(decoding: greeting.encoded) == greeting)
        #expect(try PeerAnswer(decoding: answer.encoded) == answer)
        for count in greeting.encoded.indices {
            #expect(throws: PeerRefusal.self) {
                try PeerGreeting(decoding: Array(greeting.encoded[..<count]))
            }
        }
        for count in answer.encoded.indices {
            #expect(throws: PeerRefusal.self) {
                try PeerAnswer(decoding: Array(answer.encoded[..<count]))
            }
        }
    }
}

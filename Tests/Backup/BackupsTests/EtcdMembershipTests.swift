import EtcdAPI
import JSONModel
import Testing

@testable import EtcdFormats

@Suite struct EtcdMembershipTests {
    /// A change is a verb, an ID and a peer URL. A learner is written with a question mark.
    @Test(arguments: [
        ("learn 2 b", "1a 2b?"), ("learn 2 b, promote 2", "1a 2b"), ("promote 2", "1a"),
        ("add 2 a", "1a"), ("add 1 b", "1a"), ("add 7 b", "1a"), ("remove 2, add 2 b", "1a 2b"),
        ("add 2 b, remove 2, add 2 b, add 3 b", "1a 3b"),
        ("add 2 b, update 2 a, update 1 c", "1c 2b"),
        ("learn 3 c, learn 4 d, add 5 d", "1a 3c? 5d"), ("learn 3 c, learn 2 b", "1a 2b? 3c?"),
    ])
    func `the snapshot and the log decide, whatever the database lists`(
        log: String, expected: String
    ) throws {
        let first: JSON = ["Children": ["raftAttributes": ["Value": #"{"peerURLs": ["a"]}"#]]]
        let cluster: JSON = [
            "members": ["Children": ["1": first]],
            "removed_members": ["Children": ["7": .emptyObject]],
        ]
        var membership = try EtcdMembership(
            store: ["Root": ["Children": ["0": ["Children": cluster]]]],
            listed: [WireMember(id: 2, isLearner: true), WireMember(id: 9)])
        let changes: [String: EtcdMembership.Change] = [
            "learn": .addLearner, "remove": .remove, "update": .update,
        ]
        for entry in log.split(separator: ",") {
            let words = entry.split(separator: " ").map(String.init)
            membership.apply(
                changes[words[0]] ?? .addVoter, to: UInt64(words[1])!,
                context: [
                    "isPromote": .bool(words[0] == "promote"),
                    "peerURLs": .array(words.dropFirst(2).map(JSON.string)),
                ])
        }
        let found = membership.members.map {
            "\($0.id)\($0.attributes.peerURLs[0])\($0.isLearner ? "?" : "")"
        }
        #expect(found.joined(separator: " ") == expected)
    }
}

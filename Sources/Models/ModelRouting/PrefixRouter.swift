/// What a prompt has in common with others, as hashes of its prefixes.
package struct PromptPrefixes: Sendable {
    private static let stepBytesMin: Int = 128
    private static let bytesMax: Int = 256 << 10
    /// Of a prompt that is one string, the part that says which family it belongs to.
    private static let openingBytes: Int = 256

    /// The shortest first, each an eighth longer than the last.
    fileprivate private(set) var marks: [(bytes: Int, hash: UInt64)] = []
    /// The same for all turns of a conversation, and for all that have its system prompt.
    fileprivate let family: UInt64
    fileprivate let bytes: Int

    /// - Parameters:
    ///   - prompt: the JSON text of `messages` or `prompt`.
    ///   - adapter: an adapter has a cache of its own.
    package init(_ prompt: ArraySlice<UInt8>, cacheKey: ArraySlice<UInt8>?, adapter: String) {
        let text: ArraySlice<UInt8> = prompt.prefix(Self.bytesMax)
        let seed: UInt64 = Self.hash(Array(adapter.utf8)[...], after: 0)
        let opening: ArraySlice<UInt8> =
            cacheKey ?? JSONMembers.firstObject(in: text) ?? text.prefix(Self.openingBytes)
        (family, bytes) = (Self.hash(opening, after: seed), text.count)
        var (length, hash): (Int, UInt64) = (0, cacheKey == nil ? seed : family)
        while case let next = length + max(Self.stepBytesMin, length / 8), next <= text.count {
            hash = Self.hash(
                text[(text.startIndex + length)..<(text.startIndex + next)], after: hash)
            length = next
            marks.append((length, hash))
        }
    }

    /// FNV-1a with a final mix, which unlike Swift's own hash is the same on every node.
    fileprivate static func hash(_ bytes: ArraySlice<UInt8>, after seed: UInt64) -> UInt64 {
        var hash: UInt64 = seed ^ 0xCBF2_9CE4_8422_2325
        for byte in bytes { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01B3 }
        hash = (hash ^ (hash >> 32)) &* 0xBF58_476D_1CE4_E5B9
        return hash ^ (hash >> 29)
    }
}

/// Ranks replicas by how much of a prompt they are likely to have in their cache.
///
/// First come those to which this gateway has sent its longest prefixes. The rest follow by
/// rendezvous hashing of the prompt's family, so gateways agree without talking to each other, and a
/// change of replicas moves few families.
package struct PrefixRouter: Sendable {
    /// Of each of the two generations; together about 4 MiB.
    private static let entriesMax: Int = 40_000

    /// The replica that last got a prefix.
    private var recent: [UInt64: String] = [:]
    private var older: [UInt64: String] = [:]

    package init() {}

    package func rank(_ replicas: [String], for prompt: PromptPrefixes) -> [String] {
        var known: [String] = []
        // A short opening that all prompts share must not draw them all to one replica.
        for mark in prompt.marks.reversed() where 3 * mark.bytes >= prompt.bytes {
            guard let replica = recent[mark.hash] ?? older[mark.hash], !known.contains(replica)
            else { continue }
            known.append(replica)
        }
        let scored: [(score: UInt64, replica: String)] = replicas.map {
            (PromptPrefixes.hash(Array($0.utf8)[...], after: prompt.family), $0)
        }
        return known + scored.sorted { $0.score > $1.score }.map(\.replica)
    }

    package mutating func learn(_ prompt: PromptPrefixes, at replica: String) {
        if recent.count >= Self.entriesMax { (older, recent) = (recent, [:]) }
        for mark in prompt.marks { recent[mark.hash] = replica }
    }
}

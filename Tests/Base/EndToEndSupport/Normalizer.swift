/// Replaces what differs between any two runs of the same commands by names: addresses,
/// identifiers (numbered as they come), terms.
enum Normalizer {
    static func normalize(_ text: String) -> [String] {
        var names: [UInt64: String] = [:]
        func name(_ identifier: Substring, radix: Int) -> String {
            let number = UInt64(identifier, radix: radix) ?? 0
            if let known = names[number] { return known }
            let fresh = "ID\(names.count + 1)"
            names[number] = fresh
            return fresh
        }
        let lines = text.split(separator: "\n", omittingEmptySubsequences: true)
        return lines.map { line in
            String(line)
                .replacing(#/(https?:\/\/)?127\.0\.0\.1:\d+/#, with: "ADDRESS")
                .replacing(#/"(cluster_id|member_id|raft_term)":\d+/#) { "\"\($0.1)\":N" }
                .replacing(#/"(ClusterID|MemberID|RaftTerm)" : \d+/#) { "\"\($0.1)\" : N" }
                .replacing(#/took( =|:)? [0-9.]+[mµ]?s/#, with: "took TIME")
                .replacing(#/ +/#, with: " ")
                // One in some thousand hexadecimal identifiers has no letter: what tells them apart
                // is that decimal ones are values of named fields.
                .replacing(#/(": ?|" : )([0-9]{13,20})\b/#) { $0.1 + name($0.2, radix: 10) }
                // In the keys of locks they stand without zeros in front: one in 30,000 is shorter
                // than 13 digits.
                .replacing(#/\b[0-9a-f]{11,16}\b/#) { name($0.0, radix: 16) }
        }
    }

    /// The first place where two transcripts differ, with what comes before it.
    static func difference(_ ours: [String], _ theirs: [String]) -> String {
        let place = zip(ours, theirs).enumerated().first { $0.element.0 != $0.element.1 }?.offset
            ?? min(ours.count, theirs.count)
        func part(_ lines: [String]) -> String {
            lines[max(0, place - 3)..<min(lines.count, place + 4)].joined(separator: "\n")
        }
        return "keelson:\n\(part(ours))\netcd:\n\(part(theirs))"
    }
}

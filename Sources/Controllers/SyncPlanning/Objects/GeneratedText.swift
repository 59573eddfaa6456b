internal import Primitives

/// A text that differs between two renders of one chart. Lines that are equal in both are the chart's own,
/// and so is the text around the difference in the other lines, as in `password = ...`.
struct GeneratedText {
    typealias Line = ArraySlice<UInt8>

    /// A line with a generated part.
    private struct Pattern {
        let prefix: Line
        let value: Line
        let suffix: Line

        /// Random values can begin or end alike, so the fixed parts end at a delimiter.
        init(_ line: Line, _ other: Line) {
            let start: Line = line.prefix(zip(line, other).prefix { $0 == $1 }.count)
            let head: Line =
                start.lastIndex(where: " \t:=\"'>,".utf8.contains).map { start[...$0] } ?? []
            prefix = head.count > 1 ? head : []
            let rest: Line = line.dropFirst(prefix.count)
            let end: Line = rest.suffix(
                zip(rest.reversed(), other.reversed()).prefix { $0 == $1 }.count)
            let tail: Line = end.drop { !" \t\r\"'<,;@&".utf8.contains($0) }
            suffix = tail.count > 1 || !prefix.isEmpty ? tail : []
            value = rest.dropLast(suffix.count)
        }

        /// What a live line has in the place of the generated part.
        func part(of line: Line) -> Line? {
            guard line.starts(with: prefix) else { return nil }
            let rest: Line = line.dropFirst(prefix.count)
            if rest.suffix(suffix.count) == suffix { return rest.dropLast(suffix.count) }
            // The commit has changed the end of the line, such as the host in a URL.
            guard let delimiter = suffix.first, !value.contains(delimiter),
                rest.count(where: { $0 == delimiter }) == suffix.count(where: { $0 == delimiter })
            else { return nil }
            return rest.prefix { $0 != delimiter }
        }
    }

    private let lines: [Line]
    private let others: [Line]

    init(_ first: Bytes, _ second: Bytes) {
        let (left, right): ([Line], [Line]) = (Self.lines(of: first), Self.lines(of: second))
        lines = left.count == right.count ? left : [first[...]]
        others = left.count == right.count ? right : [second[...]]
    }

    /// Whether the chart adds no text of its own.
    var isWhole: Bool {
        let filled: [(Line, Line)] = zip(lines, others).filter { !$0.0.isEmpty }
        return filled.allSatisfy { $0 != $1 && $0.starts(with: "-----BEGIN".utf8) }
            || filled.count == 1 && filled.allSatisfy { Pattern($0, $1).value == $0 }
    }

    /// The generated parts.
    var values: [Line] {
        isWhole
            ? [Line(lines.joined(separator: [0x0A]))]
            : zip(lines, others).filter { $0 != $1 }.map { Pattern($0, $1).value }
    }

    /// Puts the live values in the place of the generated ones.
    /// - Parameter known: the live value of each generated one, since a chart may use a password in several places.
    /// - Parameter renewed: the generated parts that replace the live ones.
    /// - Returns: nil if there is a live text, and a generated part cannot be found in it.
    func merged(with live: Bytes?, known: inout [Line: Line], renewed: Set<Line>) -> Bytes? {
        if isWhole {
            let own: Line = Line(lines.joined(separator: [0x0A]))
            guard !renewed.contains(own) else { return Bytes(own) }
            if let live { known[own] = known[own] ?? live[...] }
            return live ?? Bytes(known[own] ?? own)
        }
        var unused: [Line] = Self.lines(of: live ?? [])
        for (line, other) in zip(lines, others) where line == other {
            if let index = unused.firstIndex(of: line) { unused.remove(at: index) }
        }
        let patterns: [Pattern?] = zip(lines, others).map { $0 == $1 ? nil : Pattern($0, $1) }
        var result: [Line] = lines
        for case (let index, let pattern?) in patterns.enumerated() {
            let matches: [Int] = unused.indices.filter { pattern.part(of: unused[$0]) != nil }
            var value: Line? = known[pattern.value]
            // Lines that begin alike are told apart only by their order, so their numbers must agree.
            if live != nil,
                matches.count
                    == patterns[index...].count(where: {
                        $0?.prefix.starts(with: pattern.prefix) == true
                    })
            {
                value = pattern.part(of: unused.remove(at: matches[0]))
                known[pattern.value] = known[pattern.value] ?? value
            }
            guard !renewed.contains(pattern.value) else { continue }
            guard value != nil || live == nil else { return nil }
            result[index] = Line([pattern.prefix, value ?? pattern.value, pattern.suffix].joined())
        }
        return Bytes(result.joined(separator: [0x0A]))
    }

    /// A PEM block counts as one line, because its length varies.
    private static func lines(of text: Bytes) -> [Line] {
        var lines: [Line] = []
        var block: Int?
        for line in text.split(separator: 0x0A, omittingEmptySubsequences: false) {
            if block == nil, ManifestText.contains("-----BEGIN", in: line) {
                block = line.startIndex
            }
            guard
                block == nil || ManifestText.contains("-----END", in: line)
                    || line.endIndex == text.endIndex
            else { continue }
            lines.append(text[(exchange(&block, with: nil) ?? line.startIndex)..<line.endIndex])
        }
        return lines
    }
}

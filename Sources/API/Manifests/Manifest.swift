package import Primitives
package import ResourceModel

/// One document of a YAML text, as JSON.
package struct Manifest: Sendable, Equatable {
    /// What it says.
    package var value: JSON
    /// The line on which it begins, from 1.
    package var line: Int
    /// Where its fields stand; nil unless it was asked for.
    package var places: FieldPlaces?

    /// The documents of a text; those that say nothing are left out.
    ///
    /// Types are found as Kubernetes finds them (YAML 1.1 as go-yaml 2 reads it): `yes`, `no`,
    /// `on`, `off`, `y` and `n` are booleans, `0x1F`, `0o17`, `017` and `0b11` numbers, dates
    /// texts. Keys become texts; a key that stands twice is refused. JSON is read as well, also
    /// several values one after another.
    /// - Parameter keepsPlaces: whether to note down where each field stands.
    package static func documents(
        in text: Bytes, limits: ManifestLimits = ManifestLimits(), keepsPlaces: Bool = false
    ) throws(ManifestError) -> [Manifest] {
        guard text.count <= limits.bytesMax else {
            throw ManifestError(
                .tooLarge(bytesMax: limits.bytesMax), at: Place(line: 1, column: 1))
        }
        let text = withoutByteOrderMarks(text)
        if let documents = jsonDocuments(in: text, limits, keepsPlaces: keepsPlaces) {
            return documents
        }
        var composer = Composer(text, limits, keepsPlaces: keepsPlaces)
        var documents: [Manifest] = []
        while let document = try composer.nextDocument() {
            if !document.value.isNull { documents.append(document) }
        }
        return documents
    }

    /// UTF-8 without the marks that begin its lines: files from Windows bring one each, also when
    /// they are put together.
    private static func withoutByteOrderMarks(_ text: Bytes) -> Bytes {
        let mark: Bytes = [0xEF, 0xBB, 0xBF]
        let isUTF16 = text.first == 0xFE || text.first == 0xFF
        guard !isUTF16, text.contains(mark[0]) else { return text }
        var plain = Bytes()
        var rest = text[...]
        while !rest.isEmpty {
            if rest.starts(with: mark) { rest = rest.dropFirst(mark.count) }
            let end = rest.firstIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? rest.endIndex
            plain += rest[..<end]
            rest = rest[end...]
        }
        return plain
    }
}

/// How much a text may hold.
package struct ManifestLimits: Sendable, Equatable {
    /// The longest text, also with its aliases written out.
    package var bytesMax = 3 << 20
    /// How deep values may be nested, aliases expanded.
    package var depthMax = JSON.readableDepthMax
    /// How many values aliases may stand for, in all documents together.
    package var aliasedValuesMax = 100_000
    /// Whether the last of several equal keys counts, as in Helm.
    package var allowsRepeatedKeys: Bool = false

    /// The limits of the API.
    package init() {}
}

internal import Primitives
internal import ResourceModel

extension Manifest {
    /// How many values may stand one after another. Each takes far more memory than the two bytes
    /// that it may be; a text of more is left to YAML, which refuses the second.
    private static let valuesMax = 100_000

    /// The documents of a text that is JSON and begins with an object; nil for all others.
    ///
    /// Most JSON is YAML as well, but to YAML an escaped half of a surrogate pair is no character,
    /// some characters within strings are ends of lines, and a second value needs a `---`.
    static func jsonDocuments(
        in text: Bytes, _ limits: ManifestLimits, keepsPlaces: Bool
    ) -> [Manifest]? {
        let blanks: [UInt8] = [0x20, 0x09, 0x0A, 0x0D]
        guard text.first(where: { !blanks.contains($0) }) == UInt8(ascii: "{") else { return nil }
        var duplicates: [String] = []
        // YAML may begin with a brace too. It also says where a key stands twice.
        let values = try? JSON.sequence(in: text, countMax: valuesMax, duplicates: &duplicates)
        guard let values, duplicates.isEmpty else { return nil }
        var documents: [Manifest] = []
        var end = 0
        var start = Place(line: 1, column: 1)
        for (value, range) in values {
            start = place(behind: text[end..<range.lowerBound], from: start)
            end = range.lowerBound
            guard !value.isNull else { continue }
            var document = Manifest(value: withWholeNumbers(value), line: start.line)
            if keepsPlaces {
                var composer = Composer(readable(text[range]), limits, keepsPlaces: true)
                // What YAML cannot read has no places but its beginning.
                let places = try? composer.nextDocument()?.places
                document.places = places?.moved(to: start)
            }
            documents.append(document)
        }
        return documents
    }

    /// A JSON text with other characters, as many, for those that YAML refuses or takes for ends of
    /// lines: everything stands where it stood.
    private static func readable(_ text: ArraySlice<UInt8>) -> Bytes {
        var bytes = Bytes(text)
        var index = 0
        while index + 2 < bytes.count {
            switch (bytes[index], bytes[index + 1], bytes[index + 2]) {
            // Half of a surrogate pair: `\uD83D` becomes `\u083D`.
            case (0x5C, 0x75, 0x44), (0x5C, 0x75, 0x64): bytes[index + 2] = 0x30
            // Delete, U+0080 to U+009F, U+2028 and U+2029, U+FFFE and U+FFFF.
            case (0x7F, _, _): bytes[index] = 0x7E
            case (0xC2, 0x80...0x9F, _): bytes[index + 1] = 0xA0
            case (0xE2, 0x80, 0xA8...0xA9): bytes[index + 2] = 0xA6
            case (0xEF, 0xBF, 0xBE...0xBF): bytes[index + 2] = 0xBD
            default: break
            }
            // What is escaped begins no escape.
            index += bytes[index] == 0x5C ? 2 : 1
        }
        return bytes
    }

    private static func place(behind text: ArraySlice<UInt8>, from start: Place) -> Place {
        var place = start
        for byte in text {
            if byte == UInt8(ascii: "\n") {
                place = Place(line: place.line + 1, column: 1)
            } else if byte & 0xC0 != 0x80 {
                // Other bytes go on with a character.
                place.column += 1
            }
        }
        return place
    }

    /// As in YAML, a number without a fraction is a whole one, however it is written.
    private static func withWholeNumbers(_ value: JSON) -> JSON {
        switch value {
        case .number(let number) where abs(number) < 1e15:
            return Int64(exactly: number).map(JSON.integer) ?? value
        case .array(let items): return .array(items.map(withWholeNumbers))
        case .object(let object):
            let members = object.members.map {
                JSONObject.Member($0.name, withWholeNumbers($0.value))
            }
            return .object(JSONObject(uniqueMembers: members))
        default: return value
        }
    }
}

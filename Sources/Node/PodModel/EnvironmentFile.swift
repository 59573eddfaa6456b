internal import Objects
internal import ResourceModel

/// The file of a `fileKeyRef`: comments and entries such as `NAME='value'`, whose value may span lines and has no escapes.
package enum EnvironmentFile {
    package static let bytesMax: Int = 1 << 20

    /// Nil for an optional one that is missing.
    static func value(of reference: JSON, _ surroundings: PodSurroundings)
        throws(ConfigurationFailure) -> String?
    {
        let reference = CoreV1.FileKeySelector(reference)
        let key: String = reference.key
        let path: String = reference.path
        let volume: String = reference.volumeName
        let file: String = "file \(GoText.quoted(path)) of volume \(GoText.quoted(volume))"
        let bytes: [UInt8]? = surroundings.readFile(volume, path)
        guard bytes?.count ?? 0 <= bytesMax else {
            throw ConfigurationFailure("\(file) exceeds 1 MiB")
        }
        var rest: ArraySlice<UInt8> = (bytes ?? [])[...]
        if rest.starts(with: "\u{FEFF}".utf8) { rest.removeFirst(3) }
        while !rest.isEmpty {
            let start: Int = rest.startIndex
            if endLine(&rest, needsSpace: false) { continue }
            guard let (name, value) = entry(&rest) else {
                let line: Int = 1 + (bytes ?? [])[..<start].count { $0 == 0x0A }
                throw ConfigurationFailure(
                    "line \(line) of \(file): expected NAME='value' in UTF-8")
            }
            if name.elementsEqual(key.utf8) { return value }
        }
        if reference.optional == true { return nil }
        throw ConfigurationFailure(
            bytes == nil ? "\(file) not found" : "key \(GoText.quoted(key)) not found in \(file)")
    }

    private static func isBlank(_ byte: UInt8) -> Bool { " \t\r".utf8.contains(byte) }

    /// Takes the rest of the line if that is blank or a comment.
    private static func endLine(_ rest: inout ArraySlice<UInt8>, needsSpace: Bool) -> Bool {
        let line: ArraySlice<UInt8> = rest.prefix { $0 != 0x0A }
        let text: ArraySlice<UInt8> = line.drop(while: isBlank)
        guard
            text.isEmpty
                || text.first == UInt8(ascii: "#") && (!needsSpace || text.count < line.count)
        else { return false }
        rest = rest.dropFirst(line.count + 1)
        return true
    }

    private static func entry(_ rest: inout ArraySlice<UInt8>) -> (
        name: ArraySlice<UInt8>, value: String
    )? {
        let name: ArraySlice<UInt8> = rest.drop(while: isBlank).prefix { !"=\n".utf8.contains($0) }
        rest = rest[name.endIndex...]
        guard name.last.map(isBlank) == false, rest.popFirst() == UInt8(ascii: "=") else {
            return nil
        }
        if endLine(&rest, needsSpace: true) { return (name, "") }
        guard rest.popFirst() == UInt8(ascii: "'"),
            let end = rest.firstIndex(of: UInt8(ascii: "'")), !rest[..<end].contains(0),
            let value = String(validating: rest[..<end], as: UTF8.self)
        else { return nil }
        rest = rest[(end + 1)...]
        return endLine(&rest, needsSpace: true) ? (name, value) : nil
    }
}

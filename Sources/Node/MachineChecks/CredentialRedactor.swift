internal import Primitives
package import ResourceModel

/// Takes credentials out of what goes into a bug report.
package struct CredentialRedactor: Sendable {
    private static let mark: Bytes = Bytes("[redacted]".utf8)
    /// Shorter values would match ordinary words.
    private static let valueBytesMin: Int = 6
    private static let secretWords: [String] = [
        "password", "passwd", "secret", "token", "credential", "authorization", "api_key",
        "api-key",
        "apikey", "access_key", "access-key",
    ]
    /// Fields that hold whatever users or their programs put there.
    private static let freeFields: Set<String> = [
        "annotations", "managedFields", "command", "args", "value", "httpHeaders",
        "volumeAttributes", "options", "data", "stringData", "binaryData",
    ]

    /// By their first bytes, the longest first.
    private var values: [ArraySlice<UInt8>: [Bytes]] = [:]

    package init() {}

    /// Removes this text wherever it appears, line by line.
    package mutating func hide(_ value: some Collection<UInt8>) {
        for line in Bytes(value).split(whereSeparator: { $0 == 0x0A || $0 == 0x0D })
        where line.count >= Self.valueBytesMin {
            let start: ArraySlice<UInt8> = line.prefix(Self.valueBytesMin)
            values[start] = (values[start, default: []] + [Bytes(line)]).sorted {
                $0.count > $1.count
            }
        }
    }

    /// Hides the values of a Secret, and those of any object's variables that are named as secrets.
    package mutating func hideValues(of object: JSON) {
        if object["kind"] == "Secret" {
            for member in object["data"].objectValue?.members ?? [] where member.name != "namespace"
            {
                hide(Base64.decode(member.value.stringValue ?? "") ?? [])
            }
        }
        if let value = object["value"].stringValue,
            Self.namesSecret(object["name"].stringValue ?? "")
        {
            hide(value.utf8)
        }
        for inner in object.arrayValue ?? object.objectValue?.members.map(\.value) ?? [] {
            hideValues(of: inner)
        }
    }

    package func scrubbed(_ object: JSON) -> JSON {
        if let text = object.stringValue { return .string(scrubbed(text: text)) }
        if let items = object.arrayValue { return .array(items.map(scrubbed)) }
        guard let members = object.objectValue?.members else { return object }
        var result: JSON = .emptyObject
        for member in members where !Self.freeFields.contains(member.name) {
            result[member.name] = scrubbed(member.value)
        }
        // A termination message is the container's own output.
        if result["exitCode"] != nil, result["reason"] != "StartError" { result["message"] = nil }
        return result
    }

    package func scrubbed(text: String) -> String {
        var output: Bytes = []
        var isInKey: Bool = false
        for line in withoutValues(Bytes(text.utf8)).split(
            separator: 0x0A, omittingEmptySubsequences: false)
        {
            if line.contains("PRIVATE KEY-----".utf8) {
                isInKey = !line.contains("-----END".utf8)
                output += Self.mark + [0x0A]
            } else if !isInKey {
                output += Self.withoutCredentials(line) + [0x0A]
            }
        }
        return String(decoding: output.dropLast(), as: UTF8.self)
    }

    private func withoutValues(_ bytes: Bytes) -> Bytes {
        guard !values.isEmpty else { return bytes }
        var output: Bytes = []
        var rest: ArraySlice<UInt8> = bytes[...]
        while let byte = rest.first {
            let found: Bytes? = values[rest.prefix(Self.valueBytesMin)]?.first {
                rest.starts(with: $0)
            }
            if found == nil { output.append(byte) } else { output += Self.mark }
            rest = rest.dropFirst(found?.count ?? 1)
        }
        return output
    }

    /// Removes what looks like one: parts of URLs, JWTs, join tokens, and the values of
    /// `password=X`, `--token X` and `Bearer X`.
    private static func withoutCredentials(_ line: ArraySlice<UInt8>) -> Bytes {
        func isSeparator(_ byte: UInt8) -> Bool { " \t\"'\\[]".utf8.contains(byte) }
        var output: Bytes = []
        var rest: ArraySlice<UInt8> = line
        var expectsSecret: Bool = false
        while !rest.isEmpty {
            let gap: ArraySlice<UInt8> = rest.prefix(while: isSeparator)
            let bytes: ArraySlice<UInt8> = rest[gap.endIndex...].prefix { !isSeparator($0) }
            rest = rest[bytes.endIndex...]
            output += gap
            let word: String = String(decoding: bytes, as: UTF8.self)
            let name: ArraySlice<UInt8> = bytes.prefix { $0 != UInt8(ascii: "=") }
            let isNamed: Bool = namesSecret(String(decoding: name, as: UTF8.self))
            if word == "Bearer" || word == "Basic" || word == "redacted" || bytes.isEmpty {
                output += bytes
                expectsSecret = word != "redacted"
            } else if expectsSecret || bytes.contains("eyJ".utf8) || bytes.contains("K1.".utf8) {
                output += mark
                expectsSecret = false
            } else if let scheme = bytes.firstRange(of: "://".utf8),
                !isNamed || name.endIndex > scheme.lowerBound
            {
                let url: String = "x" + String(decoding: bytes[scheme.lowerBound...], as: UTF8.self)
                output += bytes[..<scheme.lowerBound]
                output += RedactedURL(url).description.utf8.dropFirst()
            } else if isNamed, name.count + 1 < bytes.count {
                output += name + [UInt8(ascii: "=")] + mark
            } else {
                output += bytes
                expectsSecret =
                    isNamed && (word.hasPrefix("-") || word.hasSuffix("=") || word.hasSuffix(":"))
            }
        }
        return output
    }

    private static func namesSecret(_ name: String) -> Bool {
        let bytes: Bytes = Bytes(name.lowercased().utf8)
        return secretWords.contains { bytes.contains($0.utf8) }
    }
}

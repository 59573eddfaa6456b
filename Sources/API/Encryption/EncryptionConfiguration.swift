internal import Manifests
package import Primitives
internal import ResourceModel

package struct EncryptionError: Error, Equatable, CustomStringConvertible {
    package let description: String

    init(_ description: String) { self.description = description }
}

/// Kubernetes' `EncryptionConfiguration`, with the providers `aesgcm` and `identity`.
package struct EncryptionConfiguration: Sendable {
    enum Provider: Sendable {
        case identity
        case aesgcm(name: String, key: Bytes)

        var id: String? {
            guard case .aesgcm(let name, let key) = self else { return nil }
            var digest: Digest = Digest()
            digest.update(Bytes("keelson key id \(name):".utf8) + key)
            return String(digest.text.prefix(16))
        }
    }

    struct Rule: Sendable {
        /// Of the store's keys.
        var prefixes: [Bytes]
        /// The first writes; all read.
        var providers: [Provider]
    }

    private(set) var rules: [Rule] = []
    package let agreement = KeyAgreement()

    /// Encrypts nothing, and refuses to read what is encrypted.
    package init() {}

    package init(parsing text: Bytes) throws(EncryptionError) {
        let documents: [Manifest]
        do {
            documents = try Manifest.documents(in: text)
        } catch {
            // The parser's message may quote a key.
            throw EncryptionError("not valid YAML or JSON (line \(error.line))")
        }
        guard documents.count == 1, let file = documents.first?.value,
            file["kind"] == "EncryptionConfiguration",
            file["apiVersion"] == "apiserver.config.k8s.io/v1"
        else {
            throw EncryptionError(
                "expected one EncryptionConfiguration of apiserver.config.k8s.io/v1")
        }
        try Self.refuseUnknown(file, ["apiVersion", "kind", "resources"], at: "the file")
        for (index, entry) in try Self.list(file["resources"], at: "resources").enumerated() {
            let path: String = "resources[\(index)]"
            try Self.refuseUnknown(entry, ["resources", "providers"], at: path)
            var rule: Rule = Rule(prefixes: [], providers: [])
            for resource in try Self.list(entry["resources"], at: path + ".resources") {
                rule.prefixes.append(try Self.prefix(resource.stringValue ?? "", at: path))
            }
            for provider in try Self.list(entry["providers"], at: path + ".providers") {
                rule.providers += try Self.providers(provider, at: path + ".providers")
            }
            rules.append(rule)
        }
    }

    private static func prefix(_ resource: String, at path: String) throws(EncryptionError) -> Bytes
    {
        let name: Substring = resource.prefix { $0 != "." }
        let group: Substring = resource.dropFirst(name.count + 1)
        let isPlain: Bool = resource.utf8.allSatisfy {
            (0x61...0x7A).contains($0) || (0x30...0x39).contains($0) || "*.-".utf8.contains($0)
        }
        guard isPlain, !name.isEmpty, resource != "*", group != "*" || name == "*" else {
            throw EncryptionError(
                "\(path).resources: \(resource.debugDescription) is not RESOURCE, RESOURCE.GROUP,"
                    + " *.GROUP, *. or *.* in lower case")
        }
        guard group != "*" else { return Bytes("/registry/".utf8) }
        let start: String = "/registry/\(group.isEmpty ? "core" : group)/"
        return Bytes((name == "*" ? start : start + name + "/").utf8)
    }

    private static func providers(_ entry: JSON, at path: String) throws(EncryptionError)
        -> [Provider]
    {
        let names: [String] = entry.objectValue?.members.map(\.name) ?? []
        if names == ["identity"] { return [.identity] }
        guard names == ["aesgcm"] else {
            throw EncryptionError(
                "\(path): unsupported provider \(names.joined(separator: ", ").debugDescription);"
                    + " expected aesgcm or identity")
        }
        try refuseUnknown(entry["aesgcm"], ["keys"], at: path + ".aesgcm")
        var keys: [Provider] = []
        for key in try list(entry["aesgcm"]["keys"], at: path + ".aesgcm.keys") {
            try refuseUnknown(key, ["name", "secret"], at: path + ".aesgcm.keys")
            guard let name = key["name"].stringValue, !name.isEmpty, !name.contains(":") else {
                throw EncryptionError("\(path): each key needs a name, without a colon")
            }
            guard let secret = key["secret"].stringValue.flatMap(Base64.decode),
                AESGCM.keySizes.contains(secret.count)
            else {
                throw EncryptionError(
                    "\(path): the secret of key \(name.debugDescription) must be 16, 24 or 32"
                        + " bytes in base64")
            }
            keys.append(.aesgcm(name: name, key: secret))
        }
        return keys
    }

    private static func list(_ value: JSON?, at path: String) throws(EncryptionError) -> [JSON] {
        guard let items = value.arrayValue, !items.isEmpty else {
            throw EncryptionError("\(path): expected a list with at least one item")
        }
        return items
    }

    private static func refuseUnknown(
        _ value: JSON?, _ known: Set<String>, at path: String
    ) throws(EncryptionError) {
        for member in value.objectValue?.members ?? [] where !known.contains(member.name) {
            throw EncryptionError("\(path): unknown field \(member.name.debugDescription)")
        }
    }
}

internal import Primitives
package import ResourceModel

/// Rewrites the places in which an object names its own namespace, for a copy in another
/// (docs/guides/BACKUPS.md lists them).
package struct NamespaceReferences {
    /// Lists of namespaces, and the label by which a selector names one.
    private static let otherFields: Set<String> = ["matchNames", "kubernetes.io/metadata.name"]

    package let source: String
    package let target: String
    /// The objects that are copied. They keep their names, even one that looks like a DNS name.
    package var names: Set<String> = []
    /// The Services among them.
    package var services: Set<String> = []

    package init(
        source: String, target: String, names: Set<String> = [], services: Set<String> = []
    ) {
        (self.source, self.target, self.names, self.services) = (source, target, names, services)
    }

    /// - Parameter field: the name of the member that has the value.
    package func rewritten(_ value: JSON, field: String = "") -> JSON {
        switch value {
        case .string(let text):
            return .string(rewritten(text: text, field: field))
        case .array(let items):
            return .array(items.map { rewritten($0, field: field) })
        case .object(let object):
            // An environment variable, or a requirement of a selector.
            let label: String = (value["name"] ?? value["key"]).stringValue ?? ""
            return .object(
                JSONObject(
                    uniqueMembers: object.members.map {
                        let isValue: Bool = ["value", "values"].contains($0.name)
                        return JSONObject.Member(
                            $0.name, rewritten($0.value, field: isValue ? label : $0.name))
                    }))
        default: return value
        }
    }

    package func rewritten(text: String, field: String) -> String {
        if text == source {
            let name: String = field.lowercased()
            let isNamespace: Bool =
                name.hasSuffix("namespace") || name.hasSuffix("namespaces")
                || Self.otherFields.contains(field)
            return isNamespace ? target : text
        }
        guard !names.contains(text) else { return text }
        if field == "kubectl.kubernetes.io/last-applied-configuration",
            let applied = try? JSON(parsing: Bytes(text.utf8))
        {
            return rewritten(applied).encodedText + "\n"
        }
        let (bytes, name): (Bytes, Bytes) = (Bytes(text.utf8), Bytes(source.utf8))
        var (result, start): (Bytes, Int) = ([], 0)
        for range in bytes.ranges(of: name)
        where isReference(before: bytes[..<range.lowerBound], after: bytes[range.upperBound...]) {
            result += bytes[start..<range.lowerBound] + target.utf8
            start = range.upperBound
        }
        return start == 0 ? text : String(decoding: result + bytes[start...], as: UTF8.self)
    }

    /// Whether the namespace's name between these is part of a DNS name of its Services, or of the
    /// name of its service accounts.
    private func isReference(before: ArraySlice<UInt8>, after: ArraySlice<UInt8>) -> Bool {
        func continuesName(_ byte: UInt8?) -> Bool {
            byte.map("abcdefghijklmnopqrstuvwxyz0123456789-".utf8.contains) ?? false
        }
        let dot: UInt8 = UInt8(ascii: ".")
        guard !continuesName(before.last), !continuesName(after.first) else { return false }
        if ["system:serviceaccount:", "system:serviceaccounts:"].contains(where: {
            before.suffix($0.utf8.count).elementsEqual($0.utf8)
        }) {
            return true
        }
        let label: Bytes =
            before.last == dot ? before.dropLast().reversed().prefix { continuesName($0) } : []
        let service: String = String(decoding: label.reversed(), as: UTF8.self)
        // All namespaces reach the API by this name.
        guard (service, source) != ("kubernetes", "default") else { return false }
        guard after.first == dot else { return services.contains(service) }
        return after.starts(with: ".svc".utf8) && !continuesName(after.dropFirst(4).first)
    }
}

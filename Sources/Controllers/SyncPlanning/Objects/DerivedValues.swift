package import Primitives

/// Tells the generated values that depend on a chart's values from those that are only random. A salted hash of a
/// password and a certificate differ in each render too, but have to follow the password and the names.
package struct DerivedValues: Sendable {
    private static let hashBytes: Int = 60

    let isHash: @Sendable (_ hash: Bytes, _ password: Bytes) -> Bool
    /// Nil if the text does not begin with a certificate.
    let certificateNames: @Sendable (_ pem: Bytes) -> [String]?

    package init(
        isHash: @escaping @Sendable (_ hash: Bytes, _ password: Bytes) -> Bool,
        certificateNames: @escaping @Sendable (_ pem: Bytes) -> [String]?
    ) {
        self.isHash = isHash
        self.certificateNames = certificateNames
    }

    /// The bcrypt hashes in a text, as Helm's `htpasswd` and `bcrypt` write them.
    static func hashes(in text: ArraySlice<UInt8>) -> [Bytes] {
        text.indices.filter { start in
            text.endIndex - start >= hashBytes && text[start...].starts(with: "$2".utf8)
                && text[start + 3] == UInt8(ascii: "$") && text[start + 6] == UInt8(ascii: "$")
        }.map { Bytes(text[$0..<$0 + hashBytes]) }
    }

    /// Those of a release's generated values for which Helm's new result is applied.
    /// - Parameter values: each as it was rendered, with what the cluster has in its place.
    func renewed(among values: [GeneratedText.Line: GeneratedText.Line?]) -> Set<GeneratedText.Line>
    {
        let blocks: [GeneratedText.Line] = values.keys.filter {
            ManifestText.contains("-----BEGIN", in: $0)
        }
        let passwords: [Bytes] = values.keys.filter {
            $0.count <= 72 && Self.hashes(in: $0).isEmpty
        }
        .map { Bytes($0) }
        // The hash of a generated password stays, because that password does.
        let hashes: [GeneratedText.Line] = values.keys.filter { value in
            Self.hashes(in: value).contains { hash in !passwords.contains { isHash(hash, $0) } }
        }
        let hasNewNames: Bool = blocks.contains { block in
            guard case let live?? = values[block], let names = certificateNames(Bytes(block)),
                let present = certificateNames(Bytes(live))
            else { return false }
            return !Set(names).isSubset(of: present)
        }
        // A certificate, its key and its CA only work together.
        return Set(hashes + (hasNewNames ? blocks : []))
    }
}

package import ModelKinds
package import PodModel
package import Primitives
internal import ResourceModel

/// Where a model's file is, read from its address.
package enum ModelPlace: Sendable, Equatable {
    /// A file of this machine.
    case file(path: String)
    /// What a web server has.
    case web(address: String)
    /// In the address itself.
    case inline(Bytes)
    /// A repository of the Hugging Face hub, as `OWNER/NAME`.
    case hub(repository: String, revision: String)
    /// An S3 object or prefix.
    case bucket(String, key: String)
    /// A path within the volume of the pod's claim.
    case claim(path: String)
    /// An object or prefix of Google Cloud Storage.
    case googleBucket(String, key: String)
    case image(ImageReference)
    case registry(RegistryURI)
    /// What the servers keep for a Model of the pod's namespace.
    case upload(model: String)

    /// Reads what a volume asks for.
    /// - Throws: `.invalid` if it is no address of these kinds, or the hash is none.
    package init(_ volume: ModelVolume) throws(ModelFailure) {
        let isHexadecimal = volume.sha256.utf8.allSatisfy {
            (0x30...0x39).contains($0) || (0x61...0x66).contains($0)
        }
        guard volume.sha256.isEmpty || volume.sha256.utf8.count == 64 && isHexadecimal else {
            throw .invalid("sha256 must be 64 lowercase hexadecimal digits")
        }
        let uri = volume.uri
        let scheme = uri.prefix { $0 != ":" }
        let rest = uri.dropFirst(scheme.count + 1)
        switch scheme {
        case "data": self = .inline(try Self.inline(rest))
        case "file": self = .file(path: try Self.path(rest, shown: volume.shortURI))
        case "http", "https":
            guard rest.hasPrefix("//"), rest.utf8.count > 2 else {
                throw .invalid("\(GoText.quoted(volume.shortURI)) names no host")
            }
            self = .web(address: uri)
        case "oci": self = .image(try ImageReference.ofModel(String(rest.trimmingPrefix("//"))))
        case "models", "runs":
            guard let parsed = RegistryURI(uri) else { throw .invalid("it must be \(RegistryURI.forms)") }
            self = .registry(parsed)
        case ModelUpload.scheme:
            guard let name = ModelUpload.modelName(in: uri), NameRule.dns1123Subdomain.allows(name),
                !volume.sha256.isEmpty
            else { throw .invalid("it must be upload://MODEL/FILE, with a sha256") }
            self = .upload(model: name)
        case "gs", "hf", "s3", "pvc":
            guard RedactedURL(uri).userInfo == nil else {
                throw .invalid("a \(scheme):// URI cannot hold credentials: name a Secret in secretName")
            }
            let place = BytePath(rest.dropFirst(2))
            let parts: [String] =
                scheme == "hf"
                ? place.text.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
                    .map(String.init)
                : [place.head, place.tail ?? ""]
            guard rest.hasPrefix("//"), !parts[0].isEmpty else {
                throw .invalid("\(GoText.quoted(volume.shortURI)) names no repository, bucket or claim")
            }
            let tail: String = parts.dropFirst().first ?? ""
            switch scheme {
            case "hf":
                self = .hub(
                    repository: try ModelFiles.relativePath(parts[0]), revision: tail.isEmpty ? "main" : tail)
            case "s3": self = .bucket(parts[0], key: tail)
            case "gs": self = .googleBucket(parts[0], key: tail)
            default: self = .claim(path: try ModelFiles.relativePath(tail))
            }
        default:
            throw .invalid(
                "\(GoText.quoted(volume.shortURI)) has none of the schemes "
                    + ModelVolume.schemes.joined(separator: ", "))
        }
    }

    /// The name of a model that is one file.
    package static func fileName(of uri: String) -> String {
        let isEscaped: Bool = uri.hasPrefix("http") || uri.hasPrefix("file:")
        var name: String = BytePath(uri.prefix { !isEscaped || ($0 != "?" && $0 != "#") }).name
        if isEscaped, let bytes = try? decoded(name[...]) { name = String(decoding: bytes, as: UTF8.self) }
        let isUsable: Bool = BytePath(name).isFileName && name.utf8.count <= 255 && !name.contains("@")
        return isUsable && !uri.hasPrefix("data:") ? name : ModelVolume.fileName
    }

    /// RFC 8089: an absolute path of this machine.
    private static func path(_ rest: Substring, shown: String) throws(ModelFailure) -> String {
        guard rest.hasPrefix("//") else { throw .invalid("\(shown) has no //") }
        let place = rest.dropFirst(2)
        let host = BytePath(place).head
        guard host.isEmpty || host == "localhost" else {
            throw .invalid("\(shown) is on another machine: a path begins with file:///")
        }
        let bytes = try decoded(Substring(place.utf8.dropFirst(host.utf8.count)))
        guard !bytes.contains(0), bytes.count > 1 else {
            throw .invalid("\(shown) has no path")
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    /// RFC 2397: a type, perhaps `;base64`, a comma, and the content.
    private static func inline(_ rest: Substring) throws(ModelFailure) -> Bytes {
        guard let comma = rest.firstIndex(of: ",") else { throw .invalid("data: has no comma") }
        let bytes = try decoded(rest[rest.index(after: comma)...])
        guard rest[..<comma].hasSuffix(";base64") else { return bytes }
        guard let content = Base64.decode(String(decoding: bytes, as: UTF8.self)) else {
            throw .invalid("data: does not hold base64")
        }
        return content
    }

    /// RFC 3986 §2.1: `%` and two hexadecimal digits stand for a byte.
    private static func decoded(_ text: Substring) throws(ModelFailure) -> Bytes {
        var bytes = Bytes()
        var rest = text.utf8[...]
        while let byte = rest.popFirst() {
            guard byte == UInt8(ascii: "%") else {
                bytes.append(byte)
                continue
            }
            let digits = String(decoding: rest.prefix(2), as: UTF8.self)
            guard digits.utf8.count == 2, !digits.hasPrefix("+"), !digits.hasPrefix("-"),
                let value = UInt8(digits, radix: 16)
            else { throw .invalid("\(GoText.quoted(String(text))) has a % without two digits") }
            rest = rest.dropFirst(2)
            bytes.append(value)
        }
        return bytes
    }
}

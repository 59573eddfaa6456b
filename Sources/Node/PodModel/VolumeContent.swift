internal import Objects
package import Primitives
package import ResourceModel

/// A file of a volume.
package struct VolumeFile: Sendable, Equatable {
    /// Relative to the volume, without `..`.
    package var path: String
    /// What is in it.
    package var bytes: Bytes
    /// The permission bits.
    package var mode: UInt32
    /// Its owner and group; nil for those of the node.
    package var user: UInt32?
    package var group: UInt32?

    /// A file.
    package init(path: String, bytes: Bytes, mode: UInt32 = 0o644) {
        self.path = path
        self.bytes = bytes
        self.mode = mode
    }
}

/// What volumes are made of, by the names of the objects that have it: entries of config maps and
/// secrets, the storage behind claims.
package struct VolumeSources: Sendable {
    /// The entries of config maps.
    package var configMaps: [String: [String: Bytes]] = [:]
    /// The entries of secrets, decoded.
    package var secrets: [String: [String: Bytes]] = [:]
    /// The storage that claims have on this node.
    package var claims: [String: VolumeContent] = [:]
    package var tokens: [TokenProjection: String] = [:]
    package var trustBundles: [JSON] = []
    /// By `PodCredential.id`.
    package var credentials: [String: PodCredential] = [:]

    /// No objects.
    package init() {}

    /// The entries of a config map.
    package static func entries(ofConfigMap object: JSON) -> [String: Bytes] {
        var entries = decoded(object["binaryData"])
        for member in object["data"].objectValue?.members ?? [] {
            entries[member.name] = member.value.stringValue.map { Bytes($0.utf8) }
        }
        return entries
    }

    /// The entries of a secret.
    package static func entries(ofSecret object: JSON) -> [String: Bytes] {
        decoded(object["data"])
    }

    private static func decoded(_ data: JSON?) -> [String: Bytes] {
        var entries: [String: Bytes] = [:]
        for member in data.objectValue?.members ?? [] {
            // The API admits nothing but base64.
            entries[member.name] = member.value.stringValue.flatMap { Base64.decode($0) }
        }
        return entries
    }
}

/// What a volume of a pod holds.
package enum VolumeContent: Sendable, Equatable {
    /// A folder that is empty at first and goes with the pod.
    case empty
    /// The same in a tmpfs, of the kernel's default size if none is given.
    case memory(sizeBytes: Int64?)
    /// A path of the machine that must be, or become, what `type` says.
    case host(path: String, type: String)
    /// A folder that is empty at first and outlives the pod.
    case kept(path: String)
    /// Files that are kept as they are in the API.
    case files([VolumeFile])

    /// What a volume of a pod is to hold.
    /// - Throws: the words of kubelet for what is missing or not offered.
    package init(
        _ volume: JSON, of pod: JSON, _ sources: VolumeSources, _ surroundings: PodSurroundings
    ) throws(ConfigurationFailure) {
        let name = volume["name"].stringValue ?? ""
        if let empty = volume["emptyDir"] {
            switch empty["medium"].stringValue ?? "" {
            case "": self = .empty
            case "Memory": self = .memory(sizeBytes: Self.sizeLimit(of: volume))
            case let medium:
                throw ConfigurationFailure("emptyDir medium \(GoText.quoted(medium)) is not supported")
            }
        } else if let projected = volume["projected"] {
            self = .files(try Self.files(projected, of: pod, sources, surroundings))
        } else if let host = volume["hostPath"] {
            self = .host(
                path: host["path"].stringValue ?? "", type: host["type"].stringValue ?? "")
        } else if let map = volume["configMap"] {
            let entries = sources.configMaps[map["name"].stringValue ?? ""]
            self = .files(
                try Self.files(map, entries, "configmap", map["name"].stringValue ?? "", "config"))
        } else if let secret = volume["secret"] {
            let entries = sources.secrets[secret["secretName"].stringValue ?? ""]
            let object = secret["secretName"].stringValue ?? ""
            self = .files(try Self.files(secret, entries, "secret", object, "secret"))
        } else if let downward = volume["downwardAPI"] {
            self = .files(try Self.files(downward, of: pod, surroundings))
        } else if let name = PodReferences.claim(of: volume, in: pod) {
            guard let content = sources.claims[name] else {
                throw ConfigurationFailure(
                    "persistentvolumeclaim \(GoText.quoted(name)) has no volume on this node")
            }
            self = content
        } else {
            throw ConfigurationFailure(
                "volume \(GoText.quoted(name)) has an unsupported volume type")
        }
    }

    /// The `sizeLimit` of an emptyDir volume.
    package static func sizeLimit(of volume: JSON) -> Int64? {
        // What was admitted is a quantity.
        let limit = volume["emptyDir"]["sizeLimit"].flatMap { try? Quantity($0) }?.roundedUp
        return limit == 0 ? nil : limit
    }

    /// The files of a projected volume; of two with one path the later counts.
    private static func files(
        _ projected: JSON, of pod: JSON, _ sources: VolumeSources, _ surroundings: PodSurroundings
    ) throws(ConfigurationFailure) -> [VolumeFile] {
        var all: FileList = FileList()
        let credentials = CredentialFiles(of: Pod(pod), defaultMode: mode(projected["defaultMode"]) ?? 0o644)
        for source in projected["sources"].arrayValue ?? [] {
            guard let member = source.objectValue?.members.first(where: { !$0.value.isNull })
            else { continue }
            var part = member.value
            part["defaultMode"] = projected["defaultMode"]
            let name = part["name"].stringValue ?? ""
            switch member.name {
            case "configMap":
                try all.append(files(part, sources.configMaps[name], "configmap", name, "config"))
            case "secret": try all.append(files(part, sources.secrets[name], "secret", name, "secret"))
            case "downwardAPI": try all.append(files(part, of: pod, surroundings))
            case "clusterTrustBundle":
                try all.append(credentials.file(at: path(part), TrustBundles.file(part, among: sources.trustBundles)))
            case "podCertificate":
                let source = CoreV1.PodCertificateProjection(member.value)
                guard let credential = sources.credentials[PodCredential.id(of: source)] else {
                    throw ConfigurationFailure("no pod certificate was issued")
                }
                for file in credential.files(for: source) {
                    try all.append(credentials.file(at: path(["path": .string(file.path)]), Bytes(file.text.utf8)))
                }
            case "serviceAccountToken":
                guard let token = sources.tokens[TokenProjection(part)] else {
                    throw ConfigurationFailure("no ServiceAccount token was issued")
                }
                try all.append(credentials.file(at: path(part), Bytes(token.utf8)))
            default:
                throw ConfigurationFailure("projected volume source \(member.name) is not supported")
            }
        }
        var seen: Set<String> = []
        return all.files.reversed().filter { seen.insert($0.path).inserted }.reversed()
    }

    private static func files(
        _ source: JSON, _ entries: [String: Bytes]?, _ resource: String, _ name: String,
        _ word: String
    ) throws(ConfigurationFailure) -> [VolumeFile] {
        let isOptional = source["optional"].boolValue == true
        guard let entries = entries ?? (isOptional ? [:] : nil) else {
            throw ConfigurationFailure("\(resource) \(GoText.quoted(name)) not found")
        }
        let mode = mode(source["defaultMode"]) ?? 0o644
        guard let items = source["items"].arrayValue, !items.isEmpty else {
            return entries.sorted { $0.key < $1.key }
                .map { VolumeFile(path: $0.key, bytes: $0.value, mode: mode) }
        }
        var list: FileList = FileList()
        for item in items {
            let key = item["key"].stringValue ?? ""
            if let bytes = entries[key] {
                try list.append(
                    VolumeFile(
                        path: try path(item), bytes: bytes, mode: Self.mode(item["mode"]) ?? mode))
            } else if !isOptional {
                throw ConfigurationFailure("references non-existent \(word) key: \(key)")
            }
        }
        return list.files
    }

    private static func files(
        _ source: JSON, of pod: JSON, _ surroundings: PodSurroundings
    ) throws(ConfigurationFailure) -> [VolumeFile] {
        let mode = mode(source["defaultMode"]) ?? 0o644
        var list: FileList = FileList()
        for item in source["items"].arrayValue ?? [] {
            var text = ""
            if let field = item["fieldRef"]["fieldPath"].stringValue {
                if let lines = map(field, pod) {
                    text = lines
                } else {
                    text = try DownwardField.value(at: field, of: pod, surroundings)
                }
            } else if let resource = item["resourceFieldRef"] {
                text = try DownwardField.resource(
                    resource, of: .emptyObject, in: pod, surroundings)
            }
            try list.append(
                VolumeFile(
                    path: try path(item), bytes: Bytes(text.utf8),
                    mode: Self.mode(item["mode"]) ?? mode))
        }
        return list.files
    }

    /// All labels or annotations, as `name="value"` lines; nil if the field is neither.
    private static func map(_ field: String, _ pod: JSON) -> String? {
        guard field == "metadata.labels" || field == "metadata.annotations" else { return nil }
        return (pod.value(at: field).objectValue?.members ?? []).sorted { $0.name < $1.name }
            .map { "\($0.name)=\(GoText.quoted($0.value.stringValue ?? ""))" }
            .joined(separator: "\n")
    }

    /// The path of an item, which must stay within the volume.
    private static func path(_ item: JSON) throws(ConfigurationFailure) -> String {
        let path = item["path"].stringValue ?? ""
        let bytes = BytePath(path)
        if !bytes.isLocal || bytes.segments.contains("") || bytes.starts(with: "..") {
            throw ConfigurationFailure("invalid path \(GoText.quoted(path))")
        }
        return path
    }

    private static func mode(_ value: JSON?) -> UInt32? {
        value.integerValue.map { UInt32(truncatingIfNeeded: $0) & 0o777 }
    }
}

/// As under the kubelet, tokens, keys and trust bundles are private if it is known who reads them:
/// the pod's `fsGroup`, or the one user that all its containers run as.
private struct CredentialFiles {
    private let user: UInt32?
    private let mode: UInt32

    init(of pod: Pod, defaultMode: UInt32) {
        let shared: CoreV1.PodSecurityContext? = pod.spec.securityContext
        let users: [UInt32?] = (pod.spec.initContainers + pod.spec.containers).map {
            ($0.securityContext?.runAsUser ?? shared?.runAsUser).flatMap { UInt32(exactly: $0) }
        }
        user = Set(users).count == 1 ? users[0] : nil
        mode = user != nil || shared?.fsGroup != nil ? 0o600 : defaultMode
    }

    func file(at path: String, _ bytes: Bytes) -> VolumeFile {
        var file = VolumeFile(path: path, bytes: bytes, mode: mode)
        file.user = user
        return file
    }
}

/// The files of one volume. Its items and sources may name the same large value again and again.
private struct FileList {
    private static let bytesMax: Int = 64 << 20
    /// What a file takes on a disk, at least.
    private static let blockBytes: Int = 4_096

    private(set) var files: [VolumeFile] = []
    private var byteCount: Int = 0

    mutating func append(_ file: VolumeFile) throws(ConfigurationFailure) {
        byteCount += max(file.bytes.count, Self.blockBytes)
        guard byteCount <= Self.bytesMax else {
            throw ConfigurationFailure("the files of a volume exceed 64 MiB; use fewer items or sources")
        }
        files.append(file)
    }

    mutating func append(_ more: [VolumeFile]) throws(ConfigurationFailure) {
        for file in more { try append(file) }
    }
}

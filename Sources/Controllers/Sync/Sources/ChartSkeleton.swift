internal import HostSystem
internal import Primitives
internal import ResourceModel
internal import SyncPlanning
internal import Transport

/// A copy of a chart without its templates, whose schemas refer to downloaded files in place of URLs.
struct ChartSkeleton {
    private static let schemaFile: String = "values.schema.json"
    private static let copied: Set<String> = [
        "Chart.yaml", "requirements.yaml", "values.yaml", schemaFile,
    ]

    private let sandbox: Sandbox
    private let hosts: AllowedHosts
    /// The local path of each URL.
    private var downloads: [String: String] = [:]
    private var unpackedBytes: Int = 0

    init(in sandbox: Sandbox, hosts: AllowedHosts) {
        self.sandbox = sandbox
        self.hosts = hosts
    }

    /// - Parameter path: that of an archive, or one that begins with `./` in the tree.
    /// - Returns: the absolute path of the copy.
    mutating func write(ofChartAt path: String) throws -> String {
        let root: String = sandbox.newPath("skeleton")
        guard path.hasPrefix("./") else {
            try unpack(HostFiles.read(path, bytesMax: SourceLimits.repositoryBytes), to: root)
            return root
        }
        let tree = FileTree(root: sandbox.tree)
        let depth: Int = BytePath(path).components.count { $0 != "." }
        for file in try tree.files(in: path, skipping: FileTree.isHidden) {
            try add(Array(BytePath(file).components.dropFirst(depth)), to: root) {
                try tree.read(file)
            }
        }
        return root
    }

    private mutating func add(_ names: [String], to root: String, content: () throws -> Bytes)
        throws
    {
        guard let name = names.last, !BytePath(names.joined(separator: "/")).hasDotDot else {
            return
        }
        let path: String = ([root] + names).joined(separator: "/")
        if name.hasSuffix(".tgz"), names.dropLast().last == "charts" {
            return try unpack(content(), to: path + ".d")
        }
        guard Self.copied.contains(name), !names.contains("templates") else { return }
        var bytes: Bytes = try content()
        // Helm reports a schema that does not parse.
        if name == Self.schemaFile, let schema = try? JSON(parsing: bytes) {
            bytes = try localized(schema, base: nil).encoded
        }
        try HostFiles.makeFolder(BytePath(path).directory)
        try HostFiles.write(bytes, at: path, mode: 0o600)
    }

    private mutating func unpack(_ archive: Bytes, to root: String) throws {
        guard
            let tar = try? GZIP.unpack(
                archive[...], bytesMax: max(0, SourceLimits.repositoryBytes - unpackedBytes))
        else { throw SyncFailure.invalid("a packaged chart is damaged or too large") }
        unpackedBytes += tar.count
        for (path, content) in ManifestText.files(inTar: tar) {
            try add(Array(BytePath(path).components.dropFirst()), to: root) { Bytes(content) }
        }
    }

    /// - Parameter base: the URL of a schema that was downloaded.
    private mutating func localized(_ json: JSON, base: String?) throws -> JSON {
        if let items = json.arrayValue {
            return .array(try items.map { try localized($0, base: base) })
        }
        guard let members = json.objectValue?.members else { return json }
        var result: JSON = .emptyObject
        for member in members {
            if member.name == "$ref", let text = member.value.stringValue,
                let reference = SchemaReference(text, base: base)
            {
                result[member.name] = .string(
                    "file://" + (try download(reference.url)) + reference.fragment)
            } else {
                result[member.name] = try localized(member.value, base: base)
            }
        }
        return result
    }

    private mutating func download(_ url: String) throws -> String {
        if let known = downloads[url] { return known }
        try hosts.check(url, namedIn: "a chart's " + Self.schemaFile)
        guard downloads.count < SourceLimits.downloads else {
            throw SyncFailure.invalid(
                "a chart's schema needs more than \(SourceLimits.downloads) downloads")
        }
        let path: String = sandbox.newPath("schema") + ".json"
        downloads[url] = path
        let bytes: Bytes = try DependencyFetcher.download(url)
        guard var schema = try? JSON(parsing: bytes) else {
            throw SyncFailure(.sourceUnavailable, "the schema \(RedactedURL(url)) is not JSON")
        }
        // An identifier would make the URL the base of its references again.
        for key in ["$id", "id"] where schema[key].stringValue != nil { schema[key] = nil }
        try HostFiles.write(localized(schema, base: url).encoded, at: path, mode: 0o600)
        return path
    }
}

internal import ArgumentParser
internal import ClusterAccess
internal import FoundationEssentials
internal import HostSystem
internal import Manifests
internal import Primitives
package import ResourceModel

/// The flags that name manifests.
package struct FileOptions: ParsableArguments {
    @Option(
        name: [.customShort("f", allowingJoined: true), .long],
        help: "Manifest file, directory, URL, or - for stdin; repeatable.",
        completion: .file())
    var filename: [String] = []
    @Flag(name: [.customShort("R"), .long], help: "Read directories recursively.")
    var recursive = false
    @Option(
        name: [.customShort("k", allowingJoined: true), .long],
        help: ArgumentHelp("Kustomization directory, which kubectl renders.", valueName: "dir"), completion: .directory)
    var kustomize: String?

    package var isEmpty: Bool { filename.isEmpty && kustomize == nil }

    package init() {}

    /// All objects of all files, in order.
    /// - Parameter definesKinds: whether objects may be of kinds that the files define, which the
    ///   server does not have yet.
    package func objects(_ session: Session, definesKinds: Bool = false) throws -> [ManifestObject] {
        var values: [(value: JSON, origin: ObjectOrigin)] = []
        if let directory = ClusterOptions.plain(kustomize) {
            guard filename.isEmpty, !recursive else { throw CommandFailure("-k cannot be combined with -f or -R") }
            values = try ManifestFiles.values(of: ObjectOrigin(name: directory, text: Kustomization.render(directory)))
        }
        for path in try ManifestFiles.paths(filename, isRecursive: recursive) {
            values += try ManifestFiles.values(in: path)
        }
        guard !values.isEmpty else { throw CommandFailure("no objects passed to \(ConnectionFlags.verb)") }
        if definesKinds {
            for (value, _) in values where value["kind"] == "CustomResourceDefinition" {
                session.directory.announce(value)
            }
        }
        return try values.map { try ManifestFiles.object($0.value, $0.origin, session) }
    }
}

/// An object of a file.
package struct ManifestObject {
    package var value: JSON
    package var place: ObjectPlace
    var origin: ObjectOrigin

    /// The file, as messages name it.
    package var source: String { origin.name }
    /// Where its document begins in the file.
    package var line: Int { origin.line }

    /// Whether it is a namespace, which others may be in.
    package var isNamespace: Bool { place.kind.groupKind == "Namespace" }
    /// Whether it defines a kind, which others may be of.
    package var isDefinition: Bool {
        place.kind.groupKind == "CustomResourceDefinition.apiextensions.k8s.io"
    }
}

/// Where an object comes from.
package struct ObjectOrigin {
    static let limits = {
        var limits = ManifestLimits()
        limits.bytesMax = 64 << 20
        return limits
    }()

    /// The file, as messages name it.
    var name: String
    /// All of the file.
    var text: Bytes
    /// Which of the file's documents it is in.
    var document = 0
    /// Where in the document, as in `items[2]`; empty for all of it.
    var path = ""
    /// Where the document begins.
    var line = 1

    /// `web.yaml:7:3: spec.replica`. The text is read once more: nobody asks unless something is
    /// wrong.
    func place(of field: String) -> String {
        // It has been read before.
        let documents = try? Manifest.documents(in: text, limits: Self.limits, keepsPlaces: true)
        let place = documents?[document].places?.place(of: path + "." + field)
        return "\(name):\(place?.line ?? line):\(place?.column ?? 1): \(field)"
    }
}

package enum ManifestFiles {
    private static let endings = [".json", ".yaml", ".yml"]

    /// The files that some paths stand for; of folders those with manifests, sorted.
    package static func paths(_ given: [String], isRecursive: Bool) throws -> [String] {
        var paths: [String] = []
        for given in given.flatMap({ $0.split(separator: ",").map(String.init) }) {
            let path = given.hasPrefix("=") ? String(given.dropFirst()) : given
            guard path != "-", !RemoteManifest.isAddress(path) else {
                paths.append(path)
                continue
            }
            guard let isFolder = isFolder(path) else {
                let matches: [String] = PathPattern.matches(path)
                guard !matches.isEmpty else {
                    throw CommandFailure("the path \"\(path)\" does not exist")
                }
                for match in matches {
                    paths += try Self.isFolder(match) == true ? files(in: match, isRecursive: isRecursive) : [match]
                }
                continue
            }
            guard isFolder else {
                paths.append(path)
                continue
            }
            let found = try files(in: path, isRecursive: isRecursive)
            guard !found.isEmpty else {
                throw CommandFailure(
                    "error reading [\(path)]: recognized file extensions are"
                        + " [.json .yaml .yml]")
            }
            paths += found
        }
        return paths
    }

    /// Links are followed; nil if there is nothing.
    package static func isFolder(_ path: String) -> Bool? {
        let target = URL(filePath: path).resolvingSymlinksInPath().path
        // What cannot be looked at is not there.
        guard let facts = try? FileManager.default.attributesOfItem(atPath: target) else {
            return nil
        }
        return facts[.type] as? FileAttributeType == .typeDirectory
    }

    private static func files(in folder: String, isRecursive: Bool) throws -> [String] {
        var files: [String] = []
        for name in try FileManager.default.contentsOfDirectory(atPath: folder).sorted() {
            let path = folder + (folder.hasSuffix("/") ? "" : "/") + name
            if isFolder(path) == true {
                // As kubectl, not through links: they may lead in circles.
                let type = try FileManager.default.attributesOfItem(atPath: path)[.type]
                guard isRecursive, type as? FileAttributeType == .typeDirectory else { continue }
                files += try self.files(in: path, isRecursive: true)
            } else if endings.contains(where: name.hasSuffix) {
                files.append(path)
            }
        }
        return files
    }

    /// What one file says, and where; lists are taken apart.
    package static func values(in path: String) throws -> [(value: JSON, origin: ObjectOrigin)] {
        let isRemote = RemoteManifest.isAddress(path)
        let text = try isRemote ? RemoteManifest.fetch(path) : Standard.read(path)
        return try values(of: ObjectOrigin(name: path == "-" ? "STDIN" : path, text: text))
    }

    static func values(of file: ObjectOrigin) throws -> [(value: JSON, origin: ObjectOrigin)] {
        var origin: ObjectOrigin = file
        let documents: [Manifest]
        do {
            documents = try Manifest.documents(in: origin.text, limits: ObjectOrigin.limits)
        } catch {
            throw CommandFailure(
                "error parsing \(origin.name): error converting YAML to JSON: \(error)")
        }
        var values: [(value: JSON, origin: ObjectOrigin)] = []
        for (index, document) in documents.enumerated() {
            origin.document = index
            origin.line = document.line
            for item in items(of: document.value) {
                origin.path = item.path
                values.append((item.value, origin))
            }
        }
        return values
    }

    private static func items(
        of value: JSON, at path: String = ""
    ) -> [(value: JSON, path: String)] {
        let isList = value["kind"].stringValue?.hasSuffix("List") == true
        guard isList, let items = value["items"].arrayValue else { return [(value, path)] }
        return items.enumerated().flatMap { self.items(of: $1, at: "\(path).items[\($0)]") }
    }

    /// What a file says, as an object of a kind that there is.
    package static func object(
        _ value: JSON, _ origin: ObjectOrigin, _ session: Session
    ) throws -> ManifestObject {
        let identity = try ManifestIdentity(of: value, origin)
        let (kindName, apiVersion) = (identity.kind, identity.apiVersion)
        let (name, given) = (identity.name, identity.namespace)
        guard let kind = try session.directory.kind(apiVersion: apiVersion, kind: kindName) else {
            let words = CommandFailure(
                "resource mapping not found for name: \(GoText.quoted(name)) namespace: "
                    + "\(GoText.quoted(given)) from \(GoText.quoted(origin.name)): no matches for"
                    + " kind \(GoText.quoted(kindName)) in version \(GoText.quoted(apiVersion))"
                    + "\nensure CRDs are installed first")
            let line = try unknownKind(kindName, apiVersion, origin, session)
            throw LocatedFailure(cause: words, lines: [line])
        }
        if kind.isNamespaced, session.namespaceIsGiven, !given.isEmpty, given != session.namespace {
            let words = CommandFailure(
                "the namespace from the provided object \(GoText.quoted(given)) does not match the"
                    + " namespace \(GoText.quoted(session.namespace)). You must pass "
                    + "'--namespace=\(given)' to perform this operation.")
            let line = origin.place(of: "metadata.namespace") + ": differs from --namespace"
            throw LocatedFailure(cause: words, lines: [line])
        }
        var value = value
        let namespace = given.isEmpty ? session.namespace : given
        if kind.isNamespaced {
            try ObjectPlace.check(namespace, as: "namespace")
            value["metadata", default: .emptyObject]["namespace"] = .string(namespace)
        }
        return ManifestObject(
            value: value, place: ObjectPlace(kind, namespace: namespace, name: name),
            origin: origin)
    }

    /// Where a kind stands that the server does not have, and which may have been meant.
    private static func unknownKind(
        _ kind: String, _ apiVersion: String, _ origin: ObjectOrigin, _ session: Session
    ) throws -> String {
        let known = try session.directory.all().filter { !$0.resource.contains("/") }
        if let other = known.first(where: { $0.kind == kind }) {
            return origin.place(of: "apiVersion")
                + ": it has no \(kind) (did you mean \"\(other.apiVersion)\"?)"
        }
        let names = known.filter { $0.apiVersion == apiVersion }.map(\.kind)
        let meant = Suggestion.nearest(to: kind, among: names)
        return origin.place(of: "kind") + ": unknown kind"
            + (meant.map { " (did you mean \"\($0)\"?)" } ?? "")
    }
}

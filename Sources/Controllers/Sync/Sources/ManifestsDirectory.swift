package import APIClient
internal import Glibc
internal import HostSystem
package import Logging
internal import Objects
internal import Primitives
package import ResourceModel
internal import SyncPlanning

/// A server's `--manifests` directory. Each server copies its files into the cluster, so the leading
/// controller needs no directory of its own, and can see whether the servers' directories differ.
package struct ManifestsDirectory: Sendable {
    private static let setName: String = "manifests"
    private static let label: String = "keelson.dev/manifests-directory"
    /// The label's value on a copy that came from a backup, and that no directory has replaced yet.
    private static let restored: String = "restored"
    private static let records: String =
        "/api/v1/namespaces/\(ManifestSet.systemNamespace)/configmaps"

    private let client: ObjectClient
    private let server: String
    private let log: Logger

    private var recordName: String { "keelson-manifests-" + server }

    package init(_ transport: any APITransport, server: String, log: Logger) {
        client = ObjectClient(transport, manager: Inventory.manager)
        self.server = server
        self.log = log
    }

    /// Marks a server's record in a restored store; nil for any other ConfigMap.
    package static func markedAsRestored(_ json: JSON) -> JSON? {
        var record = Resource(json)
        guard record.metadata.labels[label] != nil else { return nil }
        record.metadata.labels[label] = restored
        return record.json
    }

    /// Publishes each state of the directory that has lasted for a second, unless a file is open for
    /// writing. Without a path, withdraws what an earlier start has published.
    package func publish(_ path: String?) async {
        var seen: String?
        var published: String?
        var held: String?
        repeat {
            let state: String =
                if let path { await runBlocking { Self.signature(of: path) } } else { "" }
            defer { seen = state }
            guard state == seen, state != published else { continue }
            do {
                let copies: [CoreV1.ConfigMap] = try await client.list(
                    target: "\(Self.records)?labelSelector="
                        + ObjectClient.escaped("\(Self.label)=\(Self.restored)")
                ).objects.map { CoreV1.ConfigMap($0) }
                if let copy = copies.first(where: { $0.name == recordName }) ?? copies.first {
                    guard let path else { return }
                    guard held != state else { continue }
                    guard try await takeOver(copy, in: path) else {
                        held = state
                        continue
                    }
                }
                if let path, !state.isEmpty {
                    try await upload(path, replacing: copies)
                } else {
                    try await withdraw()
                }
                published = state
                if path == nil { return }
            } catch {
                log.log(
                    level: path == nil ? .debug : .warning,
                    "failed to publish the manifests directory",
                    metadata: ["reason": "\(error.text)"])
            }
        } while (try? await Task.sleep(for: .seconds(1))) != nil
    }

    /// The directory of a new machine is not an edit. An empty one gets the backup's files, and one that
    /// lacks some of them waits for a person.
    /// - Returns: whether the directory may be published as it is.
    private func takeOver(_ copy: CoreV1.ConfigMap, in path: String) async throws -> Bool {
        let archive: Bytes =
            try await BlobStore(client: client, owner: Resource(copy.json)).load(
                copy.data["digest"] ?? "") ?? []
        let files: [(name: String, bytes: Bytes)] =
            archive.isEmpty ? [] : try Self.files(in: archive)
        let present: Set<String> = try await runBlocking {
            Set(
                try FileTree(root: path, isTrusted: true).files(in: "", skipping: FileTree.isHidden)
            )
        }
        if present.isEmpty {
            try await runBlocking { try Self.write(files, to: path, syncs: true) }
            log.info(
                "restored the manifests directory",
                metadata: ["path": "\(path)", "files": "\(files.count)"])
            return false
        }
        let missing: [String] = files.map(\.name).filter { !present.contains($0) }
        guard files.isEmpty || !missing.isEmpty else { return true }
        let difference: String =
            files.isEmpty
            ? "may lack files that the restored cluster had"
            : "lacks \(missing.count) of the backup's files, such as \(missing[0]). Empty the directory to get them all back"
        let patch = CoreV1.ConfigMap.with {
            $0.data = [
                "hold":
                    "\(path) on \(server) \(difference). Nothing is deleted. To follow the directory as it is, run: keelson delete configmap -n kube-system -l \(Self.label)=\(Self.restored)"
            ]
        }
        _ = try await client.patch(
            .init(CoreV1.ConfigMap.groupVersionKind, namespace: copy.namespace, name: copy.name),
            patch.json)
        _ = try await triggerSets()
        return false
    }

    private static func files(in archive: Bytes) throws -> [(name: String, bytes: Bytes)] {
        try (JSON(parsing: archive).arrayValue ?? []).map { file in
            guard let name = file[0].stringValue, BytePath(name).isLocal,
                let bytes = file[1].stringValue.flatMap(Base64.decode)
            else {
                throw SyncFailure(
                    .sourceUnavailable, "the published directory is damaged: restart its server")
            }
            return (name, bytes)
        }
    }

    private static func write(
        _ files: [(name: String, bytes: Bytes)], to directory: String, syncs: Bool
    ) throws {
        for (name, bytes) in files {
            let path: String = directory + "/" + name
            try HostFiles.makeFolder(BytePath(path).directory)
            if syncs {
                try HostFiles.replaceDurably(path, with: bytes)
            } else {
                try HostFiles.write(bytes, at: path, mode: 0o600)
            }
        }
    }

    /// Copies a directory as a server would publish it.
    static func copy(_ path: String, to directory: String) throws {
        try write(files(in: archive(of: path)), to: directory, syncs: false)
    }

    /// Changes with any file; empty without files.
    private static func signature(of path: String) -> String {
        do {
            try HostFiles.makeFolder(path)
            let tree = FileTree(root: path, isTrusted: true)
            return try tree.files(in: "", skipping: FileTree.isHidden).map { name in
                let status: stat = HostFiles.status(path + "/" + name) ?? stat()
                return
                    "\(name) \(status.st_size) \(status.st_ctim.tv_sec) \(status.st_ctim.tv_nsec) \(tree.isBeingWritten(name))"
            }.joined(separator: "\n")
        } catch {
            return error.text
        }
    }

    /// A JSON list of `[path, contents in base64]`.
    private static func archive(of path: String) throws -> Bytes {
        let tree = FileTree(root: path, isTrusted: true)
        var size: Int = 0
        let files: [JSON] = try tree.files(in: "", skipping: FileTree.isHidden).map { name in
            guard !tree.isBeingWritten(name) else {
                throw SyncFailure.invalid(
                    "\(name) is open for writing. Nothing changes until it is closed")
            }
            let bytes: Bytes = try tree.read(name)
            size += bytes.count
            guard size <= SourceLimits.renderedBytes else {
                throw SyncFailure.invalid(
                    "it holds more than \(SourceLimits.renderedBytes >> 20) MiB")
            }
            return [.string(name), .string(Base64.encode(bytes))]
        }
        return JSON.array(files).encoded
    }

    private func upload(_ path: String, replacing copies: [CoreV1.ConfigMap]) async throws {
        var record = CoreV1.ConfigMap.with {
            $0.metadata.name = recordName
            $0.metadata.labels = [Self.label: "true"]
            $0.data = ["server": server, "path": path, "hold": ""]
        }
        var archive: Bytes = []
        do {
            archive = try await runBlocking { try Self.archive(of: path) }
        } catch {
            record.data["error"] = error.text
        }
        var hash = Digest()
        hash.update(archive)
        let digest = String(hash.text.suffix(40))
        record.data["digest"] = digest
        let store = BlobStore(
            client: client,
            owner: Resource(
                try await client.apply(record.json, at: "\(Self.records)/\(recordName)")))
        try await store.save(archive, as: digest)
        try await store.removeAll(except: [digest])
        for copy in copies where copy.name != recordName {
            _ = try await client.call(APIRequest("DELETE", "\(Self.records)/\(copy.name)"))
        }
        guard try await triggerSets() == 0 else { return }
        let set = ManifestSet.with {
            $0.metadata.name = Self.setName
            $0.spec.manifestsDirectory = true
        }
        _ = try await client.create(set.json, at: .init(ManifestSet.groupVersionKind))
    }

    private func withdraw() async throws {
        guard try await client.find("\(Self.records)/\(recordName)") != nil else { return }
        _ = try await client.call(APIRequest("DELETE", "\(Self.records)/\(recordName)"))
        _ = try await triggerSets()
    }

    private func triggerSets() async throws -> Int {
        let sets: [ManifestSet] = try await client.list(ManifestSet.groupVersionKind).objects.map {
            ManifestSet($0)
        }.filter(\.spec.manifestsDirectory)
        let patch = Resource.with {
            $0.metadata.annotations[ManifestSet.triggerAnnotation] = "\(HostClock.now())"
        }
        for set in sets {
            _ = try await client.patch(
                .init(ManifestSet.groupVersionKind, name: set.name), patch.json)
        }
        return sets.count
    }

    /// The files on which all servers agree that have any.
    struct Published: Sendable {
        let digest: String
        private let store: BlobStore

        init(_ client: ObjectClient) async throws {
            let found: [JSON] = try await client.list(
                target: "\(records)?labelSelector=\(ObjectClient.escaped(label))"
            ).objects
            let servers: [StringMap] = found.map { CoreV1.ConfigMap($0).data }
            guard let first = servers.first?["digest"] else {
                throw SyncFailure(
                    .sourceUnavailable,
                    "no server has files in a --manifests directory. Nothing is deleted. Start a server with --manifests DIR, or end the set with keelson sync remove"
                )
            }
            if let hold = servers.compactMap({ $0["hold"] }).first(where: { !$0.isEmpty }) {
                throw SyncFailure(.directoriesDiffer, hold)
            }
            if let broken = servers.first(where: { $0["error"] != nil }) {
                throw SyncFailure(
                    .sourceUnavailable,
                    "cannot read \(broken["path"] ?? "") on \(broken["server"] ?? ""): \(broken["error"] ?? "")"
                )
            }
            guard servers.allSatisfy({ $0["digest"] == first }) else {
                let list: String = servers.map {
                    "\($0["server"] ?? "") has \($0["digest"]?.prefix(8) ?? "")"
                }.joined(separator: ", ")
                throw SyncFailure(
                    .directoriesDiffer,
                    "the servers' manifests directories differ: \(list). Make them equal. "
                        + "For a server that is gone, run: keelson delete configmap keelson-manifests-SERVER -n kube-system"
                )
            }
            digest = first
            store = BlobStore(client: client, owner: Resource(found[0]))
        }

        func copy(to directory: String) async throws {
            guard let archive = try await store.load(digest) else {
                throw SyncFailure(
                    .sourceUnavailable, "the server has not finished publishing its directory")
            }
            try await runBlocking {
                try write(files(in: archive), to: directory, syncs: false)
            }
        }
    }
}

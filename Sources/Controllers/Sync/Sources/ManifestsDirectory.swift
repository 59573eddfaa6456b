package import APIClient
internal import Glibc
internal import HostSystem
package import Logging
internal import Objects
internal import Primitives
internal import ResourceModel
internal import SyncPlanning

/// A server's `--manifests` directory. Each server copies its files into the cluster, so the leading
/// controller needs no directory of its own, and can see whether the servers' directories differ.
package struct ManifestsDirectory: Sendable {
    private static let setName: String = "manifests"
    private static let label: String = "keelson.dev/manifests-directory"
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

    /// Publishes each state of the directory that has lasted for a second, so that a file is not
    /// read while it is being written. Without a path, withdraws what an earlier start has published.
    package func publish(_ path: String?) async {
        var seen: String?
        var published: String?
        repeat {
            let state: String =
                if let path { await runBlocking { Self.signature(of: path) } } else { "" }
            defer { seen = state }
            guard state == seen, state != published else { continue }
            do {
                if let path, !state.isEmpty { try await upload(path) } else { try await withdraw() }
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

    /// Changes with any file; empty without files.
    private static func signature(of path: String) -> String {
        do {
            try HostFiles.makeFolder(path)
            return try FileTree(root: path).files(in: "", skipping: FileTree.isHidden).map { name in
                let status: stat = HostFiles.status(path + "/" + name) ?? stat()
                return
                    "\(name) \(status.st_size) \(status.st_ctim.tv_sec) \(status.st_ctim.tv_nsec)"
            }.joined(separator: "\n")
        } catch {
            return error.text
        }
    }

    /// A JSON list of `[path, contents in base64]`.
    private static func archive(of path: String) throws -> Bytes {
        let tree = FileTree(root: path)
        var size: Int = 0
        let files: [JSON] = try tree.files(in: "", skipping: FileTree.isHidden).map { name in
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

    private func upload(_ path: String) async throws {
        var record = CoreV1.ConfigMap.with {
            $0.metadata.name = recordName
            $0.metadata.labels = [Self.label: "true"]
            $0.data = ["server": server, "path": path]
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
                for file in try JSON(parsing: archive).arrayValue ?? [] {
                    guard let name = file[0].stringValue, BytePath(name).isLocal,
                        let bytes = file[1].stringValue.flatMap(Base64.decode)
                    else {
                        throw SyncFailure(
                            .sourceUnavailable,
                            "the published directory is damaged: restart its server")
                    }
                    try HostFiles.makeFolder(BytePath(directory + "/" + name).directory)
                    try HostFiles.write(bytes, at: directory + "/" + name, mode: 0o600)
                }
            }
        }
    }
}

package import APIClient
package import Objects
package import Primitives
internal import ResourceModel
internal import SyncPlanning
internal import Transport

/// Keeps rendered commits and restore points, which may hold decrypted values, as Secrets in
/// kube-system. A blob is gzipped and cut into parts. The Secrets are deleted with their owner.
package struct BlobStore: Sendable {
    static let secrets: String = "/api/v1/namespaces/\(ManifestSet.systemNamespace)/secrets"
    private static let partBytes: Int = 512 << 10
    private static let ownerLabel: String = "keelson.dev/sync-owner"
    private static let blobLabel: String = "keelson.dev/sync-blob"

    private let client: ObjectClient
    private let owner: Resource

    package init(client: ObjectClient, owner: Resource) {
        self.client = client
        self.owner = owner
    }

    static func revision(_ number: Int) -> String { "revision-\(number)" }
    package static func restorePoint(_ number: Int) -> String { "restore-point-\(number)" }

    func save(_ bytes: Bytes, as blob: String) async throws {
        guard let packed = GZIP.packed(bytes) else {
            throw SyncFailure(.writeFailed, "cannot compress " + blob)
        }
        // A part that is not full is the last.
        for part in 0...packed.count / Self.partBytes {
            var secret = CoreV1.Secret.with {
                $0.metadata.name = name(blob, part)
                $0.metadata.labels = [Self.ownerLabel: owner.uid, Self.blobLabel: blob]
                $0.metadata.ownerReferences = [MetaV1.OwnerReference(owner.controllerReference)]
                $0.type = "keelson.dev/sync"
            }
            secret.data = [
                "part": Base64.encode(
                    packed.dropFirst(part * Self.partBytes).prefix(Self.partBytes))
            ]
            _ = try await client.apply(secret.json, at: "\(Self.secrets)/\(secret.name)")
        }
    }

    /// Nil if it is missing or damaged.
    package func load(_ blob: String) async throws -> Bytes? {
        var packed: Bytes = []
        while let secret = try await client.find(
            "\(Self.secrets)/\(name(blob, packed.count / Self.partBytes))")
        {
            let data: StringMap = CoreV1.Secret(secret).data
            let part: Bytes = data["part"].flatMap(Base64.decode) ?? []
            packed += part
            if part.count < Self.partBytes {
                return try? GZIP.unpack(packed[...], bytesMax: SourceLimits.repositoryBytes)
            }
        }
        return nil
    }

    /// The resource version at which it was saved; nil if it is missing.
    package func version(of blob: String) async throws -> String? {
        try await client.find("\(Self.secrets)/\(name(blob, 0))").map {
            Resource($0).metadata.resourceVersion
        }
    }

    func removeAll(except kept: [String]) async throws {
        let selector: String =
            "\(Self.ownerLabel)=\(owner.uid),\(Self.blobLabel) notin (\(kept.joined(separator: ",")))"
        _ = try await client.call(
            APIRequest("DELETE", "\(Self.secrets)?labelSelector=\(ObjectClient.escaped(selector))"))
    }

    private func name(_ blob: String, _ part: Int) -> String {
        "sync.\(owner.name).\(owner.uid.prefix(8)).\(blob).\(part)"
    }
}

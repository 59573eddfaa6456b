package import BackupArchive
package import ObjectStorage
internal import Objects
internal import Primitives
package import ResourceModel
package import StoreModel

/// The policy together with what its Secret holds.
package struct ResolvedBackupPolicy: Sendable, Equatable {
    package internal(set) var policy: BackupPolicy
    package var keys: BackupKeys
    /// The Secret's values by key; empty without one.
    package private(set) var secret: [String: String]

    /// - Parameter secret: the Secret that the policy names; nil if it does not exist.
    package init(_ policy: BackupPolicy, secret object: JSON?) throws(ArchiveError) {
        self.policy = policy
        let name: String = "Secret kube-system/\(policy.secretName ?? "")"
        guard policy.secretName == nil || object != nil else {
            throw .failed("the \(name) does not exist")
        }
        var values: [String: String] = [:]
        var keys: BackupKeys = BackupKeys()
        for member in CoreV1.Secret(object ?? .null).data.entries {
            let bytes: Bytes = Base64.decode(member.value) ?? []
            if member.key == BackupSecret.encryptionKey {
                keys = try BackupKeys(parsing: bytes, path: "\(member.key) in the \(name)")
            } else if BackupSecret.locationKeys.contains(member.key) {
                values[member.key] = String(decoding: bytes, as: UTF8.self)
            } else {
                // A misspelt encryptionKey would leave the backups readable.
                throw .failed(
                    "the \(name) has the unknown key \(GoText.quoted(member.key)): expected "
                        + ([BackupSecret.encryptionKey] + BackupSecret.locationKeys).joined(
                            separator: ", ")
                )
            }
        }
        self.keys = keys
        secret = values
    }

    /// Nil if the cluster has no policy. Reads what the local member has, which needs no quorum.
    /// - Parameter store: must decrypt what is encrypted at rest.
    package static func read(from store: any KeyValueClient) async throws -> ResolvedBackupPolicy? {
        guard let policy = try await BackupPolicy.read(from: store, isLocal: true) else {
            return nil
        }
        guard let name = policy.secretName else {
            return try ResolvedBackupPolicy(policy, secret: nil)
        }
        return try ResolvedBackupPolicy(
            policy, secret: try await store.document(BackupSecret.key(name), isLocal: true).value)
    }

    /// The same keys, for the location of a cluster that this one was restored from.
    package func reading(_ ancestor: ClusterLineage.Ancestor, _ store: any KeyValueClient)
        async throws -> ResolvedBackupPolicy
    {
        var result: ResolvedBackupPolicy = self
        var object: BackupV1alpha1.BackupPolicy = policy.object
        object.spec.location = ancestor.location
        result.policy = BackupPolicy(object.json)
        if let name = ancestor.secretName,
            let own = try await store.document(BackupSecret.key(name), isLocal: true).value
        {
            object.spec.secretName = name
            result.secret = try ResolvedBackupPolicy(BackupPolicy(object.json), secret: own).secret
        }
        return result
    }

    /// From the Secret; from this process's environment if that says nothing of S3.
    package func s3Configuration() throws(S3Error) -> S3Configuration {
        guard !secret.isEmpty else { return try S3Configuration.fromEnvironment() }
        var result: S3Configuration = try S3Configuration.resolve { secret[$0] }
        if result.credentials == nil { result.role = try S3Configuration.fromEnvironment().role }
        result.usesPathStyle = secret[BackupSecret.addressingStyle].map { !$0.hasPrefix("virtual") }
        result.identity.authorities = secret[BackupSecret.authorities].map { Bytes($0.utf8) }
        return result
    }
}

/// The layout of the policy's Secret.
package enum BackupSecret {
    package static let encryptionKey: String = "encryptionKey"
    package static let addressingStyle: String = "AWS_S3_ADDRESSING_STYLE"
    package static let authorities: String = "ca.crt"
    package static let s3Keys: [String] = [
        "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN", "AWS_ENDPOINT_URL",
        "AWS_REGION", addressingStyle, authorities,
    ]

    package static let locationKeys: [String] =
        s3Keys + RcloneLocation.settingNames.values.joined().sorted()

    package static func key(_ name: String) -> String {
        "/registry/core/secrets/kube-system/" + name
    }

    /// A Secret with this process's S3 settings; nil if the location needs none, or the policy has
    /// the same.
    package static func fromEnvironment(
        _ name: String, for location: String, unlessIn policy: ResolvedBackupPolicy?,
        nowSeconds: Int64
    ) throws -> JSON? {
        let values: [String: String] = try Self.values(for: location)
        guard !values.isEmpty, values != policy?.secret else { return nil }
        var secret: CoreV1.Secret = PolicySeed.object(name, nowSeconds)
        secret.metadata.namespace = "kube-system"
        secret.type = "Opaque"
        for (key, text) in values.sorted(by: <) {
            secret.data[key] = Base64.encode(text.utf8)
        }
        return secret.json
    }

    /// This process's settings for a location; empty if that needs none.
    package static func values(for location: String) throws -> [String: String] {
        guard isBucketLocation(location) else { return [:] }
        return try RcloneLocation(location)?.environmentSettings()
            ?? values(of: S3Configuration.fromEnvironment())
    }

    /// Empty for a configuration with neither credentials nor an endpoint.
    static func values(of s3: S3Configuration) -> [String: String] {
        guard s3.credentials != nil || s3.endpoint != nil else { return [:] }
        let all: [String?] = [
            s3.credentials?.accessKeyID, s3.credentials?.secretAccessKey,
            s3.credentials?.sessionToken, s3.endpoint, s3.region,
            s3.usesPathStyle.map { $0 ? "path" : "virtual" },
            s3.identity.authorities.map { String(decoding: $0, as: UTF8.self) },
        ]
        return Dictionary(uniqueKeysWithValues: zip(s3Keys, all)).compactMapValues(\.self)
    }
}

package import BackupArchive
internal import ClusterRecords
package import EtcdServer
internal import FoundationEssentials
internal import Kinds
internal import ObjectStorage
internal import Objects
internal import Primitives
package import ResourceModel
package import StoreModel

/// What a server's backup flags say, and how that enters the policy.
///
/// A flag is written to the policy when it is new to the cluster or has changed on this server, and
/// at no other start: a restart must not undo what `keelson apply` did. The store remembers the
/// flags of each server for that.
package struct PolicySeed: Sendable {
    package static let recordKey: String = RecordKey.backupFlags
    package static let defaultVolumeSize: String = "10Gi"
    /// Among the remembered flags, the digests of what goes into the Secret.
    private static let secretFields: [String] = ["key", "s3"]
    /// The one flag that sets an annotation.
    private static let encryptionField: String = "encryption"

    private let member: String
    /// By path in the policy's spec.
    private var fields: [String: JSON] = [:]
    /// `--default-backup-dir`, which only creates a policy.
    private let defaultLocation: String?
    private let keys: BackupKeys
    private var s3: [String: String] = [:]
    package var isNewCluster: Bool = false
    /// The keys of a recovery file. They are added to those that the restored cluster has.
    package var recoveredKeys: BackupKeys = BackupKeys()

    /// - Parameter given: the names of the flags that were given.
    package init(
        _ settings: BackupSettings, given: Set<String>, keys: BackupKeys, member: String
    ) throws {
        func duration(_ nanoseconds: Int64?) -> JSON? {
            nanoseconds.map { .string(PolicyDuration.text(milliseconds: $0 / 1_000_000)) }
        }
        try checkBackupScheme(settings.location)
        let location: String? =
            settings.location.isEmpty
            ? nil
            : isBucketLocation(settings.location)
                ? settings.location : URL(filePath: settings.location).path
        let flags: [(flag: String, path: String, value: JSON?)] = [
            ("dir", "location", location.map(JSON.string)),
            ("interval", "interval", duration(settings.intervalNanoseconds)),
            ("schedule", "schedule", settings.schedule.isEmpty ? nil : .string(settings.schedule)),
            ("continuous", "continuous", .bool(settings.isContinuous)),
            ("segment-interval", "segmentInterval", duration(settings.segmentNanoseconds)),
            ("compression", "compression", settings.compresses ? "zstd" : "none"),
            ("encryption", Self.encryptionField, settings.allowsPlainFiles ? "none" : "required"),
            ("keep", "retention.count", .integer(Int64(settings.count))),
            ("max-age", "retention.maxAge", duration(settings.ageNanosecondsMax)),
            ("keep-daily", "retention.daily", .integer(Int64(settings.daily))),
            ("keep-weekly", "retention.weekly", .integer(Int64(settings.weekly))),
            ("keep-monthly", "retention.monthly", .integer(Int64(settings.monthly))),
        ]
        for (flag, path, value) in flags where given.contains("backup-" + flag) {
            fields[path] = value
        }
        self.member = member
        self.keys = keys
        defaultLocation = fields["location"] == nil ? location : nil
        _ = try refreshCredentials()
    }

    var namesBucket: Bool {
        isBucketLocation(fields["location"].stringValue ?? defaultLocation ?? "")
    }

    /// Reads the environment's S3 settings again, whose files may have been rotated.
    /// - Returns: whether they have changed.
    package mutating func refreshCredentials() throws -> Bool {
        guard namesBucket else { return false }
        let before: [String: String] = s3
        s3 = try BackupSecret.values(for: fields["location"].stringValue ?? defaultLocation ?? "")
        return s3 != before
    }

    /// Needs a quorum.
    /// - Returns: the fields in which the policy overrides the flags.
    package func plant(in store: any KeyValueClient, nowSeconds: Int64) async throws -> [String] {
        try await addRecoveredKeys(to: store, nowSeconds: nowSeconds)
        guard !fields.isEmpty || defaultLocation != nil || !keys.isEmpty else { return [] }
        while true {
            var policy: StoredDocument = try await store.document(BackupPolicy.key)
            var secret: StoredDocument = try await store.document(
                BackupSecret.key(BackupPolicy.seededSecretName))
            var record: StoredDocument = try await store.document(Self.recordKey)
            let overridden: [String] = merge(
                into: &policy.value, &secret.value, &record.value, nowSeconds: nowSeconds)
            if try await store.save([policy, secret, record]) { return overridden }
        }
    }

    /// A cluster that went back to before a change of the key still has to read the later backups.
    private func addRecoveredKeys(to store: any KeyValueClient, nowSeconds: Int64) async throws {
        while !recoveredKeys.isEmpty {
            var policy: StoredDocument = try await store.document(BackupPolicy.key)
            guard var object = policy.value.map(BackupV1alpha1.BackupPolicy.init) else { return }
            let name: String = BackupPolicy(object.json).secretName ?? BackupPolicy.seededSecretName
            var stored: StoredDocument = try await store.document(BackupSecret.key(name))
            var secret = CoreV1.Secret(filled(stored.value, [], nowSeconds))
            // A key that cannot be parsed opens nothing, and is replaced.
            let restored: BackupKeys? = secret.data[BackupSecret.encryptionKey].flatMap(
                Base64.decode
            )
            .flatMap { try? BackupKeys(parsing: $0, path: name) }
            let merged: BackupKeys = (restored ?? BackupKeys()).adding(recoveredKeys)
            guard merged != restored else { return }
            if secret.data.isAbsent { secret.data = [:] }
            secret.metadata.name = name
            secret.data[BackupSecret.encryptionKey] = Base64.encode(merged.text.utf8)
            object.spec.secretName = name
            (policy.value, stored.value) = (object.json, secret.json)
            if try await store.save([policy, stored]) { return }
        }
    }

    /// Servers may each have a directory of their own, as long as the policy's came from flags too.
    package func location(under policy: BackupPolicy, record: JSON?) -> String {
        guard !policy.isRemote else { return policy.location }
        let named: JSON = .string(policy.location)
        if let own = fields["location"].stringValue, !isBucketLocation(own),
            Self.entries(record).contains(where: { $0["location"] == named })
        {
            return own
        }
        return (record["defaultLocation"] == named ? defaultLocation : nil) ?? policy.location
    }

    /// A server never loses its own snapshots to a continuous backup that is only the default.
    package func writers(under policy: BackupPolicy, record: JSON?) -> BackupWriters {
        guard !policy.isRemote else { return .leader }
        guard policy.settings.isContinuous,
            location(under: policy, record: record) != defaultLocation
        else { return .everyMember }
        // The volume server need not be the leader, and its snapshots are those that have the volumes.
        return record["isContinuousByDefault"] == true || policy.backsUpVolumes
            ? .leaderArchives : .leader
    }

    package func merge(
        into stored: inout JSON?, _ secret: inout JSON?, _ record: inout JSON?, nowSeconds: Int64
    ) -> [String] {
        guard stored != nil || fields["location"] != nil || defaultLocation != nil else {
            return []
        }
        var own: [String: JSON] = fields
        if !keys.isEmpty { own["key"] = Self.digest(keys.text) }
        if !s3.isEmpty { own["s3"] = Self.digest("\(s3.sorted { $0.key < $1.key })") }
        let before: JSON? = record["servers"][member]
        let news: [String] = own.keys.sorted().filter { path in
            guard stored != nil else { return true }
            if let before { return before[path] != own[path] }
            return !Self.entries(record).contains { $0[path] == own[path] }
        }
        var policy: BackupV1alpha1.BackupPolicy =
            stored.map(BackupV1alpha1.BackupPolicy.init) ?? Self.object("default", nowSeconds)
        let old = BackupV1alpha1.BackupPolicy(stored ?? .null)
        var notes: JSON = record ?? .emptyObject
        if stored == nil, let defaultLocation {
            policy.spec.location = defaultLocation
            notes["defaultLocation"] = .string(defaultLocation)
        }
        if stored == nil, isNewCluster || defaultLocation != nil, fields["continuous"] == nil {
            policy.spec.continuous = true
            policy.spec.retention.maxLocalArchiveSize = "1Gi"
            notes["isContinuousByDefault"] = true
        }
        if stored == nil, isNewCluster || defaultLocation != nil,
            !fields.keys.contains(where: { $0.hasPrefix("retention.") })
        {
            policy.spec.retention.daily = BackupSettings.defaultDays
        }
        if stored == nil, isNewCluster {
            policy.spec.volumes.maxLocalSize = Self.defaultVolumeSize
        }
        if news.contains(Self.encryptionField) {
            policy.metadata.annotations[BackupPolicy.encryptionAnnotation] =
                own[Self.encryptionField].stringValue
        }
        for path in news where !Self.secretFields.contains(path) && path != Self.encryptionField {
            policy.json.setValue(own[path], at: "spec." + path)
            if path == "interval" { policy.spec[optional: \.schedule] = nil }
            if path == "schedule" { policy.spec[optional: \.interval] = nil }
        }
        if stored == nil, !isNewCluster, BackupPolicy(policy.json).isRemote {
            policy.spec.volumes.enabled = false
        }
        let mayFill: Bool = [nil, BackupPolicy.seededSecretName].contains(
            BackupPolicy(policy.json).secretName)
        if mayFill, news.contains(where: Self.secretFields.contains) {
            secret = filled(secret, news, nowSeconds)
            policy.spec.secretName = BackupPolicy.seededSecretName
        }
        if policy.spec.json != old.spec.json {
            policy.metadata.generation = old.metadata.generation + 1
        }
        var entry: JSON = .emptyObject
        for path in own.keys.sorted() { entry[path] = own[path] }
        if before != nil || !own.isEmpty { notes["servers", default: .emptyObject][member] = entry }
        stored = policy.json
        if notes != .emptyObject { record = notes }
        var effective: BackupV1alpha1.BackupPolicySpec = policy.spec
        effective.location = location(under: BackupPolicy(policy.json), record: record)
        return own.keys.sorted().compactMap { path in
            guard !Self.secretFields.contains(path) else {
                return mayFill || path == "s3" ? nil : "secretName"
            }
            guard path != Self.encryptionField else {
                let value: String? = policy.annotation(BackupPolicy.encryptionAnnotation)
                return value == own[path].stringValue ? nil : path
            }
            return effective.json.value(at: path) == own[path] ? nil : path
        }
    }

    private func filled(_ stored: JSON?, _ news: [String], _ nowSeconds: Int64) -> JSON {
        var secret: CoreV1.Secret =
            stored.map(CoreV1.Secret.init) ?? Self.object(BackupPolicy.seededSecretName, nowSeconds)
        secret.metadata.namespace = "kube-system"
        if secret.type.isEmpty { secret.type = "Opaque" }
        func set(_ name: String, _ text: String?) {
            if secret.data.isAbsent { secret.data = [:] }
            secret.data[name] = text.map { Base64.encode($0.utf8) }
        }
        if news.contains("key") { set(BackupSecret.encryptionKey, keys.text) }
        if news.contains("s3") { for name in BackupSecret.locationKeys { set(name, s3[name]) } }
        return secret.json
    }

    private static func entries(_ record: JSON?) -> [JSON] {
        (record["servers"].objectValue?.members ?? []).map(\.value)
    }

    private static func digest(_ text: String) -> JSON {
        var digest: Digest = Digest()
        digest.update(Bytes("keelson backup flags \(text)".utf8))
        return .string(String(digest.text.prefix(16)))
    }

    static func object<Kind: BuiltInKind & JSONView>(_ name: String, _ nowSeconds: Int64) -> Kind {
        Kind.with {
            $0.metadata.name = name
            $0.metadata.uid = UUID().uuidString.lowercased()
            $0.metadata.creationTimestamp = WallTime(seconds: nowSeconds)
        }
    }
}

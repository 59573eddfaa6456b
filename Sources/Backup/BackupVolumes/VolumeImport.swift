internal import APIClient
internal import BackupPlan
internal import BackupScheduling
internal import Messages
internal import Objects
internal import Primitives
package import ResourceModel
internal import VolumeProtocol

/// A Secret in kube-system that lets one claim read one backup in another cluster's location. It has that repository's
/// password and the location's credentials, and goes when the claim has its data.
package enum VolumeImport {
    static let key: String = "source"

    static func name(for namespace: String, _ claim: String) -> String {
        var digest = Digest()
        digest.update(Bytes("\(namespace)/\(claim)".utf8))
        return "volume-import-" + digest.text.prefix(32)
    }

    /// - Parameter namespace: that of the claim, with which the Secret goes at the latest.
    package static func secret(of saved: SavedVolume, for claim: String, in namespace: JSON) throws
        -> JSON
    {
        let (place, owner): (VolumeLocation, Resource) = (
            saved.repository.location, Resource(namespace)
        )
        let source = StoredV1.ImportSource(
            location: place.settings.policy.location, directory: place.directory,
            claim: saved.repository.claim.description, backup: saved.backup.name,
            password: saved.repository.password)
        var data: StringMap = [:]
        for (name, text) in try BackupSecret.values(for: place.settings.policy.location) {
            data[name] = Base64.encode(text.utf8)
        }
        data[key] = Base64.encode(source.json.encoded)
        var metadata = MetaV1.ObjectMeta.with {
            $0.namespace = "kube-system"
            $0.name = name(for: owner.name, claim)
            $0.ownerReferences = [
                .with {
                    $0.apiVersion = "v1"
                    $0.kind = "Namespace"
                    $0.name = owner.name
                    $0.uid = owner.uid
                }
            ]
        }
        metadata.labels[Resource.backupExclusion] = "true"
        return CoreV1.Secret.with {
            $0.metadata = metadata
            $0.data = data
        }.json
    }
}

extension VolumeService {
    func imported(for claim: ClaimIdentity) async throws -> SavedVolume? {
        let name: String = VolumeImport.name(for: claim.namespace, claim.name)
        guard
            var secret = try await object("secrets", name, in: "kube-system").map(
                CoreV1.Secret.init)
        else { return nil }
        let source = try StoredV1.ImportSource(
            JSON(parsing: secret.data[VolumeImport.key].flatMap(Base64.decode) ?? []))
        secret.data[VolumeImport.key] = nil
        guard let origin = ClaimIdentity(parsing: source.claim),
            let backup = VolumeBackup(name: source.backup)
        else { throw VolumeError("the Secret kube-system/\(name) is damaged") }
        let policy = BackupPolicy(location: source.location, secretName: name)
        let location = VolumeLocation(
            settings: try ResolvedBackupPolicy(policy, secret: secret.json),
            directory: source.directory, isReadOnly: true)
        return SavedVolume(
            backup: backup,
            repository: StoredRepository(
                claim: origin, password: source.password, location: location))
    }

    /// The import, if it is what the pending restore names.
    func pendingImport(_ situation: VolumeBackupState) async throws -> SavedVolume? {
        guard situation.isRestorePending, let saved = try await imported(for: situation.identity)
        else { return nil }
        guard let request = situation.request, request.action == .restore else {
            return situation.claimMark == "\(saved.repository.claim)@\(saved.backup.time)"
                ? saved : nil
        }
        return request.source == saved.repository.claim && request.seconds == saved.backup.seconds
            ? saved : nil
    }

    func removeImport(for claim: ClaimIdentity) async throws {
        let name: String = VolumeImport.name(for: claim.namespace, claim.name)
        guard try await object("secrets", name, in: "kube-system") != nil else { return }
        _ = try await api.call(
            APIRequest("DELETE", "/api/v1/namespaces/kube-system/secrets/" + name))
    }
}

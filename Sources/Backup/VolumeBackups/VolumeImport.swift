internal import APIClient
internal import BackupPolicies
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
        let source: JSON = [
            "location": .string(place.settings.policy.location),
            "directory": .string(place.directory),
            "claim": .string(saved.repository.claim.description),
            "backup": .string(saved.backup.name), "password": .string(saved.repository.password),
        ]
        var data: JSON = .emptyObject
        for (name, text) in try BackupSecret.values(for: place.settings.policy.location) {
            data[name] = .string(Base64.encode(text.utf8))
        }
        data[key] = .string(Base64.encode(source.encoded))
        var metadata: JSON = [
            "namespace": "kube-system", "name": .string(name(for: owner.name, claim)),
            "ownerReferences": [
                [
                    "apiVersion": "v1", "kind": "Namespace", "name": .string(owner.name),
                    "uid": .string(owner.uid),
                ]
            ],
        ]
        metadata["labels"][Resource.backupExclusion] = "true"
        return ["apiVersion": "v1", "kind": "Secret", "metadata": metadata, "data": data]
    }
}

extension VolumeService {
    func imported(for claim: ClaimIdentity) async throws -> SavedVolume? {
        let name: String = VolumeImport.name(for: claim.namespace, claim.name)
        guard var secret = try await object("secrets", name, in: "kube-system") else { return nil }
        let source = try JSON(
            parsing: secret["data"][VolumeImport.key].stringValue.flatMap(Base64.decode) ?? [])
        secret["data"][VolumeImport.key] = nil
        guard let origin = ClaimIdentity(parsing: source["claim"].stringValue ?? ""),
            let backup = VolumeBackup(name: source["backup"].stringValue ?? "")
        else { throw VolumeError("the Secret kube-system/\(name) is damaged") }
        let policy = BackupPolicy([
            "spec": ["location": source["location"] ?? "", "secretName": .string(name)]
        ])
        let location = VolumeLocation(
            settings: try ResolvedBackupPolicy(policy, secret: secret),
            directory: source["directory"].stringValue ?? "", isReadOnly: true)
        return SavedVolume(
            backup: backup,
            repository: StoredRepository(
                claim: origin, password: source["password"].stringValue ?? "", location: location))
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

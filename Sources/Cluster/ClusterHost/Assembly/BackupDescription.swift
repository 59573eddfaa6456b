internal import APIClient
internal import BackupCatalog
internal import BackupScheduling
internal import BackupVolumes
internal import Messages
internal import ModelKinds
internal import Objects
internal import ResourceModel
internal import StoreModel
internal import SyncPlanning

/// Asks each part of a cluster what a backup holds of it.
struct BackupDescription: Sendable {
    let store: any KeyValueClient
    let transport: any APITransport
    let volumes: VolumeService

    var contents: BackupService.Contents {
        BackupService.Contents(describe: record) { try await volumes.askForBackups(of: $0) }
    }

    @Sendable private func record(at seconds: Int64, since: Int64?, of claims: Set<String>?)
        async throws -> BackupRecord
    {
        let client = ObjectClient(transport, manager: "volume-backup")
        func list(_ path: String) async throws -> [JSON] {
            try await client.call(APIRequest("GET", "/apis/" + path))["items"].arrayValue ?? []
        }
        let models: [KeelsonV1.RecordedFile] = try await list("models.keelson.dev/v1alpha1/models")
            .map { json in
                var file = KeelsonV1.RecordedFile(
                    name: "model \(Resource(json).namespace)/\(Resource(json).name)")
                if let upload = ModelUpload(json), upload.phase != nil {
                    file.digests = [upload.sha256]
                    file.missing = upload.backupFailure
                } else {
                    file.missing =
                        ModelUpload(json) == nil
                        ? "it is downloaded again from its source" : "its upload has not finished"
                    file.isExempt = true
                }
                return file
            }
        var record: BackupRecord = try await volumes.describe(
            at: seconds, since: since, of: claims, models: models)
        record.sets = try await list("keelson.dev/v1alpha1/manifestsets").map {
            KeelsonV1.RecordedSet(name: ManifestSet($0).name, commit: ManifestSet($0).status.commit)
        }
        record.clusterUID = try await store.clusterUID()
        return record
    }
}

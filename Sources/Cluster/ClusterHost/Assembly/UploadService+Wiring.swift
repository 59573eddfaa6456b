internal import BackupScheduling
internal import BackupVolumes
internal import ClusterRecords
internal import Logging
internal import ModelStorage
internal import ResourceModel
internal import StoreModel

extension UploadBackups: UploadArchive {}

extension UploadService {
    static func directory(in dataDirectory: String) -> String { dataDirectory + "/uploads" }

    /// Takes the other servers and the backup policy from the store.
    static func ofServer(
        dataDirectory: String, store: any KeyValueClient, on own: OwnServer, log: Logger
    ) -> UploadService {
        UploadService(directory: directory(in: dataDirectory), log: log) {
            let ways: [String: NodeEndpoint] = try await store.records(.endpoints)
            return try await store.records(.servers).sorted { $0.key < $1.key }
                .compactMap { id, server in ways[server.node ?? "@" + id]?.json }
        } archive: {
            try await UploadBackups.read(from: store, on: own)
        }
    }
}

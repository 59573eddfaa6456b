internal import Logging
internal import ModelStorage
internal import ResourceModel
internal import StoreModel
package import VolumeBackups

extension UploadBackups: UploadArchive {}

extension UploadService {
    static func directory(in dataDirectory: String) -> String { dataDirectory + "/uploads" }

    /// Takes the other servers and the backup policy from the store.
    static func ofServer(dataDirectory: String, store: any KeyValueClient, log: Logger)
        -> UploadService
    {
        UploadService(directory: directory(in: dataDirectory), log: log) {
            let ways: [String: JSON] = try await store.records("/keelson/nodes/")
            return try await store.records("/keelson/servers/").sorted { $0.key < $1.key }
                .compactMap { id, server in ways[server["node"].stringValue ?? "@" + id] }
        } archive: {
            try await UploadBackups.read(from: store)
        }
    }
}

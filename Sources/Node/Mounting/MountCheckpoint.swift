internal import FoundationEssentials
internal import HostSystem
internal import Logging
internal import Planning
internal import Synchronization

/// What may be mounted for one volume. It is on disk before the call that mounts, and until the
/// call that unmounts has succeeded: all that is needed to clean up without the API.
struct MountRecord: Codable, Equatable, Sendable {
    struct Publication: Codable, Equatable, Sendable {
        var podUID: String
        var podNamespace: String
        var podName: String
        var volumeName: String
        /// Whether its files were given to the pod's `fsGroup`.
        var isOwned: Bool = false
    }

    /// Both nil for NFS.
    var driver: String?
    var volumeID: String?
    /// Whether it has a VolumeAttachment.
    var isAttached: Bool = false
    /// Paths are below the kubelet's directory.
    var staging: String?
    /// By target path.
    var publications: [String: Publication] = [:]

    var handle: CSIHandle? { driver.map { CSIHandle(driver: $0, id: volumeID ?? "") } }
    var isEmpty: Bool { staging == nil && publications.isEmpty }
}

/// The records of a node, by `MountRequest.key`, in one file.
final class MountCheckpoint: Sendable {
    private let path: String
    private let records: Mutex<[String: MountRecord]>

    init(path: String, log: Logger) {
        self.path = path
        var stored: [String: MountRecord] = [:]
        do {
            if let data = FileManager.default.contents(atPath: path) {
                stored = try JSONDecoder().decode([String: MountRecord].self, from: data)
            }
        } catch {
            log.error(
                "cannot read the record of mounted volumes; those of deleted pods stay mounted",
                metadata: ["file": "\(path)", "reason": "\(error)"])
        }
        records = Mutex(stored)
    }

    var all: [String: MountRecord] { records.withLock { $0 } }

    /// Changes nothing if the file cannot be written.
    func save(_ record: MountRecord, as key: String) throws {
        try records.withLock { records in
            var next: [String: MountRecord] = records
            next[key] = record.isEmpty ? nil : record
            guard next != records else { return }
            try HostFiles.replaceDurably(path, with: [UInt8](JSONEncoder().encode(next)))
            records = next
        }
    }
}

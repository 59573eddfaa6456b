internal import Certificates
internal import ClusterRecords
internal import EtcdServer
internal import Logging
internal import Messages
internal import ResourceModel
internal import Storage

/// The embedded store's part of a data directory: `member`, and the stores that it has replaced.
struct StoreDirectory: Sendable {
    /// That of the data directory.
    let root: String

    var path: String { root + "/member" }
    private var markerPath: String { path + "/restored.json" }

    func inspect() throws -> Startup.Directory {
        Startup.Directory(
            hasStore: PrivateFiles.exists(path + "/identity"),
            hasMembership: try MembershipFile(in: root) != nil,
            isOfAgent: PrivateFiles.exists(root + "/agent.json"),
            hasCA: PrivateFiles.exists(root + "/pki/ca.crt"),
            restore: try marker().map {
                ($0.request, $0.isFinished)
            })
    }

    /// Once the store has been opened.
    func identity() throws -> MemberRecord {
        try MemberRecord(decoding: try PrivateFiles.read(path + "/identity") ?? "")
    }

    func clusterID() throws -> String { MemberRecord.hex(try identity().clusterID) }

    /// `restored.json`, which a store that `--restore-from` has made carries.
    func marker() throws -> StoredV1.RestoreMarker? {
        guard let text = try PrivateFiles.read(markerPath) else { return nil }
        guard let json = try? JSON(parsing: Array(text.utf8)) else {
            throw LifecycleError("\(markerPath) is damaged")
        }
        return StoredV1.RestoreMarker(json)
    }

    func write(marker: StoredV1.RestoreMarker) throws {
        try PrivateFiles.write([(markerPath, marker.json.encodedText + "\n")])
    }

    func removeMarker() {
        // If it stays, the same request is ignored with a warning.
        try? PosixDisk().remove(markerPath)
    }

    var formerCount: Int { (0...).first { !PrivateFiles.exists(former($0 + 1)) } ?? 0 }

    private func former(_ number: Int) -> String { "\(path).before-restore-\(number)" }

    /// Keeps the old store, which may hold writes that no backup has.
    func moveAside(_ log: Logger) throws {
        let disk: PosixDisk = PosixDisk()
        guard disk.exists(path) else { return }
        let aside: String = former(formerCount + 1)
        do {
            try disk.rename(path, to: aside)
        } catch {
            throw LifecycleError("cannot move the old store aside: \(error.text)")
        }
        try disk.syncDirectory(root)
        log.warning(
            "kept the old store; delete it when all is well", metadata: ["path": "\(aside)"])
    }
}

package import BackupArchive
internal import Certificates
package import EtcdServer
internal import HostNetwork
internal import HostSystem
internal import Joining
internal import Logging
internal import Messages
internal import ResourceModel
internal import ServiceModel
internal import Storage

/// A backup, and the moment of it that `--restore-from` asks for. All of its calls block.
package protocol RestoreSource: Sendable {
    var location: String { get }
    var isRehearsal: Bool { get }
    /// Whether it asks for a moment, and not for the newest state.
    var isPointInTime: Bool { get }
    /// Tells one request from another.
    var text: String { get }
    /// The directory or prefix that it names, or that holds the snapshot that it names.
    func directory() throws -> String
    /// Builds a store in the data directory of the settings.
    /// - Returns: the moment that it has, in milliseconds since 1970, and the ID of its cluster.
    func perform(keys: BackupKeys, settings: StoreSettings, earlierRestores: Int) throws -> (
        milliseconds: Int64, cluster: String?
    )
}

/// The part of `--restore-from` that comes before the store is opened; `RestoredCluster` has the rest.
///
/// The new store is built beside the old one and carries `restored.json`, so one rename commits
/// both. That file lets a start that was cut short finish the work.
struct StoreReplacement: Sendable {
    let settings: ServerSettings
    let log: Logger

    /// Blocks.
    func replace(from source: any RestoreSource, keys: BackupKeys) throws {
        let (directory, disk): (StoreDirectory, PosixDisk) = (settings.storeDirectory, PosixDisk())
        try PrivateFiles.makeDirectory(directory.root)
        // Held until the process ends.
        _ = try ServerLock(taking: directory.root)
        let file: MembershipFile? = try MembershipFile(in: directory.root)
        // No server starts on a directory that has this one and no store.
        let staged: StoreDirectory = StoreDirectory(root: directory.root + "/.restoring")
        var store: StoreSettings = settings.store
        store.dataDirectory = staged.root
        if !settings.hasName, let name = file?.name { store.name = name }
        // The new member must not have the ID of an old one.
        store.clusterToken = JoinToken.randomHex(16)
        try disk.removeDirectory(staged.root)
        log.info("restoring", metadata: ["from": "\(source.location)"])
        let (moment, cluster): (Int64, String?) = try source.perform(
            keys: keys, settings: store, earlierRestores: directory.formerCount)
        let now: Int64 = HostClock.unixMilliseconds
        try staged.write(
            marker: StoredV1.RestoreMarker(
                request: source.text, restoredTo: ArchiveTime.text(moment),
                location: try source.directory(), isRehearsal: source.isRehearsal,
                time: max(now, (file?.restoreTime ?? 0) + 1), isPointInTime: source.isPointInTime,
                cluster: cluster))
        try directory.moveAside(log)
        try disk.rename(staged.path, to: directory.path)
        try disk.syncDirectory(directory.root)
        try disk.removeDirectory(staged.root)
    }

    /// Makes this server the only member. It listens for peers again when the first one joins.
    func resetMembership() throws {
        let directory: StoreDirectory = settings.storeDirectory
        var file: MembershipFile =
            try MembershipFile(in: directory.root) ?? MembershipFile(peerURL: nil)
        (file.peerURL, file.pending) = (nil, nil)
        if file.apiHost.flatMap({ IPv4Address($0) }).map(StaleAddress.isMissing) == true {
            file.apiHost = nil
        }
        file.restoreTime = try directory.marker()?.time
        try file.write(in: directory.root)
    }
}

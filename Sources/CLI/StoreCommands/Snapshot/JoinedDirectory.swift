internal import BackupArchive
internal import BackupPlan
internal import ClusterRecords
internal import EtcdServer
internal import FoundationEssentials
internal import ResourceModel
internal import StoreModel

/// The data directory of a server that joined, or was joined: it listens for peers at the URL in
/// its `cluster.json`, whatever a restore has told the members.
enum JoinedDirectory {
    /// Whether several members are to speak TLS, from a directory that has no joined server's
    /// peer certificates.
    static func mayBeMistaken(_ settings: StoreSettings) -> Bool {
        settings.initialCluster.count > 1 && settings.advertisePeerURLs.contains(where: \.isSecure)
            && !FileManager.default.fileExists(atPath: settings.dataDirectory + "/cluster.json")
    }

    /// Refuses the backup of a joined cluster: its servers would never find each other.
    static func check(_ image: BackupImage, from source: String) throws {
        var reader: BackupReader = BackupReader(image, range: .prefix(RecordKind.servers.prefix))
        var servers: [ServerRecord?] = []
        while let next = reader.next() { servers.append(ServerRecord(stored: next.value)) }
        let advice: String =
            "restore one server with `keelson server --restore-from \(source)`, and start the "
            + "others with the --join command that it prints"
        guard !servers.contains(where: { $0?.peers == "managed" }) else {
            throw CommandFailure(
                message: "this backup is of a cluster formed with --join, and the data directory "
                    + "has no peer certificates: \(advice). For servers with their own peer "
                    + "flags, add --static-members")
        }
        // Earlier versions did not say.
        if servers.count > 1, servers.allSatisfy({ $0?.peers == nil }) {
            complain("Warning: if the cluster was formed with --join, \(advice)")
        }
    }

    /// Nil unless the restored members would look for this one at another URL.
    static func warning(about directory: String, restoredWith settings: StoreSettings) -> String? {
        guard settings.initialCluster.count > 1,
            let data = FileManager.default.contents(atPath: directory + "/cluster.json"),
            // The server refuses a damaged file by itself.
            let url = (try? JSON(parsing: [UInt8](data)))["peerURL"].stringValue,
            !settings.advertisePeerURLs.contains(where: { $0.description == url })
        else { return nil }
        return "Warning: this server listens for peers at \(url) (see cluster.json). Restore every "
            + "member with that URL for this one in --initial-cluster, or they may not find it"
    }
}

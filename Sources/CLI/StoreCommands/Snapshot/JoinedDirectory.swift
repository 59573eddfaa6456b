internal import EtcdServer
internal import FoundationEssentials
internal import ResourceModel

/// The data directory of a server that joined, or was joined: it listens for peers at the URL in
/// its `cluster.json`, whatever a restore has told the members.
enum JoinedDirectory {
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

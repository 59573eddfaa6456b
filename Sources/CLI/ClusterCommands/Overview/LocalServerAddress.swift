internal import EtcdClient
internal import FoundationEssentials
internal import HostNetwork
internal import ResourceModel
internal import ServiceModel

/// A server on this machine that has lost its address cannot be asked about it.
enum LocalServerAddress {
    /// - Parameter url: of the server that does not respond.
    static func problems(url: String, kubeconfig: String?) -> [String] {
        let files: FileManager = .default
        let directories: [String] = LocalStore.directories(
            ProcessInfo.processInfo.environment, kubeconfig: kubeconfig)
        for directory in directories where files.fileExists(atPath: directory + "/server.lock") {
            guard let own = files.contents(atPath: directory + "/kubeconfig"),
                own.firstRange(of: Data("server: \(url)\n".utf8)) != nil
            else { continue }
            // The server refuses a damaged file by itself.
            let membership: JSON? = files.contents(atPath: directory + "/cluster.json")
                .flatMap { try? JSON(parsing: [UInt8]($0)) }
            if let peer = missingHost(of: membership["peerURL"].stringValue ?? "") {
                return ["this server: " + StaleAddress.joinedServer.message(peer)]
            }
            if let bound = missingHost(of: url) {
                return ["this server: " + StaleAddress.apiListen.message(bound)]
            }
        }
        return []
    }

    private static func missingHost(of url: String) -> IPv4Address? {
        IPv4Address(url.trimmingPrefix("https://").prefix { $0 != ":" })
            .flatMap { StaleAddress.isMissing($0) ? $0 : nil }
    }
}

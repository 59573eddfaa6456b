internal import APIServer
internal import BackupService
internal import Certificates
internal import EtcdServer
internal import FoundationEssentials
internal import HostSystem
package import Logging
internal import ResourceModel

/// `--check`: what a start would refuse, beyond its flags. It only reads, so the server or agent may be running.
package enum StartCheck {
    package static func run(_ settings: ServerSettings, _ log: Logger) throws {
        _ = try BackupService(settings.store, log: log)
        try settings.checkTokenFile()
        try checkRecords(in: settings.api.dataDirectory)
        guard settings.external == nil, try !settings.store.checkData(), settings.restore == nil
        else { return }
        try refuseOtherDirectory(settings.api.dataDirectory)
    }

    package static func run(_ settings: AgentSettings) throws {
        try checkRecords(in: settings.dataDirectory)
        if HostFiles.status(settings.dataDirectory + "/agent.json") == nil {
            try refuseOtherDirectory(settings.dataDirectory)
        }
    }

    private static func checkRecords(in directory: String) throws {
        for path in ["cluster.json", "agent.json"].map({ directory + "/" + $0 }) {
            guard let text = try PrivateFiles.read(path), (try? JSON(parsing: text)) == nil else {
                continue
            }
            throw LifecycleError("\(path) is damaged")
        }
    }

    /// An upgrade sets this variable, since its machine has run before.
    private static func refuseOtherDirectory(_ directory: String) throws {
        guard ProcessInfo.processInfo.environment["KEELSON_CHECK_EXPECTS_DATA"] != nil else {
            return
        }
        throw LifecycleError("\(directory) has no data, so this machine would start as a new one")
    }
}

extension ServerSettings {
    func checkTokenFile() throws {
        guard !api.tokenFile.isEmpty else { return }
        guard let text = try PrivateFiles.read(api.tokenFile) else {
            throw LifecycleError("--token-auth-file \(api.tokenFile) does not exist")
        }
        _ = try Authentication(tokenFile: text)
    }
}

internal import FoundationEssentials
internal import HostSystem
internal import ObjectStorage
internal import Primitives
internal import ResourceModel

/// `gs://BUCKET/PREFIX`, `azblob://CONTAINER/PREFIX` or `sftp://USER@HOST:PORT/PATH`, which rclone reaches (docs/reference/BUCKETS.md).
package struct RcloneLocation: Sendable {
    static let knownHosts: String = "SFTP_KNOWN_HOSTS"
    /// From 1.76.1 on, rclone serves the files only of a remote that has a name. Variables define it.
    private static let remoteName: String = "keelson"
    private static let remotePrefix: String = "RCLONE_CONFIG_KEELSON_"
    /// By scheme, the variables that a Secret may hold. None of them names a file or a command.
    package static let settingNames: [String: [String]] = [
        "gs": [
            "RCLONE_GCS_SERVICE_ACCOUNT_CREDENTIALS", "RCLONE_GCS_ENDPOINT",
            "RCLONE_GCS_USER_PROJECT",
        ],
        "azblob": [
            "RCLONE_AZUREBLOB_ACCOUNT", "RCLONE_AZUREBLOB_KEY", "RCLONE_AZUREBLOB_SAS_URL",
            "RCLONE_AZUREBLOB_ENDPOINT",
            "AZURE_TENANT_ID", "AZURE_CLIENT_ID", "AZURE_CLIENT_SECRET",
        ],
        "sftp": [
            "RCLONE_SFTP_KEY_PEM", "RCLONE_SFTP_KEY_FILE_PASS", "RCLONE_SFTP_PASS", knownHosts,
        ],
    ]

    let scheme: String
    /// The bucket, or the server.
    let authority: String
    /// Without a leading slash.
    let path: String

    package static func matches(_ text: String) -> Bool {
        settingNames.keys.contains { text.utf8.starts(with: ($0 + "://").utf8) }
    }

    /// Nil for another scheme.
    package init?(_ text: String) throws(ArchiveError) {
        guard Self.matches(text) else { return nil }
        let parts: [String] = BytePath(text).segments
        (scheme, authority, path) = (
            String(parts[0].dropLast()), parts[2], parts.dropFirst(3).joined(separator: "/")
        )
        guard scheme == "sftp" ? server != nil : Self.isName(authority[...]) else {
            // Not echoed: it may have a password.
            throw .failed(
                "invalid location: expected \(scheme)://"
                    + (scheme == "sftp"
                        ? "USER@HOST[:PORT]/PATH, without a password" : "BUCKET/PREFIX"))
        }
    }

    private static func isName(_ text: Substring) -> Bool {
        !text.isEmpty
            && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_.".contains($0)) }
    }

    private var server: (user: Substring, host: Substring, port: UInt16)? {
        let halves: [Substring] = authority.split(separator: "@")
        guard halves.count == 2, case let address = halves[1].split(separator: ":"),
            (1...2).contains(address.count),
            Self.isName(halves[0]), Self.isName(address[0]),
            let port = address.count == 1 ? 22 : UInt16(address[1])
        else { return nil }
        return (halves[0], address[0], port)
    }

    /// The bucket or the server's root, as rclone names it.
    var remote: String { Self.remoteName + ":" + (scheme == "sftp" ? "/" : authority) }

    private static func text(at path: String) -> String? {
        guard let bytes = try? HostFiles.read(path) else { return nil }
        return SettingsText.decode(bytes).split(whereSeparator: \.isNewline).compactMap { line in
            line.lastIndex { !$0.isWhitespace }.map { String(line[...$0]) + "\n" }
        }.joined()
    }

    /// This process's settings, with the contents of the files that they name.
    package func environmentSettings() throws(ArchiveError) -> [String: String] {
        let variables: [String: String] = ProcessInfo.processInfo.environment.filter {
            !$0.value.isEmpty
        }
        var settings: [String: String] = variables.filter {
            Self.settingNames[scheme]?.contains($0.key) == true
        }
        func file(_ names: String...) throws(ArchiveError) -> String? {
            guard let name = names.first(where: variables.keys.contains), let path = variables[name]
            else { return nil }
            guard let text = Self.text(at: path) else {
                throw .failed("cannot read \(path), which \(name) names")
            }
            // rclone would fall back to the machine's identity.
            guard !text.isEmpty else { throw .failed("\(path), which \(name) names, is empty") }
            guard scheme != "gs" || (try? JSON(parsing: text))["type"] != nil else {
                throw .failed(
                    "\(path), which \(name) names, is not a Google credentials file in JSON")
            }
            return text
        }
        func offer(_ name: String, _ value: String?) { settings[name] = settings[name] ?? value }
        switch scheme {
        case "gs":
            offer(
                "RCLONE_GCS_SERVICE_ACCOUNT_CREDENTIALS",
                try file("RCLONE_GCS_SERVICE_ACCOUNT_FILE", "GOOGLE_APPLICATION_CREDENTIALS"))
        case "azblob":
            offer(
                "RCLONE_AZUREBLOB_ACCOUNT",
                variables["AZURE_STORAGE_ACCOUNT"] ?? variables["AZURE_STORAGE_ACCOUNT_NAME"])
            offer("RCLONE_AZUREBLOB_KEY", variables["AZURE_STORAGE_KEY"])
            if let token = variables["AZURE_STORAGE_SAS_TOKEN"],
                let account = settings["RCLONE_AZUREBLOB_ACCOUNT"]
            {
                let service: String =
                    settings["RCLONE_AZUREBLOB_ENDPOINT"]
                    ?? "https://\(account).blob.core.windows.net"
                offer("RCLONE_AZUREBLOB_SAS_URL", "\(service)?\(token.trimmingPrefix("?"))")
            }
        default:
            offer("RCLONE_SFTP_KEY_PEM", try file("RCLONE_SFTP_KEY_FILE"))
            offer(
                Self.knownHosts,
                try file("RCLONE_SFTP_KNOWN_HOSTS_FILE")
                    ?? variables["HOME"].flatMap { Self.text(at: $0 + "/.ssh/known_hosts") })
        }
        return settings
    }

    /// rclone's variables for these settings. Without credentials it uses the identity of its pod or machine.
    package func variables(_ settings: [String: String]) throws(ArchiveError) -> [String: String] {
        var all: [String: String] = settings
        all[Self.remotePrefix + "TYPE"] = ["gs": "gcs", "azblob": "azureblob"][scheme] ?? scheme
        switch scheme {
        case "gs":
            for name in ["ENV_AUTH", "BUCKET_POLICY_ONLY", "NO_CHECK_BUCKET"] {
                all["RCLONE_GCS_" + name] = "true"
            }
        case "azblob":
            guard (all["RCLONE_AZUREBLOB_ACCOUNT"] ?? all["RCLONE_AZUREBLOB_SAS_URL"]) != nil else {
                throw .failed("azblob:// needs the storage account: set AZURE_STORAGE_ACCOUNT")
            }
            all["RCLONE_AZUREBLOB_ENV_AUTH"] =
                "\((all["RCLONE_AZUREBLOB_KEY"] ?? all["RCLONE_AZUREBLOB_SAS_URL"]) == nil)"
            all["RCLONE_AZUREBLOB_NO_CHECK_CONTAINER"] = "true"
        default:
            guard let hosts = all[Self.knownHosts], let server else {
                throw .failed(
                    "sftp:// needs the server's host key: put it in ~/.ssh/known_hosts, or set RCLONE_SFTP_KNOWN_HOSTS_FILE"
                )
            }
            all[Self.remotePrefix + "USER"] = String(server.user)
            all[Self.remotePrefix + "HOST"] = String(server.host)
            all[Self.remotePrefix + "PORT"] = String(server.port)
            all["RCLONE_SFTP_KEY_PEM"] = all["RCLONE_SFTP_KEY_PEM"]?.split(
                whereSeparator: \.isNewline
            ).joined(separator: "\\n")
            (all["RCLONE_SFTP_SHELL_TYPE"], all["RCLONE_SFTP_DISABLE_HASHCHECK"]) = ("none", "true")
            all["RCLONE_SFTP_SET_MODTIME"] = "false"
            let algorithms: [String] = KnownHosts.algorithms(
                for: server.host, port: server.port, in: hosts)
            if !algorithms.isEmpty {
                all["RCLONE_SFTP_HOST_KEY_ALGORITHMS"] = algorithms.joined(separator: " ")
            }
        }
        return all
    }
}

internal import HostSystem
internal import Primitives
internal import ResourceModel
internal import SyncPlanning

/// Has Helm download charts from repositories and registries.
struct ChartDownloader: Sendable {
    let sandbox: Sandbox
    /// By host: `username`, `password` and `ca.crt`.
    var logins: [String: [String: String]] = [:]

    /// Takes those of a Secret of the type `kubernetes.io/dockerconfigjson`.
    /// - Parameter others: the Secret's keys, which may have `ca.crt`.
    mutating func addLogins(ofDockerConfig text: String, beside others: [String: String]) {
        let config: JSON? = try? JSON(parsing: Bytes(text.utf8))
        for entry in config["auths"].objectValue?.members ?? [] {
            let pair: [Substring] = String(
                decoding: Base64.decode(entry.value[string: "auth"]) ?? [], as: UTF8.self
            ).split(separator: ":", maxSplits: 1)
            var login: [String: String] = others
            login["username"] =
                entry.value["username"].stringValue ?? pair.first.map(String.init)
            login["password"] =
                entry.value["password"].stringValue ?? pair.dropFirst().first.map(String.init)
            let url: String = entry.name.contains("://") ? entry.name : "https://" + entry.name
            guard let host = AllowedHosts.authority(of: url) else { continue }
            let hub: [String] = ["index.docker.io", "registry-1.docker.io", "docker.io"]
            for name in hub.contains(host) ? hub : [host] { logins[name] = login }
        }
    }

    /// - Parameter unpacks: whether the chart becomes a directory instead of an archive.
    /// - Returns: the absolute path of the chart, outside the tree.
    func pull(_ chart: RemoteChart, unpacks: Bool = false) throws -> String {
        let (destination, secrets): (String, String) = (
            sandbox.newPath("chart"), sandbox.newPath("login")
        )
        for path in [destination, secrets] { try HostFiles.makeFolder(path) }
        defer { try? HostFiles.removeTree(secrets) }
        func file(_ name: String, _ content: Bytes) throws -> String {
            try HostFiles.write(content, at: secrets + "/" + name, mode: 0o600)
            return secrets + "/" + name
        }
        let host: String = AllowedHosts.authority(of: chart.url) ?? ""
        let login: [String: String] = chart.url.hasPrefix("http://") ? [:] : logins[host] ?? [:]
        let (user, password): (String, String) = (
            String((login["username"] ?? "").prefix { !$0.isNewline }),
            String((login["password"] ?? "").prefix { !$0.isNewline })
        )
        let authorities: String = login["ca.crt"] ?? login["caFile"] ?? chart.authorities
        let trust: String = authorities.isEmpty ? "" : try file("ca.crt", Bytes(authorities.utf8))
        var options: [String] = trust.isEmpty ? [] : ["--ca-file=" + trust]
        options +=
            ["--destination=" + destination, "--version=" + chart.version]
            + (unpacks ? ["--untar"] : [])
        var name: String = chart.name
        if !chart.repository.isEmpty {
            // An index is downloaded once for all charts of a commit.
            let alias: String = Digest.sha256(Bytes(chart.repository.utf8)).prefix(8).map {
                String($0, radix: 16)
            }.joined()
            let entry: JSON = [
                "name": .string(alias), "url": .string(chart.repository), "username": .string(user),
                "password": .string(password), "caFile": .string(trust),
            ]
            let list: JSON = ["repositories": [entry]]
            let config: [String] = [
                "--repository-config=" + (try file("repositories.yaml", list.encoded)),
                "--repository-cache=\(sandbox.directory)/indexes",
            ]
            if HostFiles.status("\(sandbox.directory)/indexes/\(alias)-index.yaml") == nil {
                // Only this command names the cause of a failure in its error.
                _ = try sandbox.run(
                    ["helm", "repo", "add", "--force-update"] + config
                        + (trust.isEmpty ? [] : ["--ca-file=" + trust])
                        + (password.isEmpty ? [] : ["--username=" + user, "--password-stdin"]) + [
                            "--", alias, chart.repository,
                        ],
                    network: .any, input: Bytes(password.utf8))
            }
            (name, options) = (alias + "/" + name, options + config)
        } else if !password.isEmpty {
            let config: JSON = [
                "auths": [host: ["auth": .string(Base64.encode("\(user):\(password)".utf8))]]
            ]
            options.append("--registry-config=" + (try file("config.json", config.encoded)))
        }
        func run(isPlain: Bool) throws {
            _ = try sandbox.run(
                ["helm", "pull"] + options + (isPlain ? ["--plain-http"] : []) + ["--", name],
                network: .any)
        }
        do {
            try run(isPlain: chart.isPlainHTTP)
        } catch let failure as SyncFailure
            where failure.programErrors.contains(.plainHTTP)
            && host.wholeMatch(of: #/(localhost|127(\.\d+){3})(:\d+)?/#) != nil
        {
            try run(isPlain: true)
        }
        // Beside an unpacked chart, Helm may leave an empty directory with the name of its URL.
        guard
            let found = HostFiles.names(in: destination).map({ destination + "/" + $0 }).first(
                where: {
                    !unpacks || HostFiles.status($0 + "/Chart.yaml") != nil
                })
        else {
            throw SyncFailure(.sourceUnavailable, "helm has downloaded nothing for " + chart.text)
        }
        return found
    }

}

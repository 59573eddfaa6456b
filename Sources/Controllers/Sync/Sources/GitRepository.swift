internal import Diagnosis
internal import Glibc
internal import HostSystem
internal import Objects
internal import Primitives
internal import SyncPlanning

/// Fetches one commit into a sandbox. Nothing is kept between fetches, so nothing can be left corrupt.
struct GitRepository: Sendable {
    private static let proxyVariables: [String] = [
        "https_proxy", "HTTPS_PROXY", "http_proxy", "no_proxy", "NO_PROXY",
    ]

    let source: SyncV1alpha1.GitSource
    /// The keys are those of Flux: username, password, ca.crt, identity and known_hosts.
    let credentials: [String: String]
    let sandbox: Sandbox

    private var store: String { sandbox.directory + "/git" }
    private var reference: String {
        if !source.commit.isEmpty { return source.commit }
        return !source.tag.isEmpty
            ? "refs/tags/" + source.tag
            : source.branch.isEmpty ? "HEAD" : "refs/heads/" + source.branch
    }

    func head() throws -> String {
        guard source.commit.isEmpty else { return source.commit }
        // An annotated tag is followed by its commit.
        let names: [String] = [reference, reference + "^{}"]
        let rows: [[Substring]] = try git(["ls-remote", "--", source.url] + names).split(
            separator: "\n"
        ).map { $0.split(separator: "\t") }
        guard let row = rows.last(where: { $0.count == 2 && names.contains(String($0[1])) }) else {
            throw SyncFailure(
                .sourceUnavailable,
                "\(source.url) has no "
                    + (reference == "HEAD" ? "default branch: name one" : reference))
        }
        return String(row[0])
    }

    /// - Parameter path: what will be rendered.
    func checkOut(_ path: String) throws -> (commit: String, subject: String) {
        // The renderers share the sandbox, and must not find the credentials.
        defer { try? HostFiles.removeTree(store) }
        try git(["init", "--quiet", "--template="])
        do {
            try git(["fetch", "--quiet", "--no-tags", "--depth=1", "--", source.url, reference])
        } catch let failure as SyncFailure where failure.description.contains("support shallow") {
            try git(["fetch", "--quiet", "--no-tags", "--", source.url, reference])
        }
        try checkSize(path)
        try git(["read-tree", "--reset", "-u", "FETCH_HEAD"])
        let line: Substring = try git(["log", "-1", "--format=%H %s", "FETCH_HEAD", "--"]).prefix {
            !$0.isNewline
        }
        return (
            String(line.prefix { $0 != " " }),
            String(line.drop { $0 != " " }.unicodeScalars.dropFirst().prefix(100))
        )
    }

    /// A small pack can hold a huge tree.
    private func checkSize(_ path: String) throws {
        let entries: [String.UTF8View.SubSequence] = try git(["ls-tree", "-rlz", "FETCH_HEAD"]).utf8
            .split(separator: 0, maxSplits: SourceLimits.files)
        let rendered: [String] = BytePath(path).components.filter { $0 != "." }
        var bytes: Int = 0
        for entry in entries {
            let columns: [String] = entry.split(maxSplits: 4) { $0 == 0x20 || $0 == 0x09 }.map {
                String(decoding: $0, as: UTF8.self)
            }
            guard columns.count == 5 else { continue }
            bytes += min(Int(columns[3]) ?? 0, SourceLimits.repositoryBytes + 1)
            if columns[1] == "commit", BytePath(columns[4]).components.starts(with: rendered) {
                throw SyncFailure.invalid(
                    "\(columns[4]) is a submodule, and submodules are not fetched")
            }
        }
        guard entries.count <= SourceLimits.files, bytes <= SourceLimits.repositoryBytes else {
            throw SyncFailure.invalid(
                "it has more than \(SourceLimits.files) files or \(SourceLimits.repositoryBytes >> 20) MiB"
            )
        }
    }

    @discardableResult
    private func git(_ words: [String]) throws -> String {
        // One pack is one file, whose size the sandbox limits.
        var settings: [String] = [
            "fetch.unpackLimit=1", "gc.auto=0", "maintenance.auto=false", "core.fsync=none",
            "pack.threads=1",
        ]
        var environment: [String: String] = [
            "GIT_DIR": store, "GIT_WORK_TREE": sandbox.tree, "GIT_CONFIG_NOSYSTEM": "1",
            "GIT_ATTR_NOSYSTEM": "1", "GIT_TERMINAL_PROMPT": "0",
            "GIT_ALLOW_PROTOCOL": source.url.hasPrefix("https://") ? "https" : "https:http:ssh:git",
        ]
        for name in Self.proxyVariables { environment[name] = Standard.variable(name) }
        environment["GIT_SSL_CAINFO"] = try file("ca.crt")
        if let password = credentials["password"] {
            let url = RedactedURL(source.url)
            // A helper for this origin alone, so that a redirect gets nothing.
            settings.append(
                "credential.\(url.scheme)\(url.authority).helper=!printf %s \"$LOGIN\" #")
            environment["LOGIN"] =
                "username=\((credentials["username"] ?? "git").prefix { !$0.isNewline })\npassword=\(password.prefix { !$0.isNewline })\n"
        }
        if !source.url.contains("://") || source.url.hasPrefix("ssh://") {
            environment["GIT_SSH_COMMAND"] = try sshCommand()
        }
        return String(
            decoding: try sandbox.run(
                ["git"] + settings.flatMap { ["-c", $0] } + words, environment: environment),
            as: UTF8.self)
    }

    private func sshCommand() throws -> String {
        guard Spawn.find("ssh") != nil else {
            throw SyncFailure(.sourceUnavailable, "ssh is not installed where the controller runs")
        }
        guard let identity = try file("identity"), let hosts = try file("known_hosts") else {
            throw SyncFailure(
                .sourceUnavailable,
                "SSH needs spec.git.secretName: a Secret in kube-system with the keys identity and known_hosts"
            )
        }
        let options: [String] = [
            "BatchMode=yes", "IdentitiesOnly=yes", "StrictHostKeyChecking=yes",
            "GlobalKnownHostsFile=/dev/null", "UserKnownHostsFile=\"\(hosts)\"",
        ]
        return (["ssh", "-F", "/dev/null", "-i", identity] + options.flatMap { ["-o", $0] }).map(
            \.shellQuoted
        ).joined(separator: " ")
    }

    /// ssh refuses a key with CRLF, or without a final newline.
    private func file(_ key: String) throws -> String? {
        guard let text = credentials[key] else { return nil }
        try HostFiles.makeFolder(store)
        try HostFiles.write(
            text.utf8.filter { $0 != 0x0D } + [0x0A], at: "\(store)/\(key)", mode: 0o600)
        return "\(store)/\(key)"
    }
}

internal import Diagnosis
internal import Glibc
internal import HostSystem
internal import Objects
internal import Primitives
internal import SyncPlanning

/// Fetches one commit into a sandbox. Nothing is kept between fetches, so nothing can be left corrupt.
struct GitRepository: Sendable {
    struct Submodule: Sendable {
        /// From the root of the sandbox's tree.
        let path: String
        let url: String
        let commit: String
    }

    struct Checkout: Sendable {
        let commit: String
        var subject: String = ""
        var submodules: [Submodule] = []
    }

    let url: String
    /// A full name, a short one or a commit.
    let reference: String
    /// The keys are those of Flux.
    let credentials: [String: String]
    let sandbox: Sandbox
    /// Where its files go, from the root of the sandbox's tree.
    var place: String = ""

    /// It also holds the credentials, which the renderers must not find.
    private var store: String { sandbox.directory + "/git" }

    static func reference(of source: SyncV1alpha1.GitSource) -> String {
        if !source.commit.isEmpty { return source.commit }
        return !source.tag.isEmpty
            ? "refs/tags/" + source.tag
            : source.branch.isEmpty ? "HEAD" : "refs/heads/" + source.branch
    }

    func head() throws -> String {
        guard reference == "HEAD" || reference.hasPrefix("refs/") else { return reference }
        defer { try? HostFiles.removeTree(store) }
        // An annotated tag is followed by its commit.
        let names: [String] = [reference, reference + "^{}"]
        let rows: [[Substring]] = try connect(["ls-remote", "--", url] + names).split(
            separator: "\n"
        ).map { $0.split(separator: "\t") }
        guard let row = rows.last(where: { $0.count == 2 && names.contains(String($0[1])) }) else {
            throw SyncFailure(
                .sourceUnavailable,
                "\(url) has no " + (reference == "HEAD" ? "default branch: name one" : reference))
        }
        return String(row[0])
    }

    /// - Parameter head: a commit of the repository, whose length tells the hash function.
    func checkOut(head: String) throws -> Checkout {
        defer { try? HostFiles.removeTree(store) }
        try HostFiles.makeFolder(sandbox.tree + "/" + place)
        try git(
            ["init", "--quiet", "--template="]
                + (head.count == 64 ? ["--object-format=sha256"] : []))
        do {
            try connect(["fetch", "--quiet", "--no-tags", "--depth=1", "--", url, reference])
        } catch let failure as SyncFailure where failure.programErrors.contains(.noShallowFetch) {
            try connect(["fetch", "--quiet", "--no-tags", "--", url, reference])
        } catch let failure as SyncFailure where failure.programErrors.contains(.noFetchByCommit) {
            try connect(["fetch", "--quiet", "--", url, "+refs/heads/*:refs/remotes/all/*"])
            try HostFiles.write(
                Bytes((reference + "\n").utf8), at: store + "/FETCH_HEAD", mode: 0o600)
        }
        let links: [String: String] = try checkTree()
        try git(["read-tree", "--reset", "-u", "FETCH_HEAD"])
        let line: Substring = try git(["log", "-1", "--format=%H %s", "FETCH_HEAD", "--"]).prefix {
            !$0.isNewline
        }
        return Checkout(
            commit: String(line.prefix { $0 != " " }),
            subject: String(line.drop { $0 != " " }.unicodeScalars.dropFirst().prefix(100)),
            submodules: links.isEmpty ? [] : submodules(links))
    }

    /// A small pack can hold a huge tree.
    /// - Returns: the commit of each submodule, by its path.
    private func checkTree() throws -> [String: String] {
        let entries: [String.UTF8View.SubSequence] = try git([
            "ls-tree", "-rlz", "--full-tree", "FETCH_HEAD",
        ]).utf8
            .split(separator: 0, maxSplits: SourceLimits.files)
        var links: [String: String] = [:]
        var bytes: Int = 0
        for entry in entries {
            let columns: [String] = entry.split(maxSplits: 4) { $0 == 0x20 || $0 == 0x09 }.map {
                String(decoding: $0, as: UTF8.self)
            }
            guard columns.count == 5 else { continue }
            bytes += min(Int(columns[3]) ?? 0, SourceLimits.repositoryBytes + 1)
            if columns[1] == "commit" { links[columns[4]] = columns[2] }
        }
        guard entries.count <= SourceLimits.files, bytes <= SourceLimits.repositoryBytes else {
            throw SyncFailure.invalid(
                "it has more than \(SourceLimits.files) files or \(SourceLimits.repositoryBytes >> 20) MiB"
            )
        }
        return links
    }

    /// One that .gitmodules does not list has no URL.
    private func submodules(_ links: [String: String]) -> [Submodule] {
        let text: String =
            (try? git(["config", "-z", "--list", "--blob", "FETCH_HEAD:.gitmodules"])) ?? ""
        var settings: [String: String] = [:]
        for parts in text.split(separator: "\0").map({ $0.split(separator: "\n", maxSplits: 1) })
        where parts.count == 2 {
            settings[String(parts[0])] = String(parts[1])
        }
        return links.sorted { $0.key < $1.key }.map { path, commit in
            let key: String? = settings.first { $0.key.hasSuffix(".path") && $0.value == path }?.key
            let named: String = key.flatMap { settings[$0.dropLast("path".count) + "url"] } ?? ""
            return Submodule(
                path: place.isEmpty ? path : place + "/" + path,
                url: RemoteBase.resolve(named, against: url), commit: commit)
        }
    }

    /// Runs a command that talks to the server.
    @discardableResult
    private func connect(_ words: [String]) throws -> String {
        try HostFiles.makeFolder(store)
        var environment: [String: String] = [
            "GIT_TRACE_CURL": store + "/trace", "GIT_TRACE_CURL_NO_DATA": "1",
        ]
        environment["GIT_SSL_CAINFO"] =
            try file("ca.crt") ?? file("caFile") ?? Standard.variable("GIT_SSL_CAINFO")
            ?? Standard.variable("SSL_CERT_FILE")
        let origin: String = RedactedURL(url).scheme + RedactedURL(url).authority
        var settings: [String] = []
        func line(_ key: String) -> Substring? { credentials[key]?.prefix { !$0.isNewline } }
        if !url.contains("://") || url.hasPrefix("ssh://") {
            environment["GIT_SSH_COMMAND"] = try sshCommand()
        } else if let token = line("bearerToken") {
            // The header would follow a redirect to any host.
            settings.append("http.followRedirects=false")
            environment["GIT_CONFIG_COUNT"] = "1"
            environment["GIT_CONFIG_KEY_0"] = "http.extraHeader"
            environment["GIT_CONFIG_VALUE_0"] = "Authorization: Bearer " + token
        } else if let password = line("password") {
            // A helper for this origin alone, so that a redirect gets nothing.
            settings.append("credential.\(origin).helper=!printf %s \"$LOGIN\" #")
            environment["LOGIN"] =
                "username=\(line("username").map(String.init) ?? RedactedURL(url).userInfo ?? "git")\npassword=\(password)\n"
        }
        do {
            return try git(words, settings: settings, environment: environment)
        } catch var failure as SyncFailure {
            failure.retryAfterSeconds = HostFiles.text(store + "/trace")?.lowercased()
                .firstMatch(of: #/recv header: retry-after: *(\d{1,6})\b/#).flatMap { Int($0.1) }
            throw failure
        }
    }

    @discardableResult
    private func git(
        _ words: [String], settings: [String] = [], environment: [String: String] = [:]
    ) throws -> String {
        // One pack is one file, whose size the sandbox limits.
        let common: [String] = [
            "fetch.unpackLimit=1", "gc.auto=0", "maintenance.auto=false", "core.fsync=none",
            "pack.threads=1", "fetch.recurseSubmodules=no",
        ]
        let all: [String: String] = environment.merging([
            "GIT_DIR": store, "GIT_WORK_TREE": sandbox.tree + "/" + place,
            "GIT_CONFIG_NOSYSTEM": "1",
            "GIT_ATTR_NOSYSTEM": "1", "GIT_TERMINAL_PROMPT": "0",
            "GIT_ALLOW_PROTOCOL": url.hasPrefix("https://") ? "https" : "https:http:ssh:git",
        ]) { $1 }
        return String(
            decoding: try sandbox.run(
                ["git"] + (common + settings).flatMap { ["-c", $0] } + words, environment: all,
                network: .any),
            as: UTF8.self)
    }

    private func sshCommand() throws -> String {
        guard Spawn.find("ssh") != nil else {
            throw SyncFailure(.sourceUnavailable, "ssh \(SyncPrograms.absence)")
        }
        guard let identity = try file("identity"), let hosts = try file("known_hosts") else {
            throw SyncFailure(
                .sourceUnavailable,
                "SSH needs spec.git.secretName: a Secret in kube-system with the keys identity and known_hosts"
            )
        }
        if let passphrase = credentials["password"] {
            _ = try sandbox.run(
                ["ssh-keygen", "-q", "-p", "-N", "", "-f", identity], network: .any,
                input: Bytes(passphrase.prefix { !$0.isNewline }.utf8) + [0x0A])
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
        try HostFiles.write(
            text.utf8.filter { $0 != 0x0D } + [0x0A], at: "\(store)/\(key)", mode: 0o600)
        return "\(store)/\(key)"
    }
}

internal import HTTPClient
internal import Manifests
package import Primitives
internal import ResourceModel

/// Where clusters are and who one is there, as kubectl's configuration files say it.
package struct Kubeconfig: Sendable {
    /// Why a configuration cannot be used.
    package struct Failure: Error, Sendable, Equatable, CustomStringConvertible {
        /// In a sentence.
        package var description: String
    }

    /// Reads the bytes of a file that a configuration names.
    package typealias FileReader = (_ path: String) throws -> Bytes

    private var clusters: [String: JSON] = [:]
    private var users: [String: JSON] = [:]
    private var contexts: [String: JSON] = [:]
    /// By context, the file that defines it.
    private var homes: [String: Home] = [:]
    /// The context that counts if none is asked for.
    package private(set) var currentContext = ""
    /// The files that were merged, in order; none for a pod's service account.
    package private(set) var files: [String] = []

    /// A file with its own entries, which those of an earlier file may hide.
    private struct Home: Sendable {
        let path: String
        var clusters: [String: JSON] = [:]
    }

    /// Knows no cluster.
    package init() {}

    /// Adds a file. The first file that defines a name wins.
    /// - Parameter allowsPlugins: whether the file may name a program to run.
    package mutating func merge(
        _ text: Bytes, from path: String, allowsPlugins: Bool = true
    ) throws(Failure) {
        let documents: [Manifest]
        do {
            documents = try Manifest.documents(in: text)
        } catch {
            throw Failure(description: "error loading config file \"\(path)\": \(error)")
        }
        if !path.hasSuffix("/") { files.append(path) }
        guard let document = documents.first?.value else { return }
        guard document.objectValue != nil else {
            throw Failure(description: "error loading config file \"\(path)\": it is not a YAML mapping")
        }
        let hasPlugin: Bool = (document["users"].arrayValue ?? []).contains {
            $0["user"]["exec"].objectValue != nil
        }
        guard allowsPlugins || !hasPlugin else {
            throw Failure(
                description: "\(path) in the working directory names a credential plugin; to run"
                    + " it, name the file with --kubeconfig or KUBECONFIG")
        }
        let folder = BytePath(path).parent ?? "."
        add(document["clusters"], "cluster", to: &clusters, folder)
        add(document["users"], "user", to: &users, folder)
        add(document["contexts"], "context", to: &contexts, folder)
        var home = Home(path: path)
        add(document["clusters"], "cluster", to: &home.clusters, folder)
        for name in contexts.keys where homes[name] == nil { homes[name] = home }
        if currentContext.isEmpty {
            currentContext = document["current-context"].stringValue ?? ""
        }
    }

    private func add(
        _ list: JSON?, _ key: String, to known: inout [String: JSON], _ folder: String
    ) {
        for item in list.arrayValue ?? [] {
            guard let name = item["name"].stringValue, known[name] == nil else { continue }
            var value = item[key] ?? .emptyObject
            for field in ["certificate-authority", "client-certificate", "client-key", "tokenFile"]
            {
                guard let file = value[field].stringValue, !BytePath(file).isAbsolute else { continue }
                value[field] = file.isEmpty ? nil : .string(folder + "/" + file)
            }
            if let command = value["exec"]["command"].stringValue, BytePath(command).hasSlash,
                !BytePath(command).isAbsolute
            {
                value["exec"]["command"] = .string(folder + "/" + command)
            }
            known[name] = value
        }
    }

    /// Refuses a context if an earlier file gives the name of its cluster to another server. kubectl
    /// sends the context's requests to that other server, which the context's own file does not mean.
    package func checkNoClusterIsHidden(ofContext name: String) throws(UnclearChoice) {
        guard let cluster = contexts[name]["cluster"].stringValue, let home = homes[name],
            let own = home.clusters[cluster]["server"].stringValue,
            let merged = clusters[cluster]["server"].stringValue, own != merged
        else { return }
        throw UnclearChoice(
            description: "two clusters could be meant: the cluster \"\(cluster)\" of the context \"\(name)\" is "
                + "\(RedactedURL(own)) in \(home.path), and \(RedactedURL(merged)) in an earlier file of KUBECONFIG. "
                + "Rename one of them, or use --kubeconfig \(home.path)")
    }

    /// The address of the current context's cluster.
    package var currentServer: String? {
        contexts[currentContext]["cluster"].stringValue.flatMap { clusters[$0]["server"].stringValue }
    }

    /// The data directories of the contexts that `keelson up` has selected at some time.
    var selectedDirectories: [String] {
        contexts.values.filter(AddedContext.wasSelected).compactMap { AddedContext(of: $0)?.directory }
    }

    /// The entries that a server keeps current in its data directory; nil unless this user can read them.
    private static func serverEntries(in directory: String, _ readFile: FileReader) -> (cluster: JSON, user: JSON)? {
        var live = Kubeconfig()
        let path: String = directory + "/kubeconfig"
        guard (try? live.merge(readFile(path), from: path, allowsPlugins: false)) != nil,
            let cluster = live.clusters[AddedContext.serverCluster], let user = live.users[AddedContext.serverUser]
        else { return nil }
        return (cluster, user)
    }

    /// A part of a file.
    package enum Section: Sendable {
        /// Who one is where.
        case contexts
        /// Where servers are.
        case clusters
        /// Who one can be.
        case users
    }

    /// What there is in a part of the files, sorted.
    package func names(of section: Section) -> [String] {
        switch section {
        case .contexts: contexts.keys.sorted()
        case .clusters: clusters.keys.sorted()
        case .users: users.keys.sorted()
        }
    }

    /// What somebody asks for instead of what files say; nil for nothing.
    package struct Overrides: Sendable {
        /// Another context than the current one.
        package var context: String?
        /// Another cluster than the context's.
        package var cluster: String?
        /// Another user than the context's.
        package var user: String?
        /// Another namespace than the context's.
        package var namespace: String?
        /// Another address than the cluster's.
        package var server: String?
        /// Another token than the user's.
        package var token: String?
        /// A file with the authorities that sign for servers.
        package var authorityFile: String?
        package var certificateFile: String?
        package var keyFile: String?
        /// The name that the server's certificate must be valid for.
        package var serverName: String?
        /// Takes any certificate of a server.
        package var trustsAnyone = false
        /// Whom to be instead.
        package var impersonatedUser: String?
        /// Whose groups to be in instead.
        package var impersonatedGroups: [String] = []

        /// Nothing.
        package init() {}
    }

    /// How the cluster of a context is reached.
    package func access(
        _ overrides: Overrides = Overrides(), readFile: FileReader
    ) throws -> ClusterEndpoint {
        let name = overrides.context ?? currentContext
        let context = contexts[name]
        guard context != nil || name.isEmpty || (overrides.context == nil && overrides.server != nil) else {
            throw Failure(description: "context \"\(name)\" does not exist")
        }
        if overrides.cluster == nil, overrides.server == nil { try checkNoClusterIsHidden(ofContext: name) }
        var cluster: JSON? = try Self.entry(overrides.cluster ?? context["cluster"].stringValue, clusters, "cluster")
        var user: JSON? = try Self.entry(overrides.user ?? context["user"].stringValue, users, "auth info")
        var dataDirectory: String?
        if overrides.cluster == nil, let added = AddedContext(of: context),
            added.isUnchanged(cluster: cluster, user: user), added.machine == AddedContext.machine(readFile)
        {
            dataDirectory = added.directory
            if let live = Self.serverEntries(in: added.directory, readFile) { (cluster, user) = (live.cluster, live.user) }
        }
        guard let server = overrides.server ?? cluster["server"].stringValue, !server.isEmpty else {
            throw Failure(
                description: "no server is configured: pass a file with --kubeconfig or KUBECONFIG,"
                    + " or a server with --server" + Self.packagedHint)
        }
        guard (user["auth-provider"] ?? .null) == .null else {
            throw Failure(
                description: "auth-provider is not supported: use an exec credential plugin")
        }
        var endpoint = ClusterEndpoint(server: server)
        let listed: JSON? = cluster["extensions"].arrayValue?.first { $0["name"] == "keelson.dev/failover" }
        let servers: [String] = (listed["extension"]["hosts"].arrayValue ?? []).compactMap(\.stringValue).map { "https://" + $0 }
        // Another address may be that of a restored copy, whose requests must not reach the original.
        if overrides.server == nil, servers.contains(endpoint.server) { endpoint.servers = Set(servers).sorted() }
        endpoint.contextName = context == nil ? "" : name
        endpoint.file = files.isEmpty ? nil : homes[name]?.path ?? files[0]
        endpoint.dataDirectory = dataDirectory
        endpoint.namespace =
            Self.given(overrides.namespace, context["namespace"].stringValue) ?? "default"
        // With Go's clients the proxy looks names up, for which libcurl has a scheme of its own.
        endpoint.proxy = Self.given(cluster["proxy-url"].stringValue)?
            .replacing("socks5://", with: "socks5h://")
        // As for kubectl, it belongs to the server beside it.
        endpoint.identity.serverName = Self.given(
            overrides.serverName,
            overrides.server == nil ? cluster["tls-server-name"].stringValue : nil)
        if endpoint.usesTLS {
            try Self.setTrust(of: &endpoint.identity, cluster, overrides, readFile)
            endpoint.identity.certificate = try Self.given(overrides.certificateFile).map(readFile)
                ?? Self.bytes(user, "client-certificate", readFile)
            endpoint.identity.key = try Self.given(overrides.keyFile).map(readFile)
                ?? Self.bytes(user, "client-key", readFile)
            endpoint.headers = try Self.credentials(user, overrides, readFile)
            endpoint.credentials = try Self.rotating(user, cluster, overrides, endpoint)
        } else {
            let fields = ["token", "tokenFile", "username"]
            endpoint.withholdsCredentials =
                Self.given(overrides.token) != nil || user["exec"].objectValue != nil
                || fields.contains { Self.given(user[$0].stringValue) != nil }
        }
        let userName = overrides.user ?? context["user"].stringValue ?? ""
        endpoint.headers += try Self.impersonation(user, userName, overrides)
        return endpoint
    }

    /// Either flag replaces both of the cluster's settings, as in client-go.
    private static func setTrust(
        of identity: inout HTTPIdentity, _ cluster: JSON?, _ overrides: Overrides,
        _ readFile: FileReader
    ) throws {
        let file: String? = given(overrides.authorityFile)
        if overrides.trustsAnyone || file != nil {
            identity.trustsAnyone = overrides.trustsAnyone
            identity.authorities = try file.map(readFile)
        } else {
            identity.trustsAnyone = cluster["insecure-skip-tls-verify"] == true
            identity.authorities = try bytes(cluster, "certificate-authority", readFile)
        }
        guard !identity.trustsAnyone || identity.authorities == nil else {
            throw Failure(
                description: "specifying a root certificates file with the insecure flag is not"
                    + " allowed")
        }
    }

    /// What shows a server who one is.
    private static func credentials(
        _ user: JSON?, _ overrides: Overrides, _ readFile: FileReader
    ) throws -> [HTTPHeader] {
        if let token = given(overrides.token) { return [.bearer(token)] }
        let written = given(user["token"].stringValue)
        if let file = user["tokenFile"].stringValue {
            do {
                let text = String(decoding: try readFile(file), as: UTF8.self)
                let token = String(text.split(whereSeparator: \.isWhitespace).first ?? "")
                // The one in the file may be newer.
                if !token.isEmpty || written == nil { return [.bearer(token)] }
            } catch where written != nil {
                // As for kubectl, the one that is written down serves then.
            }
        }
        if let written { return [.bearer(written)] }
        guard let name = user["username"].stringValue else { return [] }
        let pair = Base64.encode(Array("\(name):\(user["password"].stringValue ?? "")".utf8))
        return [HTTPHeader("Authorization", "Basic \(pair)")]
    }

    /// Credentials that change while a process runs. As in client-go, a token, password or
    /// certificate takes precedence over a plugin.
    private static func rotating(
        _ user: JSON?, _ cluster: JSON?, _ overrides: Overrides, _ endpoint: ClusterEndpoint
    ) throws(Failure) -> CredentialCache? {
        if given(overrides.token) == nil, let file = user["tokenFile"].stringValue {
            return CredentialCache(tokenFile: file)
        }
        guard let exec = user["exec"], !exec.isNull, endpoint.headers.isEmpty,
            endpoint.identity.certificate == nil
        else { return nil }
        let plugin: ExecPlugin = try ExecPlugin(exec, cluster: cluster, endpoint: endpoint)
        return CredentialCache { () throws(HTTPFailure) in try plugin.run() }
    }

    /// What asks a server to take one for somebody else.
    private static func impersonation(
        _ user: JSON?, _ name: String, _ overrides: Overrides
    ) throws(Failure) -> [HTTPHeader] {
        var headers: [HTTPHeader] = []
        if let uid = given(user["as-uid"].stringValue) {
            headers.append(HTTPHeader("Impersonate-Uid", uid))
        }
        let groups =
            overrides.impersonatedGroups.isEmpty
            ? (user["as-groups"].arrayValue ?? []).compactMap(\.stringValue)
            : overrides.impersonatedGroups
        headers += groups.map { HTTPHeader("Impersonate-Group", $0) }
        for extra in user["as-user-extra"].objectValue?.members ?? [] {
            let name = "Impersonate-Extra-" + headerName(extra.name)
            for value in (extra.value.arrayValue ?? []).compactMap(\.stringValue) {
                headers.append(HTTPHeader(name, value))
            }
        }
        if let other = given(overrides.impersonatedUser, user["as"].stringValue) {
            return [HTTPHeader("Impersonate-User", other)] + headers
        }
        guard headers.isEmpty else {
            throw Failure(
                description: "requesting uid, groups or user-extra for \(name) without"
                    + " impersonating a user")
        }
        return []
    }

    /// A text with everything escaped that the name of a header may not hold.
    private static func headerName(_ text: String) -> String {
        text.utf8.map { byte -> String in
            let character = Character(Unicode.Scalar(byte))
            let isPlain =
                character.isASCII && (character.isLetter || character.isNumber)
                || "!#$&'*+-.^_`|~".contains(character)
            let code = String(byte, radix: 16, uppercase: true)
            return isPlain ? String(character) : "%" + (byte < 16 ? "0" : "") + code
        }.joined()
    }

    /// The first text that is not empty. An empty one counts as not given, as for kubectl: an empty
    /// namespace would mean all of them.
    private static func given(_ texts: String?...) -> String? {
        texts.compactMap { $0 }.first { !$0.isEmpty }
    }

    private static func entry(
        _ name: String?, _ known: [String: JSON], _ word: String
    ) throws(Failure) -> JSON? {
        guard let name, !name.isEmpty else { return nil }
        guard let entry = known[name] else {
            throw Failure(description: "\(word) \"\(name)\" does not exist")
        }
        return entry
    }

    /// The bytes under `FIELD-data`, or of the file under `FIELD`.
    private static func bytes(
        _ entry: JSON?, _ field: String, _ readFile: FileReader
    ) throws -> Bytes? {
        if let text = entry["\(field)-data"].stringValue, !text.isEmpty {
            guard let bytes = Base64.decode(text) else {
                throw Failure(description: "\(field)-data is not valid base64")
            }
            return bytes
        }
        return try entry[field].stringValue.map(readFile)
    }
}

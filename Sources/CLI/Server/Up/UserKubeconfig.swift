internal import ClusterConnection
internal import ClusterHost
internal import FoundationEssentials
internal import Glibc
internal import HostSystem
internal import Manifests
internal import Primitives
internal import ResourceModel

/// The kubeconfig that the user's kubectl reads: `KUBECONFIG`, or `~/.kube/config`. Under sudo it is that of
/// the user who ran sudo, and is read and written as that user.
///
/// SAFETY: what `getpwuid` returns is copied before the next call, on the only thread that makes it.
struct UserKubeconfig {
    private struct Account {
        let user: uid_t
        let group: gid_t
        let home: String
    }

    /// When a context that is added or renewed becomes the current one.
    enum Selection {
        case always
        /// If the context is new, or nothing is selected.
        case whenNew
        case whenNothingIsSelected
        case never
    }

    private let paths: [String]
    private let owner: Account?
    private let editor: ContextEditor

    /// Nil without a home directory, and if the user's only file is a server's own.
    init?(for directory: DataDirectory) {
        let environment: [String: String] = ProcessInfo.processInfo.environment
        var home: String? = environment["HOME"].flatMap { $0.isEmpty ? nil : $0 }
        var owner: Account?
        // Any other HOME was set on purpose.
        if geteuid() == 0,
            let caller = environment["SUDO_UID"].flatMap({ uid_t($0) }).flatMap(Self.account),
            home == caller.home || home == Self.account(0)?.home
        {
            (owner, home) = (caller, caller.home)
        }
        let named: [String] = (environment["KUBECONFIG"] ?? "").split(separator: ":").map(
            String.init)
        paths = (named.isEmpty ? home.map { [$0 + "/.kube/config"] } ?? [] : named).filter { path in
            let parent: String = BytePath(path).directory
            let isServers: Bool =
                DataDirectory(parent).path == directory.path
                || HostFiles.status(parent + "/server.lock") != nil
            return !isServers && path != "/dev/null"
        }
        guard !paths.isEmpty else { return nil }
        self.owner = owner
        editor = ContextEditor(
            directory: directory.path, machine: AddedContext.machine(Kubeconfig.read))
    }

    /// Adds the context. The cluster runs all the same, so a failure is a warning.
    /// - Returns: the lines that tell the user of it.
    static func add(_ directory: DataDirectory, as name: String, selects: Selection) -> [String] {
        do {
            let line: String? = try UserKubeconfig(for: directory)?.add(
                as: name, selects: selects)
            return line.map { ["context:    " + $0] } ?? []
        } catch {
            StandardStream.error.offer(
                "warning: no context was added to your kubeconfig: \(error)\n")
            return []
        }
    }

    /// Removes the context. The cluster is gone all the same, so a failure is a warning.
    static func withdraw(_ directory: DataDirectory) {
        do {
            try UserKubeconfig(for: directory)?.remove()
        } catch {
            StandardStream.error.offer(
                "warning: the cluster's context was not removed from your kubeconfig: \(error)\n")
        }
    }

    /// Throws if `--context NAME` leads to another cluster.
    func checkIsFree(_ name: String) throws {
        try asOwner {
            for path in paths {
                // A file that cannot be read is reported when the context is added.
                guard let document = try? Self.read(path), editor.contextName(in: document) != name,
                    ContextEditor.entry("context", .string(name), in: document) != nil
                else { continue }
                throw LifecycleError(
                    "\(path) has a context \"\(name)\" of another cluster: choose another name")
            }
        }
    }

    /// - Returns: what to tell the user; nil if the server's kubeconfig lacks its entries.
    private func add(as name: String, selects: Selection) throws -> String? {
        let source: JSON = try Self.read(editor.directory + "/kubeconfig")
        var line: String?
        try asOwner {
            // As kubectl chooses the file for a new entry.
            let fallback: Int = paths.firstIndex { HostFiles.status($0) != nil } ?? paths.count - 1
            try HostFiles.makeFolder(BytePath(paths[fallback]).directory)
            try UserFile.withLock(on: paths) {
                let before: [JSON] = try paths.map(Self.read)
                let known: Int? = before.firstIndex { editor.contextName(in: $0) != nil }
                let index: Int = known ?? fallback
                var files: [JSON] = before
                files[index] = editor.adding(source, as: name, to: before[index], among: before)
                guard let context = editor.contextName(in: files[index]) else { return }
                // Of several files, the first with a current context decides.
                let deciding: Int = files.firstIndex { !Self.selection(in: $0).isEmpty } ?? index
                let current: String = Self.selection(in: files[deciding])
                let hasSelection: Bool = before.contains {
                    ContextEditor.entry("context", .string(current), in: $0) != nil
                }
                let isChosen: Bool =
                    switch selects {
                    case .always: true
                    case .whenNew: known == nil || !hasSelection
                    case .whenNothingIsSelected: !hasSelection
                    case .never: false
                    }
                var state: String =
                    current == context ? "selected" : "not selected: use --context \(context)"
                if isChosen {
                    files[index] = editor.markingSelected(in: files[index])
                    files[deciding]["current-context"] = .string(context)
                    state =
                        hasSelection && current != context
                        ? "selected in place of \(current)" : "selected"
                }
                for changed in files.indices where files[changed] != before[changed] {
                    try Self.write(files[changed], to: paths[changed])
                }
                line = "\(context) in \(paths[index]), \(state)"
            }
        }
        return line
    }

    private static func selection(in document: JSON) -> String {
        document["current-context"].stringValue ?? ""
    }

    private func remove() throws {
        try asOwner {
            for path in paths where editor.contextName(in: try Self.read(path)) != nil {
                try UserFile.withLock(on: [path]) {
                    try Self.write(editor.removing(from: try Self.read(path)), to: path)
                }
            }
        }
    }

    private func asOwner(_ body: () throws -> Void) throws {
        guard let owner else { return try body() }
        let group: gid_t = getegid()
        defer { _ = (seteuid(0), setegid(group)) }
        guard setegid(owner.group) == 0, seteuid(owner.user) == 0 else {
            throw LifecycleError("cannot act as user \(owner.user): \(HostCalls.words(errno))")
        }
        try body()
    }

    private static func read(_ path: String) throws -> JSON {
        let empty: JSON = ["apiVersion": "v1", "kind": "Config"]
        if HostFiles.status(path) == nil, errno == ENOENT { return empty }
        // The parser's message could quote a key.
        let bytes: [UInt8] = try Kubeconfig.read(path)
        guard let documents = try? Manifest.documents(in: bytes), documents.count <= 1,
            documents.allSatisfy({ $0.value.objectValue != nil })
        else { throw LifecycleError("\(path) is not a valid kubeconfig") }
        return documents.first?.value ?? empty
    }

    private static func write(_ document: JSON, to path: String) throws {
        try UserFile.write(Array(Manifest.text(of: document).utf8), to: path)
    }

    private static func account(_ user: uid_t) -> Account? {
        guard let entry = unsafe getpwuid(user) else { return nil }
        return unsafe Account(
            user: user, group: entry.pointee.pw_gid, home: String(cString: entry.pointee.pw_dir))
    }
}

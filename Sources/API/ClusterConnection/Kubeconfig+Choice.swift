internal import FoundationEssentials
internal import HostSystem
internal import Primitives

/// Which file serves when neither `--kubeconfig` nor `KUBECONFIG` names one.
extension Kubeconfig {
    /// Two clusters could be meant, so a command reaches neither.
    package struct UnclearChoice: Error, CustomStringConvertible {
        package let description: String
    }

    /// What `keelson down` writes to `server.lock`. The next server empties that file.
    package static let stoppedMark: String = "down"

    /// That of `keelson server` in the working directory.
    static let foreground: String = "default.keelson/kubeconfig"

    /// The user's kubeconfig, as for kubectl. A server's own file serves only if that selects no cluster.
    /// - Parameter context: the one that `--context` names.
    /// - Throws: `UnclearChoice` if a server is up that the user may mean instead.
    static func defaultFile(home: String, context: String?, inCluster: InCluster) throws -> String?
    {
        let exists: (String) -> Bool = FileManager.default.fileExists(atPath:)
        let own: String = home + "/.kube/config"
        let background: String = home + "/.keelson/server/kubeconfig"
        let servers: [String] = [foreground, background].filter(exists)
        guard inCluster != .never else { return exists(own) ? own : servers.first }
        let candidates: [String] = [own].filter(exists) + servers + [packaged].filter(exists)
        guard candidates.count > 1 else { return candidates.first }
        let chosen: String = candidates.first { selects($0, context: context) } ?? candidates[0]
        if chosen == own, context == nil, inCluster != .skipped, let user = parsed(own) {
            for server in servers where !isStopped(server) {
                try user.checkIsMeant(besideServer: server)
            }
        }
        return chosen
    }

    /// A server in one of the usual directories is the user's other cluster until `keelson up` has
    /// selected it once. From then on, another selection is the user's own.
    private func checkIsMeant(besideServer file: String) throws(UnclearChoice) {
        guard let server = Self.parsed(file)?.currentServer, server != currentServer else { return }
        let directory: String = URL(filePath: BytePath(file).directory).standardizedFileURL.path
        guard !selectedDirectories.contains(directory) else { return }
        let remedy: String =
            file == Self.foreground
            ? "KUBECONFIG=\(file) for the second. If the second has stopped for good, run: "
                + "keelson down --data-dir \(BytePath(file).directory)"
            : "run keelson up once, which selects the second"
        throw UnclearChoice(
            description:
                "two clusters could be meant: the context \"\(currentContext)\" of \(files[0]), "
                + "and the server in \(directory). Use --context \(currentContext) for the first, or "
                + remedy)
    }

    /// Whether a file has the context, or without one selects any.
    private static func selects(_ file: String, context: String?) -> Bool {
        // A damaged file is chosen, so that its error is reported and no other cluster is used.
        guard let configuration = parsed(file) else { return true }
        guard let context else { return !configuration.currentContext.isEmpty }
        return configuration.names(of: .contexts).contains(context)
    }

    private static func isStopped(_ file: String) -> Bool {
        HostFiles.text(BytePath(file).directory + "/server.lock") == stoppedMark
    }

    /// Nil if it cannot be read. No program that it names is run.
    package static func parsed(_ file: String) -> Kubeconfig? {
        var configuration = Kubeconfig()
        do {
            try configuration.merge(read(file), from: file)
            return configuration
        } catch {
            return nil
        }
    }
}

internal import FoundationEssentials
internal import HostSystem
internal import Primitives
internal import ResourceModel

extension Kubeconfig {
    /// Where a pod's service account ranks beside the default files.
    package enum InCluster: Sendable {
        /// As in controller-runtime.
        case first
        /// As in kubectl.
        case last
        /// The default files, and the packaged server's.
        case skipped
        /// Nor is the packaged server's file used.
        case never
    }

    package static let serviceAccountDirectory: String =
        "/var/run/secrets/kubernetes.io/serviceaccount"

    /// That of the unit keelson-server, which only root can read.
    private static let packaged: String = "/var/lib/keelson/server/kubeconfig"

    /// What `keelson down` writes to `server.lock`. The next server empties that file.
    package static let stoppedMark: String = "down"

    /// What a user without a kubeconfig is told if the machine has a packaged server.
    static var packagedHint: String {
        isDenied(packaged)
            ? "; the server on this machine needs sudo, or a copy of \(packaged)" : ""
    }

    /// Whether a directory on the path hides the file from this user.
    private static func isDenied(_ path: String) -> Bool {
        do {
            _ = try FileManager.default.attributesOfItem(atPath: path)
            return false
        } catch {
            return (error as? CocoaError)?.code == .fileReadNoPermission
        }
    }

    /// Loads the named file, else those of `KUBECONFIG`, else the first default file that exists, the
    /// pod's service account or the packaged server's file. Empty if there is none of them.
    /// - Parameter context: passes over the default files that lack it.
    package static func load(
        _ path: String?, inCluster: InCluster, context: String? = nil,
        environment: [String: String]? = nil, serviceAccount: String = serviceAccountDirectory
    ) throws -> Kubeconfig {
        let environment: [String: String] = environment ?? ProcessInfo.processInfo.environment
        let exists: (String) -> Bool = FileManager.default.fileExists(atPath:)
        var configuration: Kubeconfig = Kubeconfig()
        if let path, !path.isEmpty {
            guard exists(path) || isDenied(path) else {
                throw Failure(description: "stat \(path): no such file or directory")
            }
            try configuration.merge(try read(path), from: path)
            return configuration
        }
        let list: String = environment["KUBECONFIG"] ?? ""
        let home: String = environment["HOME"] ?? ""
        let local: String = "default.keelson/kubeconfig"
        let servers: [String] = [local, home + "/.keelson/server/kubeconfig"].filter(exists)
        let stopped: [String] = servers.filter {
            HostFiles.text(BytePath($0).directory + "/server.lock") == stoppedMark
        }
        let defaults: [String] =
            servers.filter { !stopped.contains($0) } + [home + "/.kube/config"].filter(exists)
        let installed: [String] = inCluster == .never ? [] : [packaged].filter(exists)
        let named: [String] = list.split(separator: ":").map(String.init)
        var files: [String] = list.isEmpty ? Array(defaults.prefix(1)) : named.filter(exists)
        let prefersPod: Bool = files.isEmpty || (inCluster == .first && list.isEmpty)
        if inCluster == .first || inCluster == .last, prefersPod, exists(serviceAccount + "/token"),
            let document = inClusterDocument(environment, serviceAccount)
        {
            try configuration.merge(document.encoded, from: serviceAccount + "/")
            return configuration
        }
        // Reading a file that is denied fails with that reason.
        if files.isEmpty, inCluster != .never, let file = named.first(where: isDenied) {
            files = [file]
        }
        if list.isEmpty {
            let candidates: [String] = defaults + installed + (inCluster == .never ? [] : stopped)
            let chosen: String? =
                candidates.count < 2 ? nil : candidates.first { isChosen($0, context: context) }
            files = Array((chosen.map { [$0] } ?? candidates + stopped).prefix(1))
        }
        for file in files {
            // Entering a directory must not be enough to run a program that it names.
            try configuration.merge(
                try read(file), from: file, allowsPlugins: !list.isEmpty || file != local)
        }
        return configuration
    }

    /// Whether a default file has the context, or without one selects any.
    private static func isChosen(_ file: String, context: String?) -> Bool {
        var trial = Kubeconfig()
        // A damaged file is chosen, so that its error is reported and no other cluster is used.
        guard (try? trial.merge(read(file), from: file)) != nil else { return true }
        return context.map { trial.names(of: .contexts).contains($0) } ?? !trial.currentContext
            .isEmpty
    }

    package static func read(_ path: String) throws -> [UInt8] {
        do {
            return try StandardStream.readAll(path: path)
        } catch {
            throw Failure(description: "open \(path): \(error)")
        }
    }

    private static func inClusterDocument(
        _ environment: [String: String], _ directory: String
    ) -> JSON? {
        guard let host = environment["KUBERNETES_SERVICE_HOST"], !host.isEmpty,
            let port = environment["KUBERNETES_SERVICE_PORT"], !port.isEmpty
        else { return nil }
        var namespace: String = environment["POD_NAMESPACE"] ?? ""
        if namespace.isEmpty, let bytes = try? read(directory + "/namespace") {
            namespace = String(decoding: bytes, as: UTF8.self).filter { !$0.isWhitespace }
        }
        let cluster: JSON = [
            "server": .string("https://\(host.contains(":") ? "[\(host)]" : host):\(port)"),
            "certificate-authority": "ca.crt",
        ]
        let context: JSON = ["cluster": "pod", "user": "pod", "namespace": .string(namespace)]
        return [
            "current-context": "in-cluster", "clusters": [["name": "pod", "cluster": cluster]],
            "users": [["name": "pod", "user": ["tokenFile": "token"]]],
            "contexts": [["name": "in-cluster", "context": context]],
        ]
    }
}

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
        /// The default files, and the packaged server's, for the credentials of a server that the user names.
        case skipped
        /// The file that `keelson config` edits, which is never the packaged server's.
        case never
    }

    package static let serviceAccountDirectory: String =
        "/var/run/secrets/kubernetes.io/serviceaccount"

    /// That of the unit keelson-server, which only root can read.
    static let packaged: String = "/var/lib/keelson/server/kubeconfig"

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

    /// Loads the named file, else those of `KUBECONFIG`, else the default file or the pod's service account.
    /// Empty if there is none of them.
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
        let named: [String] = list.split(separator: ":").map(String.init)
        var files: [String] = named.filter(exists)
        let usual: [String] = [
            home + "/.kube/config", foreground, home + "/.keelson/server/kubeconfig",
        ]
        let prefersPod: Bool =
            list.isEmpty ? inCluster == .first || !usual.contains(where: exists) : files.isEmpty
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
        if list.isEmpty,
            let file = try defaultFile(home: home, context: context, inCluster: inCluster)
        {
            files = [file]
        }
        for file in files {
            // Entering a directory must not be enough to run a program that it names.
            try configuration.merge(
                try read(file), from: file, allowsPlugins: !list.isEmpty || file != foreground)
        }
        return configuration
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

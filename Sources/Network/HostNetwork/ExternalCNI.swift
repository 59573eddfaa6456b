package import HostSystem

/// The conventions of a CNI plugin that replaces the built-in pod network.
package enum ExternalCNI {
    package static let configurationDirectory: String = "/etc/cni/net.d"
    package static let pluginDirectory: String = "/opt/cni/bin"

    /// A file in the node's directory says so, because containerd starts before the node has read ClusterSettings.
    package static func isInUse(nodeDirectory: String) -> Bool {
        HostFiles.status(marker(nodeDirectory)) != nil
    }

    static func set(isInUse wanted: Bool, nodeDirectory: String) throws(HostFailure) {
        guard wanted != isInUse(nodeDirectory: nodeDirectory) else { return }
        guard wanted else { return try HostFiles.remove(marker(nodeDirectory)) }
        try HostFiles.replaceDurably(marker(nodeDirectory), with: [])
    }

    /// Copies the reference plugins that containerd and Flannel expect beside the external one, where they are missing.
    package static func provide(_ plugins: [String], from directory: String) throws(HostFailure) {
        for path in [configurationDirectory, pluginDirectory] {
            try HostFiles.makeFolder(path, mode: 0o755)
        }
        for name in plugins where HostFiles.status(pluginDirectory + "/" + name) == nil {
            try HostFiles.replace(
                pluginDirectory + "/" + name,
                with: try HostFiles.read(directory + "/" + name, bytesMax: 256 << 20), mode: 0o755,
                syncs: true)
        }
    }

    private static func marker(_ nodeDirectory: String) -> String {
        nodeDirectory + "/external-cni"
    }
}

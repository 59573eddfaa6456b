internal import Objects
internal import Primitives
internal import ResourceModel
internal import Runtimes

/// Mounts `nfs` volumes with the machine's `mount.nfs`.
enum NFSMount {
    /// Blocks, for two minutes at most.
    static func mount(_ request: MountRequest, at target: String) throws {
        var server: String = CoreV1.NFSVolumeSource(request.source).server
        if request.isConfined { server = try confined(server) }
        guard HostProgram("mount.nfs") != nil, let timeout = HostProgram("timeout") else {
            throw MountFailure("mount.nfs is not installed on this node: install nfs-common")
        }
        let (code, output): (Int32, String) = try timeout.run(
            ["--signal", "KILL", "120", "mount"]
                + arguments(request, server: server, target: target))
        guard code != 0 else { return }
        let reason: String = output.split(whereSeparator: \.isNewline).joined(separator: "; ")
        throw MountFailure("mount failed: \(reason.isEmpty ? "timed out" : reason)")
    }

    static func arguments(_ request: MountRequest, server: String, target: String) -> [String] {
        // The node tries again itself, and reports each failure.
        var options: [String] = ["retry=0"] + request.mountOptions
        if request.isReadOnly { options.append("ro") }
        // The pod's author chooses the server, and so the device files that it offers.
        if request.volume == nil { options += ["nosuid", "nodev"] }
        let host: String = server.contains(":") && !server.hasPrefix("[") ? "[\(server)]" : server
        return [
            "-t", "nfs", "-o", options.joined(separator: ","), "--",
            "\(host):\(CoreV1.NFSVolumeSource(request.source).path)", target,
        ]
    }

    /// The address of a server that a pod under Pod Security names. That address is mounted, so
    /// that the name cannot lead elsewhere afterwards.
    private static func confined(_ server: String) throws -> String {
        let name: String = server.filter { $0 != "[" && $0 != "]" }
        let found: (code: Int32, output: String)? = try HostProgram("getent")?.run([
            "ahosts", "--", name,
        ])
        guard let found, found.code == 0,
            let address = found.output.split(whereSeparator: \.isWhitespace).first
        else { throw MountFailure("cannot resolve the NFS server \(GoText.quoted(server))") }
        guard !isNodeLocal(String(address)) else {
            throw MountFailure(
                "the NFS server \(address) is a loopback or link-local address, which Pod Security "
                    + "keeps from this namespace; use a PersistentVolume")
        }
        return String(address)
    }

    /// - Parameter address: in its canonical text.
    static func isNodeLocal(_ address: String) -> Bool {
        ["127.", "0.", "169.254.", "::", "fe8", "fe9", "fea", "feb"].contains(
            where: address.hasPrefix)
    }
}

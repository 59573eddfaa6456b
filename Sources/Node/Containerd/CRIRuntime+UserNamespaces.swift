internal import Glibc
internal import HostSystem
internal import Runtimes

/// Each sandbox with `hostUsers: false` has a range of the node's IDs to itself. Its label is the only record of that.
extension CRIRuntime {
    /// Far above the ranges that `useradd` puts into /etc/subuid.
    private static let lowestHostID: Int64 = 1 << 30

    /// - Returns: the first ID of a free range, which the caller takes out of `reservedHostIDs` again.
    func reserveHostIDs(handler: String) async throws(RuntimeFailure) -> Int64 {
        // An older engine would ignore the request, and run the pod as the node's root.
        let handlers: [ProtobufMessage<CRI.RuntimeHandler>] = try await client.call(
            CRI.StatusRequest.self
        ).runtimeHandlers
        guard handlers.contains(where: { $0.name == handler && $0.features.userNamespaces }) else {
            throw .unsupported(
                "hostUsers: false needs containerd 2.0, runc 1.2 and Linux 6.3 or later: upgrade this node, or choose another"
            )
        }
        // The pod's root must be able to reach its root file system.
        for path in daemon.map({ [ContainerdPaths.runRoot, $0.paths.run] }) ?? [] {
            try host { () throws(HostFailure) in
                let directory: Descriptor = try HostFiles.open(path, O_RDONLY | O_DIRECTORY)
                try HostCalls.check("chmod", path) { fchmod(directory.number, 0o711) }
            }
        }
        var used: Set<Int64> = []
        while true {
            var first: Int64 = Self.lowestHostID
            while used.contains(first) || reservedHostIDs.contains(first) {
                first += CRIRequests.idsPerPod
            }
            // Reserved before the list is read, which then shows an earlier owner.
            reservedHostIDs.insert(first)
            var isFree: Bool = false
            defer { if !isFree { reservedHostIDs.remove(first) } }
            used = Set(
                try await listSandboxes().compactMap {
                    $0.labels[CRIRequests.firstHostIDLabel].flatMap { Int64($0) }
                })
            isFree = !used.contains(first)
            if isFree { return first }
        }
    }
}

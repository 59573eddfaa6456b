internal import Glibc
internal import HostSystem

/// A node's directories for Python environments: one for each namespace, by its UID. Pods fill them, so no
/// namespace may see another's.
struct EnvironmentCaches: Sendable {
    private static let unusedSecondsMax: Int = 30 * 86_400
    private static let freePercentMin: Int64 = 15
    /// A directory that has been in use this recently stays even on a full disk.
    private static let graceSeconds: Int = 180

    let root: String

    var trash: String { root + "/trash" }

    /// The pod gets an inner directory, so it cannot set the time of the outer one.
    func prepare(for namespaceUID: String) throws(HostFailure) -> String {
        let outer: String = "\(root)/namespaces/\(namespaceUID)"
        try HostFiles.makeFolder(outer + "/cache")
        HostFiles.touch(outer)
        let inner: Descriptor = try HostFiles.open(outer + "/cache", O_RDONLY)
        defer { withExtendedLifetime(inner) {} }
        try HostCalls.check("chmod", outer) { fchmod(inner.number, 0o1777) }
        return outer + "/cache"
    }

    /// Moves the least recently used directory to `trash`, if it is old or the disk is full.
    func evict(sparing used: Set<String>, nowSeconds: Int) throws(HostFailure) {
        let all: [String] = HostFiles.names(in: root + "/namespaces").map {
            "\(root)/namespaces/\($0)"
        }
        for outer in all where used.contains(outer + "/cache") { HostFiles.touch(outer) }
        let ages: [(seconds: Int, path: String)] = all.filter { !used.contains($0 + "/cache") }.map
        {
            (nowSeconds - (HostFiles.status($0)?.st_mtim.tv_sec ?? nowSeconds), $0)
        }
        let isFull: Bool =
            diskSpace(at: root).map { $0.freeBytes < $0.totalBytes / 100 * Self.freePercentMin }
            == true
        guard let oldest = ages.max(by: <),
            oldest.seconds > (isFull ? Self.graceSeconds : Self.unusedSecondsMax)
        else { return }
        try HostFiles.rename(oldest.path, to: trash)
    }
}

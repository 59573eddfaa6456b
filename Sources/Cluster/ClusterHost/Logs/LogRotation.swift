internal import Glibc
internal import HostSystem
internal import Logging
internal import Runtimes

/// Bounds the logs in a data directory. Their writers append to them for as long as they run, and may
/// outlive this process, so a file is copied and then truncated.
enum LogRotation {
    private static let bytesMax: Int = 10 << 20
    private static let files: [String] = [
        "server.log", "node/containerd.log", "node/dns/log", "node/gateway/log",
    ]

    /// Runs until the task is cancelled.
    static func run(in directory: String, log: Logger) async {
        while (try? await Task.sleep(for: .seconds(10))) != nil {
            for path in files.map({ directory + "/" + $0 })
            where HostFiles.status(path)?.st_size ?? 0 > bytesMax {
                do {
                    try await offPoolUntilCancelled { try rotate(path) }
                } catch {
                    log.warning("failed to rotate a log", metadata: ["reason": "\(error)"])
                }
            }
        }
    }

    private static func rotate(_ path: String) throws {
        let file: Descriptor = try HostFiles.open(path, O_RDWR)
        // Also if a full disk takes no copy.
        defer { withExtendedLifetime(file) { _ = ftruncate(file.number, 0) } }
        lseek(file.number, -bytesMax, SEEK_END)
        let copy: Descriptor = try HostFiles.open(path + ".1", O_WRONLY | O_CREAT | O_TRUNC)
        defer { withExtendedLifetime(copy) {} }
        // What is appended meanwhile is copied too, within a bound.
        for _ in 0..<(2 * bytesMax) >> 16 {
            let bytes: [UInt8] = try HostFiles.read(
                from: file.number, path: path, bytesMax: 1 << 16)
            guard !bytes.isEmpty else { return }
            try HostFiles.write(bytes, to: copy.number, path: path + ".1")
        }
    }
}

internal import BackupScheduling
internal import FoundationEssentials
internal import Glibc
internal import HostNetwork
internal import HostSystem
internal import ObjectStorage
internal import Objects
internal import Primitives
internal import ResourceModel

/// Runs `keelson snapshot drill` for the backup policy. It is a process of its own, so that neither
/// its memory nor a full scratch disk can end the server.
struct ScheduledDrill: Sendable {
    /// Exists only during a drill.
    let directory: String

    /// - Returns: what was restored, and how long that took.
    func run(_ resolved: ResolvedBackupPolicy, location: String, cluster: String) async throws
        -> String
    {
        try await removeDirectory()
        try HostFiles.makeFolder(directory)
        let process: pid_t = try start(resolved, location, cluster)
        setpriority(Int32(PRIO_PROCESS.rawValue), id_t(process), 10)
        // It would inherit the server's protection; where that fails, the server has none.
        try? HostFiles.append("0", to: "/proc/\(process)/oom_score_adj")
        let code: Int32 = await withTaskCancellationHandler {
            await runBlocking { Spawn.wait(for: process) }
        } onCancel: {
            kill(process, SIGKILL)
        }
        // A drill that was killed has written none.
        let result = BackupV1alpha1.DrillResult(
            HostFiles.text(resultFile).flatMap { try? JSON(parsing: $0) } ?? .null)
        try await removeDirectory()
        guard code == 0, result.passed else {
            throw LifecycleError(
                result[optional: \.passed] == false
                    ? result.message : "the drill ended with exit code \(code)")
        }
        return result.message
    }

    private var resultFile: String { directory + "/result" }

    private func removeDirectory() async throws {
        try await runBlocking { try HostFiles.removeTree(directory) }
    }

    private func start(
        _ resolved: ResolvedBackupPolicy, _ location: String, _ cluster: String
    ) throws -> pid_t {
        var arguments: [String] = ["keelson", "snapshot", "drill", location, "--cluster", cluster]
        arguments += ["--scratch-dir", directory, "--result-file", resultFile]
        if !resolved.keys.isEmpty { arguments += ["--encryption-key-file", "/dev/stdin"] }
        let output: Int32 = try DataDirectory.append(to: directory + "/output")
        defer { close(output) }
        let pipe: Pipe = try Pipe()
        defer { withExtendedLifetime(pipe) {} }
        // Keys that overflow the pipe are an error, not a deadlock.
        try pipe.writer.makeNonBlocking()
        try HostFiles.write(
            Bytes(resolved.keys.text.utf8), to: pipe.writer.number, path: "the key's pipe")
        var spawn: Spawn = Spawn(
            path: "/proc/self/exe", arguments: arguments,
            standard: [pipe.reader.number, output, output])
        spawn.environment = try environment(resolved.secret).map { "\($0.key)=\($0.value)" }
        return try spawn.start()
    }

    private func environment(_ secret: [String: String]) throws -> [String: String] {
        var variables: [String: String] = ProcessInfo.processInfo.environment
        guard !secret.isEmpty else { return variables }
        variables = variables.filter { name, _ in
            !name.hasPrefix("AWS_") || S3Role.variables.contains { name.hasPrefix($0) }
        }.merging(secret) { $1 }
        let style: String? = variables.removeValue(forKey: BackupSecret.addressingStyle)
        let config: String =
            "[default]\n" + (style.map { "s3 =\n  addressing_style = \($0)\n" } ?? "")
        try HostFiles.write(Bytes(config.utf8), at: directory + "/config", mode: 0o600)
        variables["AWS_CONFIG_FILE"] = directory + "/config"
        variables["AWS_SHARED_CREDENTIALS_FILE"] = directory + "/config"
        if let bundle = variables.removeValue(forKey: BackupSecret.authorities) {
            try HostFiles.write(Bytes(bundle.utf8), at: directory + "/ca.crt", mode: 0o600)
            variables["AWS_CA_BUNDLE"] = directory + "/ca.crt"
        }
        return variables
    }
}

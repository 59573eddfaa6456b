internal import Glibc
internal import HostSystem
internal import Primitives

/// The `-k` of the commands that read manifests. An installed kubectl renders it.
enum Kustomization {
    static func render(_ directory: String) throws -> Bytes {
        guard Standard.variable("KEELSON_RUNS_KUBECTL") == nil, let kubectl = Spawn.find("kubectl")
        else {
            throw CommandFailure("--kustomize needs kubectl, which is not installed")
        }
        let started: (process: Int32, output: Descriptor) = try start(kubectl, directory)
        defer { withExtendedLifetime(started) {} }
        let limit: Int = ObjectOrigin.limits.bytesMax
        var text: Bytes = []
        while text.count <= limit,
            case let piece = try HostFiles.read(
                from: started.output.number, path: directory, bytesMax: 1 << 16), !piece.isEmpty
        {
            text += piece
        }
        guard text.count <= limit else {
            throw CommandFailure("\(directory) renders more than \(limit >> 20) MiB")
        }
        // kubectl has printed its error.
        guard Spawn.wait(for: started.process) == 0 else { throw CommandFailure.told }
        return text
    }

    /// Our copy of the pipe's writing end is closed on return, so that the reader sees the end.
    private static func start(_ kubectl: String, _ directory: String) throws -> (Int32, Descriptor)
    {
        let pipe = try Pipe()
        var spawn = Spawn(
            path: kubectl, arguments: ["kubectl", "kustomize", "--", directory],
            standard: [0, pipe.writer.number, 2])
        spawn.keepsSession = true
        return try withExtendedLifetime(pipe) { (try spawn.start(), pipe.reader) }
    }
}

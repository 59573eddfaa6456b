internal import Glibc
internal import HostSystem
internal import ModelSources
internal import Primitives
internal import RuntimeScripts

/// Reads a Parquet file with pyarrow in a child process. read_parquet.py describes the messages.
final class ParquetReader {
    static let magic = Bytes("PAR1".utf8)

    private let path: String
    /// Its reading end stays open here too, so that a write to a child that has ended raises no signal.
    private let requests: Pipe
    private let responses: Descriptor
    private let process: Int32
    private(set) var percent: Int = 0

    init(_ path: String) throws {
        guard path != "-" else {
            throw ModelFailure.invalid("Parquet cannot be read from standard input: name the file")
        }
        guard let python = Spawn.find("python3") else {
            throw ModelFailure.invalid(
                "reading \(path) needs python3 on this machine: install it, or save the rows as CSV"
            )
        }
        let (input, output): (Pipe, Pipe) = try (Pipe(), Pipe())
        var spawn = Spawn(
            path: python, arguments: [python, "-c", RuntimeScript.readParquet, path],
            standard: [input.reader.number, output.writer.number, 2])
        spawn.keepsSession = true
        process = try withExtendedLifetime(output) { try spawn.start() }
        self.path = path
        requests = input
        responses = output.reader
    }

    deinit {
        kill(process, SIGKILL)
        _ = Spawn.wait(for: process)
    }

    /// The next rows as Open Inference tensors; nil at the end of the file.
    func rows(bytes: Int) throws -> Bytes? {
        let body: Bytes = try ask("rows \(bytes)")
        return body.isEmpty ? nil : body
    }

    /// The first rows and the columns' types, as the JSON of a Model's `spec.example`.
    func example(bytes: Int) throws -> Bytes { try ask("example \(bytes)") }

    private func ask(_ request: String) throws -> Bytes {
        try HostFiles.write(Bytes((request + "\n").utf8), to: requests.writer.number, path: path)
        let head: Bytes = try read(5)
        percent = Int(head[0])
        return try read(head.dropFirst().reduce(0) { $0 << 8 | Int($1) })
    }

    private func read(_ count: Int) throws -> Bytes {
        var bytes: Bytes = []
        while bytes.count < count {
            let piece: Bytes = try HostFiles.read(
                from: responses.number, path: path, bytesMax: min(64 << 10, count - bytes.count))
            // The child has printed the cause.
            guard !piece.isEmpty else {
                throw ModelFailure.invalid("cannot read \(path) as Parquet")
            }
            bytes += piece
        }
        return bytes
    }
}

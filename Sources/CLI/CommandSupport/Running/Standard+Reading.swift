internal import Glibc
internal import HostSystem

extension Standard {
    /// A file's bytes; `-` stands for standard input.
    package static func read(_ path: String) throws -> [UInt8] {
        do {
            if path == "-" { return try StandardStream.input.readAll() }
            return try StandardStream.readAll(path: path)
        } catch {
            throw CommandFailure("\(error.code == EISDIR ? "read" : "open") \(path): \(error)")
        }
    }
}

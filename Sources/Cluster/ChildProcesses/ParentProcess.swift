internal import CJournal
internal import Glibc
internal import HostSystem
package import ResourceModel

/// A child's side of `ChildProcess`.
///
/// SAFETY: the name is copied during the call.
package struct ParentProcess: Sendable {
    package let link: ProcessLink
    package let settings: JSON
    package let facts: JSON

    /// Takes the link and the journal from the standard streams. Call it on the main thread.
    /// - Returns: the link's socket.
    package static func adoptStreams() throws -> Int32 {
        unsafe keelson_name_process("keelson")
        let nothing: Descriptor = try HostFiles.open("/dev/null", O_RDWR)
        try HostCalls.check("mmap", "the journal") { keelson_journal_attach(STDOUT_FILENO) }
        let socket: Int32 = try HostCalls.check("dup", "the link") {
            fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 3)
        }
        for stream in [STDIN_FILENO, STDOUT_FILENO] { dup2(nothing.number, stream) }
        return socket
    }

    package init(_ link: ProcessLink) async throws {
        self.link = link
        let answer: JSON = try await LinkCall.begin.make(on: link)
        (settings, facts) = (answer["settings"] ?? .null, answer["facts"] ?? .null)
        Quarantine.heed((answer["suspects"].arrayValue ?? []).map(Suspect.init))
    }
}

internal import CProcess

/// How many files, connections among them, this process may have open.
package enum OpenFiles {
    /// Enough for all connections that a server takes at once, and for its files.
    private static let countMax: UInt = 65_536

    /// Lets a server have as many as it may need, as far as the system allows: where nobody says
    /// anything else, it gives a process 1,024. What the server starts gets no more than before.
    package static func allowMany() {
        keelson_allow_open_files(countMax)
    }
}

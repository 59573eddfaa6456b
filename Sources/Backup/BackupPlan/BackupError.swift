/// Why the content of a backup cannot be used, though the file is whole.
package struct BackupError: Error, Equatable, Sendable, CustomStringConvertible {
    /// For the operator.
    package var description: String

    package init(description: String) { self.description = description }
}

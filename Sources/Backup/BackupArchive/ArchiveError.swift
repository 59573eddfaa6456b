/// Why a backup cannot be read or written. Damage is a `SnapshotError`, with file and offset.
package enum ArchiveError: Error, Equatable, Sendable, CustomStringConvertible {
    case missingKey(path: String)
    case wrongKey(path: String)
    case deletionDenied(path: String)
    case failed(String)

    package var description: String {
        switch self {
        case .missingKey(let path): "\(path) is encrypted: give its key with --encryption-key-file"
        case .wrongKey(let path): "wrong encryption key: \(path) was encrypted with another key"
        case .deletionDenied(let path): "the bucket forbids the deletion of \(path)"
        case .failed(let message): message
        }
    }
}

package import BackupArchive
internal import Synchronization

/// The files of one recorder's status. Each is written once, since a locked bucket refuses to overwrite.
package final class StatusFiles: Sendable {
    /// A reader may be about to open one that is no longer the newest.
    private static let keptCount: Int = 3

    private let id: String
    /// Ascending. Zero stands for the single file of earlier releases.
    private let numbers: Mutex<[Int64]>

    private init(_ id: String, _ numbers: [Int64]) {
        self.id = id
        self.numbers = Mutex(numbers.sorted())
    }

    /// Those of each recorder of a location.
    package static func all(in store: any BackupStore) throws -> [StatusFiles] {
        var found: [String: [Int64]] = [:]
        for file in try store.list(RecordingStatus.directory, after: nil) {
            let parts: [Substring] = file.name.split(separator: ".")
            guard parts.count > 1, parts.last == "status",
                let number = parts.count == 2 ? 0 : UInt32(parts[1])
            else { continue }
            found[String(parts[0]), default: []].append(Int64(number))
        }
        return found.sorted { $0.key < $1.key }.map { StatusFiles($0.key, $0.value) }
    }

    static func of(_ id: String, in store: any BackupStore) throws -> StatusFiles {
        try all(in: store).first { $0.id == id } ?? StatusFiles(id, [])
    }

    private func name(_ number: Int64) -> String {
        "\(RecordingStatus.directory)/\(id)\(number == 0 ? "" : ".\(number)").status"
    }

    package func newest(in store: any BackupStore, keys: BackupKeys) throws -> RecordingStatus? {
        var files: StatusFiles = self
        for _ in 0..<5 {
            guard let number = files.numbers.withLock({ $0.last }) else { break }
            if let status = try RecordingStatus(name(number), in: store, keys: keys) {
                return status
            }
            files = try Self.of(id, in: store)
        }
        return nil
    }

    func append(_ status: RecordingStatus, in store: any BackupStore, keys: BackupKeys) throws {
        try numbers.withLock { numbers in
            // A failed upload may have arrived, so its number is not used again.
            let next: Int64 = (numbers.last ?? 0) + 1
            numbers.append(next)
            try status.save(as: name(next), in: store, keys: keys)
            // Where deletion is denied, the bucket's lifecycle rules remove them.
            try? store.remove(numbers.dropLast(Self.keptCount).suffix(100).map(name))
            numbers = numbers.suffix(Self.keptCount)
        }
    }
}

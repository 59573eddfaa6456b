internal import Environment
package import Primitives

/// The last revision of a cluster's segments, as the archiver has noted it. No other file would miss the last segment.
extension BackupStore {
    private func endName(_ cluster: String) -> String { "ends/" + cluster }

    /// Nil for the archive of an earlier release, and if the note is damaged.
    package func archiveEnd(of cluster: String) throws -> Revision? {
        var text: Bytes = []
        do {
            try read(endName(cluster), count: 32) { text += $0 }
        } catch DiskError.notFound {
            return nil
        }
        return Int64(String(decoding: text, as: UTF8.self)).map { Revision($0) }
    }

    package func noteArchiveEnd(_ revision: Revision, of cluster: String) throws {
        let sink: any BackupSink = try create(endName(cluster), replaces: true)
        defer { sink.abort() }
        try sink.write(Bytes("\(revision)".utf8))
        try sink.finish()
    }
}

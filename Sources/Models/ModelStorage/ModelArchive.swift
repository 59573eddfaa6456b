internal import ModelSources
internal import Primitives
internal import Runtimes

/// The files of a packed model.
struct ModelArchive {
    private let entries: ArchiveEntries

    init(_ path: String) throws(ModelFailure) {
        entries = try Self.unpacking { () throws(ArchiveEntries.Failure) in try ArchiveEntries(path)
        }
    }

    /// Nil at the end.
    /// - Throws: for links and devices, which could lead outside the model's directory.
    func nextEntry() throws(ModelFailure) -> ArchiveEntries.Entry? {
        guard let entry = try Self.unpacking(entries.next) else { return nil }
        guard entry.isDirectory || entry.isRegularFile else {
            throw .invalid(
                "archive entry \(entry.name.debugDescription) is a link or a device; pack with "
                    + "tar --dereference --hard-dereference")
        }
        return entry
    }

    /// Also links and devices, which a layer of an image may have.
    func nextOfImage() throws(ModelFailure) -> ImageTree.Entry? {
        guard let entry = try Self.unpacking(entries.next) else { return nil }
        let kind: ImageTree.Entry.Kind =
            if let link = entry.link {
                link.isHard ? .hardLink(link.target) : .symbolicLink(link.target)
            } else if entry.isDirectory {
                .directory
            } else {
                entry.isRegularFile ? .file : .device
            }
        return ImageTree.Entry(entry.name, kind)
    }

    /// The next bytes of the entry; none at its end.
    func read() throws(ModelFailure) -> Bytes { try Self.unpacking(entries.read) }

    private static func unpacking<Result>(
        _ body: () throws(ArchiveEntries.Failure) -> Result
    ) throws(ModelFailure) -> Result {
        do {
            return try body()
        } catch {
            switch error {
            case .missingLibrary:
                throw .unavailable(
                    "cannot unpack: libarchive.so.13 is missing; install libarchive13")
            case .damaged(let reason): throw .invalid("cannot unpack the archive: \(reason)")
            }
        }
    }
}

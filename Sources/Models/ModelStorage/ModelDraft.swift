internal import Glibc
internal import HostSystem
package import ModelSources
package import Primitives
internal import Runtimes

/// A model that is being written: one file, or the files of a directory one after the other. What
/// an earlier attempt left at the same path can be continued.
package actor ModelDraft {
    private struct Part {
        /// Empty for a model that is one file.
        var name: String
        var path: String
        var file: Descriptor
        var hash: Digest = Digest()
        var gitHash: Digest?
        var gitHeader: Bytes?
        var crc: CRC32C?
        var sizeBytes: Int64 = 0

        mutating func reset() {
            (hash, sizeBytes) = (Digest(), 0)
            crc = crc.map { _ in CRC32C() }
            gitHash = gitHeader.map { header in
                var digest: Digest = Digest(.sha1)
                digest.update(header)
                return digest
            }
        }

        mutating func count(_ bytes: Bytes) {
            hash.update(bytes)
            gitHash?.update(bytes)
            crc?.update(bytes)
            sizeBytes += Int64(bytes.count)
        }
    }

    private typealias File = (name: String, sha256: String, sizeBytes: Int64)

    /// Unsynced bytes are trusted only within one boot.
    private static let boot: String = HostFiles.text("/proc/sys/kernel/random/boot_id") ?? "\n"

    private let path: String
    private let shelf: String
    private var part: Part?
    /// By the path of their parts.
    private var finished: [String: File] = [:]
    private var layer: (reader: ModelArchive, names: [Int: String], position: Int)?
    private var archive: (reader: ModelArchive, sha256: String)?
    private var entries: Int = 0
    private let executor = QueueExecutor(label: "keelson.model")
    let activity: DownloadActivity

    /// The queue on which it waits for the disk. SAFETY: the actor keeps its executor.
    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        unsafe executor.asUnownedSerialExecutor()
    }

    init(_ path: String, in shelf: String, activity: DownloadActivity = DownloadActivity()) {
        self.activity = activity
        self.path = path
        self.shelf = shelf
    }

    /// Writes other files of the same model meanwhile, for `absorb`.
    nonisolated func sibling() -> ModelDraft { ModelDraft(path, in: shelf, activity: activity) }

    func absorb(_ sibling: ModelDraft) async throws(ModelFailure) {
        let files: [String: File] = try await sibling.finish()
        finished.merge(files) { _, new in new }
    }

    private func finish() throws(ModelFailure) -> [String: File] {
        try disk { () throws(HostFailure) in try finishPart() }
        return finished
    }

    /// Leaves the present file for another `open`. - Returns: its size.
    func abandonPart() -> Int64 { part.take()?.sizeBytes ?? 0 }

    var partBytes: Int64 { part?.sizeBytes ?? 0 }
    /// Of the present file, if `open` asked for it.
    var partCRC: UInt32? { part?.crc?.value }

    var hasFiles: Bool { part != nil || !finished.isEmpty }

    /// Goes on to the next file.
    /// - Parameters:
    ///   - name: its path in the directory; empty for a model that is one file.
    ///   - gitSize: the file's size, if its git hash is wanted.
    /// - Returns: the bytes that an earlier attempt left, and the validator that it gave `restart`.
    @discardableResult
    package func open(
        _ name: String, gitSize: Int64? = nil, sumsCRC: Bool = false
    ) throws(ModelFailure) -> (offset: Int64, validator: String) {
        activity.changeBusy(by: 1)
        defer { activity.changeBusy(by: -1) }
        let place: String = place(of: name)
        let note: String = HostFiles.text(place + ".validator") ?? ""
        let validator: String = note.hasPrefix(Self.boot) ? String(note.dropFirst(Self.boot.count)) : ""
        try disk { () throws(HostFailure) in
            try finishPart()
            try HostFiles.makeFolder(path)
            if validator.isEmpty { try HostFiles.remove(place) }
            var next: Part = Part(
                name: name, path: place, file: try HostFiles.open(place, O_RDWR | O_CREAT | O_APPEND))
            next.gitHeader = gitSize.map { Bytes("blob \($0)\0".utf8) }
            next.crc = sumsCRC ? CRC32C() : nil
            next.reset()
            while !validator.isEmpty {
                let bytes: Bytes = try HostFiles.read(
                    from: next.file.number, path: place, bytesMax: 1 << 20)
                if bytes.isEmpty { break }
                next.count(bytes)
            }
            part = next
        }
        return (part?.sizeBytes ?? 0, validator)
    }

    private func place(of name: String) -> String {
        var hash: Digest = Digest()
        hash.update(Bytes(((archive == nil ? "" : "/") + name).utf8))
        return path + "/" + hash.text
    }

    /// Empties the present file.
    /// - Parameter validator: identifies the content that follows; empty if it cannot be resumed.
    package func restart(validator: String) throws(ModelFailure) {
        guard let (file, place) = part.map({ ($0.file, $0.path) }) else { return }
        try disk { () throws(HostFailure) in
            try HostCalls.check("truncate", place) { ftruncate(file.number, 0) }
            try HostFiles.replace(place + ".validator", with: Bytes((Self.boot + validator).utf8))
        }
        part?.reset()
    }

    package func write(_ bytes: Bytes) throws(ModelFailure) {
        if part == nil { try open("") }
        guard let file = part?.file else { return }
        try disk { () throws(HostFailure) in try HostFiles.write(bytes, to: file.number, path: path) }
        part?.count(bytes)
    }

    /// Writes the present file out so far. One sync of all of it would hold up the disk for others.
    func sync() throws(ModelFailure) {
        guard let file = part?.file else { return }
        try disk { () throws(HostFailure) in
            _ = try HostCalls.check("fdatasync", path) { fdatasync(file.number) }
        }
    }

    /// Takes a file that is synced, and whose digest is known, as the whole model.
    func link(_ file: String, as model: StoredModel) throws(ModelFailure) {
        let place: String = path + "/linked"
        try disk { () throws(HostFailure) in
            try HostFiles.makeFolder(path)
            try HostFiles.remove(place)
            try hardLink(place, to: file)
        }
        finished = [place: ("", model.sha256, model.sizeBytes)]
    }

    /// Has a blocking call write and sync the whole model at a path, and check its digest.
    /// - Returns: false if the call has no such model.
    func fill(with model: StoredModel, by write: @Sendable (_ path: String) throws -> Bool) throws -> Bool {
        let place: String = path + "/filled"
        try HostFiles.makeFolder(path)
        guard try write(place) else { return false }
        finished = [place: ("", model.sha256, model.sizeBytes)]
        return true
    }

    /// Of the present file: its git hash if `open` asked for that, otherwise its SHA-256.
    package var digest: String { (part?.gitHash ?? part?.hash ?? Digest()).text }

    private func finishPart() throws(HostFailure) {
        guard let done = part else { return }
        part = nil
        // Else a power cut could leave its name and none of its bytes.
        try HostCalls.check("fsync", done.path) { fsync(done.file.number) }
        finished[done.path] = (done.name, done.hash.text, done.sizeBytes)
    }

    /// Treats the one file that was written as an archive, whose files `nextUnpacked` yields.
    package func beginUnpacking(expecting sha256: String) throws(ModelFailure) {
        if part == nil { try open("") }
        guard let packed = part, packed.name.isEmpty else {
            throw .invalid("cannot unpack a directory; `unpack` is for one archive file")
        }
        guard sha256.isEmpty || packed.hash.text == sha256 else {
            throw .mismatch(expected: sha256, found: packed.hash.text)
        }
        archive = (try ModelArchive(packed.path), packed.hash.text)
        part = nil
    }

    /// The next bytes to `write`, after going on to the file that they belong to; nil at the end.
    package func nextUnpacked() throws(ModelFailure) -> Bytes? {
        guard let reader = archive?.reader else { return nil }
        while true {
            if part != nil {
                let bytes: Bytes = try reader.read()
                if !bytes.isEmpty { return bytes }
            }
            guard let entry = try reader.nextEntry() else { return nil }
            entries += 1
            guard entries <= ModelFiles.countMax else {
                throw .invalid("the archive has more than \(ModelFiles.countMax) entries")
            }
            let name: String = try ModelFiles.relativePath(entry.name)
            if entry.isDirectory || name.isEmpty {
                try disk { () throws(HostFailure) in try finishPart() }
            } else {
                try open(name)
            }
        }
    }

    /// Sets the present file aside as a layer of an image.
    /// - Returns: its place, for `beginLayer`, and its entries.
    func listLayer() throws(ModelFailure) -> (path: String, entries: [ImageTree.Entry]) {
        guard let packed = part.take() else { throw .invalid("a layer is empty") }
        activity.changeBusy(by: 1)
        defer { activity.changeBusy(by: -1) }
        let reader: ModelArchive = try ModelArchive(packed.path)
        var found: [ImageTree.Entry] = []
        while let entry = try reader.nextOfImage() {
            guard !Task.isCancelled else { throw .unwanted }
            entries += 1
            guard entries <= ImageTree.entriesMax else { throw .invalid("the image has too many files") }
            found.append(entry)
        }
        return (packed.path, found)
    }

    /// Takes up a layer that was set aside, whose files `nextOfLayer` yields.
    /// - Parameter names: what the model calls the layer's entries, by their positions.
    func beginLayer(at packed: String, names: [Int: String]) throws(ModelFailure) {
        layer = (try ModelArchive(packed), names, 0)
        // The reader keeps it open.
        try disk { () throws(HostFailure) in
            try finishPart()
            try HostFiles.remove(packed)
        }
    }

    /// As `nextUnpacked`.
    func nextOfLayer() throws(ModelFailure) -> Bytes? {
        guard let reader = layer?.reader else { return nil }
        activity.changeBusy(by: 1)
        defer { activity.changeBusy(by: -1) }
        while !Task.isCancelled {
            if part != nil {
                let bytes: Bytes = try reader.read()
                if !bytes.isEmpty { return bytes }
                try disk { () throws(HostFailure) in try finishPart() }
            }
            guard let position = layer?.position, layer?.names.isEmpty == false,
                try reader.nextOfImage() != nil
            else {
                layer = nil
                return nil
            }
            layer?.position += 1
            guard let name = layer?.names.removeValue(forKey: position) else { continue }
            try remove(name)
            try open(name)
            try restart(validator: "")
        }
        throw .unwanted
    }

    /// Gives a file that has been written a further name.
    func copy(_ original: String, to name: String) throws(ModelFailure) {
        guard let file = finished[place(of: original)] else { return }
        try remove(name)
        try disk { () throws(HostFailure) in try hardLink(place(of: name), to: place(of: original)) }
        finished[place(of: name)] = (name, file.sha256, file.sizeBytes)
    }

    private func remove(_ name: String) throws(ModelFailure) {
        finished[place(of: name)] = nil
        try disk { () throws(HostFailure) in try HostFiles.remove(place(of: name)) }
    }

    /// Makes the model one of those that are there, if it is the one that is asked for.
    /// - Parameter sha256: the digest that it must have; empty if any will do.
    package func commit(expecting sha256: String) throws(ModelFailure) -> StoredModel {
        if part == nil, finished.isEmpty {
            guard archive == nil else { throw .invalid("the archive has no files") }
            try open("")
        }
        try disk { () throws(HostFailure) in try finishPart() }
        let single: String? = finished.values.first { $0.name.isEmpty }?.sha256
        var model: StoredModel = StoredModel(
            sha256: archive?.sha256 ?? single
                ?? ModelFiles.digest(of: finished.values.map { ($0.name, $0.sha256) }),
            sizeBytes: finished.values.reduce(0) { $0 + $1.sizeBytes })
        model.form = archive != nil ? .unpacked : single == nil ? .directory : .file
        guard sha256.isEmpty || model.sha256 == sha256 else {
            throw .mismatch(expected: sha256, found: model.sha256)
        }
        try disk { () throws(HostFailure) in try install(model) }
        discard()
        return model
    }

    private func install(_ model: StoredModel) throws(HostFailure) {
        let tree: String = path + "/tree"
        let root: String = tree + "/" + ModelFolder.fileName
        try HostFiles.removeTree(tree)
        // Any user that a container runs as may read it where it is mounted.
        try HostFiles.makeFolder(tree, mode: 0o755)
        var directories: Set<String> = [tree]
        for (place, file) in finished {
            let target: String = file.name.isEmpty ? root : root + "/" + file.name
            let slash: String.Index = target.utf8.lastIndex(of: UInt8(ascii: "/")) ?? target.endIndex
            try HostFiles.makeFolder(String(decoding: target.utf8[..<slash], as: UTF8.self), mode: 0o755)
            try HostFiles.rename(place, to: target)
            for end in target.utf8.indices.dropFirst(root.utf8.count) where target.utf8[end] == 0x2F {
                directories.insert(String(decoding: target.utf8[..<end], as: UTF8.self))
            }
            try HostCalls.check("chmod", target) { unsafe chmod(target, 0o444) }
        }
        if model.form != .file {
            try HostFiles.write(
                Bytes(String(model.sizeBytes).utf8), at: tree + "/" + ModelFolder.sizeName, mode: 0o444)
            try HostFiles.sync(tree + "/" + ModelFolder.sizeName)
        } else {
            try ModelFolder(shelf).noteSize(of: model)
        }
        for directory in directories { try HostFiles.sync(directory) }
        do throws(HostFailure) {
            try HostFiles.rename(tree, to: shelf + "/" + model.name)
        } catch where error.code == ENOTEMPTY || error.code == EEXIST {
            // The same model came from elsewhere meanwhile.
        }
        try HostFiles.sync(shelf, shelf + "/..")
    }

    /// Removes what was written.
    package func discard() {
        (part, archive, layer) = (nil, nil, nil)
        // What stays is removed by a later start.
        try? HostFiles.removeTree(path)
    }
}

/// SAFETY: both paths are read during the call.
func hardLink(_ path: String, to existing: String) throws(HostFailure) {
    try HostCalls.check("link", path) { unsafe link(existing, path) }
}

/// Of the file system that holds a path. SAFETY: the structure is written during the call.
func diskSpace(at path: String) -> (freeBytes: Int64, totalBytes: Int64)? {
    var status: statvfs = statvfs()
    guard unsafe statvfs(path, &status) == 0, status.f_blocks > 0 else { return nil }
    return (Int64(clamping: status.f_bavail * status.f_frsize), Int64(clamping: status.f_blocks * status.f_frsize))
}

/// Calls the operating system; what it refuses keeps a model from being there.
func disk<Result>(_ body: () throws(HostFailure) -> Result) throws(ModelFailure) -> Result {
    do { return try body() } catch { throw .unavailable(error.description) }
}

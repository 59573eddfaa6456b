internal import Glibc
internal import HostSystem
package import ModelSources
internal import Primitives
package import Runtimes

/// The models' files of a node on its disk (docs/internals/formats/models.md). A file is under its hash only
/// when it is whole; who is interrupted leaves a draft, which the next start removes.
package struct ModelFolder: Sendable {
    private static let drafts = "drafts"
    private static let addresses = "addresses"
    static let fileName = "model"
    /// Beside a directory, its size in bytes.
    static let sizeName: String = ".size"
    /// The size of each model that is one file, whose directory holds nothing else.
    private static let sizes: String = "sizes"
    /// Directories that hold a model of one file under its own name, as a hard link.
    private static let named: String = "named"
    private static let partial: String = "partial"
    private static let partialSecondsMax: Int64 = 24 * 3_600

    private let path: String

    /// A folder that `open` makes if it is not there.
    package init(_ path: String) {
        self.path = path
    }

    /// Removes what was left unfinished.
    /// - Returns: the files, that which was used longest ago first, and the hashes of what came
    ///   from addresses that were asked for without one.
    package func open() throws(RuntimeFailure) -> (
        stored: [StoredModel], hashes: [String: String]
    ) {
        try host { () throws(HostFailure) in
            try HostFiles.makeFolder(path)
            try HostFiles.removeTree(path + "/" + Self.drafts)
            try HostFiles.makeFolder(path + "/" + Self.drafts)
            try HostFiles.makeFolder(path + "/" + Self.addresses)
        }
        for name in HostFiles.names(in: path + "/" + Self.partial) {
            let place: String = "\(path)/\(Self.partial)/\(name)"
            let changed: Int64 = Int64(HostFiles.status(place)?.st_mtim.tv_sec ?? 0)
            guard HostClock.now() / 1_000_000_000 - changed > Self.partialSecondsMax else { continue }
            try host { () throws(HostFailure) in try HostFiles.removeTree(place) }
        }
        var stored: [(model: StoredModel, lastUse: Int)] = []
        for name in HostFiles.names(in: path) where name.prefix(while: { $0 != "." }).utf8.count == 64 {
            guard let status = HostFiles.status(file(name)), let size = size(of: name),
                isWhole(name, sizeBytes: size),
                let model = StoredModel(name: name, sizeBytes: size)
            else {
                try remove(name)
                continue
            }
            stored.append((model, status.st_mtim.tv_sec))
        }
        stored.sort { ($0.lastUse, $0.model.sha256) < ($1.lastUse, $1.model.sha256) }
        return (stored.map(\.model), try hashes(Set(stored.map(\.model.name))))
    }

    private func hashes(_ stored: Set<String>) throws(RuntimeFailure) -> [String: String] {
        var hashes: [String: String] = [:]
        for name in HostFiles.names(in: path + "/" + Self.addresses) {
            let note = path + "/" + Self.addresses + "/" + name
            let parts = (HostFiles.text(note) ?? "").split(separator: " ", maxSplits: 1)
            if parts.count == 2, stored.contains(String(parts[0])) {
                hashes[String(parts[1])] = String(parts[0])
            } else {
                try host { () throws(HostFailure) in try HostFiles.remove(note) }
            }
        }
        return hashes
    }

    /// The folder that holds a file and nothing else.
    package func folder(of sha256: String) -> String { path + "/" + sha256 }

    func file(_ sha256: String) -> String { folder(of: sha256) + "/" + Self.fileName }

    var space: (freeBytes: Int64, totalBytes: Int64)? { diskSpace(at: path) }

    /// Like `folder(of:)`, but `model` in it is a directory with the one file under this name.
    func folder(of model: StoredModel, naming name: String) throws(ModelFailure) -> String {
        var hash: Digest = Digest()
        hash.update(Bytes(name.utf8))
        let view: String = "\(path)/\(Self.named)/\(model.name)/\(hash.text)"
        let place: String = "\(view)/\(Self.fileName)/\(name)"
        guard HostFiles.status(place) == nil else { return view }
        try disk { () throws(HostFailure) in
            try HostFiles.makeFolder(view + "/" + Self.fileName, mode: 0o755)
            try hardLink(place, to: file(model.name))
        }
        return view
    }

    /// Whether a file is still there.
    package func has(_ model: StoredModel) -> Bool {
        size(of: model.name) == model.sizeBytes
    }

    private func size(of name: String) -> Int64? {
        guard let status = HostFiles.status(file(name)) else { return nil }
        if status.st_mode.kind == S_IFREG { return Int64(status.st_size) }
        return HostFiles.text(folder(of: name) + "/" + Self.sizeName).flatMap { Int64($0) }
    }

    /// Whether the files have the size that they were stored with. Releases that recorded none for a
    /// single file could lose all of it, not a part.
    private func isWhole(_ name: String, sizeBytes: Int64) -> Bool {
        func total(_ path: String) -> Int64 {
            guard HostFiles.isFolder(path) else { return Int64(HostFiles.status(path)?.st_size ?? 0) }
            return HostFiles.names(in: path).reduce(0) { $0 + total(path + "/" + $1) }
        }
        if HostFiles.isFolder(file(name)) { return total(file(name)) == sizeBytes }
        guard let noted = HostFiles.text("\(path)/\(Self.sizes)/\(name)") else {
            return sizeBytes > 0 || name == Digest().text
        }
        return noted == String(sizeBytes)
    }

    func noteSize(of model: StoredModel) throws(HostFailure) {
        try HostFiles.makeFolder("\(path)/\(Self.sizes)")
        try HostFiles.replaceDurably(
            "\(path)/\(Self.sizes)/\(model.name)", with: Bytes(String(model.sizeBytes).utf8))
    }

    /// Remembers that a file is used now.
    package func touch(_ sha256: String) {
        HostFiles.touch(file(sha256))
    }

    /// Remembers what came from an address; an empty digest forgets it.
    package func note(_ sha256: String, from uri: String) throws(RuntimeFailure) {
        var hash = Digest()
        hash.update(Bytes(uri.utf8))
        let note = path + "/" + Self.addresses + "/" + hash.text
        try host { () throws(HostFailure) in
            if sha256.isEmpty { return try HostFiles.remove(note) }
            try HostFiles.replaceDurably(note, with: Bytes((sha256 + " " + uri).utf8))
        }
    }

    /// Removes a file.
    package func remove(_ sha256: String) throws(RuntimeFailure) {
        try host { () throws(HostFailure) in
            try HostFiles.removeTree("\(path)/\(Self.named)/\(sha256)")
            // First what marks a directory as whole, should this be interrupted.
            try HostFiles.remove(folder(of: sha256) + "/" + Self.sizeName)
            try HostFiles.removeTree(folder(of: sha256))
            try HostFiles.remove("\(path)/\(Self.sizes)/\(sha256)")
        }
    }

    /// A draft that a later attempt, or a later agent, finds again under the same key.
    package func resumableDraft(_ key: String) -> ModelDraft {
        ModelDraft(partialPath(key), in: path)
    }

    package func removeResumableDraft(_ key: String) {
        // What stays is removed by a later start.
        try? HostFiles.removeTree(partialPath(key))
    }

    private func partialPath(_ key: String) -> String {
        var hash: Digest = Digest()
        hash.update(Bytes(key.utf8))
        return "\(path)/\(Self.partial)/\(hash.text)"
    }

    /// The digests of the models that are one file.
    var digests: [String] { HostFiles.names(in: path).filter { $0.utf8.count == 64 } }

    /// Begins a file. - Parameter id: its own among those that are being written.
    package func draft(_ id: String) -> ModelDraft {
        ModelDraft(path + "/" + Self.drafts + "/" + id, in: path)
    }
}

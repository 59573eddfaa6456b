internal import Glibc
internal import HostSystem
internal import Manifests
package import ModelKinds
package import ModelSources
package import Primitives
internal import ResourceModel
internal import VolumeProtocol

/// A file or directory of the client's machine, as the bytes that are uploaded. A directory becomes a tar
/// archive while it is read.
package struct LocalModel {
    private enum Part {
        case bytes(Bytes)
        case file(String)
    }

    package let path: String
    /// Relative to the path; nil for a file.
    package let names: [String]?
    package private(set) var sizeBytes: Int64 = 0
    private var parts: [(start: Int64, part: Part)] = []

    package init(_ path: String, include: [String]) throws {
        self.path = path
        guard HostFiles.isFolder(path) else {
            guard include.isEmpty else {
                throw ModelFailure.invalid("--include needs a directory, not one file")
            }
            names = nil
            add(.file(path), try Self.size(of: path))
            guard sizeBytes > 0 else { throw ModelFailure.invalid("\(path) is empty") }
            return
        }
        var found: [String] = []
        try Self.list(path, "", into: &found)
        let chosen: [String] = try ModelFiles.select(found, by: include) { $0 }
        names = chosen
        try addArchive(of: chosen)
    }

    package init(_ files: CompanionFiles) throws {
        (path, names) = (files.directory, files.names.sorted())
        try addArchive(of: files.names.sorted())
    }

    private mutating func addArchive(of chosen: [String]) throws {
        for name in chosen {
            let size: Int64 = try Self.size(of: path + "/" + name)
            add(TarFormat.header(name, sizeBytes: size))
            add(.file(path + "/" + name), size)
            add(TarFormat.padding(after: size))
        }
        add(TarFormat.end)
    }

    private mutating func add(_ bytes: Bytes) { add(.bytes(bytes), Int64(bytes.count)) }

    private mutating func add(_ part: Part, _ count: Int64) {
        if count > 0 { parts.append((sizeBytes, part)) }
        sizeBytes += count
    }

    private static func size(of path: String) throws -> Int64 {
        // Without waiting, should it be a pipe.
        let file: Descriptor = try HostFiles.open(path, O_RDONLY | O_NONBLOCK)
        defer { withExtendedLifetime(file) {} }
        guard let status = HostFiles.status(of: file.number), status.st_mode.kind == S_IFREG else {
            throw ModelFailure.invalid("\(path) is not a regular file")
        }
        return Int64(status.st_size)
    }

    /// Follows links, as in the hub's cache, and leaves out hidden names, bytecode and virtual environments.
    static func list(_ root: String, _ prefix: String, into found: inout [String]) throws {
        guard BytePath(prefix).components.count < 32, found.count <= ModelFiles.countMax else {
            throw ModelFailure.invalid("\(root) has too many files or levels, or a loop of links")
        }
        _ = try HostFiles.open(root + "/" + prefix, O_RDONLY)
        for name in HostFiles.names(in: root + "/" + prefix)
        where name.utf8.first != UInt8(ascii: ".") || name == ".python-version" {
            if HostFiles.isFolder("\(root)/\(prefix)\(name)") {
                guard name != "__pycache__",
                    HostFiles.status("\(root)/\(prefix)\(name)/pyvenv.cfg") == nil
                else { continue }
                try list(root, prefix + name + "/", into: &found)
            } else {
                found.append(prefix + name)
            }
        }
    }

    package func format() throws -> String {
        guard let names else {
            return try FormatDetection.format(ofFile: path, head: try Self.head(of: path))
        }
        return try FormatDetection.format(ofDirectory: names) { try Self.head(of: path + "/" + $0) }
    }

    private static func head(of path: String) throws -> Bytes {
        let count: Int = FormatDetection.headBytes
        let head: Bytes = try HostFiles.read(path, bytesMax: count)
        guard head.starts(with: "PK".utf8), head.count == count else { return head }
        let file = try LocalModel(path, include: [])
        return try head + file.piece(at: file.sizeBytes - Int64(count))
    }

    /// Makes it the source of a Model, as `VersionChoice` takes it.
    package func describe(in spec: inout ModelsV1alpha1.ModelSpec, showing show: (String) -> Void)
        throws
    {
        spec.uri = fileName
        spec.sha256 = try digest(showing: show)
        spec.sizeBytes = Int(sizeBytes)
        if names != nil { spec.unpack = true }
    }

    /// The last part of its URI.
    private var fileName: String {
        guard names == nil else { return "model.tar" }
        return String(
            BytePath(path).name.suffix(100).map {
                $0.isASCII && ($0.isLetter || $0.isNumber || $0 == ".") ? $0 : "-"
            })
    }

    /// What an MLflow model says of its input. One that says nothing readable has no example.
    package var examples: [ExampleRequest] {
        let given: JSON? = try? JSON(
            parsing: HostFiles.read(path + "/serving_input_example.json", bytesMax: 48 << 10))
        let model: JSON? = try? Manifest.documents(in: HostFiles.read(path + "/MLmodel")).first?
            .value
        let inputs: JSON? = model["signature"]["inputs"].stringValue.flatMap {
            try? JSON(parsing: $0)
        }
        return [
            given.map { ExampleRequest(path: "/invocations", body: $0.encodedText) },
            ExampleRequest(signature: inputs.arrayValue ?? []),
        ].compactMap { $0 }
    }

    /// The bytes of one request, from an offset.
    package func piece(at offset: Int64, bytesMax: Int = ModelUpload.pieceBytes) throws -> Bytes {
        let end: Int64 = min(sizeBytes, offset + Int64(bytesMax))
        var index: Int = parts.lastIndex { $0.start <= offset } ?? 0
        var piece: Bytes = []
        while case let position = offset + Int64(piece.count), position < end {
            let partEnd: Int64 = index + 1 < parts.count ? parts[index + 1].start : sizeBytes
            let (skipped, count): (Int, Int) = (
                Int(position - parts[index].start), Int(min(end, partEnd) - position)
            )
            let next: Bytes
            switch parts[index].part {
            case .bytes(let bytes): next = Bytes(bytes[skipped..<skipped + count])
            case .file(let place):
                let file: Descriptor = try HostFiles.open(place, O_RDONLY)
                defer { withExtendedLifetime(file) {} }
                _ = try HostCalls.check("lseek", place) { lseek(file.number, skipped, SEEK_SET) }
                next = try HostFiles.read(from: file.number, path: place, bytesMax: count)
                guard !next.isEmpty else {
                    throw ModelFailure.invalid("\(place) has changed while it was read")
                }
            }
            if piece.isEmpty { piece = next } else { piece += next }
            if position + Int64(next.count) == partEnd { index += 1 }
        }
        return piece
    }

    package func digest(showing show: (String) -> Void) throws -> String {
        var (digest, offset): (Digest, Int64) = (Digest(), 0)
        while offset < sizeBytes {
            show("Reading \(progress(offset))")
            let bytes: Bytes = try piece(at: offset, bytesMax: 1 << 20)
            digest.update(bytes)
            offset += Int64(bytes.count)
        }
        return digest.text
    }

    package func progress(_ offset: Int64) -> String {
        "\(path): \(offset * 100 / sizeBytes)% of \(VolumeKeys.size(sizeBytes))"
    }
}

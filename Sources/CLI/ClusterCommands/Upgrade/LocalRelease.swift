internal import ClusterAccess
internal import ClusterPlanning
internal import CommandSupport
internal import HostSystem
internal import Objects
internal import Primitives
internal import ResourceModel
internal import Runtimes

/// An archive or a package on this machine.
struct LocalRelease {
    private typealias File = ClusterV1alpha1.ReleaseFile

    let path: String
    let file: ClusterV1alpha1.ReleaseFile
    private let bytes: Bytes

    init(path: String) throws {
        self.path = path
        guard let size = HostFiles.status(path)?.st_size, !HostFiles.isFolder(path) else {
            throw CommandFailure("\(path) is not a file")
        }
        guard size <= File.bytesMax else { throw CommandFailure("\(path) is larger than 2 GiB") }
        let content: Bytes = try StandardStream.readAll(path: path)
        let isPackage: Bool = content.starts(with: "!<arch>\n".utf8)
        guard isPackage || content.starts(with: [0x1F, 0x8B]),
            let architecture = Self.architecture(of: path, isPackage: isPackage)
        else {
            throw CommandFailure(
                "\(path) is not a release: expected keelson-VERSION-linux-ARCH.tar.gz or keelson_VERSION_ARCH.deb"
            )
        }
        var digest = Digest()
        digest.update(content)
        let sha256: String = digest.text
        bytes = content
        file = .with {
            $0.architecture = architecture
            $0.format = isPackage ? "Package" : "Archive"
            $0.sha256 = sha256
            $0.sizeBytes = content.count
        }
    }

    /// A file that was renamed is looked into. Each machine checks for itself that the binary runs.
    private static func architecture(of path: String, isPackage: Bool) -> String? {
        func find(in text: String) -> String? {
            text.firstMatch(of: #/keelson(?:-[^\s/]+-linux-|_[^\s/]+_)(amd64|arm64)/#).map {
                String($0.1)
            }
        }
        if let named = find(in: BytePath(path).components.last ?? "") { return named }
        let arguments: [String] =
            isPackage
            ? ["--show", "--showformat", "${Package}_${Version}_${Architecture}", path]
            : ["-tzf", path]
        // Without the program, or with a file that it cannot read, the caller says what it expects.
        guard let listing = try? HostProgram(isPackage ? "dpkg-deb" : "tar")?.run(arguments),
            listing.code == 0
        else {
            return nil
        }
        return find(in: String(listing.output.prefix(200)))
    }

    func upload(_ client: ClusterClient) throws {
        for offset in stride(from: 0, to: bytes.count, by: File.pieceBytes) {
            var request = ClusterClient.Request("PUT", File.route(sha256: file.sha256))
            request.query = [("offset", "\(offset)"), ("size", "\(bytes.count)")]
            request.contentType = "application/octet-stream"
            request.body = Bytes(bytes[offset..<min(offset + File.pieceBytes, bytes.count)])
            _ = try client.bytes(request)
        }
    }
}

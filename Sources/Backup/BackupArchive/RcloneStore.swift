package import Environment
internal import Glibc
internal import HTTPClient
internal import HostSystem
package import Primitives
internal import ResourceModel

/// A location behind rclone's remote control API.
package final class RcloneStore: BackupStore {
    private let location: RcloneLocation
    private let variables: [String: String]
    private let isStopped: () -> Bool
    private let connection = HTTPConnection()

    /// - Parameter settings: of a Secret; without any, the environment's count.
    package init(
        _ location: RcloneLocation, settings: [String: String],
        isStopped: @escaping () -> Bool = { false }
    ) throws {
        (self.location, self.isStopped) = (location, isStopped)
        let own: [String: String] = settings.filter {
            RcloneLocation.settingNames[location.scheme]?.contains($0.key) == true
        }
        variables = try location.variables(own.isEmpty ? location.environmentSettings() : own)
    }

    package var localDisk: (any Disk)? { nil }

    package func path(of name: String) -> String {
        "\(location.scheme)://\(location.authority)/\(key(name))"
    }

    private func key(_ name: String) -> String {
        BytePath(location.path + "/" + name).components.joined(separator: "/")
    }

    package func list(_ directory: String, after: String?) throws -> [StoredFile] {
        try entries(directory, isRecursive: false).filter { $0.name > after ?? "" }.map {
            StoredFile(
                name: $0.name,
                writtenSeconds: (ArchiveTime.milliseconds($0.facts["ModTime"].stringValue ?? "")
                    ?? 0) / 1_000)
        }
    }

    /// The files at any depth, with their paths from the directory.
    package func files(below directory: String) throws -> [(name: String, bytes: Int)] {
        try entries(directory, isRecursive: true).map {
            ($0.name, Int($0.facts["Size"].integerValue ?? 0))
        }
    }

    private func entries(_ directory: String, isRecursive: Bool) throws -> [(
        name: String, facts: JSON
    )] {
        let options: JSON = ["recurse": .bool(isRecursive), "filesOnly": true, "noMimeType": true]
        let depth: Int = BytePath(key(directory)).components.count
        let response: JSON? = try call("list", directory, ["opt": options])
        // A bucket has no directories, so it lists any prefix as long as it exists.
        if response == nil, directory.isEmpty, location.scheme != "sftp" {
            throw ArchiveError.failed("\(path(of: "")) cannot be listed: the bucket was not found")
        }
        return (response["list"].arrayValue ?? []).map {
            (
                name: BytePath($0["Path"].stringValue ?? "").components.dropFirst(depth).joined(
                    separator: "/"), facts: $0
            )
        }.filter { !$0.name.hasSuffix(".partial") }.sorted { $0.name < $1.name }
    }

    package func size(of name: String) throws -> Int? {
        try call("stat", name, ["opt": ["filesOnly": true, "noMimeType": true]])["item"]["Size"]
            .integerValue.map { Int($0) }
    }

    package func read(_ name: String, count: Int?, to output: @escaping (Bytes) throws -> Void)
        throws
    {
        try read(name, offset: 0, count: count, to: output)
    }

    package func read(
        _ name: String, offset: Int, count: Int?, to output: @escaping (Bytes) throws -> Void
    ) throws {
        let escaped: String = "[\(location.remote)]/\(key(name))".utf8.map {
            $0 == UInt8(ascii: "/") ? "/" : ($0 < 16 ? "%0" : "%") + String($0, radix: 16)
        }.joined()
        var request = HTTPRequest("GET", "/" + escaped)
        request.stallTimeout = .seconds(180)
        if offset > 0 || count != nil {
            request.headers = [
                HTTPHeader("Range", "bytes=\(offset)-" + (count.map { "\(offset + $0 - 1)" } ?? ""))
            ]
        }
        guard try send(request, about: name, to: output) else {
            throw DiskError.notFound(path: path(of: name))
        }
    }

    package func create(_ name: String, replaces: Bool) throws -> any BackupSink {
        guard try replaces || size(of: name) == nil else {
            throw ArchiveError.failed("\(path(of: name)) exists already: --force replaces it")
        }
        return try Upload(name, to: self)
    }

    /// rclone has one status for all failures. A location that keeps answering, and keeps the file, forbids its deletion.
    package func remove(_ names: [String]) throws {
        func isRemoved(_ name: String) throws -> Bool {
            do {
                _ = try call("deletefile", name, .emptyObject)
                return true
            } catch {
                return try size(of: name) == nil
            }
        }
        for name in names where try !isRemoved(name) && !isRemoved(name) {
            throw ArchiveError.deletionDenied(path: path(of: name))
        }
    }

    /// Nil if there is no such file or directory.
    private func call(_ operation: String, _ name: String, _ parameters: JSON, bytes: Int = 0)
        throws -> JSON?
    {
        var (body, response): (JSON, Bytes) = (parameters, [])
        body[operation == "copyfile" ? "dstFs" : "fs"] = .string(location.remote)
        body[operation == "copyfile" ? "dstRemote" : "remote"] = .string(key(name))
        var request = HTTPRequest(
            "POST", "/operations/" + operation,
            headers: [HTTPHeader("Content-Type", "application/json")], body: body.encoded)
        // A server can keep its connection alive and never respond.
        request.timeout = .seconds(180 + bytes / 100_000)
        return try send(request, about: name, to: { response += $0 })
            ? JSON(parsing: response) : nil
    }

    /// - Returns: false for what is not found.
    private func send(
        _ given: HTTPRequest, about name: String, to output: @escaping (Bytes) throws -> Void
    ) throws -> Bool {
        let (url, authorization): (String, String) = try RcloneDaemon.endpoint(for: variables)
        var (request, status, refusal): (HTTPRequest, Int, Bytes) = (given, 0, [])
        var failure: (any Error)?
        (request.address, request.proxy) = (url + given.address, "")
        request.headers.append(HTTPHeader("Authorization", authorization))
        do {
            try connection.perform(request, isStopped: isStopped) {
                status = $0.status
            } onPiece: { piece in
                do { if status < 300 { try output(piece) } else { refusal += piece } } catch {
                    failure = error
                }
                return failure == nil
            }
        } catch {
            throw failure ?? ArchiveError.failed("\(path(of: name)): \(error)")
        }
        guard status >= 300 else { return true }
        // A file that exists and cannot be opened is a 404 too, without JSON.
        let reason: String? = (try? JSON(parsing: refusal))["error"].stringValue
        if status == 404, reason != nil { return false }
        let words: [Substring] = (reason ?? "it cannot be read (HTTP \(status))").split(
            whereSeparator: \.isWhitespace
        ).filter { !$0.hasPrefix("---") }
        // The query of a URL may be a SAS token.
        throw ArchiveError.failed(
            "\(path(of: name)): "
                + words.map { $0.prefix { $0 != "?" } }.joined(separator: " ").prefix(400))
    }

    /// rclone can check and repeat the upload of a whole file.
    private final class Upload: BackupSink {
        private let name: String
        private let store: RcloneStore
        private let scratch: (file: Descriptor, path: String)

        init(_ name: String, to store: RcloneStore) throws {
            (self.name, self.store, scratch) = (name, store, try RcloneDaemon.scratchFile())
        }

        func write(_ bytes: Bytes) throws {
            try HostFiles.write(bytes, to: scratch.file.number, path: ScratchFile.directory)
        }

        func finish() throws {
            guard
                try store.call(
                    "copyfile", name,
                    ["srcFs": "/", "srcRemote": .string(String(scratch.path.dropFirst()))],
                    bytes: HostFiles.status(of: scratch.file.number)?.st_size ?? 0) != nil
            else {
                throw ArchiveError.failed(
                    "\(store.path(of: name)) cannot be written: the bucket was not found")
            }
        }

        func abort() {}
    }
}

internal import APIClient
internal import Glibc
internal import HostSystem
internal import Logging
internal import Messages
internal import Primitives
internal import ResourceModel
internal import Runtimes
internal import VolumeProtocol

/// Backs up the images that were imported on this node, and brings them back to a machine that has taken the node's
/// name (docs/internals/formats/volume-backups.md).
actor ImageBackups {
    private static let pieceBytes: Int = 16 << 20
    /// So many failures in a row are a problem.
    private static let failuresMax: Int = 5

    private let images: any ImageArchiver
    private let transport: any APITransport
    private let route: String
    /// Lists the IDs of the images that this machine has had. One of them that is gone was removed by a person.
    private let knownFile: String
    private let scratchFile: String
    private let log: Logger
    private var failures: (count: Int, reason: String) = (0, "")

    init(
        _ images: any ImageArchiver, node: String, directory: String, transport: any APITransport,
        log: Logger
    ) {
        self.images = images
        self.transport = transport
        self.log = log
        route = VolumeKeys.route + "/images/" + node
        knownFile = directory + "/saved-images"
        scratchFile = directory + "/saved-image.tar"
    }

    /// For `keelson status`.
    var problem: String? { failures.count < Self.failuresMax ? nil : failures.reason }

    /// Runs until the task is cancelled.
    func run() async {
        let start: ContinuousClock.Instant = .now
        var due: ContinuousClock.Instant = start
        var mark: Int64 = images.importMark
        repeat {
            let isChanged: Bool = exchange(&mark, with: images.importMark) != mark
            guard isChanged || .now >= due else { continue }
            // After a recovery, an administrator may give it the images of the lost nodes. CRI lists an import a moment late.
            due = .now + .seconds(isChanged ? 2 : .now - start < .seconds(1_800) ? 20 : 600)
            do {
                try await reconcile()
                failures.count = 0
            } catch let failure as APIFailure {
                // The server is away or is of an earlier release, or it reports the location's failure itself.
                if failure.code != 404 { due = min(due, .now + .seconds(20)) }
            } catch is RuntimeFailure {
                // containerd is starting, or its failure is reported elsewhere.
                due = min(due, .now + .seconds(2))
            } catch {
                guard !Task.isCancelled else { return }
                failures = (failures.count + 1, VolumeError.text(of: error))
                due = .now + .seconds(min(60, 2 << min(failures.count, 10)))
                log.warning(
                    "failed to back up or restore images",
                    metadata: ["reason": "\(failures.reason)"])
            }
        } while await Ticks.next(every: .milliseconds(500))
    }

    private func reconcile() async throws {
        var present: [ImageRecord] = try await images.importedImages()
        var list = try await KeelsonV1.ImageList(JSON(parsing: send("GET")))
        let known = Set((HostFiles.text(knownFile) ?? "").split(separator: "\n").map(String.init))
        var failure: (any Error)?
        var owed: [KeelsonV1.SavedImage] = []
        for image in list.items
        where !image.pieces.isEmpty && !known.contains(image.id)
            && !present.contains(where: { $0.id == image.id })
        {
            // A newer image of that name stays.
            guard try await !images.hasImage(named: image.names.first ?? "") else { continue }
            owed.append(image)
            do {
                try await restore(image)
            } catch {
                failure =
                    failure
                    ?? VolumeError(
                        "the image \(image.names.first ?? "") cannot be restored: \(VolumeError.text(of: error)). Import it again"
                    )
            }
        }
        if !owed.isEmpty { present = try await images.importedImages() }
        let text: String = Set(present.map(\.id)).union(known.intersection(list.items.map(\.id)))
            .sorted().joined(separator: "\n")
        if text != HostFiles.text(knownFile) ?? "" {
            try HostFiles.replaceDurably(knownFile, with: Bytes(text.utf8))
        }
        if list.isEnabled {
            let wanted: [KeelsonV1.SavedImage] =
                present.sorted { $0.id < $1.id }.map { image in
                    list.items.first { $0.id == image.id && $0.names == image.tags.sorted() }
                        ?? KeelsonV1.SavedImage(
                            id: image.id, names: image.tags.sorted(), bytes: image.sizeBytes)
                } + owed.filter { image in !present.contains { $0.id == image.id } }
            if wanted != list.items { list = try await put(wanted, isWhole: false) }
            try await backUp(list.items, among: Set(present.map(\.id)))
        }
        if let failure { throw failure }
    }

    private func backUp(_ listed: [KeelsonV1.SavedImage], among present: Set<String>) async throws {
        var items: [KeelsonV1.SavedImage] = listed
        let due: [Int] = items.indices.filter {
            !items[$0].isSaved && items[$0].refusal == nil && present.contains(items[$0].id)
        }
        var failure: VolumeError?
        for index in due {
            do {
                items[index].pieces = try await upload(items[index])
                items[index].failure = nil
            } catch let error where ![503, 504].contains((error as? APIFailure)?.code) {
                try Task.checkCancellation()
                // The server learns of it, so that `backup now` does not wait. The other images go on.
                let reason: String = VolumeError.text(of: error)
                items[index].failure = reason
                failure = VolumeError(
                    "the image \(items[index].names.first ?? "") cannot be backed up: \(reason)")
            }
            _ = try await put(items, isWhole: index == due.last && failure == nil)
        }
        if let failure { throw failure }
    }

    /// - Parameter isWhole: all pieces are under the present key.
    private func put(_ items: [KeelsonV1.SavedImage], isWhole: Bool) async throws
        -> KeelsonV1.ImageList
    {
        try await KeelsonV1.ImageList(
            JSON(
                parsing: send(
                    "PUT", body: KeelsonV1.ImageList(items: items, isEnabled: isWhole).json.encoded)
            ))
    }

    private func upload(_ image: KeelsonV1.SavedImage) async throws -> [String] {
        let path: String = scratchFile
        // The next export replaces one that stays.
        defer { try? HostFiles.remove(path) }
        guard VolumeFiles.space(at: BytePath(path).directory)?.available ?? .max > 2 * image.bytes
        else {
            throw VolumeError("the node's disk has no room for its archive")
        }
        try await images.export(image.names, to: path)
        let file: Descriptor = try HostFiles.open(path, O_RDONLY)
        var digests: [String] = []
        while true {
            let (piece, digest): (Bytes, String) = try await runBlocking {
                let piece: Bytes = try HostFiles.read(
                    from: file.number, path: path, bytesMax: Self.pieceBytes)
                return (piece, Self.digest(of: piece))
            }
            guard !piece.isEmpty else { return digests }
            _ = try await send("POST", "/" + digest, body: piece)
            digests.append(digest)
        }
    }

    private func restore(_ image: KeelsonV1.SavedImage) async throws {
        let path: String = scratchFile
        defer { try? HostFiles.remove(path) }
        let file: Descriptor = try HostFiles.open(path, O_WRONLY | O_CREAT | O_TRUNC)
        for digest in image.pieces {
            let piece: Bytes = try await send("GET", "/" + digest)
            try await runBlocking {
                guard Self.digest(of: piece) == digest else {
                    throw VolumeError("a part of its backup does not match its digest")
                }
                try HostFiles.write(piece, to: file.number, path: path)
            }
        }
        try await images.importArchive(at: path)
        log.info("restored image", metadata: ["image": "\(image.names.joined(separator: ","))"])
    }

    private static func digest(of piece: Bytes) -> String {
        var digest = Digest()
        digest.update(piece)
        return digest.text
    }

    private func send(_ method: String, _ suffix: String = "", body: Bytes = []) async throws
        -> Bytes
    {
        let type: String =
            method == "GET" ? "" : suffix.isEmpty ? "application/json" : "application/octet-stream"
        let response: any APIAnswer = try await transport.send(
            APIRequest(method, route + suffix, contentType: type, body: body))
        var bytes: Bytes = []
        while let piece = try await response.next() { bytes += piece }
        guard response.status == 200 else {
            throw (try? JSON(parsing: bytes)).flatMap { APIFailure(status: $0) }
                ?? .serviceUnavailable("the server returned HTTP \(response.status)")
        }
        return bytes
    }
}

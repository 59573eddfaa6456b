internal import ClusterAccess
internal import CommandSupport
internal import Glibc
internal import HTTPClient
internal import HostSystem
internal import Messages
internal import ModelClient
internal import ModelKinds
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StockServing
internal import VolumeProtocol

/// Moves the file of an `upload://` Model between this machine and the cluster.
struct Uploader {
    let session: Session
    let line = LiveLine(isSaidOnPipes: false)

    /// Creates the Model if it is new, and sends what the cluster lacks of its file.
    func store(_ version: VersionChoice, from local: LocalModel?, _ change: ChangeOptions) throws {
        let place: ObjectPlace = try ModelObjects.place("Model", version.model.name, session)
        var object: JSON =
            change.dryRun == .client
            ? ServeCommand.manifest(of: version.model.json) : version.model.json
        if version.isNew, change.dryRun != .client {
            object = try Creation.create(
                object, place, manager: change.manager("serve"), validation: .strict,
                dryRun: change.dryRun, session)
        }
        var verb: String = version.isNew ? "created" : "unchanged"
        if change.dryRun == .none, let local {
            verb = try send(local, to: .init(object), place) ?? verb
        }
        try change.say(verb, place, object, session)
    }

    /// - Returns: what to say of it; nil if the cluster had it already.
    func send(_ local: LocalModel, to model: ModelsV1alpha1.Model, _ place: ObjectPlace) throws
        -> String?
    {
        defer { line.show("") }
        let hasSent: Bool =
            try session.isKeelson()
            ? local.upload(to: route(of: model), session, line)
            : upload(local, toPodOf: Resource(model.json), place)
        return hasSent
            ? "uploaded (\(model.spec.format.name), \(VolumeKeys.size(local.sizeBytes)))" : nil
    }

    func download(_ model: ModelsV1alpha1.Model, to path: String) throws {
        let route: String = try route(of: model)
        try HostFiles.writeWhole(path) { write in
            var digest = Digest()
            var offset: Int = 0
            while offset < model.spec.sizeBytes {
                let piece: Bytes = try session.client.bytes(
                    ClusterClient.Request("GET", route + "/content?offset=\(offset)"))
                guard !piece.isEmpty else { break }
                digest.update(piece)
                try write(piece)
                offset += piece.count
            }
            guard digest.text == model.spec.sha256 else {
                throw CommandFailure(
                    "the download of model/\(model.name) does not have its sha256, so \(path) was not written"
                )
            }
        }
    }

    private func route(of model: ModelsV1alpha1.Model) throws -> String {
        try (session.isKeelson() ? "" : UploadPlanner.proxyPath(of: Resource(model.json)))
            + ModelUpload.route(namespace: model.namespace, name: model.name)
    }

    /// On a stock Kubernetes the controller starts a pod for it.
    private func upload(
        _ local: LocalModel, toPodOf model: Resource, _ place: ObjectPlace
    ) throws -> Bool {
        guard ModelUpload(model.json)?.phase == nil else { return false }
        let name: String = UploadPlanner.name(of: model)
        let path: String = try route(of: .init(model.json))
        let waiting: Waiting = Waiting(session, timeout: .seconds(300))
        while true {
            do {
                _ = try session.client.json(ClusterClient.Request("GET", path))
                break
            } catch let failure as APIFailure where [404, 500, 502, 503].contains(failure.code) {
                guard !waiting.isOver else {
                    throw CommandFailure(
                        "the pod that receives the upload is not running. It needs a default StorageClass; "
                            + "see: kubectl describe deployment,pvc \(name)")
                }
                line.show("Waiting for Deployment \(name) and its claim")
                Standard.pause(.milliseconds(500))
            }
        }
        let hasSent: Bool = try local.upload(to: path, session, line)
        guard
            try Waiting(session, timeout: .seconds(300)).follow(
                place, until: { !ModelsV1alpha1.Model($0 ?? .null).status.upload.isEmpty })
        else { throw CommandFailure.timedOut(place) }
        return hasSent
    }
}

extension LocalModel {
    /// Sends what the server lacks. The server names each offset, so an upload continues after a lost
    /// connection or an interrupt.
    /// - Returns: whether the server lacked anything.
    func upload(to route: String, _ session: Session, _ line: LiveLine) throws -> Bool {
        var offset: Int64?
        var (furthest, lastGain): (Int64, ContinuousClock.Instant) = (0, .now)
        var hasSent: Bool = false
        while offset != sizeBytes {
            var request: ClusterClient.Request = ClusterClient.Request("GET", route)
            if let offset {
                line.show("Uploading \(progress(offset))")
                request = ClusterClient.Request("PUT", route + "/content?offset=\(offset)")
                (request.contentType, request.body) = (
                    "application/octet-stream", try piece(at: offset)
                )
                hasSent = true
            }
            let isPatient: Bool = lastGain.duration(to: .now) < .seconds(300)
            do {
                offset = try KeelsonV1.UploadState(session.client.json(request)).offset
            } catch {
                let code: Int? = (error as? APIFailure)?.code
                guard isPatient, hasSent, error is HTTPFailure || [409, 429, 503].contains(code)
                else { throw error }
                line.show("Waiting for the server: \(session.text(error))")
                Standard.pause(.seconds(1))
                offset = nil
                continue
            }
            guard let reached = offset, (0...sizeBytes).contains(reached),
                isPatient || reached > furthest
            else {
                throw CommandFailure(
                    "the upload makes no progress: connect to one server directly, not through a load balancer"
                )
            }
            if reached > furthest { (furthest, lastGain) = (reached, .now) }
        }
        return hasSent
    }
}

extension HostFiles {
    /// The file appears only if `fill` succeeds.
    static func writeWhole(_ path: String, _ fill: (_ write: (Bytes) throws -> Void) throws -> Void)
        throws
    {
        let draft: String = "\(path).\(getpid()).part"
        let file: Descriptor = try open(draft, O_WRONLY | O_CREAT | O_EXCL, mode: 0o644)
        // After the rename there is nothing to remove.
        defer { try? remove(draft) }
        try fill { try write($0, to: file.number, path: draft) }
        try rename(draft, to: path)
    }
}

extension Session {
    func models() throws -> [ModelsV1alpha1.Model] {
        try list(ModelObjects.place("Model", "", self).kind, namespace: namespace).items.map(
            ModelsV1alpha1.Model.init)
    }

    /// Nil if that is forbidden.
    func listIfPermitted(_ resource: String, in namespace: String = "") throws -> [JSON]? {
        do {
            return try list(directory.kind(named: resource), namespace: namespace).items
        } catch let failure as APIFailure where failure.code == 403 {
            return nil
        }
    }
}

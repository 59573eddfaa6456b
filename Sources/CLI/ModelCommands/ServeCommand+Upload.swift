internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import ModelKinds
internal import Objects
internal import ResourceModel
internal import StockServing
internal import VolumeProtocol

/// The Model of a local source.
extension ServeCommand {
    /// The Model that has these bytes already, or else the next version.
    func version(
        of local: LocalModel, _ name: String, _ format: String, after last: Int64,
        _ session: Session,
        _ line: LiveLine?
    ) throws -> (model: ModelsV1alpha1.Model, isNew: Bool) {
        let digest: String = try local.digest(line)
        line?.show("")
        let all: [ModelsV1alpha1.Model] = try session.list(
            try ModelObjects.place("Model", name, session).kind, namespace: session.namespace
        ).items.map(ModelsV1alpha1.Model.init)
        let versions: [ModelsV1alpha1.Model] = all.filter {
            $0.modelName == name
        }
        if let same = versions.last(where: {
            ModelUpload($0.json)?.sha256 == digest && $0.spec.format.name == format
                && !$0.isTerminating
        }) {
            return (same, false)
        }
        var number: Int64 =
            versions.compactMap { Int32($0.spec.version) }
            .map(Int64.init).max() ?? 0
        number = max(number, last)
        repeat { number += 1 } while all.contains { $0.name == "\(name)-\(number)" }
        var spec = ModelsV1alpha1.ModelSpec.with {
            $0.modelName = name
            $0.version = String(number)
            $0.format.name = format
            $0.uri = "\(ModelUpload.scheme)://\(name)-\(number)/\(local.fileName)"
            $0.sha256 = digest
            $0.sizeBytes = Int(local.sizeBytes)
        }
        if local.names != nil { spec.unpack = true }
        return (
            ModelsV1alpha1.Model(
                ModelsV1alpha1.Model.named("\(name)-\(number)") { $0.spec = spec }), true
        )
    }

    func store(
        _ model: ModelsV1alpha1.Model, isNew: Bool, _ local: LocalModel, _ session: Session,
        _ line: LiveLine
    ) throws {
        let place: ObjectPlace = try ModelObjects.place("Model", model.name, session)
        var object: JSON = change.dryRun == .client ? Self.manifest(of: model.json) : model.json
        if isNew, change.dryRun != .client {
            object = try Creation.create(
                model.json, place, manager: change.manager("serve"), validation: .strict,
                dryRun: change.dryRun, session)
        }
        var verb: String = isNew ? "created" : "unchanged"
        if change.dryRun == .none {
            defer { line.show("") }
            let route: String = ModelUpload.route(namespace: place.namespace, name: place.name)
            let hasSent: Bool =
                try session.isKeelson()
                ? try local.upload(to: route, session, line)
                : try upload(local, toPodOf: Resource(object), place, route, session, line)
            if hasSent {
                verb =
                    "uploaded (\(ModelsV1alpha1.Model(object).spec.format.name), \(VolumeKeys.size(local.sizeBytes)))"
            }
        }
        try change.say(verb, place, object, session)
    }

    /// On a stock Kubernetes the controller starts a pod for it.
    private func upload(
        _ local: LocalModel, toPodOf model: Resource, _ place: ObjectPlace, _ route: String,
        _ session: Session, _ line: LiveLine
    ) throws -> Bool {
        guard ModelUpload(model.json)?.phase == nil else { return false }
        let (name, path): (String, String) = (
            UploadPlanner.name(of: model), UploadPlanner.proxyPath(of: model) + route
        )
        let waiting: Waiting = Waiting(session, timeout: .seconds(300))
        while true {
            do {
                _ = try session.client.json(ClusterClient.Request("GET", path))
                break
            } catch let failure as APIFailure where [404, 500, 502, 503].contains(failure.code) {
                guard !waiting.isOver else {
                    throw CommandFailure(
                        "the pod that takes the upload does not run. It needs a default StorageClass; "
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

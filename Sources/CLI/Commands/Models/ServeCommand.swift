internal import ArgumentParser
internal import ClusterAccess
internal import ModelKinds
internal import ModelPlanning
internal import ModelSources
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StockServing
internal import VolumeProtocol

struct ServeCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "serve", abstract: "Serve a model from a file, a directory or a URI.",
        discussion: """
            Uploads a local model, picks a runtime for its format, and waits. With the name of a model that
            is served already, it rolls out a new version and shows the verdict.

            keelson model serve iris.joblib
            keelson model serve iris-2.joblib --name iris
            keelson model serve hf://Qwen/Qwen3-0.6B-GGUF --name chat --memory 4Gi -- --ctx-size 4096
            keelson model serve s3://models/fraud --format mlflow --secret s3 --dry-run -o yaml
            """)
    private static let apiVersion: JSON = "models.keelson.dev/v1alpha1"
    /// On a deployment, with the checks that this command wrote. Any others are the user's.
    private static let checksAnnotation: String = "models.keelson.dev/example-checks"

    @Argument(
        help: "A file, a directory, or a URI such as hf://, s3://, oci:// or https://.",
        completion: .file())
    var source: String
    @Option(help: "Name of the deployment (default: from the source).") var name: String?
    @Option(help: "Model format, such as sklearn, onnx or gguf (default: from the files).")
    var format: String?
    @Option(help: "ServingRuntime to use (default: by the format).") var runtime: String?
    @Option(help: "Secret with the URI's credentials.") var secret: String?
    @Option(help: "Pattern of the files to take; can be repeated.") var include: [String] = []
    @Option(help: "Number of replicas.") var replicas: Int64?
    @Option(help: "Memory request and limit of each replica, such as 4Gi.") var memory: String?
    @Option(help: "NVIDIA GPUs of each replica.") var gpus: Int64?
    @Flag(help: "Do not require a new version to answer the present one's example request.")
    var noCheck: Bool = false
    @Option(help: "How long to wait for the rollout; 0 does not wait.") var timeout: String = "1h"
    @OptionGroup var change: ChangeOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions
    @Argument(parsing: .postTerminator, help: "Further arguments of the model server.")
    var arguments: [String] = []

    func run(_ session: Session) throws {
        let patience: Duration = try ShortDuration.parse(timeout, flag: "timeout") ?? .zero
        guard let name = name ?? FormatDetection.name(for: source) else {
            throw CommandFailure("cannot make a name of the source: give --name")
        }
        guard NameRule.dns1123Subdomain.allows(name), name.utf8.count <= 63 else {
            throw CommandFailure(
                "invalid name \(GoText.quoted(name)): expected at most 63 lower-case letters, digits, '-' and '.'"
            )
        }
        let found: ServeSource = try ServeSource(source, format: format, include: include.apart)
        guard found.local == nil || secret == nil else {
            throw CommandFailure("--secret applies only to a URI")
        }
        let place: ObjectPlace = try ServedModel.place("ModelDeployment", name, session)
        let present: JSON? = try session.find(place)
        let line: LiveLine = LiveLine(isSaidOnPipes: false)
        let version: (model: JSON, isNew: Bool)? = try found.local.map {
            try self.version(of: $0, name, found.format, session, change.output == nil ? line : nil)
        }
        var wanted: JSON = ["uri": .string(source), "format": ["name": .string(found.format)]]
        wanted["secretName"] = secret.map(JSON.string)
        if !include.isEmpty { wanted["include"] = .array(include.apart.map(JSON.string)) }
        if let version {
            wanted = ["name": .string(name), "version": version.model["spec"]["version"] ?? ""]
        }
        let draft: (JSON?) throws -> JSON = {
            try deployment(name, wanted, found.format, over: $0, session)
        }
        // What the server would refuse is said before the upload.
        if change.dryRun == .none { _ = try write(draft, place, .server, session) }
        if let version, let local = found.local {
            try store(version.model, isNew: version.isNew, local, session, line)
        }
        let written: JSON = try write(draft, place, change.dryRun, session)
        let verb: String =
            present == nil
            ? "created" : present["spec"] == written["spec"] ? "unchanged" : "configured"
        try change.say(verb, place, written, session)
        guard change.dryRun == .none, patience > .zero else { return }
        let served: ServedModel = ServedModel(place, session)
        try served.awaitVerdict(within: patience, isSaid: change.output == nil)
        try served.introduce(trying: found.local?.examples ?? [], isSaid: change.output == nil)
    }

    /// The Model that has these bytes already, or else the next version.
    private func version(
        of local: LocalModel, _ name: String, _ format: String, _ session: Session,
        _ line: LiveLine?
    ) throws -> (model: JSON, isNew: Bool) {
        let digest: String = try local.digest(line)
        line?.show("")
        let all: [JSON] = try session.list(
            try ServedModel.place("Model", name, session).kind, namespace: session.namespace
        ).items
        let versions: [JSON] = all.filter {
            $0["spec"]["modelName"].stringValue ?? $0.objectName == name
        }
        if let same = versions.last(where: {
            ModelUpload($0)?.sha256 == digest && $0["spec"]["format"]["name"].stringValue == format
        }) {
            return (same, false)
        }
        var number: Int64 =
            versions.compactMap { $0["spec"]["version"].stringValue.flatMap { Int32($0) } }
            .map(Int64.init).max() ?? 0
        repeat { number += 1 } while all.contains { $0.objectName == "\(name)-\(number)" }
        var spec: JSON = [
            "modelName": .string(name), "version": .string(String(number)),
            "format": ["name": .string(format)],
            "uri": .string("\(ModelUpload.scheme)://\(name)-\(number)/\(local.fileName)"),
            "sha256": .string(digest), "sizeBytes": .integer(local.sizeBytes),
        ]
        if local.names != nil { spec["unpack"] = true }
        let metadata: JSON = ["name": .string("\(name)-\(number)")]
        return (
            ["apiVersion": Self.apiVersion, "kind": "Model", "metadata": metadata, "spec": spec],
            true
        )
    }

    private func store(
        _ model: JSON, isNew: Bool, _ local: LocalModel, _ session: Session, _ line: LiveLine
    ) throws {
        let place: ObjectPlace = try ServedModel.place("Model", model.objectName, session)
        var object: JSON = change.dryRun == .client ? Self.manifest(of: model) : model
        if isNew, change.dryRun != .client {
            object = try Creation.create(
                model, place, manager: change.manager("serve"), validation: .strict,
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
                    "uploaded (\(object["spec"]["format"]["name"].stringValue ?? ""), \(VolumeKeys.size(local.sizeBytes)))"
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
                place, until: { $0["status"]["upload"] != nil })
        else { throw CommandFailure.timedOut(place) }
        return hasSent
    }

    private static func manifest(of object: JSON) -> JSON {
        [
            "apiVersion": apiVersion, "kind": object["kind"] ?? "",
            "metadata": ["name": .string(object.objectName)],
            "spec": object["spec"] ?? .emptyObject,
        ]
    }

    private func write(
        _ draft: (JSON?) throws -> JSON, _ place: ObjectPlace, _ dryRun: DryRun, _ session: Session
    )
        throws -> JSON
    {
        for _ in 0..<20 {
            let present: JSON? = try session.find(place)
            let object: JSON = try draft(present)
            guard dryRun != .client else { return Self.manifest(of: object) }
            guard present != nil else {
                return try Creation.create(
                    object, place, manager: change.manager("serve"), validation: .strict,
                    dryRun: dryRun, session)
            }
            var request: ClusterClient.Request = ClusterClient.Request("PUT", try place.path())
            request.query = [
                ("fieldManager", change.manager("serve")), ("dryRun", dryRun.parameter),
            ]
            request.body = object.encoded
            do {
                return try session.client.json(request)
            } catch let failure as APIFailure where failure.reason == .conflict {
                continue
            }
        }
        throw CommandFailure("\(place.printed) keeps changing: try again")
    }

    /// What no flag names stays as it is.
    private func deployment(
        _ name: String, _ model: JSON, _ format: String, over present: JSON?, _ session: Session
    )
        throws -> JSON
    {
        var object: JSON =
            present ?? [
                "apiVersion": Self.apiVersion, "kind": "ModelDeployment",
                "metadata": ["name": .string(name)],
            ]
        var spec: JSON = object["spec"] ?? .emptyObject
        let before: (model: String, format: String)? = try present.map {
            try ServedModel.identify($0, session)
        }
        var source: JSON = model
        for field in ["mountPath", "credentials"] { source[field] = spec["model"][field] }
        spec["model"] = source
        if before?.format != format {
            (spec["runtime"], spec["args"]) = (nil, nil)
            spec["openAI"] =
                ExampleRequest.speaksOpenAI(format) ? spec["openAI"] ?? .emptyObject : nil
        }
        if let runtime { spec["runtime"] = .string(runtime) }
        if let replicas { spec["replicas"] = .integer(replicas) }
        if !arguments.isEmpty { spec["args"] = .array(arguments.map(JSON.string)) }
        for field in ["requests", "limits"] {
            if let memory { spec["resources"][field]["memory"] = .string(memory) }
            if let gpus { spec["resources"][field]["nvidia.com/gpu"] = .string(String(gpus)) }
        }
        let isSame: Bool = ModelDeploymentPlanner.revisionFields.allSatisfy {
            spec[$0] == present["spec"][$0]
        }
        if isSame, present["status"]["modelStatus"]["transitionStatus"] == "BlockedByFailedLoad" {
            spec["restartedAt"] = .string(Timestamp.text(seconds: Standard.nowSeconds))
        }
        let checks: JSON? = spec["rollout"]["checks"]
        let written: String? = present["metadata"]["annotations"][Self.checksAnnotation].stringValue
        // An annotation that is no JSON matches no checks.
        if checks == nil || checks == written.flatMap({ try? JSON(parsing: $0) }) {
            let applies: Bool =
                !noCheck && before?.format == format && before?.model == name
                && spec["rollout"]["strategy"] != "Recreate"
            let wanted: JSON? = applies ? ExampleRequest(of: present).map { [$0.json] } : nil
            if wanted != checks {
                spec["rollout"]["checks"] = wanted
                object["metadata"]["annotations"][Self.checksAnnotation] = wanted.map {
                    .string($0.encodedText)
                }
            }
        }
        object["spec"] = spec
        return object
    }
}

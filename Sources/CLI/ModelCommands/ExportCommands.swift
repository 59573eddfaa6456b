internal import APIClient
internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import Glibc
internal import HostSystem
internal import Manifests
internal import ModelClient
internal import ModelKinds
internal import ModelPlanning
internal import ModelSources
internal import Objects
internal import Planning
internal import Primitives
internal import ResourceModel

/// The objects of the revision that a ModelDeployment has promoted last.
private struct ServingRevision {
    let place: ObjectPlace
    let deployment: ModelsV1alpha1.ModelDeployment
    let model: ModelsV1alpha1.Model
    let environment: RevisionEnvironment?
    let pods: [Pod]
    let export: ModelExport

    init(of name: String, _ session: Session) throws {
        place = try ModelObjects.place(
            "ModelDeployment", String(name.trimmingPrefix("modeldeployment/")), session)
        deployment = try .init(session.get(place))
        guard let revision = deployment.status[optional: \.latestReadyRevision] else {
            throw CommandFailure(
                "modeldeployment/\(place.name) has not served yet. Wait for it with: keelson rollout status modeldeployment/\(place.name)"
            )
        }
        func get(_ resource: String) throws -> JSON {
            try session.get(
                ObjectPlace(
                    session.directory.kind(named: resource), namespace: session.namespace,
                    name: revision))
        }
        let workload = try Deployment(get("deployments.apps"))
        model = try .init(
            workload.annotation(ModelDeploymentPlanner.modelAnnotation).map {
                try session.get(ModelObjects.place("Model", $0, session))
            } ?? .null)
        environment =
            try PythonServer.isUsed(by: workload.spec.template.server.json)
            ? RevisionEnvironment(get("configmaps")) : nil
        guard environment.map({ $0.lock != nil }) != false else {
            throw CommandFailure(
                "modeldeployment/\(place.name) has no lock, because no replica has started: scale it up first"
            )
        }
        pods = try (session.listIfPermitted("pods", in: session.namespace) ?? []).map { Pod($0) }
            .filter { $0.labels[ModelAPI.revisionLabel].stringValue == revision }
        export = try ModelExport(
            deployment, revision: ControllerRevision(get("controllerrevisions.apps")).model,
            model: model, environment: environment,
            template: workload.spec.template, pods: pods.map(\.json))
    }
}

struct ExportModelCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "export",
        abstract: "Print manifests that serve the same model in any cluster.",
        discussion: """
            Prints the serving version's Model, with its digest, Python, lock, schema and example, and its \
            ModelDeployment. Comments at the top say where the files must be.

            keelson model export iris > iris.yaml
            keelson model export iris --save iris.model --uri s3://models/iris.model --secret s3 > iris.yaml
            """)

    @Argument(help: "Name of the ModelDeployment.") var name: String
    @Option(
        help: ArgumentHelp("Download an uploaded model to this file.", valueName: "file"),
        completion: .file()) var save: String?
    @Option(help: "URI to which you will copy the files (default: the Model's own).") var uri:
        String?
    @Option(help: "Secret with the credentials for --uri.") var secret: String?
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        guard secret == nil || uri != nil else { throw CommandFailure("--secret needs --uri") }
        guard uri.map(ModelVolume.isFetched) != false else {
            throw CommandFailure(
                "--uri must have one of the schemes " + ModelVolume.schemes.joined(separator: ", "))
        }
        let serving = try ServingRevision(of: name, session)
        let isUpload: Bool = ModelUpload(serving.model.json) != nil
        var export: ModelExport = serving.export
        if let save {
            guard isUpload else {
                throw CommandFailure(
                    "--save applies only to an uploaded model; the files of this one are at "
                        + ModelVolume.redacted(export.model.spec.uri))
            }
            try Uploader(session: session).download(serving.model, to: save)
        }
        if let uri { export.move(to: uri, secret: secret) }
        if serving.deployment.status.latestCreatedRevision
            != serving.deployment.status.latestReadyRevision
        {
            Standard.complain(
                "Warning: the newest revision has not been promoted, so the serving revision is exported: model/\(export.model.name)"
            )
        }
        var lines: [String] = export.instructions(file: isUpload ? save ?? "FILE" : nil)
        if isUpload, save == nil {
            lines.insert(
                "The model was uploaded. To get its file, run: keelson model export \(serving.place.name) -n \(session.namespace) --save FILE",
                at: 0)
        }
        Standard.write(
            lines.map { "# \(PlainText.line($0))\n" }.joined()
                + export.objects.map { Manifest.text(of: $0) }.joined(separator: "---\n"))
    }
}

struct UploadModelCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "upload", abstract: "Send the file of an exported Model to this cluster.",
        discussion: """
            The Model must exist, with an upload:// URI and the file's sha256.

            keelson model upload iris-1 iris.model
            """)

    @Argument(help: "Name of the Model.") var name: String
    @Argument(help: "The file from `keelson model export --save`.", completion: .file()) var file:
        String
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        let place: ObjectPlace = try ModelObjects.place(
            "Model", String(name.trimmingPrefix("model/")), session)
        let model = try ModelsV1alpha1.Model(session.get(place))
        guard ModelUpload(model.json) != nil else {
            throw CommandFailure(
                "model/\(model.name) takes no upload: nodes download it from "
                    + ModelVolume.redacted(model.spec.uri))
        }
        let local = try LocalModel(file, include: [])
        guard try local.digest(showing: { _ in }) == model.spec.sha256 else {
            throw CommandFailure(
                "\(file) does not have the sha256 of model/\(model.name). Get its file with: keelson model export NAME --save FILE"
            )
        }
        Standard.say(
            try place.printed + " "
                + (Uploader(session: session).send(local, to: model, place) ?? "unchanged"))
    }
}

struct BundleModelCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "bundle",
        abstract: "Store a model with its wheels, so that a restore needs no package index.",
        discussion: """
            A replica downloads the wheels that the model's lock file lists. The wheels and the \
            model's files are uploaded as the next version, which is backed up like any upload. \
            You need permission to exec into the pod.

            keelson model bundle iris
            """)

    @Argument(help: "Name of the ModelDeployment.") var name: String
    @Option(help: "How long to wait for the rollout; 0 does not wait.") var timeout: String = "1h"
    @OptionGroup var change: ChangeOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        let waitTimeout: Duration = try ShortDuration.parse(timeout, flag: "timeout") ?? .zero
        let serving = try ServingRevision(of: name, session)
        let target: String = "modeldeployment/\(serving.place.name)"
        guard let environment = serving.environment else {
            throw CommandFailure(
                "\(target) does not run on a built-in Python runtime, so it has no wheels")
        }
        guard environment.token != nil else {
            throw CommandFailure(
                "\(target) runs the server of an earlier release. First run: keelson rollout restart \(target)"
            )
        }
        guard let pod = serving.pods.first(where: { $0.isReady && !$0.isTerminating }) else {
            throw CommandFailure(
                "\(target) has no ready replica to download the wheels: scale it up first")
        }
        let path: String =
            "\(Standard.variable("TMPDIR") ?? "/tmp")/keelson-bundle-\(UInt64.random(in: 0...UInt64.max)).tar"
        try HostFiles.writeWhole(path) { try archive(from: pod, session, write: $0) }
        // A temporary file that stays does no harm.
        defer { try? HostFiles.remove(path) }
        let local = try LocalModel(path, include: [])
        var spec: ModelsV1alpha1.ModelSpec = serving.export.model.spec
        for field in ["secretName", "include", "aliases"] { spec.json[field] = nil }
        try local.describe(in: &spec) { _ in }
        spec.uri = "model.tar"
        spec.unpack = true
        spec.modelName = serving.export.model.modelName
        let version = VersionChoice(spec, among: try session.models(), for: serving.deployment)
        try Uploader(session: session).store(version, from: local, change)
        var model: ModelsV1alpha1.ModelDeploymentModel = serving.export.deployment.spec.model
        model.version = version.model.spec.version
        let written: JSON = try change.patch(
            serving.place, [["op": "replace", "path": "/spec/model", "value": model.json]],
            type: .json, verb: "serve", session)
        try change.say("configured", serving.place, written, session)
        guard change.dryRun == .none, waitTimeout > .zero else { return }
        try ServedModel(serving.place, session).awaitVerdict(
            within: waitTimeout, isSaid: change.output == nil)
    }

    private func archive(from pod: Pod, _ session: Session, write: (Bytes) throws -> Void) throws {
        let command = try RemoteCommand(
            session.client,
            "/api/v1/namespaces/\(pod.namespace)/pods/\(pod.name)/exec?stdout=true&stderr=true&container=\(pod.spec.containers.first?.name ?? "")"
                + (PythonServer.command + ["--bundle"]).map {
                    "&command=" + ObjectClient.escaped($0)
                }.joined())
        var errors: Bytes = []
        while true {
            for event in try command.exchange() {
                switch event {
                case .output(let bytes): try write(bytes)
                case .errors(let bytes): errors = (errors + bytes).suffix(2_000)
                case .exited(0): return
                case .exited:
                    throw CommandFailure(
                        "pod \(pod.name) cannot download the wheels: "
                            + String(decoding: errors, as: UTF8.self))
                case .failed(let reason):
                    throw CommandFailure("cannot run a command in pod \(pod.name): " + reason)
                }
            }
            _ = Descriptors.wait(
                command.descriptor, isFull: command.hasUnsent, input: nil, signals: nil,
                milliseconds: 1_000)
        }
    }
}

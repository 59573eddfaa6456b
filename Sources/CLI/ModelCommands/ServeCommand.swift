internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import ModelClient
internal import ModelKinds
internal import ModelPlanning
internal import ModelSources
internal import Objects
internal import Primitives
internal import ResourceModel

struct ServeCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "serve", abstract: "Serve a model from a file, a directory or a URI.",
        discussion: """
            Uploads a local model, picks a runtime for its format, and waits until it answers. If a deployment \
            of that name exists, the model becomes its next version, and is rolled back if it fails.

            keelson model serve iris.joblib
            keelson model serve retrained.joblib --name iris --example rows.csv --max-changed 10
            keelson model serve hf://Qwen/Qwen3-0.6B-GGUF --name chat --memory 4Gi -- --ctx-size 4096
            keelson model serve s3://models/fraud --format mlflow --secret s3 --dry-run -o yaml
            """)
    static let apiVersion: JSON = "models.keelson.dev/v1alpha1"

    @Argument(
        help: "A file, a directory, or a URI such as hf://, s3://, oci:// or https://.",
        completion: .file())
    var source: String
    @Option(help: "Name of the deployment (default: from the source).") var name: String?
    @Option(help: "Model format, such as sklearn, onnx or gguf (default: from the files).")
    var format: String?
    @Option(help: "ServingRuntime to use (default: the one for the format).") var runtime: String?
    @Option(help: "Secret with the URI's credentials.") var secret: String?
    @Option(help: "Serve only the files that match this pattern; can be repeated.") var include:
        [String] = []
    @Option(help: "Number of replicas.") var replicas: Int?
    @Option(help: "Worker processes in each replica of a Python model (default: 1).") var workers:
        Int?
    @Option(help: "Memory request and limit of each replica, such as 4Gi.") var memory: String?
    @Option(help: "NVIDIA GPUs of each replica: a number, or a MIG profile such as 1g.10gb.")
    var gpus: String?
    @OptionGroup var examples: ExampleOptions
    @Option(help: "How long to wait for the rollout; 0 does not wait.") var timeout: String = "1h"
    @OptionGroup var change: ChangeOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions
    @Argument(parsing: .postTerminator, help: "Arguments for the model server, after --.")
    var arguments: [String] = []

    func run(_ session: Session) throws {
        let waitTimeout: Duration = try ShortDuration.parse(timeout, flag: "timeout") ?? .zero
        guard let name = name ?? FormatDetection.name(for: source) else {
            throw CommandFailure("cannot derive a name from the source: give --name")
        }
        guard NameRule.dns1123Subdomain.allows(name), name.utf8.count <= 63 else {
            throw CommandFailure(
                "invalid name \(GoText.quoted(name)): expected at most 63 lower-case letters, digits, '-' and '.'"
            )
        }
        guard gpus == nil || gpuRequest != nil else {
            throw CommandFailure("--gpus must be a number, or a MIG profile such as 1g.10gb")
        }
        let file: ExampleFile? = try examples.read()
        var definition: ModelsV1alpha1.ModelSpec = try examples.definition(with: file)
        var found: ServeSource = try ServeSource(source, format: format, include: include.apart)
        guard found.local == nil || secret == nil else {
            throw CommandFailure("--secret applies only to a URI")
        }
        let place: ObjectPlace = try ModelObjects.place("ModelDeployment", name, session)
        let present = try ModelsV1alpha1.ModelDeployment(session.find(place) ?? .null)
        var draft: DeploymentDraft = draft(name, format: found.format)
        draft.contract = try examples.readContract()
        draft.served = present.isAbsent ? nil : try ServedModel.identify(present, session)
        draft.usesPythonServer = try prepare(
            &found, draft, over: present, waits: waitTimeout > .zero, session)
        draft.format = found.format
        if !draft.usesPythonServer {
            try refusePythonFlags()
            draft.check = try file?.check(format: found.format, model: name)
            definition.example = .absent
        }
        if examples.limit != nil, present.status.latestReadyRevision.isEmpty {
            Standard.complain("Warning: --max-changed has no effect, because no version serves yet")
        }
        let uploader = Uploader(session: session)
        definition.format.name = found.format
        if let local = found.local {
            try local.describe(in: &definition) {
                if change.output == nil { uploader.line.show($0) }
            }
            uploader.line.show("")
        } else {
            definition.uri = source
            definition[optional: \.secretName] = secret
            if !include.isEmpty { definition.include = include.apart }
            if change.dryRun != .client || !present.isAbsent {
                draft.content = try SourceContent(of: source, hasSecret: secret != nil)
                draft.fetched = try ServedModel(place, session).fetchedDigest()
            }
        }
        let version: VersionChoice? = try draft.select(definition, over: present) {
            try session.models()
        }
        if draft.isRefetched {
            Standard.complain(
                "The content at the URI may have changed, so it is downloaded again as a new version."
            )
        }
        // What the server would refuse is said before the upload.
        if change.dryRun == .none { _ = try write(draft, place, .server, session) }
        if let version { try uploader.store(version, from: found.local, change) }
        let written: JSON = try write(draft, place, change.dryRun, session)
        let verb: String =
            present.isAbsent
            ? "created"
            : present.spec.json == ModelsV1alpha1.ModelDeployment(written).spec.json
                ? "unchanged" : "configured"
        try change.say(verb, place, written, session)
        guard change.dryRun == .none, waitTimeout > .zero else { return }
        let served = ServedModel(place, session)
        try served.awaitVerdict(within: waitTimeout, isSaid: change.output == nil)
        if case .sha256(let digest) = draft.content,
            try !["", digest].contains(served.fetchedDigest())
        {
            Standard.complain(
                "Warning: the file at the URI has changed since a node downloaded it, and the earlier content is still served. Run this command again."
            )
        }
        let given: ExampleRequest? = draft.check.map(ModelsV1alpha1.ModelCheck.init).map {
            ExampleRequest(path: $0.path, body: $0.body)
        }
        try served.introduce(
            trying: [given, ExampleRequest(of: written)].compactMap { $0 }
                + (found.local?.examples ?? []),
            asksServer: draft.usesPythonServer, isChecked: !examples.noCheck,
            isSaid: change.output == nil
        )
    }

    private var gpuRequest: GPURequest? { gpus.flatMap(GPURequest.init(flag:)) }

    private func draft(_ name: String, format: String) -> DeploymentDraft {
        var draft = DeploymentDraft(name: name, format: format)
        draft.skipsChecks = examples.noCheck
        draft.changeLimit = examples.limit
        draft.tolerancePercent = examples.tolerancePercent
        draft.restatesInputs = examples.contract != nil || !examples.type.isEmpty
        draft.runtime = runtime
        draft.replicas = replicas
        draft.workers = workers
        draft.arguments = arguments
        draft.memory = memory
        draft.gpus = gpuRequest
        return draft
    }

    private func refusePythonFlags() throws {
        guard examples.maxChanged == nil, examples.expected == nil else {
            throw CommandFailure(
                "--max-changed and --expected need a built-in Python runtime; use spec.rollout.shadow with maxDisagreementPercent"
            )
        }
        guard examples.type.isEmpty, examples.contract == nil, examples.tolerance == nil else {
            throw CommandFailure(
                "--type, --contract and --tolerance need a built-in Python runtime")
        }
        guard examples.schema == nil, workers == nil else {
            throw CommandFailure(
                "--schema and --workers need a built-in Python runtime; pass this server's own arguments after --"
            )
        }
    }

    /// Refuses what cannot run, and adds the files that a single one needs.
    /// - Returns: whether the Python server will serve it.
    private func prepare(
        _ found: inout ServeSource, _ draft: DeploymentDraft,
        over present: ModelsV1alpha1.ModelDeployment,
        waits: Bool,
        _ session: Session
    ) throws -> Bool {
        let own: [JSON]? = try session.listIfPermitted(
            "servingruntimes.models.keelson.dev", in: session.namespace)
        let shared: [JSON]? = try session.listIfPermitted(
            "clusterservingruntimes.models.keelson.dev")
        let nodes: [JSON]? = try session.listIfPermitted("nodes")
        func preflight(_ format: String) -> ServePreflight {
            var trial: DeploymentDraft = draft
            trial.format = format
            return ServePreflight(
                trial.applied(to: present, now: ""), format: format, namespace: session.namespace,
                runtimes: own, clusterRuntimes: shared, nodes: nodes)
        }
        // An encoder or a classifier stays with vLLM, or a stored runtime, where that is what the user has or asks for.
        if format == nil, ["embeddings", "classifier"].contains(found.format) {
            let before: String? = draft.served?.format
            let other: ServePreflight = preflight("huggingface")
            if before == "huggingface"
                || before != found.format
                    && (gpuRequest?.count ?? 0 > 0 || !arguments.isEmpty
                        || !other.isBuiltIn && other.problem == nil)
            {
                found.format = "huggingface"
            }
        }
        let result: ServePreflight = preflight(found.format)
        if let problem = result.problem {
            guard !waits || change.dryRun == .client else {
                throw CommandFailure(problem + ". To create it anyway, add --timeout 0")
            }
            Standard.complain("Warning: " + problem)
        }
        if result.isBuiltIn, gpuRequest?.count ?? 0 > 0,
            BuiltInRuntimes.cpuFormats.contains(found.format)
        {
            throw CommandFailure(
                "\(found.format) models compute on the CPU, and would leave the GPU unused. Leave out --gpus, or serve a predict.py that loads the model on the GPU"
            )
        }
        guard result.usesPythonServer else { return false }
        guard arguments.isEmpty else {
            throw CommandFailure(
                "the server of \(found.format) models takes no arguments: remove those after --")
        }
        if let local = found.local, local.names == nil {
            let files = try CompanionFiles(of: local.path, format: found.format)
            if files.names.count > 1 {
                found.local = try LocalModel(files)
                let more: String =
                    files.names.count > 11 ? " and \(files.names.count - 11) more" : ""
                Standard.complain(
                    PlainText.line(
                        "Also sending " + files.names.dropFirst().prefix(10).joined(separator: ", ")
                            + more))
            }
        }
        return true
    }

    static func manifest(of object: JSON) -> JSON {
        [
            "apiVersion": apiVersion, "kind": object["kind"] ?? "",
            "metadata": ["name": .string(object.objectName)],
            "spec": object["spec"] ?? .emptyObject,
        ]
    }

    private func write(
        _ draft: DeploymentDraft, _ place: ObjectPlace,
        _ dryRun: DryRun, _ session: Session
    )
        throws -> JSON
    {
        for _ in 0..<20 {
            let present: JSON? = try session.find(place)
            let object: JSON = draft.applied(
                to: .init(present ?? .null), now: Timestamp.text(seconds: Standard.nowSeconds))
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
        throw CommandFailure(
            "cannot update \(place.printed), because another client keeps changing it: try again")
    }
}

internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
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
            Uploads a local model, picks a runtime for its format, and waits. With the name of a model that
            is served already, it rolls out a new version and shows the verdict.

            keelson model serve iris.joblib
            keelson model serve retrained.joblib --name iris --example rows.csv --max-changed 10
            keelson model serve hf://Qwen/Qwen3-0.6B-GGUF --name chat --memory 4Gi -- --ctx-size 4096
            keelson model serve s3://models/fraud --format mlflow --secret s3 --dry-run -o yaml
            """)
    static let apiVersion: JSON = "models.keelson.dev/v1alpha1"
    /// On a deployment: the highest version that it has had, so that a deleted one's number is not used again.
    private static let versionAnnotation: String = "models.keelson.dev/last-version"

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
    @Option(help: "NVIDIA GPUs of each replica: a number, or a MIG profile such as 1g.10gb.")
    var gpus: String?
    @OptionGroup var examples: ExampleOptions
    @Option(help: "How long to wait for the rollout; 0 does not wait.") var timeout: String = "1h"
    @OptionGroup var change: ChangeOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions
    @Argument(parsing: .postTerminator, help: "Further arguments of the model server.")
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
        let exampleText: String? = try examples.read()
        var found: ServeSource = try ServeSource(source, format: format, include: include.apart)
        guard found.local == nil || secret == nil else {
            throw CommandFailure("--secret applies only to a URI")
        }
        let place: ObjectPlace = try ModelObjects.place("ModelDeployment", name, session)
        let present = try ModelsV1alpha1.ModelDeployment(session.find(place) ?? .null)
        let usesPythonServer: Bool = try prepare(
            &found, name, over: present, waits: waitTimeout > .zero, session)
        let check: JSON? =
            usesPythonServer
            ? nil : try examples.check(from: exampleText, format: found.format, model: name)
        let line: LiveLine = LiveLine(isSaidOnPipes: false)
        let version: (model: ModelsV1alpha1.Model, isNew: Bool)? = try found.local.map {
            try self.version(
                of: $0, name, found.format, after: Self.lastVersion(of: present), session,
                change.output == nil ? line : nil)
        }
        var wanted = ModelsV1alpha1.ModelDeploymentModel.with {
            $0.uri = source
            $0.format.name = found.format
        }
        wanted[optional: \.secretName] = secret
        if !include.isEmpty { wanted.include = include.apart }
        if let version {
            wanted = ModelsV1alpha1.ModelDeploymentModel.with {
                $0.name = name
                $0.version = version.model.spec.version
            }
        }
        let served = ServedModel(place, session)
        let current: ModelsV1alpha1.ModelDeploymentModel = present.spec.model
        let isSameModel: Bool =
            (wanted.name, wanted.version, wanted.uri, wanted.include) == (
                current.name, current.version, current.uri, current.include
            )
        let example: ModelsV1alpha1.ModelExample =
            usesPythonServer
            ? try examples.spec(from: exampleText, over: present, isSameModel: isSameModel, served)
            : .absent
        let draft: (ModelsV1alpha1.ModelDeployment) throws -> JSON = { [found] in
            try deployment(
                name, wanted, found.format, example: example, check: check, over: $0, session)
        }
        // What the server would refuse is said before the upload.
        if change.dryRun == .none { _ = try write(draft, place, .server, session) }
        if let version, let local = found.local {
            try store(version.model, isNew: version.isNew, local, session, line)
        }
        let written: JSON = try write(draft, place, change.dryRun, session)
        let verb: String =
            present.isAbsent
            ? "created"
            : present.spec.json == ModelsV1alpha1.ModelDeployment(written).spec.json
                ? "unchanged" : "configured"
        try change.say(verb, place, written, session)
        guard change.dryRun == .none, waitTimeout > .zero else { return }
        try served.awaitVerdict(within: waitTimeout, isSaid: change.output == nil)
        let given: ExampleRequest? = check.map(ModelsV1alpha1.ModelCheck.init).map {
            ExampleRequest(path: $0.path, body: $0.body)
        }
        try served.introduce(
            trying: [given, ExampleRequest(of: written)].compactMap { $0 }
                + (found.local?.examples ?? []),
            asksServer: usesPythonServer, isChecked: !examples.noCheck, isSaid: change.output == nil
        )
    }

    private var gpuRequest: GPURequest? { gpus.flatMap(GPURequest.init(flag:)) }

    /// Refuses what cannot run, and adds the files that a single one needs.
    /// - Returns: whether the Python server will serve it.
    private func prepare(
        _ found: inout ServeSource, _ name: String, over present: ModelsV1alpha1.ModelDeployment,
        waits: Bool,
        _ session: Session
    ) throws -> Bool {
        func preflight(_ format: String) throws -> ServePreflight {
            try ServePreflight(
                try deployment(name, .absent, format, over: present, session), format: format,
                session)
        }
        // An encoder stays with vLLM, or a stored runtime, where that is what the user has or asks for.
        if format == nil, found.format == "embeddings" {
            let before: String? =
                present.isAbsent ? nil : try ServedModel.identify(present, session).format
            let other: ServePreflight = try preflight("huggingface")
            if before == "huggingface"
                || before != "embeddings"
                    && (gpuRequest?.count ?? 0 > 0 || !arguments.isEmpty
                        || !other.isBuiltIn && other.problem == nil)
            {
                found.format = "huggingface"
            }
        }
        let result: ServePreflight = try preflight(found.format)
        if let problem = result.problem {
            guard !waits || change.dryRun == .client else {
                throw CommandFailure(problem + ". To create it anyway, add --timeout 0")
            }
            Standard.complain("Warning: " + problem)
        }
        if result.isBuiltIn, gpuRequest?.count ?? 0 > 0,
            BuiltInRuntimes.cpuFormats.contains(found.format)
        {
            Standard.complain(
                "Warning: \(found.format) models run on the CPU, so the GPUs are reserved and not used; a predict.py can use them"
            )
        }
        guard result.usesPythonServer else { return false }
        guard arguments.isEmpty else {
            throw CommandFailure("the server of \(found.format) models takes no arguments")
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

    private static func lastVersion(of deployment: ModelsV1alpha1.ModelDeployment) -> Int64 {
        [deployment.annotation(versionAnnotation) ?? "", deployment.spec.model.version].compactMap {
            Int32($0)
        }.map(Int64.init).max() ?? 0
    }

    static func manifest(of object: JSON) -> JSON {
        [
            "apiVersion": apiVersion, "kind": object["kind"] ?? "",
            "metadata": ["name": .string(object.objectName)],
            "spec": object["spec"] ?? .emptyObject,
        ]
    }

    private func write(
        _ draft: (ModelsV1alpha1.ModelDeployment) throws -> JSON, _ place: ObjectPlace,
        _ dryRun: DryRun, _ session: Session
    )
        throws -> JSON
    {
        for _ in 0..<20 {
            let present: JSON? = try session.find(place)
            let object: JSON = try draft(ModelsV1alpha1.ModelDeployment(present ?? .null))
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
        _ name: String, _ model: ModelsV1alpha1.ModelDeploymentModel, _ format: String,
        example: ModelsV1alpha1.ModelExample = .absent, check: JSON? = nil,
        over present: ModelsV1alpha1.ModelDeployment, _ session: Session
    )
        throws -> JSON
    {
        var object: ModelsV1alpha1.ModelDeployment =
            present.isAbsent ? .with { $0.metadata.name = name } : present
        let before: (model: String, format: String)? =
            present.isAbsent ? nil : try ServedModel.identify(present, session)
        object.spec.model = model
        var spec: ModelsV1alpha1.ModelDeploymentSpec = object.spec
        spec.model[optional: \.mountPath] = present.spec.model[optional: \.mountPath]
        spec.model[optional: \.credentials] = present.spec.model[optional: \.credentials]
        spec.example = example
        let last: Int64 = max(Self.lastVersion(of: present), Self.lastVersion(of: object))
        if last > 0 {
            object.metadata.annotations[Self.versionAnnotation] = String(last)
        }
        if before?.format != format {
            spec[optional: \.runtime] = nil
            spec[optional: \.args] = nil
            if spec.openAI.isAbsent { spec.openAI = .init(.emptyObject) }
            if !ExampleRequest.speaksOpenAI(format) { spec.openAI = .absent }
        }
        if let runtime { spec.runtime = runtime }
        if let replicas { spec.replicas = Int(replicas) }
        if !arguments.isEmpty { spec.args = arguments }
        // The quantities stay as the user has spelt them, so that the server reports a bad one.
        for field in ["requests", "limits"] {
            if let memory { spec.resources.json[field]["memory"] = .string(memory) }
            guard let gpus = gpuRequest else { continue }
            for old in spec.resources.json[field].objectValue?.members ?? []
            where old.name.hasPrefix(GPURequest.prefix) {
                spec.resources.json[field][old.name] = nil
            }
            spec.resources.json[field][gpus.resource] = .string(String(gpus.count))
        }
        let isSame: Bool = ModelDeploymentPlanner.revisionFields.allSatisfy {
            spec.json[$0] == present.spec.json[$0]
        }
        if !isSame { spec.rollback = .absent }
        if isSame, present.status.modelStatus.transitionStatus == "BlockedByFailedLoad" {
            spec.restartedAt = Timestamp.text(seconds: Standard.nowSeconds)
        }
        let checks: [JSON]? = spec.rollout[optional: \.checks]?.map(\.json)
        let written: String? = present.annotation(ModelAPI.exampleChecksAnnotation)
        // An annotation that is no JSON matches no checks.
        if checks == nil || checks == written.flatMap({ try? JSON(parsing: $0).arrayValue }) {
            let applies: Bool =
                !examples.noCheck && before?.format == format && before?.model == name
                && spec.rollout.strategy != "Recreate"
            let all: [JSON] = [applies ? ExampleRequest(of: present.json)?.json : nil, check]
                .compactMap { $0 }
            let isSettled: Bool =
                isSame && check == nil && !examples.noCheck
                && present.status.modelStatus.transitionStatus == "UpToDate"
            let wanted: [JSON]? = isSettled ? checks : all.isEmpty ? nil : all
            if wanted != checks {
                spec.rollout[optional: \.checks] = wanted?.map { .init($0) }
                object.metadata.annotations[ModelAPI.exampleChecksAnnotation] = wanted.map {
                    JSON.array($0).encodedText
                }
            }
        } else if let check, checks?.contains(check) != true {
            spec.rollout.checks.append(.init(check))
        }
        // Only a new revision is checked.
        if isSame, let check, checks?.contains(check) != true {
            spec.restartedAt = Timestamp.text(seconds: Standard.nowSeconds)
        }
        object.spec = spec
        return object.json
    }
}

internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Manifests
internal import ModelKinds
internal import ModelSources
internal import Primitives
internal import Printing
internal import ResourceModel

struct CallCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "call",
        abstract: "Send a request to a model, through the API server and the gateway.",
        discussion: """
            Without a body it sends the example request that `model serve` found.

            keelson model call iris
            keelson model call iris -d @request.json
            keelson model call iris --file rows.csv --output answers.csv
            keelson model call chat --prompt 'What is the capital of France?'
            keelson model call iris --path /v2/models/iris
            """)

    @Argument(help: "Name of the ModelDeployment.") var name: String
    @Option(
        name: .shortAndLong,
        help: "Body of the request: JSON, @FILE with JSON or an image, or @- for standard input.")
    var data: String?
    @Option(help: "Send this prompt to a chat model, and print the text of its answer.") var prompt:
        String?
    @Option(
        help:
            "Path of the request (default: the format's prediction route). Without --data, a GET is sent."
    )
    var path: String?
    @Option(help: "API key (default: $KEELSON_API_KEY).") var apiKey: String?
    @Option(help: "Revision to call during a rollout: canary, stable or its name.") var revision:
        String?
    @OptionGroup(title: "Scoring a file") var scoring: FileScoring
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        guard data == nil || prompt == nil else {
            throw CommandFailure("--data cannot be combined with --prompt")
        }
        guard scoring.file == nil || data == nil && prompt == nil && path == nil else {
            throw CommandFailure("--file cannot be combined with --data, --prompt or --path")
        }
        var served: ServedModel = ServedModel(
            try ModelObjects.place(
                "ModelDeployment", String(name.trimmingPrefix("modeldeployment/")), session),
            session)
        served.apiKey = apiKey ?? served.apiKey
        let deployment = try ModelsV1alpha1.ModelDeployment(session.get(served.place))
        let (model, format): (String, String) = try ServedModel.identify(deployment, session)
        var example = ExampleRequest(of: deployment.json)
        if example == nil, scoring.file == nil, data == nil, prompt == nil, path == nil {
            example = try served.serverExample()?.request
        }
        var body: Bytes? = try data.map {
            $0.hasPrefix("@") ? try Standard.read(String($0.dropFirst())) : Bytes($0.utf8)
        }
        let speaksOpenAI: Bool =
            prompt != nil
            || !deployment.spec.openAI.isAbsent && example == nil
                && !format.hasSuffix("embeddings")
        let target: String =
            path
            ?? (speaksOpenAI
                ? "/v1/chat/completions"
                : example?.path ?? ExampleRequest.path(format: format, model: model))
        if let prompt {
            body = ExampleRequest.chat(prompt, model: model).encoded
        } else if body == nil, path == nil, scoring.file == nil {
            guard let example else {
                throw CommandFailure(
                    "\(served.place.printed) has no example request: give --data, --prompt or --path"
                )
            }
            body = Bytes(example.body.utf8)
        }
        // The path may come from an annotation, and must not lead to another route of the API.
        let plain: BytePath = BytePath(
            target.prefix { $0 != "?" }.lowercased().replacing("%2e", with: "."))
        guard plain.isAbsolute, !plain.hasDotDot,
            [target, served.apiKey ?? "", revision ?? ""].allSatisfy({
                $0.utf8.allSatisfy { (0x21...0x7E).contains($0) }
            })
        else {
            throw CommandFailure(
                "the path must begin with / and have no `..`, and --path, --api-key and --revision must be printable ASCII"
            )
        }
        if let file = scoring.file {
            let seconds: Int = deployment.spec[optional: \.timeoutSeconds]?.count ?? 0
            return try scoring.run(
                file, on: served, model: model,
                revision: revision ?? deployment.status[optional: \.latestReadyRevision],
                timeout: seconds > 0 ? Duration.seconds(seconds) : nil)
        }
        do {
            try print(served, target, body)
        } catch let failure as APIFailure where failure.reason == .unknown || failure.code == 404 {
            let hasRows: Bool = [".csv", ".tsv", ".jsonl", ".parquet"].contains {
                data?.hasSuffix($0) == true
            }
            throw CommandFailure(
                "\(target) got status \(failure.code): \(failure.message)"
                    + (hasRows ? "\nTo score a file of rows, give it with --file." : ""))
        }
    }

    /// A response is written as it comes, so that a stream shows.
    private func print(_ served: ServedModel, _ target: String, _ body: Bytes?) throws {
        var (kept, last): (Bytes, UInt8?) = ([], nil)
        try served.send(target, body: body, revision: revision) { piece in
            guard prompt == nil else {
                kept += piece.prefix((16 << 20) - kept.count)
                return
            }
            last = piece.last ?? last
            // A model must not steer the terminal.
            Standard.write(
                Standard.isTerminal ? piece.map { $0 < 0x20 && $0 != 0x0A ? 0x20 : $0 } : piece)
        }
        guard prompt != nil else { return Standard.write(last == nil || last == 0x0A ? "" : "\n") }
        // Any other response is shown as it is.
        let text: String? = (try? JSON(parsing: kept))["choices"][0]["message"]["content"]
            .stringValue
        Standard.say(text ?? String(decoding: kept, as: UTF8.self))
    }
}

struct RuntimesCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "runtimes", abstract: "List the built-in runtimes.",
        discussion: """
            To replace one, create a ServingRuntime with the same name or for the same format.

            keelson model runtimes
            keelson model runtimes keelson-sklearn > my-runtime.yaml
            """)

    @Argument(help: "Print this runtime's manifest.") var name: String?
    @Flag(help: "Show the variants for nodes without containers (--runtime process).") var process:
        Bool = false

    func run() throws {
        let all: [JSON] = BuiltInRuntimes.all(runsImages: !process)
        guard let name else {
            let rows: [[String]] = all.map { runtime in
                let spec: ModelsV1alpha1.ServingRuntimeSpec = ModelsV1alpha1.ServingRuntime(runtime)
                    .spec
                let packages: [String] = BuiltInRuntimes.packages(of: runtime)
                return [
                    runtime.objectName, spec.supportedModelFormats.first?.name ?? "",
                    spec.containers.first?[optional: \.image]
                        ?? (packages.isEmpty ? "<none>" : packages.joined(separator: " ")),
                ]
            }
            return Standard.say(
                PrintedTable(names: ["NAME", "FORMAT", process ? "PACKAGES" : "IMAGE"], rows: rows)
                    .lines)
        }
        guard let runtime = all.first(where: { $0.objectName == name }) else {
            throw ValidationError(
                "no built-in runtime has the name \(GoText.quoted(name)): see keelson model runtimes"
            )
        }
        Standard.write(Manifest.text(of: runtime))
    }
}

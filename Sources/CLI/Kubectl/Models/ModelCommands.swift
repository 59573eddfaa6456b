internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import ModelKinds
internal import ResourceModel

struct RolloutPromoteCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "promote",
        abstract: "Give a model's new revision all traffic once it is ready.",
        discussion: "keelson rollout promote modeldeployment/iris")
    @OptionGroup var workloads: WorkloadOptions
    @OptionGroup var change: ChangeOptions
    @OptionGroup var cluster: ClusterOptions

    func run(_ session: Session) throws {
        for place in try workloads.places(session, verb: "promote") {
            session.attempt { try ModelRollouts.end(place, promotes: true, change, session) }
        }
    }
}

struct RolloutAbortCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "abort", abstract: "Stop a model's rollout and keep the stable revision.",
        discussion: "keelson rollout abort modeldeployment/iris")
    @OptionGroup var workloads: WorkloadOptions
    @OptionGroup var change: ChangeOptions
    @OptionGroup var cluster: ClusterOptions

    func run(_ session: Session) throws {
        for place in try workloads.places(session, verb: "abort") {
            session.attempt { try ModelRollouts.end(place, promotes: false, change, session) }
        }
    }
}

struct CreateModelDeploymentCommand: DraftCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "modeldeployment", abstract: "Serve a model.",
        discussion: """
            keelson create modeldeployment iris --uri s3://models/iris --format sklearn --secret s3
            keelson create modeldeployment iris --model iris@champion --min-replicas 0
            """,
        aliases: ["mdep"])
    @Option(help: "Location of the files: hf://, s3://, pvc://, https:// or file://.") var uri:
        String?
    @Option(help: "Model format, such as sklearn or gguf; selects the runtime.") var format: String?
    @Option(help: "A registered Model instead of --uri: NAME, NAME:VERSION or NAME@ALIAS.")
    var model: String?
    @Option(help: "ServingRuntime to use.") var runtime: String?
    @Option(help: "Secret with the source's credentials.") var secret: String?
    @Option(help: "Pattern of the files to download; can be repeated.") var include: [String] = []
    @Option(name: .customLong("sha256"), help: "Digest that the model must have.") var digest:
        String?
    @Option(name: .shortAndLong, help: "Number of replicas.") var replicas: Int64?
    @Option(help: "Minimum number of replicas; 0 scales an idle model to zero.") var minReplicas:
        Int64?
    @Option(help: "Maximum number of replicas when scaling by load.") var maxReplicas: Int64?
    @OptionGroup var draft: DraftOptions
    @Argument(parsing: .postTerminator, help: "Further arguments of the model server.")
    var arguments: [String] = []

    var missing: [String] {
        model != nil ? [] : (format == nil ? ["format"] : []) + (uri == nil ? ["uri"] : [])
    }

    func object(_ name: String, _ session: Session) throws -> JSON {
        var source = ModelsV1alpha1.ModelDeploymentModel(.emptyObject)
        if let model {
            guard uri == nil, format == nil, digest == nil else {
                throw CommandFailure("--model cannot be combined with --uri, --format or --sha256")
            }
            let modelName: Substring = model.prefix { $0 != ":" && $0 != "@" }
            let rest: Substring = model.dropFirst(modelName.count)
            source.name = String(modelName)
            if let mark = rest.first {
                let value = String(rest.dropFirst())
                if mark == ":" { source.version = value } else { source.alias = value }
            }
        }
        source[optional: \.uri] = uri
        source[optional: \.format.name] = format
        source[optional: \.sha256] = digest
        source[optional: \.secretName] = secret
        if !include.isEmpty { source.include = include.apart }
        return ModelsV1alpha1.ModelDeployment.named(name) {
            $0.spec.model = source
            $0.spec[optional: \.runtime] = runtime
            $0.spec.replicas = replicas.map { Int($0) }
            $0.spec.minReplicas = minReplicas.map { Int($0) }
            $0.spec.maxReplicas = maxReplicas.map { Int($0) }
            if !arguments.isEmpty { $0.spec.args = arguments }
        }
    }
}

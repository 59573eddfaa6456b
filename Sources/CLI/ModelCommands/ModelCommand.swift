internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import Glibc
internal import HostSystem
internal import KServe
internal import ModelKinds
internal import ModelPlanning
internal import Planning
internal import ResourceModel

package struct ModelCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "model", abstract: "Serve, call and export models.",
        discussion: """
            A served model is a ModelDeployment. List and remove them with keelson get and \
            keelson delete.
            """,
        subcommands: [
            ServeCommand.self, CallCommand.self, ExportModelCommand.self, UploadModelCommand.self,
            BundleModelCommand.self, RuntimesCommand.self, PrefetchCommand.self,
            EnableKServeCommand.self, InstallModelsCommand.self, UninstallModelsCommand.self,
        ])

    package init() {}
}

struct PrefetchCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "prefetch", abstract: "Download a Model into the nodes' caches.",
        discussion: """
            Sets the Model's spec.prefetch, so nodes that join later download it too.

            keelson model prefetch llama-3 --node-selector gpu=a100
            """)

    @Argument(help: "Name of the Model.") var name: String
    @Option(help: "Download only to nodes with these labels, as KEY=VALUE,...") var nodeSelector:
        String = ""
    @Option(help: "How long to wait; 0 does not wait.") var timeout: String = "1h"
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        let waitTimeout: Duration = try ShortDuration.parse(timeout, flag: "timeout") ?? .zero
        let deadline: ContinuousClock.Instant = .now + waitTimeout
        var place: ObjectPlace = try session.place(
            of: ModelsV1alpha1.Model.named(String(name.trimmingPrefix("model/"))))
        place.namespace = session.namespace
        var prefetch = ModelsV1alpha1.ModelPrefetch(.emptyObject)
        for pair in nodeSelector.split(separator: ",") {
            let parts: [Substring] = pair.split(separator: "=", omittingEmptySubsequences: false)
            guard parts.count == 2 else {
                throw CommandFailure(
                    "invalid --node-selector \(GoText.quoted(nodeSelector)): expected KEY=VALUE")
            }
            prefetch.nodeSelector[String(parts[0])] = String(parts[1])
        }
        _ = try session.patch(
            place, [["op": "add", "path": "/spec/prefetch", "value": prefetch.json]], type: .json,
            manager: "keelson-prefetch")
        guard waitTimeout > .zero else {
            return Standard.say("model/\(place.name) is being prefetched")
        }
        var said: String = ""
        while ContinuousClock.now < deadline {
            let model = try ModelsV1alpha1.Model(session.get(place))
            let status: ModelsV1alpha1.ModelPrefetchStatus = model.status.prefetch
            if model.status.observedGeneration == model.generation, !status.isAbsent {
                let done: Int = status.nodes.count
                let wanted: Int = status.desiredNodes ?? 0
                guard wanted > 0 else {
                    throw CommandFailure(
                        "model/\(place.name) is not prefetched, because no ready node has these labels: see keelson get nodes --show-labels"
                    )
                }
                if let problem = status[optional: \.message] {
                    throw CommandFailure(problem + "; it is retried until spec.prefetch is removed")
                }
                let line: String = "model/\(place.name) is on \(done) of \(wanted) nodes"
                if exchange(&said, with: line) != line { Standard.say(line) }
                if done == wanted { return }
            }
            usleep(500_000)
        }
        throw CommandFailure(
            "timed out waiting for model/\(place.name); the downloads continue in the background")
    }
}

struct EnableKServeCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "enable-kserve", abstract: "Serve InferenceServices and KServe's runtimes.",
        discussion: """
            Installs or updates definitions for serving.kserve.io, unless KServe itself is installed.

            keelson model enable-kserve
            """)

    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        guard try session.isKeelson() else {
            throw CommandFailure("only Keelson's own controllers serve InferenceServices")
        }
        for definition in KServeDefinitions.definitions {
            let place: ObjectPlace = try session.place(of: definition)
            guard let present = try session.find(place), !KServeDefinitions.isOurs(present) else {
                continue
            }
            throw CommandFailure(
                "\(place.name) belongs to an installation of KServe, which Keelson leaves alone; "
                    + "uninstall that first")
        }
        for object in KServeDefinitions.roles + KServeDefinitions.definitions {
            try session.apply(object, at: try session.place(of: object), manager: "keelson-kserve")
        }
        Standard.say(
            "serving.kserve.io is served; apply your runtimes, then your InferenceServices")
    }
}

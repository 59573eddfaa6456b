internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import Primitives
internal import ResourceModel

/// `keelson create`.
package struct CreateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Create objects from files or flags.",
        discussion: """
            keelson create -f web.yaml
            keelson create deployment web --image=web:1 --replicas=2
            """,
        subcommands: [
            CreateFilesCommand.self, CreateNamespaceCommand.self, CreateConfigMapCommand.self,
            CreateSecretCommand.self, CreateServiceAccountCommand.self,
            CreateDeploymentCommand.self, CreateJobCommand.self, CreateCronJobCommand.self,
            CreateServiceCommand.self, CreateRoleCommand.self, CreateRoleBindingCommand.self,
            CreateClusterRoleCommand.self, CreateClusterRoleBindingCommand.self,
            CreateTenantCommand.self, CreateKubeconfigCommand.self, CreateTokenCommand.self,
            CreateModelDeploymentCommand.self, CreateAPIKeyCommand.self,
        ],
        defaultSubcommand: CreateFilesCommand.self)

    /// The kinds, by all their names.
    static var kinds: [String] {
        configuration.subcommands.dropFirst().flatMap {
            [$0.configuration.commandName ?? ""] + $0.configuration.aliases
        }
    }

    package init() {}
}

/// `keelson create -f`.
struct CreateFilesCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "files", abstract: "Create objects from files (the default).",
        discussion: "keelson create files -f web.yaml")
    @Argument(help: .hidden) var others: [String] = []
    @OptionGroup var files: FileOptions
    @Option(help: "How to treat unknown and duplicate fields.")
    var validate: FieldValidation = .strict
    @OptionGroup var change: ChangeOptions
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        guard others.isEmpty else {
            let meant = files.isEmpty
                ? Suggestion.nearest(to: others[0], among: CreateCommand.kinds) : nil
            throw CommandFailure(
                "Unexpected args: [\(others.joined(separator: " "))]"
                    + (meant.map { "; did you mean \(GoText.quoted($0))?" } ?? "")
                    + "\nSee 'keelson create -h' for help and examples")
        }
        guard !files.isEmpty else { throw CommandFailure("must specify -f, or a kind") }
        for object in try files.objects(session) {
            session.attempt {
                var place = object.place
                var outcome: JSON = object.value
                if change.dryRun != .client {
                    outcome = try Creation.create(
                        object, manager: change.manager("create"), validation: validate,
                        dryRun: change.dryRun, session)
                    place.name = outcome.objectName
                }
                try change.say("created", place, outcome, session)
            }
        }
    }
}

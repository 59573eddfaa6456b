internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import ModelKinds
internal import ModelPlanning
internal import ModelRouting
internal import Planning
internal import Primitives
internal import ResourceModel

struct CreateAPIKeyCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "apikey",
        abstract: "Create an API key for models, as a Secret, and print it.",
        discussion: """
            keelson create apikey search-team --model chat --tokens-per-minute 100000
            keelson delete secret search-team
            """)
    @Option(help: "A ModelDeployment or served name; repeatable. Default: all OpenAI-style models.")
    var model: [String] = []
    @Option(help: "Limit on the key's requests, summed over all models and nodes.")
    var requestsPerMinute: Int?
    @Option(help: "Limit on prompt and completion tokens, summed over all models and nodes.")
    var tokensPerMinute: Int?
    @OptionGroup var draft: DraftOptions

    var cluster: ClusterOptions { draft.cluster }

    func run(_ session: Session) throws {
        guard let name = draft.name else { throw CommandFailure("exactly one NAME is required") }
        guard model.allSatisfy({ !$0.isEmpty && !$0.utf8.contains { $0 < 0x20 } }) else {
            throw CommandFailure("--model must be a name")
        }
        // Swift's default generator is the kernel's.
        let key: String =
            "sk-" + (0..<48).map { _ in String(Int.random(in: 0..<16), radix: 16) }.joined()
        var secret = CoreV1.Secret.with {
            $0.type = APIKey.secretType
            $0.metadata.name = name
        }
        let entries: [(String, String?)] = [
            ("key", key), ("models", model.isEmpty ? nil : model.joined(separator: "\n")),
            ("requestsPerMinute", requestsPerMinute.map { String($0) }),
            ("tokensPerMinute", tokensPerMinute.map { String($0) }),
        ]
        for (field, text) in entries {
            secret.data[field] = text.map { Base64.encode($0.utf8) }
        }
        if let problem = APIKeySecret(Resource(secret.json))?.problem {
            throw CommandFailure(problem)
        }
        if session.namespaceIsGiven { secret.metadata.namespace = session.namespace }
        if draft.saveConfig { ClientSideApply.noteDown(&secret.json) }
        let place: ObjectPlace = ObjectPlace(
            try session.directory.kind(named: "secrets"), namespace: session.namespace, name: name)
        if draft.change.dryRun != .client {
            secret.json = try Creation.create(
                secret.json, place, manager: draft.change.manager("create"),
                validation: draft.validate,
                dryRun: draft.change.dryRun, session)
            warnOfIdleNames(session)
        }
        guard draft.change.output == nil, draft.change.dryRun == .none else {
            return try draft.change.say("created", place, secret.json, session)
        }
        Standard.complain("\(place.printed) created")
        Standard.say(key)
    }

    private func warnOfIdleNames(_ session: Session) {
        // The key exists by now, and its user need not be allowed to list models.
        guard !model.isEmpty, let kind = try? session.directory.kind(named: "modeldeployments"),
            let all = try? session.list(kind, namespace: session.namespace).items
        else { return }
        for name in model {
            let named: [JSON] = all.filter { APIKeySecret.isName(name, of: $0) }
            if named.isEmpty {
                Standard.complain("Warning: no ModelDeployment serves \(GoText.quoted(name)) yet")
            } else if named.contains(where: {
                ModelsV1alpha1.ModelDeployment($0).spec.apiKeys == "Disabled"
            }) {
                Standard.complain("Warning: \(GoText.quoted(name)) has spec.apiKeys: Disabled")
            }
        }
    }
}

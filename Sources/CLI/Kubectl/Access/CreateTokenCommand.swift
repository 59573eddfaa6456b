internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Objects
internal import ResourceModel

struct CreateTokenCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "token", abstract: "Print a new token of a ServiceAccount.",
        discussion: "keelson create token deployer --duration 8h")
    @Argument(help: "Name of the ServiceAccount.") var name: String
    @Option(help: "How long the token is valid (default: the server's choice, 1h).") var duration:
        String?
    @Option(help: "Audience; repeatable (default: the API server).") var audience: [String] = []
    @Option(
        help: "Bind the token to a Pod, Secret or Node. It expires when that object is deleted.")
    var boundObjectKind: String?
    @Option(help: "Name of the object that the token is bound to.") var boundObjectName: String?
    @Option(help: "UID of the object that the token is bound to.") var boundObjectUid: String?
    @Option(
        name: [.customShort("o", allowingJoined: true), .long], help: "Output format: json or yaml."
    )
    var output: String?
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        let format: ObjectOutput? = try output.map { try ObjectOutput($0, allowsTable: false) }
        guard (boundObjectKind == nil) == (boundObjectName == nil),
            boundObjectUid == nil || boundObjectKind != nil
        else {
            throw CommandFailure(
                "--bound-object-kind and --bound-object-name must be given together")
        }
        var spec = AuthenticationV1.TokenRequestSpec.with { $0.audiences = audience }
        if let duration, let time = try ShortDuration.parse(duration, flag: "duration") {
            spec.expirationSeconds = Seconds(integerLiteral: Int(time.components.seconds))
        }
        if let boundObjectKind, let boundObjectName {
            spec.boundObjectRef = AuthenticationV1.BoundObjectReference.with {
                $0.apiVersion = "v1"
                $0.kind = boundObjectKind
                $0.name = boundObjectName
            }
            spec.boundObjectRef[optional: \.uid] = boundObjectUid
        }
        let account: ObjectPlace = ObjectPlace(
            try session.directory.kind(named: "serviceaccounts"), namespace: session.namespace,
            name: name)
        var request: ClusterClient.Request = ClusterClient.Request(
            "POST", try account.path("token"))
        request.body = AuthenticationV1.TokenRequest.with { $0.spec = spec }.json.encoded
        do {
            let issued: JSON = try session.client.json(request)
            let token: String =
                AuthenticationV1.TokenRequest(issued).status.token
                + (Standard.isTerminal ? "\n" : "")
            Standard.write(format?.text(of: issued, nil) ?? token)
        } catch let failure as APIFailure {
            throw CommandFailure("failed to create token: " + failure.message)
        }
    }
}

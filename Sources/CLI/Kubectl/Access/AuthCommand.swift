internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Objects
internal import Printing
internal import ResourceModel

package struct AuthCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "auth", abstract: "Show who you are and what you may do.",
        subcommands: [CanICommand.self, WhoAmICommand.self])

    package init() {}
}

struct CanICommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "can-i", abstract: "Check whether an action is allowed; exits with 1 if not.",
        discussion: """
            keelson auth can-i create deployments -n shop
            keelson auth can-i --list --as alice
            """)
    @Argument(help: "VERB, then TYPE, TYPE/NAME or a URL path.") var words: [String] = []
    @Option(help: "Subresource, such as log or scale.") var subresource: String = ""
    @Flag(name: [.customShort("A"), .long], help: "In all namespaces.") var allNamespaces: Bool =
        false
    @Flag(name: .shortAndLong, help: "Print nothing.") var quiet: Bool = false
    @Flag(help: "List all that is allowed in the namespace.") var list: Bool = false
    @Flag(help: "Do not print the headings of --list.") var noHeaders: Bool = false
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        guard !list else {
            guard words.isEmpty, !allNamespaces, !quiet, subresource.isEmpty else {
                throw CommandFailure(
                    "list option can't be specified with neither any arguments, -A, -q nor --subresource"
                )
            }
            return try listRules(session)
        }
        guard words.count == 2 else {
            throw CommandFailure(
                "you must specify two arguments: verb resource or verb resource/resourceName")
        }
        let status: AuthorizationV1.SubjectAccessReviewStatus = try session.review(
            AuthorizationV1.SelfSubjectAccessReview.with { $0.spec = spec(session) }
        ).status
        let isAllowed: Bool = status.allowed
        let reasons: [String] = [status.reason, status.evaluationError].filter { !$0.isEmpty }
        if !quiet { Standard.say(isAllowed ? "yes" : (["no"] + reasons).joined(separator: " - ")) }
        if !isAllowed { throw ExitCode(1) }
    }

    private func spec(_ session: Session) -> AuthorizationV1.SelfSubjectAccessReviewSpec {
        guard !words[1].hasPrefix("/") else {
            return AuthorizationV1.SelfSubjectAccessReviewSpec.with {
                $0.nonResourceAttributes.verb = words[0]
                $0.nonResourceAttributes.path = words[1]
            }
        }
        let type: String = String(words[1].prefix { $0 != "/" })
        // RBAC can name resources that the server does not have.
        let kind: ResourceKind? = type == "*" ? nil : try? session.directory.kind(named: type)
        if kind == nil, !["*", "users", "groups"].contains(type) {
            Standard.complain("Warning: the server doesn't have a resource type '\(type)'")
        }
        return AuthorizationV1.SelfSubjectAccessReviewSpec.with {
            $0.resourceAttributes.verb = words[0]
            $0.resourceAttributes.group = kind?.group ?? ""
            $0.resourceAttributes.resource = kind?.resource ?? type
            $0.resourceAttributes.subresource = subresource
            $0.resourceAttributes.name = String(words[1].dropFirst(type.count + 1))
            $0.resourceAttributes.namespace =
                allNamespaces || kind?.isNamespaced == false ? "" : session.namespace
        }
    }

    private func listRules(_ session: Session) throws {
        let status: AuthorizationV1.SubjectRulesReviewStatus = try session.review(
            AuthorizationV1.SelfSubjectRulesReview.with { $0.spec.namespace = session.namespace }
        ).status
        if status.incomplete {
            Standard.complain(
                "Warning: the list may be incomplete: \(status.evaluationError)"
            )
        }
        var verbs: [[String]: [String]] = [:]
        func add(_ allowed: [String], to row: [String]) {
            verbs[row, default: []] += allowed.filter {
                verbs[row]?.contains($0) != true
            }
        }
        for rule in status.resourceRules {
            let names: [String] = rule.resourceNames
            for group in rule.apiGroups {
                for resource in rule.resources {
                    let type: Substring = resource.prefix { $0 != "/" }
                    let shown: String =
                        "\(type)\(group.isEmpty ? "" : "." + group)\(resource.dropFirst(type.count))"
                    for name in names.isEmpty ? [""] : names {
                        add(rule.verbs, to: [shown, "[]", "[\(name)]"])
                    }
                }
            }
        }
        for rule in status.nonResourceRules {
            for path in rule.nonResourceURLs { add(rule.verbs, to: ["", "[\(path)]", "[]"]) }
        }
        let rows: [[String]] = verbs.map { $0.key + ["[\($0.value.joined(separator: " "))]"] }
            .sorted { $0.lexicographicallyPrecedes($1) }
        var widths: [Int] = []
        Standard.say(
            PrintedTable(
                names: ["Resources", "Non-Resource URLs", "Resource Names", "Verbs"],
                rows: rows.filter { !$0[0].isEmpty } + rows.filter { $0[0].isEmpty }
            ).lines(&widths, hasNames: !noHeaders))
    }
}

struct WhoAmICommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "whoami", abstract: "Show the user and groups that the server sees.",
        discussion: "keelson auth whoami")
    @Option(
        name: [.customShort("o", allowingJoined: true), .long],
        help: "Output format: json, yaml or jsonpath=….")
    var output: String?
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    func run(_ session: Session) throws {
        let review: AuthenticationV1.SelfSubjectReview = try session.review(.with { _ in })
        guard output == nil else {
            return Standard.write(
                try ObjectOutput(output, allowsTable: false).text(of: review.json, nil))
        }
        let user: AuthenticationV1.UserInfo = review.status.userInfo
        let extra: [(String, JSON?)] = (user.extra?.sorted.objectValue?.members ?? []).map {
            ("Extra: " + $0.name, $0.value)
        }
        let rows: [[String]] =
            ([
                ("Username", user[optional: \.username].map(JSON.string)),
                ("UID", user[optional: \.uid].map(JSON.string)),
                ("Groups", user[optional: \.groups].map { JSON.array($0.map(JSON.string)) }),
            ]
            + extra)
            .compactMap { name, value in
                let text: String? = value.arrayValue.map {
                    "[\($0.compactMap(\.stringValue).joined(separator: " "))]"
                }
                return (text ?? value.stringValue).flatMap { $0.isEmpty ? nil : [name, $0] }
            }
        Standard.say(PrintedTable(names: ["ATTRIBUTE", "VALUE"], rows: rows).lines)
    }
}

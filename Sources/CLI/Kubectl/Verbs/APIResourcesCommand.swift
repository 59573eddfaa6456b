internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Printing

/// `keelson api-resources`.
package struct APIResourcesCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "api-resources", abstract: "List the resources that the server serves.",
        discussion: "keelson api-resources --api-group=apps")
    @Option(name: .customLong("api-group"), help: "Only resources of this API group.")
    var group: String?
    @Option(help: "Only namespaced (true) or cluster-scoped (false) resources.")
    var namespaced: Bool?
    @Option(help: "Only resources with these verbs, such as list,watch.") var verbs: String?
    @Option(help: "Only resources in these categories, such as all.") var categories: String?
    @Option(name: [.customShort("o", allowingJoined: true), .long], help: "Output format: wide or name.")
    var output: String?
    @Option(help: "Sort by name or kind.") var sortBy: String?
    @Flag(help: "Omit column headers.") var noHeaders = false
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

    func run(_ session: Session) throws {
        let output = ClusterOptions.plain(output) ?? ""
        guard ["", "wide", "name"].contains(output) else {
            throw CommandFailure("--output \(output) is not available")
        }
        guard [nil, "name", "kind"].contains(sortBy) else {
            throw CommandFailure("--sort-by accepts only name or kind")
        }
        let kinds = sorted(try session.directory.preferred().filter(isWanted))
        guard output != "name" else { return Standard.say(kinds.map(\.printedResource)) }
        var names = ["NAME", "SHORTNAMES", "APIVERSION", "NAMESPACED", "KIND"]
        if output == "wide" { names += ["VERBS", "CATEGORIES"] }
        let rows = kinds.map { kind in
            let wide = [
                kind.verbs.sorted().joined(separator: ","),
                kind.categories.joined(separator: ","),
            ]
            return [
                kind.resource, kind.shortNames.joined(separator: ","), kind.apiVersion,
                kind.isNamespaced ? "true" : "false", kind.kind,
            ] + (output == "wide" ? wide : [])
        }
        var widths: [Int] = []
        Standard.say(
            PrintedTable(names: names, rows: rows).lines(&widths, hasNames: !noHeaders))
    }

    private func isWanted(_ kind: ResourceKind) -> Bool {
        func list(_ text: String?) -> [String] {
            (text ?? "").split(separator: ",").map(String.init)
        }
        return (group ?? kind.group) == kind.group
            && (namespaced ?? kind.isNamespaced) == kind.isNamespaced
            && list(verbs).allSatisfy(kind.verbs.contains)
            && list(categories).allSatisfy(kind.categories.contains)
    }

    private func sorted(_ kinds: [ResourceKind]) -> [ResourceKind] {
        switch sortBy {
        case "name": kinds.sorted { $0.resource < $1.resource }
        case "kind": kinds.sorted { $0.kind < $1.kind }
        default: kinds.sorted { ($0.group, $0.resource) < ($1.group, $1.resource) }
        }
    }
}

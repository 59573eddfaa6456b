internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import Diagnosis
internal import DiagnosisClient
internal import HostSystem
internal import Objects
internal import ResourceModel

/// `keelson tree`.
package struct TreeCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "tree", abstract: "Show an object with its owners, its dependents and what it needs.",
        discussion: "keelson tree deployment/web")
    @Argument(
        help: "TYPE NAME or TYPE/NAME.",
        completion: Completion.resources(behind: 1))
    var resources: [String] = []
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

    func run(_ session: Session) throws {
        let places = try ResourceArguments.places(resources, session)
        guard let place = places.first, places.count == 1 else {
            throw CommandFailure("keelson tree takes exactly one object")
        }
        let object = place.kind.naming(try session.get(place))
        var family = try Family(place.namespace, session)
        do {
            family.adopt(try session.diagnose(namespace: place.namespace).report)
        } catch let failure as APIFailure where failure.reason == .forbidden {
            Standard.complain("Warning: references and problems are not shown: " + failure.message)
        }
        var top = object
        // Owners of owners; nobody owns itself, but a server may hold what says so.
        for _ in 0..<Family.depthMax {
            guard let owner = family.owner(of: top) else { break }
            top = owner
        }
        Standard.say(family.lines(from: top, marking: object["metadata"]["uid"].stringValue))
    }
}

/// All objects of a namespace, by who owns them.
private struct Family {
    static let depthMax = 16

    private var byUID: [String: JSON] = [:]
    private var byOwner: [String: [JSON]] = [:]
    private var byID: [ObjectID: JSON] = [:]
    private var graph: DependencyGraph?
    private var troubles: [ObjectID: String] = [:]

    init(_ namespace: String, _ session: Session) throws {
        let kinds = try session.directory.preferred().filter {
            $0.verbs.contains("watch") && $0.isNamespaced != namespace.isEmpty && $0.kind != "Event"
        }
        let (objects, unreadable) = try session.listReadable(kinds, namespace: namespace)
        for (_, object) in objects {
            byID[ObjectID(Resource(object))] = object
            byUID[object["metadata"]["uid"].stringValue ?? ""] = object
            for owner in object["metadata"]["ownerReferences"].arrayValue ?? [] {
                byOwner[owner["uid"].stringValue ?? "", default: []].append(object)
            }
        }
        if !unreadable.isEmpty {
            let names: String = unreadable.map(\.resource).joined(separator: ", ")
            Standard.complain("Not shown, because you cannot list them: \(names).")
        }
    }

    mutating func adopt(_ report: DiagnosisReport) {
        graph = report.graph
        for finding in report.findings.reversed() { troubles[finding.object] = finding.message }
    }

    /// What an object needs and does not own. One that is missing or was not listed has only its name.
    private func needs(of id: ObjectID, besides owned: [JSON]) -> [JSON] {
        let ownedIDs = Set(owned.map { ObjectID(Resource($0)) })
        return (graph?.needs(of: id) ?? []).filter { !ownedIDs.contains($0) }.map {
            let metadata: JSON = [
                "name": .string($0.name), "namespace": .string($0.namespace), "uid": .string($0.description),
            ]
            return byID[$0] ?? ["kind": .string($0.kind), "metadata": metadata]
        }
    }

    func owner(of object: JSON) -> JSON? {
        (Resource(object).controller ?? Resource(object).owners.first).flatMap { byUID[$0.uid] }
    }

    /// The object and all below it, each on a line with its state.
    func lines(from object: JSON, marking uid: String?) -> [String] {
        var rows: [(name: String, state: String)] = []
        var shown: Set<String> = []
        add(object, "", "", uid, depth: 0, &shown, to: &rows)
        let width = (rows.map(\.name.count).max() ?? 0) + 3
        return rows.map { row in
            guard !row.state.isEmpty else { return row.name }
            let gap = String(repeating: " ", count: width - row.name.count)
            return row.name + gap + row.state
        }
    }

    private func add(
        _ object: JSON, _ mark: String, _ indent: String, _ uid: String?, depth: Int,
        _ shown: inout Set<String>, to rows: inout [(name: String, state: String)]
    ) {
        let own = object["metadata"]["uid"].stringValue ?? ""
        let group = GroupVersion(apiVersion: object["apiVersion"].stringValue ?? "")?.group ?? ""
        let kind = (object["kind"].stringValue ?? "").lowercased()
        let name = kind + (group.isEmpty ? "" : "." + group) + "/" + object.objectName
        let id = ObjectID(Resource(object))
        let state = object["apiVersion"] == nil ? "" : PlainText.line(ObjectState.text(object))
        let trouble = troubles[id].map { state.isEmpty || $0.contains(" ready") ? $0 : state + ": " + $0 }
        let warning = trouble.map { Colour.red(PlainText.line($0)) }
        rows.append((mark + name + (own == uid ? " *" : ""), warning ?? state))
        // What several own is shown with all that it owns once.
        guard depth < Self.depthMax, shown.insert(own).inserted else { return }
        let owned = (byOwner[own] ?? []).sorted { $0.objectName < $1.objectName }
        let children: [JSON] = owned + needs(of: id, besides: owned)
        for (index, child) in children.enumerated() {
            let isLast = index == children.count - 1
            add(
                child, indent + (isLast ? "└" : "├") + (index < owned.count ? "─ " : "→ "),
                indent + (isLast ? "   " : "│  "), uid,
                depth: depth + 1, &shown, to: &rows)
        }
    }
}

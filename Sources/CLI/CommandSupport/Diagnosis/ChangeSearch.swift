internal import ClusterAccess
internal import Diagnosis
internal import HostSystem
internal import Messages
internal import Objects
internal import ResourceModel

/// Looks through the history of a finding's suspects for the last change before it began.
final class ChangeSearch {
    /// The store answers for the last minutes at once. A backup is read only if that finds nothing.
    private static let windowsSeconds: [Int64] = [240, 86_400]
    /// How many writes of one suspect are compared.
    private static let writesMax: Int = 10

    private let session: Session
    private let history: Session
    private let restoreFlags: [String]
    private let clusterFlags: [String]
    private var hasHistory: Bool?

    init(_ session: Session, history: Session, restoreFlags: [String], clusterFlags: [String]) {
        self.session = session
        self.history = history
        self.restoreFlags = restoreFlags
        self.clusterFlags = clusterFlags
    }

    func change(before finding: Finding, until deadline: ContinuousClock.Instant) throws
        -> PrecedingChange?
    {
        guard !finding.suspects.isEmpty else { return nil }
        if hasHistory == nil { hasHistory = try get("", []) != nil }
        // Conditions have whole seconds, and the node's clock.
        let end: Int64 = (finding.since?.seconds ?? Standard.nowSeconds) + 2
        for window in Self.windowsSeconds where hasHistory == true {
            let changes: [PrecedingChange] = try finding.suspects.compactMap {
                .now < deadline ? try lastChange(of: $0, in: (end - window)...end, finding) : nil
            }
            let last: PrecedingChange? = changes.max {
                ($0.isReversible ? 1 : 0, $0.revision ?? 0) < (
                    $1.isReversible ? 1 : 0, $1.revision ?? 0
                )
            }
            if let last { return last }
        }
        let written: [PrecedingChange] = finding.suspects.compactMap { suspect in
            // What cannot be read has no known manager.
            (try? session.place(of: suspect.object).flatMap(session.find)).flatMap {
                PrecedingChange(lastManagerOf: $0, suspect)
            }
        }
        return written.filter { Timestamp.seconds($0.time) ?? 0 <= end }.max { $0.time < $1.time }
    }

    private func lastChange(
        of suspect: Finding.Suspect, in period: ClosedRange<Int64>, _ finding: Finding
    ) throws -> PrecedingChange? {
        guard let kind = session.place(of: suspect.object)?.kind else { return nil }
        let scope: [(String, String)] = [
            ("resource", kind.printedResource), ("namespace", suspect.object.namespace),
        ]
        let start: String = Timestamp.text(seconds: min(period.lowerBound, Standard.nowSeconds))
        let page: JSON? = try get(
            "/changes",
            scope + [("name", suspect.object.name), ("after", start), ("limit", "1000")])
        let all: [KeelsonV1.Change] = KeelsonV1.ChangeList(page ?? .null).items
        var changedLater: Set<String> = []
        for write in all.filter({ !$0.byController }).prefix(Self.writesMax) {
            let name: String = write.name
            let revision: Int64 = write.revision
            func state(at revision: Int64) throws -> JSON? {
                let list: JSON? = try get(
                    "/objects", scope + [("name", name), ("at", "r\(revision)")])
                return KeelsonV1.HistoryObjectList(list ?? .null).items.first?.object.json
            }
            // Deleting an object and creating it again is one change.
            let earlier: KeelsonV1.Change? = all.first { $0.name == name && $0.revision < revision }
            let good: Int64 =
                (earlier?.type == "DELETED" ? earlier?.revision ?? revision : revision) - 1
            let before: JSON? = try state(at: good)
            // The write that ends a delayed deletion is not the one that asked for it.
            guard before.map({ !Resource($0).isTerminating }) ?? (write.type == "ADDED") else {
                continue
            }
            let after: JSON? = try state(at: revision)
            let id = ObjectID(kind.kind, suspect.object.namespace, name)
            var change = PrecedingChange(id, from: before, to: after)
            change.time = write.time
            guard change.concerns(suspect), Timestamp.seconds(change.time) ?? 0 <= period.upperBound
            else {
                if !change.fields.isEmpty { changedLater.insert(name) }
                continue
            }
            change.revision = revision
            change.user = write.user
            change.manager = write.manager
            var command: String =
                (["restore \(id.arguments) --to r\(good)"] + restoreFlags.map(\.shellQuoted))
                .joined(separator: " ")
            if change.action == .created {
                command = "delete " + id.arguments
            } else if changedLater.contains(name) || id.kind == "Node" || id.kind == "Namespace",
                id.kind != "Secret", let before, let after
            {
                // A restore would take more back than this change.
                let (patch, type) = kind.threeWayPatch(
                    last: Self.content(after), wanted: Self.content(before),
                    live: Self.content(after))
                command =
                    "patch \(id.arguments) --type \(type.rawValue) -p \(patch.encodedText.shellQuoted)"
            }
            if change.isReversible { change.undo = commandLine(command, change, finding) }
            if id.kind == "Secret", changedLater.contains(name) {
                change.undo? += " # also takes back its later changes"
            }
            return change
        }
        return nil
    }

    /// Pods read their configuration once, and a StatefulSet does not replace a pod that is not ready.
    private func commandLine(_ command: String, _ change: PrecedingChange, _ finding: Finding)
        -> String
    {
        var commands: [String] = [command]
        let kind: String = change.object.kind
        let isConfiguration: Bool =
            ["ConfigMap", "Secret"].contains(kind) && change.action == .changed
            && finding.reason != "KeyNotFound"
        let user: ObjectID? = ([finding.object] + finding.affects).first {
            ["Deployment", "DaemonSet", "StatefulSet"].contains($0.kind)
        }
        if let user, !finding.pods.isEmpty, isConfiguration || kind == "StatefulSet" {
            let pods: [String] = finding.pods.map(\.name).filter {
                $0.wholeMatch(of: #/(.*)-\d+/#)?.1 == user.name[...]
            }
            if user.kind != "StatefulSet" {
                commands.append("rollout restart " + user.arguments)
            } else if !pods.isEmpty {
                if command.hasPrefix("restore") { commands[0] += " --no-wait" }
                commands.append("delete pod " + pods.joined(separator: " ") + user.namespaceFlag)
            }
        }
        return commands.map {
            (["keelson", $0] + clusterFlags.map(\.shellQuoted)).joined(separator: " ")
        }.joined(separator: " && ")
    }

    /// What a user sets.
    private static func content(_ object: JSON) -> JSON {
        var content: JSON = object
        content["status"] = nil
        content["metadata"] = [
            "labels": object["metadata"]["labels"] ?? [:],
            "annotations": object["metadata"]["annotations"] ?? [:],
        ]
        content["metadata"]["annotations"][ClientSideApply.annotation] = nil
        return content
    }

    /// Nil for what the user may not read, or history does not have.
    private func get(_ route: String, _ query: [(String, String)]) throws -> JSON? {
        var request = ClusterClient.Request("GET", HistoryRequests.root + route)
        request.query = query
        do {
            return try history.client.json(request)
        } catch let failure as APIFailure where [400, 403, 404, 410].contains(failure.code) {
            return nil
        }
    }
}

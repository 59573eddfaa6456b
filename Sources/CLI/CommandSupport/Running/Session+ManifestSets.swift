internal import ClusterAccess
internal import HostSystem
internal import Objects
internal import ResourceModel
internal import Sync
package import SyncPlanning

extension Session {
    /// Not a person's manager, so a set that declares another set lets its suspension stand.
    package static let syncManager: String = "keelson-sync-command"

    package func manifestSet(_ name: String) throws -> ObjectPlace {
        let kind: ResourceKind = try directory.kind(named: "manifestsets")
        guard try directory.all().contains(where: { $0.groupKind == kind.groupKind }) else {
            throw CommandFailure(
                "this cluster has no ManifestSets. Start their controller with: keelson sync run")
        }
        return ObjectPlace(kind, namespace: "", name: String(name.trimmingPrefix("manifestset/")))
    }

    /// Prints what a set would do with its source, or with a local checkout of it.
    package func printPreview(of set: ManifestSet, directory: String?, newRole: String? = nil)
        throws
    {
        let preview: SetPreview
        do {
            preview = try withTransport {
                try await SetPreview(set, directory: directory, newRole: newRole, $0)
            }
        } catch let failure as SyncFailure {
            throw CommandFailure(PlainText.line(failure.description))
        }
        Standard.say(preview.lines.map { PlainText.line($0) })
        for warning in preview.warnings { Standard.complain(PlainText.line("Warning: " + warning)) }
        func count(_ marks: String) -> Int {
            preview.lines.count { $0.first.map(marks.contains) == true }
        }
        Standard.say(
            "\(count("+")) to create, \(count("~!")) to change, \(count("=")) unchanged, \(count("-")) to prune"
        )
    }

    /// Returns once the controller has stopped writing.
    package func suspendManifestSet(_ name: String) throws {
        _ = try patch(
            manifestSet(name), ["spec": ["suspend": true]], type: .merge, manager: Self.syncManager)
        _ = try awaitObservation(of: name, timeout: .seconds(60))
    }

    package func awaitObservation(of name: String, timeout: Duration) throws -> ManifestSet {
        var set: ManifestSet?
        let isInTime: Bool = try Waiting(self, timeout: timeout).follow(manifestSet(name)) {
            object in
            set = object.map { ManifestSet($0) }
            return set?.isObserved != false
        }
        guard let set else { throw CommandFailure("manifestset/\(name) has been deleted") }
        guard isInTime else {
            throw CommandFailure(
                "no controller has acted on manifestset/\(name). On a stock Kubernetes, run: keelson sync run"
            )
        }
        return set
    }
}

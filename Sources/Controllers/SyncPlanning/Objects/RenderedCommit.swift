internal import Objects
internal import Primitives
package import ResourceModel

/// All objects of one commit, and what was known when it was accepted.
package struct RenderedCommit: Sendable {
    package internal(set) var objects: [MemberID: DeclaredObject] = [:]
    /// Those that run in this sync.
    package internal(set) var hooks: [Hook] = []
    /// The Secrets and ConfigMaps that its hooks, or those of an earlier sync, leave in the cluster.
    package internal(set) var lastingHooks: [DeclaredObject] = []
    package var releases: [ChartRelease] = []
    package var warnings: [String] = []
    /// The objects that existed outside the set until this commit, or an earlier one that never became Ready.
    package var adopted: Set<MemberID> = []
    /// The objects that have changed since the last Ready commit; nil for all.
    package var unproven: Set<MemberID>?
    package var baseline = CommitBaseline()
    /// The custom kinds whose controllers report in a status.
    package var reportingKinds: Set<String> = []
    package var needsBackup: Bool = false
    /// Whether its root Kustomization forbids pruning.
    package internal(set) var neverPrunes: Bool = false
    /// The objects of the cluster from which its root Kustomization takes variables.
    package internal(set) var variableSources: [FluxInput] = []
    /// Tells its hooks from those of an earlier sync.
    package var run: String = ""
    /// Declared, but not to be applied. Their kinds may be unknown, so each is listed with and without a namespace.
    var skipped: Set<MemberID> = []
    /// The digests of all hooks, also of those that this sync does not run.
    var hookDigests: [Bytes] = []

    package init() {}

    package func declares(_ id: MemberID) -> Bool { objects[id] != nil || skipped.contains(id) }

    /// A CRD among its objects, or in the `crds` directory of a chart.
    package func definition(_ id: MemberID) -> JSON? {
        (objects[id] ?? hooks.first { $0.id == id }?.object)?.document.json
    }

    package func isUnproven(_ id: MemberID) -> Bool { unproven?.contains(id) != false }

    /// The objects that another commit lacks, or has in another form.
    package func changes(since other: RenderedCommit) -> Set<MemberID> {
        Set(
            objects.values.filter { other.objects[$0.id]?.document.bytes != $0.document.bytes }
                .map(\.id))
    }

    /// Keeps a return to this commit from running the Jobs again that a later one has replaced.
    /// - Returns: whether there are any.
    package mutating func noteJobs(replacedBy later: RenderedCommit) -> Bool {
        let replaced: [MemberID] = later.changes(since: self).filter {
            $0.isJob && objects[$0] != nil
        }
        for id in replaced { objects[id]?.hasRun = true }
        return !replaced.isEmpty
    }

    /// Takes over which of its unchanged Jobs have run.
    package mutating func noteJobs(runFor earlier: RenderedCommit) {
        for job in earlier.objects.values
        where job.hasRun && objects[job.id]?.document.bytes == job.document.bytes {
            objects[job.id]?.hasRun = true
        }
    }

    mutating func noteLastingHooks(after earlier: RenderedCommit) {
        var found: [MemberID: DeclaredObject] = [:]
        for object in earlier.lastingHooks where skipped.contains(object.id) {
            found[object.id] = object
        }
        for hook in hooks where ["Secret", "ConfigMap"].contains(hook.id.groupKind) {
            found[hook.id] = hook.isDeleted(.afterSuccess) ? nil : hook.object
        }
        lastingHooks = found.values.filter { objects[$0.id] == nil }.sorted { $0.id < $1.id }
    }

    /// Whether a release has other values than in another commit. Helm then upgrades it, even if no object changes.
    func changesValues(of other: RenderedCommit) -> Bool {
        releases.contains { release in
            let earlier: [String] = other.releases.filter {
                ($0.name, $0.namespace) == (release.name, release.namespace)
            }.map(\.values)
            return !release.values.isEmpty && !earlier.isEmpty && !earlier.contains("")
                && !earlier.contains(release.values)
        }
    }

    /// Equal for two commits that render the same.
    package var digest: String {
        var digest = Digest()
        for id in objects.keys.sorted() { digest.update(objects[id]?.document.bytes ?? []) }
        for bytes in hookDigests
            + releases.map({ Bytes($0.chart.utf8) }).sorted(by: {
                $0.lexicographicallyPrecedes($1)
            })
        {
            digest.update(bytes)
        }
        if neverPrunes { digest.update(Bytes("neverPrunes".utf8)) }
        for source in variableSources { digest.update(source.json.encoded) }
        return String(digest.text.suffix(24))
    }

    /// Whether it renders the same as a commit of release 0.4.0, which has no digest, no marks of Helm and no hooks.
    package func rendersSame(asReleased other: RenderedCommit) -> Bool {
        let moved = Set(hooks.map(\.id)).union(skipped)
        return other.objects.keys.allSatisfy { objects[$0] != nil || moved.contains($0) }
            && objects.values.allSatisfy { object in
                other.objects[object.id].map { ChartRelease.unmarked($0.document.json) }
                    == ChartRelease.unmarked(object.document.json)
            }
    }

    /// Groups objects in the order in which they are written. Those of one group do not depend on each other.
    package func stages(of ids: some Sequence<MemberID>) -> [[DeclaredObject]] {
        Dictionary(grouping: ids.sorted().compactMap { objects[$0] }, by: \.kind.stage).sorted {
            $0.key < $1.key
        }.map(\.value)
    }

    /// A Job that applying this commit creates or resumes.
    package func startedJob(absent: Set<MemberID>, changed: Set<MemberID>, before: RenderedCommit)
        -> MemberID?
    {
        func isSuspended(_ object: DeclaredObject?) -> Bool {
            object.flatMap { Job($0.document.json).spec.suspend } == true
        }
        return changed.filter {
            $0.isJob && !isSuspended(objects[$0])
                && (absent.contains($0) || isSuspended(before.objects[$0]))
        }.min()
    }

    /// Where it can have pods and claims; one empty name for all namespaces.
    package var podNamespaces: [String] {
        let all = Set(
            (Array(objects.values) + hooks.map(\.object)).filter {
                $0.kind.isCustom || $0.kind.podSpecPath != nil
            }.map(\.id.namespace))
        return all.contains("") || all.count > 20 ? [""] : all.sorted()
    }

    /// For each ConfigMap, Secret and claim, a workload that cannot start without it.
    package var users: [MemberID: MemberID] {
        var users: [MemberID: MemberID] = [:]
        for object in objects.values where !object.id.isJob {
            for id in object.podSpec?.references(in: object.id.namespace, includesOptional: false)
                ?? []
            {
                users[id] = min(object.id, users[id] ?? object.id)
            }
        }
        return users
    }
}

internal import HostSystem
internal import Objects
internal import Reconciliation
internal import ResourceModel
internal import SyncPlanning
internal import Synchronization

/// What each set has last found in its source, so that an object which moves between two sets is not deleted on the way.
final class SetRegistry: Sendable {
    private struct Entry {
        let source: String
        var namespaces: Set<String>
        var look: Wakeups?
        /// When its last complete look at the source began.
        var lookedAt: ContinuousClock.Instant?
        var commit: String = ""
        /// Nil if its newest commit could not be read.
        var wanted: Set<MemberID>?
    }

    private let entries = Mutex<[String: Entry]>([:])

    /// A set that is suspended or invalid does not look at its source.
    func update(_ set: ManifestSet) {
        let source: String = set.spec.manifestsDirectory ? "--manifests" : set.spec.git.url
        let namespaces: Set<String> = Inventory(recordedIn: set.json).namespaces.union([
            set.spec.defaultNamespace, "",
        ])
        let isActive: Bool = !set.spec.suspend && set.specError == nil
        entries.withLock {
            if !isActive || $0[set.name]?.source != source {
                $0[set.name] = isActive ? Entry(source: source, namespaces: namespaces) : nil
            }
            $0[set.name]?.namespaces = namespaces
        }
    }

    func remove(_ name: String) { entries.withLock { $0[name] = nil } }

    func attach(_ look: Wakeups, to name: String) { entries.withLock { $0[name]?.look = look } }

    func report(
        _ name: String, commit: String, wanted: Set<MemberID>?, since start: ContinuousClock.Instant
    ) {
        entries.withLock {
            $0[name]?.commit = commit
            $0[name]?.wanted = wanted
            $0[name]?.lookedAt = start
        }
    }

    /// Has the other sets of the same source look at it, unless they have this commit or have looked since.
    /// - Returns: whether all have.
    func areSiblingsCurrent(
        of name: String, at commit: String, since start: ContinuousClock.Instant, asks: Bool
    ) -> Bool {
        entries.withLock { entries in
            let behind: [Entry] = Self.siblings(of: name, in: entries).values.filter {
                $0.commit != commit && $0.lookedAt.map { $0 >= start } != true
            }
            for entry in behind where asks { entry.look?.send() }
            return behind.isEmpty
        }
    }

    /// Why a set must not prune an object.
    func reasonToKeep(_ id: MemberID, in name: String) -> String? {
        entries.withLock { entries in
            if let other = entries.filter({
                $0.key != name && $0.value.wanted?.contains(id) == true
            }).keys.min() {
                return "it moves to manifestset/\(other)"
            }
            return Self.siblings(of: name, in: entries).filter {
                $0.value.wanted == nil && $0.value.namespaces.contains(id.namespace)
            }
            .keys.min().map {
                "it may move to manifestset/\($0), whose newest commit could not be read"
            }
        }
    }

    /// Whether the source of one set has an object, and that of its owner no longer does.
    func handsOver(_ id: MemberID, from owner: String, to name: String) async -> Bool {
        guard let own = entries.withLock({ $0[name] }), own.wanted?.contains(id) == true else {
            return false
        }
        let deadline: ContinuousClock.Instant = .now + SourceLimits.lookupTime
        var asks: Bool = true
        while !areSiblingsCurrent(
            of: name, at: own.commit, since: own.lookedAt ?? .now, asks: asks), .now < deadline,
            (try? await Task.sleep(for: .milliseconds(100))) != nil
        {
            asks = false
        }
        return entries.withLock { $0[owner]?.wanted?.contains(id) == false }
    }

    private static func siblings(of name: String, in entries: [String: Entry]) -> [String: Entry] {
        guard let source = entries[name]?.source, !source.isEmpty else { return [:] }
        return entries.filter { $0.key != name && $0.value.source == source }
    }
}

internal import Objects
internal import ResourceModel
internal import SyncPlanning
internal import Synchronization

/// What each set has last found in its source, so that an object which moves between two sets is not deleted on the way.
final class SetRegistry: Sendable {
    private struct Entry {
        let source: String
        var namespaces: Set<String>
        /// Makes it look at its source.
        var trigger: (@Sendable () -> Void)?
        /// The moments at which its latest look at the source began, and its last complete one.
        var lookingSince: Int = 0
        var lookedAt: Int = 0
        var commit: String = ""
        /// Nil if its newest commit could not be read.
        var wanted: Set<MemberID>?
        /// The objects of the last commit that it could read. An outage of the source does not change them.
        var lastWanted: Set<MemberID>?
    }

    private let entries = Mutex<[String: Entry]>([:])
    /// Counts moments, of which only the order matters.
    private let moments = Atomic<Int>(0)

    /// A set that is suspended or invalid does not look at its source.
    func update(_ set: ManifestSet) {
        let source: String = set.spec.manifestsDirectory ? "--manifests" : set.spec.git.url
        let namespaces: Set<String> = Inventory(recordedIn: set.json).namespaces.union([
            set.spec.defaultNamespace, "",
        ])
        let isActive: Bool = set.isActive
        entries.withLock {
            if !isActive || $0[set.name]?.source != source {
                $0[set.name] = isActive ? Entry(source: source, namespaces: namespaces) : nil
            }
            $0[set.name]?.namespaces = namespaces
        }
    }

    func remove(_ name: String) { entries.withLock { $0[name] = nil } }

    func attach(_ name: String, trigger: @escaping @Sendable () -> Void) {
        entries.withLock { $0[name]?.trigger = trigger }
    }

    /// Makes some sets look at their sources.
    func trigger(_ names: [String]) {
        for entry in entries.withLock({ entries in names.compactMap { entries[$0] } }) {
            entry.trigger?()
        }
    }

    func beginLook(_ name: String) { entries.withLock { $0[name]?.lookingSince = nextMoment() } }

    func report(_ name: String, commit: String, wanted: Set<MemberID>?) {
        entries.withLock { entries in
            guard var entry = entries[name] else { return }
            (entry.commit, entry.wanted, entry.lookedAt) = (commit, wanted, entry.lookingSince)
            entry.lastWanted = wanted ?? entry.lastWanted
            entries[name] = entry
        }
    }

    /// Whether all other sets of the same source have this commit.
    func haveSiblingsRead(_ commit: String, of name: String) -> Bool {
        siblings(of: name, behind: commit, since: .max).isEmpty
    }

    /// Has the other sets of the same source look at it, and waits for as long as a fetch may take.
    /// If they have found another commit, this set looks again too: an object may have moved back to it.
    func awaitSiblings(of name: String, at commit: String) async {
        let timeout: Duration = SourceLimits.lookupTime + SourceLimits.fetchTime
        let start: Int = nextMoment()
        await awaitLooks(timeout: timeout) { siblings(of: name, behind: commit, since: start) }
        guard !haveSiblingsRead(commit, of: name) else { return }
        let answered: Int = nextMoment()
        await awaitLooks(timeout: timeout) {
            [entries.withLock { $0[name] }].compactMap(\.self).filter { $0.lookedAt < answered }
        }
    }

    /// Triggers the sets that are late, and waits until none is.
    private func awaitLooks(timeout: Duration, late: () -> [Entry]) async {
        for entry in late() { entry.trigger?() }
        let pause: Duration = .milliseconds(100)
        var remaining: Duration = timeout
        while !late().isEmpty, remaining > .zero,
            (try? await Task.sleep(for: pause)) != nil
        {
            remaining -= pause
        }
    }

    /// Those that neither have the commit, nor have looked since a moment.
    private func siblings(of name: String, behind commit: String, since start: Int) -> [Entry] {
        entries.withLock {
            Self.siblings(of: name, in: $0).values.filter {
                $0.commit != commit && $0.lookedAt < start
            }
        }
    }

    private func nextMoment() -> Int { moments.add(1, ordering: .relaxed).newValue }

    /// Why a set must not prune an object.
    /// - Parameter tried: the commits that it has applied or refused.
    func reasonToKeep(_ id: MemberID, in name: String, tried: [String]) -> String? {
        entries.withLock { entries in
            if let own = entries[name], !tried.contains(own.commit),
                own.wanted?.contains(id) == true
            {
                return "a newer commit has it again"
            }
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

    /// Whether the last commit that one set could read has an object, and that of its owner no longer does.
    func handsOver(_ id: MemberID, from owner: String, to name: String) async -> Bool {
        guard let own = entries.withLock({ $0[name] }), own.lastWanted?.contains(id) == true else {
            return false
        }
        await awaitLooks(timeout: SourceLimits.lookupTime) {
            siblings(of: name, behind: own.commit, since: own.lookedAt)
        }
        return entries.withLock { $0[owner]?.lastWanted?.contains(id) == false }
    }

    private static func siblings(of name: String, in entries: [String: Entry]) -> [String: Entry] {
        guard let source = entries[name]?.source, !source.isEmpty else { return [:] }
        return entries.filter { $0.key != name && $0.value.source == source }
    }
}

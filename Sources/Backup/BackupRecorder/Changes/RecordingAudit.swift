internal import APIClient
internal import BackupScheduling
internal import Logging
internal import Primitives
internal import ResourceModel
internal import Synchronization

/// Compares the mirror with fresh lists while the watches go on. A resource that differs gets a gap,
/// and its follower lists it again.
final class RecordingAudit: Sendable {
    private struct State {
        /// By resource, when it was last known to equal a list.
        var verified: [String: Int64] = [:]
        /// The resources to compare, each with the start of its gap should it differ.
        var due: [String: Int64] = [:]
        var outdated: Set<String> = []
        var watches: [String: ObjectWatch] = [:]
    }

    /// How far a watch may lag behind a list.
    private static let lag: Duration = .seconds(3)

    private let state: Mutex<State> = Mutex(State())
    private let log: Logger

    init(log: Logger) { self.log = log }

    func isOutdated(_ resource: String) -> Bool {
        state.withLock { $0.outdated.contains(resource) }
    }

    func didList(_ resource: String, at time: Int64) {
        state.withLock { state in
            state.outdated.remove(resource)
            state.due[resource] = nil
            state.verified[resource] = time
        }
    }

    func didOpen(_ watch: ObjectWatch, of resource: String, doubtfulSince time: Int64?) {
        state.withLock { state in
            state.watches[resource] = watch
            state.due[resource] = state.due[resource] ?? time
            if state.outdated.contains(resource) { watch.close() }
        }
    }

    func scheduleAll() {
        state.withLock { state in
            state.due = state.due.merging(state.verified, uniquingKeysWith: min)
        }
    }

    /// Runs until the task is cancelled.
    func run(_ cluster: ClusterWatch) async throws {
        while (try? await Task.sleep(for: .milliseconds(500))) != nil {
            let due: [String: Int64] = state.withLock { exchange(&$0.due, with: [:]) }
            let began: Int64 = BackupService.now
            var compared: Int = 0
            var inFull: Int = 0
            for (name, since) in due where !isOutdated(name) {
                guard let resource = cluster.mirror.positions[name]?.resource else { continue }
                let reason: String
                do {
                    cluster.mirror.trackChanges(of: name)
                    defer { cluster.mirror.trackChanges(of: nil) }
                    var count: Int = 0
                    if try await !matchesMetadata(
                        cluster.reader(of: resource, isMetadata: true), cluster.mirror)
                    {
                        count = try await differences(cluster.reader(of: resource), cluster.mirror)
                        inFull += 1
                    }
                    guard !Task.isCancelled else { return }
                    compared += 1
                    guard count > 0 else {
                        state.withLock { $0.verified[name] = began }
                        cluster.cover { $0.unchecked[name] = nil }
                        continue
                    }
                    reason = "\(count) objects differ"
                } catch let failure as APIFailure {
                    guard !Task.isCancelled else { return }
                    // A watch may stay open while lists fail, as when a conversion webhook is down.
                    reason = failure.message
                }
                log.warning(
                    "recording does not match the cluster; listing again",
                    metadata: ["resource": "\(name)", "reason": "\(reason)"])
                cluster.cover { $0.lose(name, since: since) }
                state.withLock { state in
                    state.outdated.insert(name)
                    state.watches[name]?.close()
                }
            }
            guard compared > 0 else { continue }
            log.info(
                "compared the recording with the cluster",
                metadata: [
                    "resources": "\(compared)", "readInFull": "\(inFull)",
                    "milliseconds": "\(BackupService.now - began)",
                ])
        }
    }

    private func matchesMetadata(_ reader: ResourceReader, _ mirror: Mirror) async throws -> Bool {
        let name: String = reader.resource.name
        guard var digest = mirror.digest(of: name) else { return false }
        var suspects: Set<Bytes> = mirror.keys(of: name)
        var unknown: [(key: Bytes, fingerprint: UInt64)] = []
        _ = try await reader.list { page in
            for (key, _, fingerprint) in page {
                digest ^= fingerprint
                switch mirror.fingerprint(at: key, of: name) {
                case fingerprint: suspects.remove(key)
                // The set's copy of the key shares its memory with the mirror.
                case 0: unknown.append((suspects.remove(key) ?? key, fingerprint))
                default: suspects.insert(key)
                }
            }
        }
        guard unknown.isEmpty || digest == 0 else { return false }
        for (key, fingerprint) in unknown { mirror.confirm(fingerprint, at: key, of: name) }
        return await unexplained(suspects, mirror) == 0
    }

    private func differences(_ reader: ResourceReader, _ mirror: Mirror) async throws -> Int {
        var suspects: Set<Bytes> = mirror.keys(of: reader.resource.name)
        _ = try await reader.list { page in
            for (key, value, fingerprint) in page {
                if try mirror.has(value, at: key, of: reader.resource.name) {
                    suspects.remove(key)
                    mirror.confirm(fingerprint, at: key, of: reader.resource.name)
                } else {
                    suspects.insert(key)
                }
            }
        }
        return await unexplained(suspects, mirror)
    }

    /// An object that the watch reports meanwhile is current, whatever the list said.
    private func unexplained(_ keys: Set<Bytes>, _ mirror: Mirror) async -> Int {
        var suspects: Set<Bytes> = keys
        let deadline: ContinuousClock.Instant = .now + Self.lag
        while true {
            suspects.subtract(mirror.trackedKeys)
            guard !suspects.isEmpty, .now < deadline else { return suspects.count }
            // A cancelled audit has no result.
            guard (try? await Task.sleep(for: .milliseconds(50))) != nil else { return 0 }
        }
    }
}

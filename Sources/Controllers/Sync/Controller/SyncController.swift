package import APIClient
package import Diagnosis
internal import Dispatch
internal import Glibc
internal import HostSystem
package import Logging
internal import Objects
internal import Reconciliation
internal import ResourceModel
internal import SyncPlanning
internal import Synchronization

/// Runs a loop for each ManifestSet. It needs only the Kubernetes API.
package struct SyncController: Sendable {
    package static let sets: String = "/apis/keelson.dev/v1alpha1/manifestsets"

    /// What wakes the loop of one set.
    private struct Handle {
        var set: ManifestSet
        let restarts = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
        var inbox: SetInbox?
    }

    private final class Handles: Sendable {
        let byUID = Mutex<[String: Handle]>([:])
    }

    let transport: SetTransport
    let log: Logger
    let clock: Clockwork = .ofMachine
    /// The rules for the kinds of subjects above this one.
    let rules: DiagnosisRules
    private let scratchRoot: String
    private let handles = Handles()
    let registry = SetRegistry()
    let environment: SyncEnvironment
    let backUp: SyncEnvironment.BackUp

    var client: ObjectClient { ObjectClient(transport, manager: Inventory.manager) }
    var scratch: String { "\(scratchRoot)/\(getpid())" }

    func checker(for set: ManifestSet) -> ObjectChecker {
        ObjectChecker(set, transport, registry: registry)
    }

    /// - Parameter scratch: an absolute path, under which sources are rendered.
    /// - Parameter backups: nil if the API server has the routes for backups.
    package init(
        _ transport: any APITransport, rules: DiagnosisRules, scratch: String, log: Logger,
        backups: CommitBackup.Route? = nil, environment: SyncEnvironment = SyncEnvironment(),
        mayWrite: @escaping @Sendable () -> Bool
    ) {
        self.transport = SetTransport(base: transport, mayWrite: mayWrite)
        let client = ObjectClient(self.transport, manager: Inventory.manager)
        let route: CommitBackup.Route = backups ?? { try await client.call($0) }
        backUp =
            environment.backUp ?? {
                try await CommitBackup(send: route, set: $0).take($1, isForObjects: $2)
            }
        self.environment = environment
        self.rules = rules
        self.log = log
        scratchRoot = scratch
    }

    /// Runs until the task is cancelled.
    package func run() async {
        await Renderer.$queue.withValue(DispatchQueue(label: "keelson.render")) {
            await followSets()
        }
    }

    private func followSets() async {
        // A process that was killed may have left credentials and decrypted files.
        for name in HostFiles.names(in: scratchRoot) {
            guard let process = Int32(name), process == getpid() || kill(process, 0) != 0 else {
                continue
            }
            try? await runBlocking { try HostFiles.removeTree("\(scratchRoot)/\(name)") }
        }
        let added = AsyncStream<Handle>.makeStream()
        await withDiscardingTaskGroup { group in
            group.addTask {
                await Informer(
                    client, ManifestSet.groupVersionKind, clockwork: clock, log: log
                ).run { news in
                    for handle in learn(news) { added.continuation.yield(handle) }
                }
            }
            for await handle in added.stream {
                group.addTask {
                    await handle.restarts.stream.restarting { await work(on: handle.set) }
                }
            }
        }
    }

    /// - Returns: the sets that are new.
    private func learn(_ news: Informer.News) -> [Handle] {
        handles.byUID.withLock { handles in
            var present: [JSON] = []
            var gone: Set<String> = []
            switch news {
            case .list(let objects, _):
                present = objects
                gone = Set(handles.keys).subtracting(objects.map { Resource($0).uid })
            case .event(.added(let object)), .event(.modified(let object)): present = [object]
            case .event(.deleted(let object)): gone = [Resource(object).uid]
            case .event(.bookmark): break
            }
            for handle in gone.compactMap({ handles.removeValue(forKey: $0) }) {
                handle.restarts.continuation.finish()
                registry.remove(handle.set.name)
            }
            return present.map { ManifestSet($0) }.compactMap { set in
                let old: Handle? = handles[set.uid]
                var handle: Handle = old ?? Handle(set: set)
                handle.set = set
                handles[set.uid] = handle
                if old?.set.generation != set.generation
                    || old?.set.metadata.annotations != set.metadata.annotations
                {
                    registry.update(set)
                }
                if old?.set.generation != set.generation { handle.restarts.continuation.yield() }
                if old?.set.trigger != set.trigger { handle.inbox?.post(.triggered(set.trigger)) }
                return old == nil ? handle : nil
            }
        }
    }

    /// After any failure a new planner resumes from the saved status, as it would after a crash.
    private func work(on known: ManifestSet) async {
        repeat {
            let inbox = SetInbox()
            handles.byUID.withLock { $0[known.uid]?.inbox = inbox }
            do {
                guard
                    let set = try await client.find("\(Self.sets)/\(known.name)").map({
                        ManifestSet($0)
                    }), set.uid == known.uid, !set.isTerminating
                else { return }
                registry.attach(set.name) { inbox.post(.siblingAsked) }
                return try await follow(set, inbox: inbox)
            } catch {
                if !Task.isCancelled {
                    log.warning(
                        "failed to sync a ManifestSet",
                        metadata: ["set": "\(known.name)", "reason": "\(error.text)"])
                }
            }
        } while (try? await Task.sleep(for: .seconds(2))) != nil
    }
}

extension AsyncStream where Element: Sendable {
    /// Runs `body` for each element, after cancelling the run for the one before.
    func restarting(_ body: @escaping @Sendable (Element) async -> Void) async {
        var iterator: Iterator = makeAsyncIterator()
        var next: Element? = await iterator.next()
        while let element = next {
            await withTaskGroup(of: Void.self) { group in
                group.addTask { await body(element) }
                next = await iterator.next()
                group.cancelAll()
            }
        }
    }
}

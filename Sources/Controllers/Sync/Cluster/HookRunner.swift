internal import APIClient
internal import DiagnosisClient
internal import Objects
internal import ResourceModel
internal import SyncPlanning

/// Creates hooks as the set's account, and waits for their results. A run that was interrupted goes on where it was.
struct HookRunner: Sendable {
    /// The hook has run, and has failed.
    struct Failure: Error {
        let id: MemberID
        let message: String
    }

    /// Names the step of a sync that has created a hook.
    private static let runAnnotation: String = "keelson.dev/hook-run"

    let checker: ObjectChecker
    let token: String

    /// - Parameter earlier: the hooks to delete if one of these fails.
    func run(_ hooks: [Hook], earlier: [Hook]) async throws {
        let outcomes: [Result<Void, any Error>] = await hooks.concurrentMap(
            width: ObjectChecker.width
        ) { try await run($0) }
        for case (let hook, .failure(let error)) in zip(hooks, outcomes) where error is Failure {
            try? await delete((hook.isDeleted(.afterFailure) ? [hook] : []) + earlier)
            throw error
        }
        for outcome in outcomes { try outcome.get() }
    }

    func delete(_ hooks: [Hook]) async throws {
        for hook in hooks {
            let path: String = hook.object.kind.path(of: hook.id)
            // The chart may have an ordinary object of the same name.
            guard let live = try await checker.controller.find(path),
                Inventory.owner(of: live) == nil
            else { continue }
            try await checker.account.delete(at: path, uid: Resource(live).uid)
        }
    }

    /// - Returns: a warning for each hook that is missing, or that cannot be taken back.
    static func review(_ review: HookReview, _ checker: ObjectChecker) async -> [String] {
        var warnings: [String] = []
        for object in review.objects {
            let path: String = object.kind.path(of: object.id)
            do {
                let live: Resource? = try await checker.controller.find(path).map { Resource($0) }
                if review.takesBack(live, token: live?.annotation(runAnnotation)) {
                    _ = try await checker.account.apply(object.document.json, at: path)
                } else if live == nil {
                    warnings.append(
                        "the hook \(object.id) was deleted. It is created again when its hook next runs"
                    )
                }
            } catch {
                warnings.append("cannot check or take back the hook \(object.id): \(error.text)")
            }
        }
        return warnings
    }

    private func run(_ hook: Hook) async throws {
        let path: String = hook.object.kind.path(of: hook.id)
        var live: JSON? = try await checker.controller.find(path)
        var object = Resource(hook.object.document.json)
        if hook.timing.phase != .definitions {
            object.metadata.annotations[Self.runAnnotation] = token
            if let old = live, Resource(old).annotation(Self.runAnnotation) != token {
                if hook.isDeleted(.beforeCreation) { try await remove(old, of: hook) }
                live = nil
            }
        }
        // A Job gets its TTL only when its result is known, so that it cannot vanish while nobody watches.
        var lasting: JSON = object.json
        if hook.id.isJob { lasting[as: Job.self].spec.ttlSecondsAfterFinished = nil }
        if live == nil { live = try await checker.account.apply(lasting, at: path) }
        var failure: Failure?
        do { try await follow(hook, from: live ?? .null) } catch let error as Failure {
            failure = error
        }
        if hook.object.expires, try await checker.controller.find(path) != nil {
            _ = try await checker.account.apply(object.json, at: path)
        }
        if let failure { throw failure }
    }

    private func isRunning(_ hook: Hook, _ live: JSON) async throws -> Bool {
        let pods: [JSON] =
            hook.id.isJob
            ? try await checker.controller.list(
                target: "/api/v1/namespaces/\(hook.id.namespace)/pods?labelSelector="
                    + ObjectClient.escaped(
                        "batch.kubernetes.io/controller-uid=" + Resource(live).uid)
            ).objects : [live]
        return pods.map { Pod($0).status }.contains {
            ($0.initContainerStatuses + $0.containerStatuses).contains { $0.state.running != nil }
        }
    }

    private func remove(_ old: JSON, of hook: Hook) async throws {
        let path: String = hook.object.kind.path(of: hook.id)
        // The migration of an earlier commit gets the time that any commit has.
        var remaining: Duration = checker.set.spec.readyTimeout
        while hook.runsProgram, remaining > .zero,
            let present = try await checker.controller.find(path),
            try await isRunning(hook, present)
        {
            try await Task.sleep(for: .seconds(1))
            remaining -= .seconds(1)
        }
        try await checker.account.delete(
            at: path, uid: Resource(old).uid,
            propagation: hook.id.isJob ? "Foreground" : "Background")
        while try await checker.controller.find(path).map({ Resource($0).uid }) == Resource(old).uid
        {
            try await Task.sleep(for: .milliseconds(100))
        }
    }

    private func follow(_ hook: Hook, from first: JSON) async throws {
        func isDone(_ live: JSON) throws -> Bool {
            if case .failed(let text) = hook.health(of: live) {
                throw Failure(id: hook.id, message: "the hook " + text)
            }
            return hook.health(of: live).obstacle == nil
        }
        if try isDone(first) { return }
        var version: String = Resource(first).resourceVersion
        while true {
            let answer: any APIAnswer = try await checker.controller.stream(
                hook.object.kind.path(in: hook.id.namespace) + "?fieldSelector="
                    + ObjectClient.escaped("metadata.name=" + hook.id.name)
                    + "&" + ObjectWatch.query(after: version))
            defer { answer.close() }
            let watch = ObjectWatch(answer)
            do {
                while let event = try await watch.next() {
                    switch event {
                    case .added(let live), .modified(let live):
                        if try isDone(live) { return }
                        version = Resource(live).resourceVersion
                    case .deleted(let live):
                        if try isDone(live) { return }
                        throw Failure(
                            id: hook.id,
                            message: "the hook \(hook.id) was deleted before it had ended")
                    case .bookmark: break
                    }
                }
            } catch let failure as APIFailure where failure.code == 410 {
                guard
                    let live = try await checker.controller.find(hook.object.kind.path(of: hook.id))
                else {
                    throw Failure(
                        id: hook.id,
                        message: "the hook \(hook.id) was deleted, and its result is unknown")
                }
                if try isDone(live) { return }
                version = ""
            }
        }
    }
}

internal import APIClient
internal import Planning
internal import PodModel
internal import Primitives
internal import ResourceModel
internal import Runtimes

/// Carrying out what was planned.
extension PodWorker {
    func perform(
        _ action: PodAction, _ records: [ContainerRecord], _ group: inout DiscardingTaskGroup
    ) async {
        switch action {
        case .start(let name, let attempt): await start(name, attempt, records, &group)
        case .stop(let name, let reason):
            let running = records.last { $0.spec.name == name && $0.state.isRunning }
            guard let running else { return }
            var deadline = now + .seconds(graceSeconds)
            if reason == .podEnds {
                // Sidecars, which end later, share the pod's one grace period.
                deadline = min(deadline, podEndsAt ?? deadline)
                podEndsAt = deadline
            }
            let promised = ending[name]
            // Who deletes a pod once more may give it less time than it was promised.
            if let promised, promised <= deadline { return }
            ending[name] = deadline
            group.addTask {
                if promised == nil {
                    await self.end(running, reason, by: deadline)
                } else {
                    // Its hook may still run, or requests be under way: they are not waited for.
                    await self.stop(running, by: deadline)
                }
            }
        case .wait(let name, let remaining, let wait):
            // Why it could not be made says more than that it waits for the next attempt.
            if let until = refusedUntil[name], until > now { return }
            guard records.contains(where: { $0.spec.name == name }) else { return wake() }
            let pod = Resource(pod)
            let message = RestartBackOff.message(
                wait: wait, container: name, pod: pod.name, namespace: pod.namespace, uid: uid)
            if waiting[name]?.message != message {
                waiting[name] = ("CrashLoopBackOff", message)
                await tell(.warning, "BackOff", message)
            }
            lookAgain(inMilliseconds: remaining.milliseconds)
        }
    }

    private func start(
        _ name: String, _ attempt: Int, _ records: [ContainerRecord],
        _ group: inout DiscardingTaskGroup
    ) async {
        let all = PodContainers.all(of: pod)
        guard let container = all.first(where: { $0["name"] == .string(name) }) else { return }
        do {
            let made = records.first { $0.spec.name == name && $0.spec.attempt == attempt }
            let id: String
            if let made, made.spec.sandboxID == sandboxID {
                id = made.id
            } else {
                if let made { try await runtime.removeContainer(made.id) }
                let store = ImageReference.isHost(container["image"].stringValue ?? "")
                    ? nil : runtime.images
                if store == nil, !records.contains(where: { $0.spec.name == name }) {
                    try await checkHostProcessIsAllowed()
                }
                try await checkFields(of: container, isProcess: store == nil)
                var image: ImageRecord?
                if let store {
                    image = try await self.image(of: container, in: store, &group)
                    // The end of a pull wakes the worker; `waits` looks after a refusal.
                    if image == nil { return lookAgain(inMilliseconds: Self.refreshMilliseconds) }
                }
                id = try await runtime.makeContainer(try await spec(of: container, attempt, image))
            }
            if attempt > 0 { backOffs[name, default: RestartBackOff(pace)].restarted(at: now) }
            waiting[name] = nil
            removeOldAttempts(name, attempt, records)
            if refreshDue == .zero { refreshDue = now + .milliseconds(Self.refreshMilliseconds) }
            if isShuttingDown { return }
            try await runtime.startContainer(id)
            await tell(.normal, "Started", "Started container \(name)")
            await runStartHook(of: container, name, id)
        } catch let delay as Delay {
            if let reason = delay.reason { await warnOnce(reason, delay.message) }
            if !delay.message.isEmpty { waiting[name] = ("ContainerCreating", delay.message) }
            // An image that was just pulled is not pulled again for the next try.
            pulls[name] = .done
            refusedUntil[name] = now + .milliseconds(delay.milliseconds)
            return lookAgain(inMilliseconds: delay.milliseconds)
        } catch RuntimeFailure.unavailable, RuntimeFailure.cancelled {
            return lookAgain(inMilliseconds: Self.retryMilliseconds)
        } catch let failure as ConfigurationFailure {
            await refused(name, "CreateContainerConfigError", failure.description)
        } catch let failure as APIFailure {
            await refused(name, "CreateContainerError", failure.message)
        } catch {
            if await hasEnded(name, attempt) {
                await tell(.warning, "Failed", "Error: \(error)")
                waiting[name] = ("CreateContainerError", "\(error)")
            } else {
                await refused(name, "CreateContainerError", "\(error)")
            }
        }
        wake()
    }

    /// Warns of the fields that have no effect here.
    /// - Throws: one without which the container must not run.
    private func checkFields(
        of container: JSON, isProcess: Bool
    ) async throws(ConfigurationFailure) {
        let findings = PodFieldSupport.findings(
            container, of: pod, isProcess: isProcess, hasPodNetwork: hasEngine)
        if let refusal = findings.first(where: { $0.handling == .refused }) {
            throw ConfigurationFailure(refusal.message)
        }
        for finding in findings { await warnOnce("FieldIgnored", finding.message) }
        guard isProcess, let limits = container["resources"]["limits"] else { return }
        let name: String = container["name"].stringValue ?? ""
        let resources: [String: String] = ["MemoryLimits": "memory", "CPULimits": "cpu"]
        for feature in await runtime.status().features where !feature.isAvailable {
            guard let resource = resources[feature.name], limits[resource] != nil else { continue }
            await warnOnce(
                "FieldIgnored",
                "resources.limits.\(resource) of container \(name) is not enforced: "
                    + feature.message)
        }
    }

    /// Whether a container was made that has ended: its next start waits as its back-off has it.
    /// One that could not be made has no end to count from.
    private func hasEnded(_ name: String, _ attempt: Int) async -> Bool {
        guard let sandboxID else { return false }
        // While the engine is away the caller's plain retry is right.
        return ((try? await runtime.containers(in: sandboxID)) ?? []).contains {
            $0.spec.name == name && $0.spec.attempt == attempt && $0.state.exit != nil
        }
    }

    func refused(_ name: String, _ reason: String, _ message: String) async {
        if waiting[name]?.message != message {
            await tell(.warning, "Failed", "Error: \(message)")
        }
        waiting[name] = (reason, message)
        refusedUntil[name] = now + .milliseconds(Self.refreshMilliseconds)
    }

    /// The last attempt that ended is kept for its status and its log; those before it go, also
    /// if the present one cannot be started.
    private func removeOldAttempts(
        _ name: String, _ attempt: Int, _ records: [ContainerRecord]
    ) {
        obsolete += records.filter { $0.spec.name == name && $0.spec.attempt < attempt - 1 }
    }

    /// Ends a container: its hook first, both within the grace period. As in Kubernetes a process
    /// has two seconds to end even if its hook took all the time.
    func end(
        _ record: ContainerRecord, _ reason: PodAction.StopReason, by deadline: Duration
    ) async {
        let name = record.spec.name
        let container = PodContainers.all(of: pod).first { $0["name"] == .string(name) }
        var message = "Stopping container \(name)"
        if case .probeFailed(let purpose) = reason {
            message = "Container \(name) failed \(purpose.rawValue.lowercased()) probe,"
                + " will be restarted"
        }
        if reason == .imageChanged { message = "Container \(name) definition changed, will be restarted" }
        if reason == .hookFailed { message = "FailedPostStartHook" }
        await tell(.normal, "Killing", message)
        if reason == .podEnds {
            // Its process hears of the end when nobody is led to it any more.
            // At shutdown its endpoints may never leave, so hook and signal keep most of the time.
            let spare: Int64 = isShuttingDown ? min(Self.drainMilliseconds, (deadline - now).milliseconds / 6) : .max
            await services?.gateway?.drain(podAddress, atMostMilliseconds: min(spare, graceSeconds * 900))
            let time = min(spare, Self.drainMilliseconds, graceSeconds * 1_000 / 2)
            await services?.drain(podAddress, atMostMilliseconds: time)
        }
        guard let container, graceSeconds > 0 else { return await stop(record, by: deadline) }
        _ = await runHook("preStop", of: container, record.id, max(.seconds(1), deadline - now))
        await stop(record, by: max(deadline, now + .seconds(Self.secondsBehindHook)))
    }

    /// Asks a container to end, unless it was asked before, and makes it at the deadline.
    func stop(_ record: ContainerRecord, by deadline: Duration) async {
        do {
            try await runtime.stopContainer(record.id, grace: max(.zero, deadline - now))
        } catch {
            if Task.isCancelled { return }
            log.warning(
                "failed to stop container",
                metadata: ["pod": "\(name)", "container": "\(record.spec.name)", "reason": "\(error)"])
            await clockwork.pause(milliseconds: Self.retryMilliseconds)
        }
        ending[record.spec.name] = nil
        wake()
    }

    private static let secondsBehindHook: Int64 = 2

    var graceSeconds: Int64 {
        let seconds =
            pod.value(at: "metadata.deletionGracePeriodSeconds").integerValue
            ?? pod.value(at: "spec.terminationGracePeriodSeconds").integerValue ?? 30
        // Who wants for ever may write any number.
        return min(seconds, Int64(Int32.max))
    }

    /// Runs the hook that belongs to the start of a container; the container is ended if it fails.
    /// As in Kubernetes it may take its time, but not longer than the pod is wanted.
    private func runStartHook(of container: JSON, _ name: String, _ id: String) async {
        failedHooks.remove(name)
        guard container["lifecycle"]["postStart"] != nil else { return }
        let isWell = await withTaskGroup(of: Bool.self) { group in
            group.addTask {
                await self.runHook("postStart", of: container, id, .seconds(Int32.max))
            }
            group.addTask {
                while await self.isWanted, !Task.isCancelled {
                    await self.clockwork.pause(milliseconds: Self.hookPollMilliseconds)
                }
                return true
            }
            let first = await group.next() ?? true
            group.cancelAll()
            return first
        }
        // An agent that stops has cut the hook off; its containers go on.
        if !isWell, !Task.isCancelled { failedHooks.insert(name) }
    }

    /// How often it is looked whether a pod is still wanted whose hook runs.
    private static let hookPollMilliseconds: Int64 = 100

    private var isWanted: Bool { !isGone && !isTerminating }

    /// - Returns: whether the container may go on.
    private func runHook(
        _ hook: String, of container: JSON, _ id: String, _ timeout: Duration
    ) async -> Bool {
        guard let handler = container["lifecycle"][hook] else { return true }
        do throws(ConfigurationFailure) {
            let action = try ProbeAction(handler, of: container, podAddress: podAddress)
            let answer = await prober(of: id).run(action, timeout: timeout)
            // Nobody waits for it any more.
            if answer.isGood || Task.isCancelled { return answer.isGood }
            let word = hook == "preStop" ? "FailedPreStopHook" : "FailedPostStartHook"
            await tell(.warning, word, answer.message)
            return answer.isExcused
        } catch {
            await tell(.warning, "FailedHook", error.description)
        }
        return false
    }

    func prober(of id: String) -> ProbeRunner {
        let runtime = runtime
        return ProbeRunner { try await runtime.execute($0, in: id) }
    }

    /// How long each container that has ended is to wait.
    func waits(
        _ records: [ContainerRecord]
    ) -> [String: (remaining: Duration, whole: Duration)] {
        var waits: [String: (remaining: Duration, whole: Duration)] = [:]
        for (name, until) in refusedUntil where until > now {
            waits[name] = (until - now, .milliseconds(Self.refreshMilliseconds))
            lookAgain(inMilliseconds: (until - now).milliseconds)
        }
        for (name, attempts) in Dictionary(grouping: records, by: \.spec.name) {
            guard let latest = attempts.max(by: { $0.spec.attempt < $1.spec.attempt }),
                latest.state.exit != nil
            else { continue }
            let end = ends[latest.id] ?? now
            ends[latest.id] = end
            let backOff = backOffs[name] ?? RestartBackOff(pace)
            if let remaining = backOff.remaining(since: end, at: now),
                let whole = backOff.current(at: end)
            {
                waits[name] = (remaining, whole)
            }
        }
        return waits
    }

    /// The monotonic clock as probes and back-offs have it.
    var now: Duration { .nanoseconds(clockwork.monotonic().nanoseconds) }
}

extension Duration {
    /// In whole milliseconds, rounded up.
    var milliseconds: Int64 {
        let (seconds, attoseconds) = components
        return seconds * 1_000 + (attoseconds + 999_999_999_999_999) / 1_000_000_000_000_000
    }
}

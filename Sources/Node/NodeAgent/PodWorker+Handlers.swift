internal import HostSystem
internal import Logging
internal import NetworkAgent
internal import Objects
internal import PodModel
internal import Reconciliation
internal import ResourceModel
internal import Runtimes

/// The effects that take time: probes, hooks and stops.
extension PodWorker {
    private func runner(for id: String) -> ProbeRunner {
        ProbeRunner { [runtime] in try await runtime.execute($0, in: id) }
    }

    func probe(_ key: ProbeKey) async {
        let runner: ProbeRunner = runner(for: key.id)
        while !Task.isCancelled, let (time, isEarly) = life.nextProbe(key, at: node.now) {
            await node.clockwork.wait(time.instant)
            guard !Task.isCancelled, let due = life.probe(key, isEarly: isEarly, at: node.now)
            else {
                continue
            }
            let began: ContinuousClock.Instant = .now
            var answer: ProbeAnswer = await runner.run(due.action, timeout: due.timeout)
            if !answer.isGood, node.volumes.wasFrozen(key.id, since: began) {
                answer.isUnknown = true
            }
            if due.isFirst, answer.isGood { answer = await verified(answer, to: due.action) }
            measure(key, isGood: answer.isUnknown ? nil : answer.isGood, began.duration(to: .now))
            take(.probed(key, answer, isEarly: isEarly))
        }
    }

    /// A good answer to a readiness probe, or a bad one if another program has given it.
    private func verified(_ answer: ProbeAnswer, to action: ProbeAction) async -> ProbeAnswer {
        guard runtime.images == nil, !Pod(life.pod).spec.hostNetwork,
            let (host, port) = action.place, host == life.podAddress
        else { return answer }
        var processes: [Int32] = []
        // What cannot be listed has no listener.
        for sandbox in (try? await runtime.sandboxes(ofPod: uid)) ?? [] {
            for record in (try? await runtime.containers(in: sandbox.id)) ?? [] {
                if case .running(let process, _) = record.state { processes.append(process) }
            }
        }
        let isForeign: Bool = await runBlocking { [processes] in
            WildcardListener.isForeign(address: host, port: port, containers: processes)
        }
        guard isForeign else { return answer }
        var refusal: ProbeAnswer = ProbeAnswer(
            isGood: false,
            message:
                "port \(port) was answered by another program, which listens on all addresses; "
                + "on the process runtime a server must listen on its pod's address (status.podIP)")
        refusal.isForeign = true
        return refusal
    }

    /// As in Kubernetes the hook may take its time, but not longer than the pod is wanted.
    /// - Returns: whether the container may go on.
    func runPostStart(_ name: String, _ id: String) async -> Bool {
        await withTaskGroup(of: Bool.self) { group in
            group.addTask { await self.runHook("postStart", name, id, .seconds(Int32.max)) }
            group.addTask { [node] in
                while await self.isWanted, !Task.isCancelled {
                    await node.clockwork.pause(milliseconds: 100)
                }
                return true
            }
            defer { group.cancelAll() }
            // An agent that stops has cut the hook off; its containers go on.
            return await group.next() == true || Task.isCancelled
        }
    }

    private var isWanted: Bool { !life.isGone && !life.isTerminating }

    private func runHook(_ hook: String, _ name: String, _ id: String, _ timeout: Duration) async
        -> Bool
    {
        let container: JSON = spec(of: name)
        guard let handler = Container(container).lifecycle?.json[hook] else { return true }
        do throws(ConfigurationFailure) {
            let action: ProbeAction = try ProbeAction(
                handler, of: container, podAddress: life.podAddress)
            let answer: ProbeAnswer = await runner(for: id).run(action, timeout: timeout)
            if answer.isGood || Task.isCancelled { return answer.isGood }
            let reason: String = hook == "preStop" ? "FailedPreStopHook" : "FailedPostStartHook"
            let message: String =
                "\(hook) hook failed" + (answer.message.isEmpty ? "" : ": " + answer.message)
            take(.warned(.warning(reason, message).about(name)))
            return answer.isExcused
        } catch {
            take(.warned(.warning("FailedHook", error.description).about(name)))
            return false
        }
    }

    /// A process gets SIGTERM once no request is led to it. As in Kubernetes it has two seconds to
    /// end even if its hook took all the time.
    func stop(_ stop: ContainerStop) async {
        if let record = stop.record { await factory.save(record, of: stop.id) }
        if let gateway = stop.drainMilliseconds.first, let services = stop.drainMilliseconds.last {
            await node.services?.drainGateways(life.podAddress, atMostMilliseconds: gateway)
            await node.services?.drain(life.podAddress, atMostMilliseconds: services)
        }
        // A round may have observed the container before its stop ended, and then asks for another.
        if stop.runsPreStop, stoppedRuns[stop.name] != stop.id {
            _ = await runHook(
                "preStop", stop.name, stop.id, max(.seconds(1), stop.deadline - node.now))
        }
        guard stop.sendsSignal else { return take(.stopped(container: stop.name)) }
        do {
            let least: Duration = .seconds(stop.runsPreStop || stop.followsPreStop ? 2 : 0)
            let grace: Duration = max(least, stop.deadline - node.now)
            try await runtime.stopContainer(stop.id, grace: grace)
            stoppedRuns[stop.name] = stop.id
        } catch {
            if Task.isCancelled { return }
            node.log.warning(
                "failed to stop container",
                metadata: ["pod": "\(name)", "container": "\(stop.name)", "reason": "\(error)"])
            await node.clockwork.pause(milliseconds: PodStateMachine.retryInterval.milliseconds)
        }
        take(.stopped(container: stop.name))
    }

    /// Stops the containers as for a deletion, within the pod's grace period and `bound`.
    func shutDown(within bound: Duration) async {
        let deadline: Duration = node.now + min(bound, .seconds(life.graceSeconds))
        take(.shutdownBegan)
        for _ in 0...PodContainers.all(of: life.pod).count {
            // What an engine that is away still runs is killed by the caller.
            guard let view = try? await observe() else { return }
            let stops: [ContainerStop] = life.shutdownStops(of: view, by: deadline, at: node.now)
            guard !stops.isEmpty else { return }
            take(.woken)
            await withDiscardingTaskGroup { group in
                for stop in stops { group.addTask { await self.stop(stop) } }
            }
        }
    }

    /// Whether the API has what became of the pod.
    var hasReportedShutdown: Bool {
        Pod(life.pod).status.containerStatuses.allSatisfy { $0.state.running == nil }
    }
}

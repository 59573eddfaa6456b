internal import Glibc
internal import HostSystem
internal import Logging
internal import PodModel
internal import Runtimes

/// SAFETY: the kernel fills a local.
extension CRIRuntime {
    /// CRI of containerd 1.6 has no events. The traffic also keeps the engine from taking our
    /// keepalive pings for abuse.
    private static let pollInterval: Duration = .milliseconds(500)

    /// Supervises containerd, reports changes, rotates logs and collects images, until the task is
    /// cancelled.
    package func run() async {
        await withDiscardingTaskGroup { group in
            group.addTask { await self.poll() }
            group.addTask {
                for await id in self.hosts.changes { self.announce.yield(id) }
            }
            group.addTask { await self.every(.seconds(10)) { try await self.rotateLogs() } }
            // Another's engine has images that are not ours to remove.
            guard daemon != nil else { return }
            group.addTask {
                await Supervisor.run(SupervisedContainerd(runtime: self), log: self.log)
            }
            group.addTask { await self.collectImages() }
            group.addTask { await self.library.run() }
            group.addTask { await self.collectShims() }
        }
    }

    private nonisolated func every(_ interval: Duration, _ work: () async throws -> Void) async {
        while (try? await Task.sleep(for: interval)) != nil {
            do {
                try await work()
            } catch RuntimeFailure.unavailable, RuntimeFailure.cancelled {
                // The poll reports an outage.
            } catch {
                log.warning("container runtime upkeep failed", metadata: ["reason": "\(error)"])
            }
        }
    }

    private func poll() async {
        var states: [String: PolledState] = [:]
        var isFirst: Bool = true
        var hasReported: Bool = false
        await startDaemon()
        while !Task.isCancelled {
            do throws(RuntimeFailure) {
                let now: [String: PolledState] = try await pollStates()
                for id in Set(now.keys).union(states.keys)
                where outage != nil || now[id] != states[id] {
                    if now[id] == nil { sandboxDetails[id] = nil }
                    if now[id]?.state != containerDetails[id]?.state { containerDetails[id] = nil }
                    if let uid = (now[id] ?? states[id])?.uid { announce.yield(uid) }
                }
                (states, lastAnswer) = (now, .now)
                if hasReported { log.info("container runtime is available again") }
                (outage, hasReported) = (nil, false)
                if isFirst { try await removeHostStrangers() }
                isFirst = false
            } catch {
                if Task.isCancelled { return }
                let since: ContinuousClock.Instant = outage?.since ?? .now
                outage = (since, error.description)
                if !hasReported, since.duration(to: .now) > .seconds(10) {
                    hasReported = true
                    log.error("container runtime is unavailable", metadata: ["reason": "\(error)"])
                }
                daemonProbes.send()
            }
            let isStarting: Bool = outage.map { $0.since.duration(to: .now) < .seconds(3) } ?? false
            // Cancellation ends the loop.
            _ = await Ticks.next(every: isStarting ? .milliseconds(100) : Self.pollInterval)
        }
    }

    private struct PolledState: Equatable {
        /// Nil for a sandbox.
        var state: CRI.ContainerState?
        var isReady: Bool = false
        var uid: String?
    }

    private func pollStates() async throws(RuntimeFailure) -> [String: PolledState] {
        var states: [String: PolledState] = [:]
        let sandboxes: [ProtobufMessage<CRI.PodSandbox>] = try await listSandboxes()
        for item in sandboxes {
            states[item.id] = PolledState(isReady: item.state == .ready, uid: item.metadata.uid)
        }
        for item in try await listContainers() {
            states[item.id] = PolledState(state: item.state, uid: item.labels[CRIRequests.uidLabel])
        }
        // `limitPods` reports why the cgroups cannot be set; the next poll tries again.
        try? await updateClassShares(sandboxes)
        return states
    }

    private struct SupervisedContainerd: SupervisedProcess {
        let runtime: CRIRuntime
        let name: String = "containerd"
        /// It answers only once it has found all its containers again, which takes long on a slow disk.
        let probeTimeout: Duration = .seconds(180)

        var probeRequests: Wakeups { runtime.daemonProbes }

        func probe() async -> ProcessHealth { await runtime.daemonHealth() }
        func start() async { await runtime.startDaemon() }
        func kill() async { await runtime.daemon?.stop() }
    }

    private func daemonHealth() async -> ProcessHealth {
        // Also while it runs with an earlier configuration, since the present one is refused.
        if let daemonProblem { return .absent(daemonProblem) }
        if await daemon?.isOutdated == true { return .absent(nil) }
        if outage == nil, lastAnswer.duration(to: .now) < .seconds(5) { return .fine }
        return await daemon?.running() == nil ? .absent(daemon?.lastWords) : .silent
    }

    private func startDaemon() async {
        do throws(RuntimeFailure) {
            if let process = try await daemon?.ensureRunning() {
                log.info("started containerd", metadata: ["pid": "\(process)"])
            }
            daemonProblem = nil
        } catch {
            if daemonProblem != error.description {
                log.error("cannot start containerd", metadata: ["reason": "\(error)"])
            }
            daemonProblem = error.description
        }
    }

    /// Ends host processes whose sandbox the engine does not know, as those from before the node
    /// changed its runtime. Their pods start again in new sandboxes.
    private func removeHostStrangers() async throws(RuntimeFailure) {
        let present: [SandboxRecord] = await hosts.sandboxes()
        let known: Set<String> = Set(try await listSandboxes().map { $0.id })
        for sandbox in present where !known.contains(sandbox.id) {
            try await hosts.removeSandbox(sandbox.id)
        }
    }

    private func rotateLogs() async throws(RuntimeFailure) {
        for (id, known) in containerDetails where known.record.state.isRunning {
            let policy: LogPolicy = known.record.spec.log
            // A missing file was renamed by a server that ended before the next step.
            if let size = HostFiles.status(policy.path)?.st_size {
                guard size >= policy.sizeBytesMax else { continue }
                for number in (1..<policy.filesMax).reversed() {
                    let older: String = number == 1 ? policy.path : "\(policy.path).\(number - 1)"
                    // The first rotations find no older files.
                    try? HostFiles.rename(older, to: "\(policy.path).\(number)")
                }
            }
            // It fails for a container that has just ended; else it is tried again.
            try? await client.dispose(CRI.ReopenContainerLogRequest.self, id) {
                $0.containerID = id
            }
        }
    }

    /// Early at first, since the last server's exit is what leaves them.
    private nonisolated func collectShims() async {
        for round in 0... {
            guard (try? await Task.sleep(for: .seconds(round < 3 ? 3 : 60))) != nil else { return }
            do {
                for shim in try await daemon?.endAbandonedShims() ?? [] {
                    log.info("killed abandoned containerd shim", metadata: ["pid": "\(shim)"])
                }
            } catch {
                log.warning("container runtime upkeep failed", metadata: ["reason": "\(error)"])
            }
        }
    }

    private nonisolated func collectImages() async {
        var collector: ImageCollector = ImageCollector()
        let start: ContinuousClock.Instant = .now
        await every(.seconds(10)) {
            var disk: statvfs = statvfs()
            let directory: String = try await client.imageDirectory()
            guard unsafe statvfs(directory, &disk) == 0 else { return }
            let used: Set<String> = try await client.imagesInUse()
            // An imported image has no registry to come back from.
            let pulled: [ImageRecord] = try await client.allImages()
                .filter { !$0.isPinned && !$0.digests.isEmpty }
            let victims: [String] = collector.round(
                pulled.map { ImageCollector.Image($0.id, $0.sizeBytes, isUsed: $0.isAmong(used)) },
                capacityBytes: Int64(disk.f_blocks) * Int64(disk.f_frsize),
                freeBytes: Int64(disk.f_bavail) * Int64(disk.f_frsize), at: start.duration(to: .now)
            )
            for id in victims {
                try await client.removeImage(id)
                log.info("removed unused image to free disk space", metadata: ["image": "\(id)"])
            }
        }
    }
}

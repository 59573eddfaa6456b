internal import Environment
internal import HostSystem
internal import Logging
internal import Planning
internal import Primitives
internal import Reconciliation
internal import ResourceModel

/// The task of one volume.
extension MountManager {
    private static let republishMilliseconds: Int64 = 10_000

    /// Works until no pod uses the volume and nothing of it is mounted.
    func reconcile(_ key: String) async {
        guard let wakeups = volumes[key]?.wakeups else { return }
        var mounter: VolumeMounter = VolumeMounter(
            key: key, node: parts, record: parts.ledger.all[key] ?? MountRecord())
        // Rounds in a row that have left something to do.
        var failures: Int = 0
        var alarm: MonotonicInstant?
        wakeups.send()
        await withDiscardingTaskGroup { group in
            defer { group.cancelAll() }
            for await _ in wakeups.stream {
                let pauseMax: Int64? = await round(&mounter, failures: failures)
                if volumes[key]?.uses.isEmpty == true, mounter.record.isEmpty {
                    volumes[key] = nil
                    // The periodic report makes up for a failure.
                    try? await reportUse()
                    return
                }
                failures = pauseMax == nil ? 0 : failures + 1
                let now: MonotonicInstant = parts.clockwork.monotonic()
                var times: [MonotonicInstant] =
                    volumes[key]?.uses.values.compactMap(\.republishAt) ?? []
                if let pauseMax {
                    let backoff = Backoff(
                        firstMilliseconds: 50, longestMilliseconds: min(pauseMax, 51_200))
                    times.append(now.adding(milliseconds: backoff.milliseconds(retry: failures)))
                }
                guard let next = times.min(), alarm.map({ $0 <= now || next < $0 }) ?? true
                else { continue }
                alarm = next
                group.addTask { [parts] in
                    await parts.clockwork.wait(next)
                    wakeups.send()
                }
            }
        }
    }

    /// - Returns: the longest pause before the next round, in milliseconds; nil if all is done.
    private func round(_ mounter: inout VolumeMounter, failures: Int) async -> Int64? {
        let key: String = mounter.key
        var pauses: [Int64] = []
        for target in (volumes[key]?.uses.keys).map(Array.init) ?? [] {
            guard let use = volumes[key]?.uses[target], !Task.isCancelled else { continue }
            do {
                try await advance(use, at: target, &mounter)
            } catch {
                let failure: MountFailure = MountFailure(error)
                pauses.append(failure.isWaiting ? 1_000 : 15_000)
                await report(failure, of: use, at: target, key)
            }
        }
        do {
            if volumes[key]?.uses.isEmpty == true { try await mounter.unstage() }
        } catch {
            pauses.append(15_000)
            // One line at first, and then one in five minutes.
            if failures % 20 == 1, !Task.isCancelled {
                log.warning(
                    "failed to unstage volume",
                    metadata: ["volume": "\(key)", "reason": "\(MountFailure(error))"])
            }
        }
        if await !expand(&mounter) { pauses.append(15_000) }
        return pauses.min()
    }

    private func advance(_ use: Use, at target: String, _ mounter: inout VolumeMounter) async throws
    {
        let key: String = mounter.key
        if use.isReleased {
            // Not for ever: it may hang with the volume's server.
            guard !lent.contains(target) || use.failures >= 30 else {
                throw MountFailure.waiting("waiting for a backup to stop")
            }
            if mounter.record.publications[target] != nil { try await mounter.unmount(target) }
            volumes[key]?.uses[target] = nil
            return
        }
        let now: MonotonicInstant = parts.clockwork.monotonic()
        guard let request = use.request,
            !use.isMounted || use.republishAt.map({ $0 <= now }) == true
        else { return }
        if use.isMounted {
            volumes[key]?.uses[target]?.republishAt = now.adding(
                milliseconds: Self.republishMilliseconds)
        }
        let isRepeated: Bool = try await mounter.mount(request) { @Sendable in
            try await self.markInUse(key)
        }
        // It may have been released meanwhile.
        guard volumes[key]?.uses[target]?.isReleased == false else { return }
        var mounted: Use = Use(pod: use.pod, request: request, isMounted: true)
        if isRepeated {
            mounted.republishAt = parts.clockwork.monotonic().adding(
                milliseconds: Self.republishMilliseconds)
        }
        volumes[key]?.uses[target] = mounted
        if !use.isMounted { volumes[key]?.mayHaveGrown = true }
    }

    private func markInUse(_ key: String) async throws {
        volumes[key]?.isAttached = true
        try await reportUse()
    }

    /// - Returns: false if it has to be looked at again.
    private func expand(_ mounter: inout VolumeMounter) async -> Bool {
        let key: String = mounter.key
        guard volumes[key]?.mayHaveGrown == true,
            let use = volumes[key]?.uses.values.first(where: {
                $0.isMounted && $0.request?.isReadOnly == false
            }),
            let request = use.request
        else { return true }
        volumes[key]?.mayHaveGrown = false
        let subject: String = "for volume \(GoText.quoted(request.name))"
        do {
            switch try await mounter.expand(request) {
            case .none: return true
            case .done:
                await tell(
                    use, .normal, "FileSystemResizeSuccessful",
                    "MountVolume.NodeExpandVolume succeeded \(subject)")
                return true
            case .awaited: break
            }
        } catch {
            await tell(
                use, .warning, "FileSystemResizeFailed",
                "MountVolume.NodeExpandVolume failed \(subject): \(MountFailure(error))")
        }
        volumes[key]?.mayHaveGrown = true
        return false
    }

    private func report(_ failure: MountFailure, of use: Use, at target: String, _ key: String)
        async
    {
        let step: String = use.isReleased ? "UnmountVolume.TearDown" : "MountVolume.SetUp"
        let message: String =
            "\(step) failed for volume \(GoText.quoted(use.pod.volumeName)): \(failure)"
        volumes[key]?.uses[target]?.problem = failure.isWaiting ? failure.description : message
        volumes[key]?.uses[target]?.failures += 1
        // The first attempts come quickly, and a wait is normal for a minute.
        guard
            failure.isWaiting
                ? use.failures % 60 == 59 : use.problem != message || use.failures % 8 == 7
        else { return }
        await tell(use, .warning, use.isReleased ? "FailedUnmount" : "FailedMount", message)
    }

    private func tell(_ use: Use, _ type: EventNote.Kind, _ reason: String, _ message: String) async
    {
        guard !Task.isCancelled else { return }
        await recorder.tell(
            EventNote(
                about: ObjectReference(.pod, use.pod.podNamespace, use.pod.podName),
                uid: use.pod.podUID,
                type: type, reason: reason, message: message, component: "kubelet"))
    }
}

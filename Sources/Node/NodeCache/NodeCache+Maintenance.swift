internal import APIClient
internal import HostSystem
internal import Logging
internal import Messages
internal import Primitives
internal import Reconciliation
internal import ResourceModel
internal import Runtimes

/// Feeds the cache from the servers, writes it to the disk, and forgets what nobody needs.
extension NodeCache {
    /// A collection is written at most once in the time that this rate takes for it.
    private static let savedBytesPerSecond: Int = 200_000
    private static let unwatchedSeconds: Int64 = 20

    /// Runs until the task is cancelled.
    package func run() async {
        let began: Int64 = now
        await withDiscardingTaskGroup { group in
            group.addTask { await self.keepUp(since: began) }
            for await (selection, stopping) in starts {
                group.addTask {
                    await withDiscardingTaskGroup { feeding in
                        feeding.addTask { await self.feed(selection) }
                        for await _ in stopping {}
                        feeding.cancelAll()
                    }
                }
            }
        }
    }

    private nonisolated func feed(_ selection: Selection) async {
        await Reflector(
            named: selection.objectPath ?? selection.path, clockwork: clockwork, log: log
        ).run(
            list: { () async throws(APIFailure) in
                try await reporting(selection) { () async throws(APIFailure) in
                    // One object is listed as quickly as the epochs are read.
                    let epochs: KeelsonV1.EpochList? = try await epochs(
                        mayAsk: selection.objectPath == nil)
                    let version: Int64 = try await list(selection)
                    await change(selection) { $0.listed(in: epochs) }
                    return version
                }
            },
            watch: { (version) async throws(APIFailure) in
                try await reporting(selection) { () async throws(APIFailure) in
                    let timeout: String = try await watchTimeout(selection, after: version)
                    let answer: any APIAnswer = try await client.stream(
                        selection.target(
                            ObjectWatch.query(after: "\(version)") + timeout
                        ))
                    await change(selection) { $0.isCurrent = true }
                    await endTurn(of: selection)
                    return ObjectWatch(
                        UpstreamWatch(answer: answer) { isOrderly in
                            await self.forgetEpochs()
                            await self.change(selection) { $0.watchEnded(isOrderly: isOrderly) }
                        })
                }
            },
            tell: { event in
                await change(selection) { $0.apply(event, version: event.resourceVersion) }
            })
        await endTurn(of: selection)
    }

    private func awaitTurn(of selection: Selection) async {
        while !Task.isCancelled, throttled.dropFirst().contains(selection) {
            let (turns, turn) = AsyncStream<Void>.makeStream()
            turnWaiters[selection] = turn
            for await _ in turns {}
        }
    }

    private func endTurn(of selection: Selection, isRejected: Bool = false) {
        defer {
            for next in [selection] + throttled.prefix(1) {
                turnWaiters.removeValue(forKey: next)?.finish()
            }
        }
        throttled.removeAll { $0 == selection }
        if isRejected {
            throttled.insert(selection, at: selection.isNodePods ? 0 : throttled.count)
        }
    }

    /// The end of the next watch's query.
    /// - Throws: 410 if a list is due instead.
    private func watchTimeout(_ selection: Selection, after version: Int64) async throws(APIFailure)
        -> String
    {
        let epochs: KeelsonV1.EpochList? = try await epochs(
            mayAsk: feeds[selection]?.needsEpochs == true)
        guard !Task.isCancelled else { throw .serviceUnavailable("cancelled") }
        let now: Int64 = now
        switch feeds[selection]?.nextWatch(
            now: now, isUrgent: selection.isNodePods, after: version, epochs: epochs)
        {
        case nil: return ""
        case .unbroken(let seconds), .resumed(let seconds): return "&timeoutSeconds=\(seconds)"
        case .listInstead: throw APIFailure(410, .expired, "the watch has ended")
        }
    }

    /// Tells those who wait for a selection how a step of its feeding has ended.
    private nonisolated func reporting<Value>(
        _ selection: Selection, _ step: () async throws(APIFailure) -> Value
    ) async throws(APIFailure) -> Value {
        await awaitTurn(of: selection)
        let outcome: Result<Value, APIFailure>
        do throws(APIFailure) { outcome = .success(try await step()) } catch {
            outcome = .failure(error)
        }
        let failure: APIFailure? = if case .failure(let error) = outcome { error } else { nil }
        if let failure, !failure.needsRelist {
            await endTurn(of: selection, isRejected: failure.code == 429)
        }
        await change(selection) { feed in
            feed.failure = failure?.needsRelist == true ? nil : failure
            if failure != nil { feed.isCurrent = false }
            for waiter in exchange(&feed.waiters, with: []) { waiter.finish() }
        }
        return try outcome.get()
    }

    private func change(_ selection: Selection, _ body: @Sendable (inout Feed) -> Void) {
        // A feeding that was ended must not touch its successor's state.
        if !Task.isCancelled, feeds[selection] != nil { body(&feeds[selection, default: Feed()]) }
    }

    /// A server that has the same objects only says so.
    /// - Returns: the version from which to watch.
    private nonisolated func list(_ selection: Selection) async throws(APIFailure) -> Int64 {
        let target: String = selection.target("limit=500")
        var first: JSON?
        if let known = await summary(of: selection) {
            first = try await client.call(
                APIRequest("GET", target + "&unlessChecksum=\(known.checksum)"))
            if first["unchanged"] == true,
                let version = Int64(first.take()["metadata"]["resourceVersion"].stringValue ?? ""),
                version >= known.version
            {
                await change(selection) {
                    $0.confirm()
                    // A pod that could not be read is in no list, and its node looks for it again after each.
                    if selection.isNodePods { $0.expireWatchers() }
                }
                return version
            }
        }
        let (objects, version): ([JSON], Int64) = try await client.list(
            target: target, beginningWith: first)
        await change(selection) { $0.replace(with: objects, version: version) }
        return version
    }

    private func summary(of selection: Selection) -> (checksum: UInt64, version: Int64)? {
        guard let feed = feeds[selection], feed.version > 0, let objects = feed.objects else {
            return nil
        }
        // A projection's watch does not tell of every new version.
        let coversVersion: Bool = selection.fields.isEmpty
        return (
            objects.values.reduce(0) {
                $0 &+ (StoredObject($1)?.checksum(coversVersion: coversVersion) ?? 0)
            }, feed.version
        )
    }

    private func keepUp(since began: Int64) async {
        var lastSweep: Int64 = began
        var isLast: Bool = false
        while !isLast {
            await clockwork.pause(milliseconds: 2_000)
            isLast = Task.isCancelled
            do {
                try await save(isLast: isLast)
                guard now - lastSweep >= Self.unwatchedSeconds, !Task.isCancelled else { continue }
                lastSweep = now
                // By then all that is needed has been asked for again.
                try await sweep(removesFiles: now - began > Self.idleSeconds)
            } catch {
                if exchange(&diskProblem, with: "\(error)") == nil {
                    log.warning(
                        "failed to write the node's cache", metadata: ["reason": "\(error)"])
                }
            }
        }
    }

    private func save(isLast: Bool) async throws {
        guard let disk else { return }
        var files: [String: Bytes] = [:]
        for (selection, feed) in feeds where feed.isUnsaved {
            let size: Int = feed.objects?.values.reduce(0) { $0 + $1.count } ?? 0
            guard isLast || now - feed.lastSave >= size / Self.savedBytesPerSecond else { continue }
            files[selection.fileName] = feed.list { _, _ in true }
            feeds[selection]?.isUnsaved = false
            feeds[selection]?.lastSave = now
        }
        for (name, token) in tokens where token.isUnsaved {
            files[name] = token.response
            tokens[name]?.isUnsaved = false
        }
        guard !files.isEmpty else { return }
        let failure: HostFailure? = await runBlocking { [files] in
            var failure: HostFailure?
            for (name, bytes) in files {
                do throws(HostFailure) { try disk.write(bytes, as: name) } catch { failure = error }
            }
            return failure
        }
        if let failure {
            for selection in feeds.keys where files[selection.fileName] != nil {
                feeds[selection]?.isUnsaved = true
            }
            throw failure
        }
        diskProblem = nil
    }

    func sweep(removesFiles: Bool) async throws {
        let own: Feed? = feeds.first { $0.key.isNodePods }?.value
        if own?.version == 0 || own?.version != needs.version {
            // The cache has encoded them.
            let pods: [JSON] = (own?.objects ?? [:]).values.compactMap { try? JSON(parsing: $0) }
            needs = (
                own?.version, Set(pods.flatMap(PodDependencies.paths)),
                Set(pods.compactMap { $0["metadata"]["uid"].stringValue })
            )
        }
        let needed: Set<String> = needs.paths
        let isConfirmed: Bool = own?.isCurrent == true
        for (selection, var feed) in feeds {
            feed.prune()
            if feed.hasReaders { feed.lastUse = now }
            let limit: Int64 =
                selection.objectPath == nil ? Self.unwatchedSeconds : Self.idleSeconds
            let isIdle: Bool = now - feed.lastUse >= limit
            if isIdle {
                feed.stop.take()?.finish()
                (feed.isCurrent, feed.failure) = (false, nil)
            }
            let isKept: Bool =
                selection.objectPath.map { !isConfirmed || needed.contains($0) } ?? false
            feeds[selection] = isIdle && !isKept ? nil : feed
        }
        guard isConfirmed else { return }
        tokens = tokens.filter { needs.uids.contains($0.value.pod) }
        guard removesFiles, let disk else { return }
        // What a running container was made from is not asked for until it restarts.
        let names: [String] =
            (Array(feeds.keys) + needed.compactMap(Selection.init(objectPath:))).map {
                $0.fileName
            }
            + tokens.keys
        try await offPoolUntilCancelled { try disk.removeAll(but: names) }
    }
}

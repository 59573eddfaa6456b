internal import AdmissionControl
internal import Logging
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// Keeps `AdmissionState` equal to the store.
extension APIService {
    /// Calls `body` for each object of a resource, all at one revision, which it returns.
    @discardableResult
    func forEachObject(
        _ keys: RegistryKeys, in namespace: String? = nil, _ body: (KeyValue) -> Void
    ) async throws(APIFailure) -> Revision {
        var revision: Revision = .zero
        var start: Bytes?
        while true {
            let page: Revised<RangeResponse> = try await store.range(
                RangeRequest(
                    keys.range(namespace: namespace, from: start), limit: CacheFeed.pageKeys,
                    revision: revision))
            if revision == .zero { revision = page.revision }
            page.answer.keyValues.forEach(body)
            guard page.answer.hasMore, let last = page.answer.keyValues.last else {
                return revision
            }
            start = last.key + [0]
        }
    }

    /// Must succeed before the first request, or that would pass unchecked.
    func loadAdmissionState() async throws(APIFailure) {
        for source in AdmissionState.Source.allCases { try await load(source) }
    }

    private func load(_ source: AdmissionState.Source) async throws(APIFailure) {
        var missing: Set<String> = Set(admission.places(source))
        let revision: Revision = try await forEachObject(source.keys) { keyValue in
            missing.remove(source.keys.place(of: keyValue.key))
            record(keyValue, source)
        }
        for place in missing { admission.record(source, place: place, nil, at: revision) }
        admission.advance(source, to: revision)
    }

    /// A deleted key has no value; like a damaged one, it configures nothing.
    private func record(_ keyValue: KeyValue, _ source: AdmissionState.Source) {
        admission.record(
            source, place: source.keys.place(of: keyValue.key), try? JSON(parsing: keyValue.value),
            at: keyValue.modRevision)
    }

    /// Follows one source until the task is cancelled.
    func follow(_ source: AdmissionState.Source) async {
        while !Task.isCancelled {
            let watch: any KeyValueWatch = store.client.watch(
                WatchRequest(
                    source.keys.range(namespace: nil), startRevision: admission.watched(source).next
                ))
            // Whatever ends the watch, the source is read again and a new one opened.
            while let batch = try? await watch.next() {
                for event in batch.events { record(event.keyValue, source) }
                if let last = batch.events.last {
                    admission.advance(source, to: last.keyValue.modRevision)
                }
            }
            watch.close()
            try? await surroundings.clock.sleep(for: CacheFeed.pause)
            if !Task.isCancelled { try? await load(source) }
        }
    }

    /// This server has written or deleted an object.
    func admissionObserved(
        _ resource: ServedResource, _ object: JSON, at revision: Revision, isGone: Bool
    ) {
        let namespace: String? =
            resource.kind.isNamespaced ? object["metadata"]["namespace"].stringValue : nil
        if let source = AdmissionState.Source(resource.kind) {
            let name: String = object["metadata"]["name"].stringValue ?? ""
            admission.record(
                source, place: namespace.map { "\($0)/\(name)" } ?? name, isGone ? nil : object,
                at: revision)
        }
        let hasEnded: Bool = resource.kind.kind == "Pod" && ResourceQuota.hasEnded(object)
        if isGone || hasEnded, let namespace, admission.hasQuotas(in: namespace) {
            admission.recount(in: namespace)
        }
    }

    /// Calls `work` after each wake-up, and also after each `period`, until the task is cancelled.
    func serve(
        _ wakeups: Wakeups, period: Duration, tick: @escaping @Sendable () -> Void,
        _ work: () async throws(APIFailure) -> Void
    ) async {
        await withDiscardingTaskGroup { group in
            group.addTask {
                repeat { tick() } while (try? await surroundings.clock.sleep(for: period)) != nil
            }
            for await _ in wakeups.stream {
                var pause: Duration = .milliseconds(100)
                do throws(APIFailure) {
                    try await work()
                } catch {
                    log.warning(
                        "status update failed; retrying", metadata: ["reason": "\(error.message)"])
                    pause = .seconds(2)
                    wakeups.send()
                }
                // Bursts of changes share one round.
                try? await surroundings.clock.sleep(for: pause)
            }
            group.cancelAll()
        }
    }
}

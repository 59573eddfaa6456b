internal import AdmissionControl
internal import HostSystem
internal import Logging
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// Keeps `AdmissionState` equal to the store.
struct AdmissionFeed: Sendable {
    let admission: AdmissionState
    let store: ObjectStore
    let surroundings: ServerEnvironment

    /// Must succeed before the first request, or that would pass unchecked.
    func loadAdmissionState() async throws(APIFailure) {
        for source in AdmissionState.Source.allCases { try await load(source) }
    }

    private func load(_ source: AdmissionState.Source) async throws(APIFailure) {
        var missing: Set<String> = Set(admission.places(source))
        let revision: Revision = try await store.forEachObject(source.keys) { keyValue in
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
            // Without the reload, the next watch resumes at the last revision that was seen.
            if !Task.isCancelled { try? await load(source) }
        }
    }
}

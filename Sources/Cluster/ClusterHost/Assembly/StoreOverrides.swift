internal import APIServer
internal import ClusterRecords
internal import EtcdClient
internal import HostSystem
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import Synchronization
internal import Transport

/// `--store-overrides`: a second store, for Events. The flag seeds a record in the main store
/// (docs/internals/formats/registry.md), which every server follows from its next start.
final class StoreOverrides: Sendable {
    private static let key: KeyRange = KeyRange(key: Bytes(RecordKey.storeOverrides.utf8))
    private static let interval: Duration = .seconds(2)

    private let main: any KeyValueClient
    private let isGiven: Bool
    /// Empty while Events are in the main store.
    private let endpoints: [String]
    private let remote: RemoteClient?
    private let split: SplitStore?
    private let isOutdated: Mutex<Bool> = Mutex(false)

    /// - Parameter encrypted: wraps the second store as the main one is wrapped.
    init(
        given: [String]?, tls: ClientTLSFiles?, main: any KeyValueClient,
        encrypted: (any KeyValueClient) -> any KeyValueClient
    ) async throws {
        self.main = main
        isGiven = given != nil
        // The local member's copy needs no quorum. `run` finds out if it was outdated.
        let recorded: [String]? = isGiven ? nil : try? await Self.recorded(in: main, isLocal: true)
        endpoints = given ?? recorded ?? []
        guard !endpoints.isEmpty else {
            (remote, split) = (nil, nil)
            return
        }
        var settings: RemoteSettings = RemoteSettings(
            endpoints: try endpoints.map { try EtcdEndpoint($0) })
        settings.checksProgress = true
        if !endpoints.contains(where: { $0.hasPrefix("http://") }) { settings.tls = tls }
        let client: RemoteClient = RemoteClient(settings)
        (remote, split) = (client, SplitStore(main, events: encrypted(RetryingClient(client))))
    }

    /// What the API server is to use.
    var store: any KeyValueClient { split ?? main }

    /// For `keelson status`.
    var problems: [String] {
        var found: [String] = []
        if let failure = split?.problem {
            found.append(
                "Events cannot be stored: \(endpoints.joined(separator: ", ")): \(failure). Repair "
                    + "that store, or restart the servers with --store-overrides none")
        }
        if isOutdated.withLock({ $0 }) {
            found.append(
                "this server keeps Events in another store than the cluster: restart it without "
                    + "--store-overrides")
        }
        return found
    }

    /// Records the flag, and then checks both stores until the task is cancelled.
    func run() async {
        var isRecorded: Bool = !isGiven
        while !Task.isCancelled {
            await split?.probe()
            // A main store that is away is reported elsewhere, and asked again in the next round.
            if let recorded = try? await Self.recorded(in: main, isLocal: isRecorded) {
                let isSame: Bool = Set(recorded) == Set(endpoints)
                isOutdated.withLock { $0 = isRecorded && !isSame }
                if !isRecorded { isRecorded = isSame ? true : (try? await record()) != nil }
            }
            _ = await Ticks.next(every: Self.interval)
        }
        await remote?.close()
    }

    private func record() async throws {
        let json: JSON = ["version": 1, "events": .array(endpoints.map(JSON.string))]
        _ = try await main.transaction(
            TransactionRequest(success: [.put(PutRequest(key: Self.key.key, value: json.encoded))]))
    }

    private static func recorded(in store: any KeyValueClient, isLocal: Bool) async throws
        -> [String]
    {
        let found: KeyValue? = try await store.range(RangeRequest(key), isSerializable: isLocal)
            .answer.keyValues.first
        let json: JSON? = try found.map { try JSON(parsing: $0.value) }
        return (json["events"].arrayValue ?? []).compactMap(\.stringValue)
    }
}

internal import APIClient
internal import Messages
internal import ResourceModel

/// The one request for the store's epochs that all selections share after a server's restart.
struct EpochCheck {
    /// No store is reverted and restarted in less time.
    static let validSeconds: Int64 = 5

    var response: (epochs: KeelsonV1.EpochList?, second: Int64)?
    /// The selections that wait for the response; nil unless a request is under way.
    var waiters: [AsyncStream<Void>.Continuation]?
    /// Counts the watches that have ended. A response from before an end says nothing of the time after it.
    var breaks: Int = 0
}

extension NodeCache {
    func forgetEpochs() {
        epochCheck?.response = nil
        epochCheck?.breaks += 1
    }

    /// - Returns: nil if they are not known, as with a server of an earlier release.
    /// - Throws: if no server responds.
    func epochs(mayAsk: Bool) async throws(APIFailure) -> KeelsonV1.EpochList? {
        while mayAsk, epochCheck?.waiters != nil, !Task.isCancelled {
            let (ends, end) = AsyncStream<Void>.makeStream()
            epochCheck?.waiters?.append(end)
            for await _ in ends {}
        }
        guard let check = epochCheck, !Task.isCancelled else { return nil }
        if let known = check.response, now - known.second < EpochCheck.validSeconds {
            return known.epochs
        }
        guard mayAsk else { return nil }
        epochCheck?.waiters = []
        defer {
            for waiter in epochCheck?.waiters.take() ?? [] { waiter.finish() }
        }
        var epochs: KeelsonV1.EpochList?
        do throws(APIFailure) {
            epochs = KeelsonV1.EpochList(
                try await client.call(APIRequest("GET", "/keelson/v1/epochs")))
        } catch {
            if error.isOutage { throw error }
        }
        guard epochCheck?.breaks == check.breaks else { return nil }
        epochCheck?.response = (epochs, now)
        return epochs
    }
}

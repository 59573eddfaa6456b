internal import BackupPlan
internal import ResourceModel

extension LiveObjects {
    /// Repeats a decision until the target has answered all its queries.
    static func resolve<Decision>(
        with read: (Query) async throws -> [ObjectName: JSON],
        _ decide: (LiveObjects) throws -> Decision
    ) async throws -> Decision {
        var live = LiveObjects()
        while true {
            do {
                return try decide(live)
            } catch let query as Query {
                do {
                    live.note(.success(try await read(query)), to: query)
                } catch let failure as APIFailure {
                    live.note(.failure(failure), to: query)
                }
            }
        }
    }
}

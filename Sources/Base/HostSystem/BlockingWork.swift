package import Dispatch

/// Runs work that blocks outside the cooperative pool, which has only one thread for each core.
/// - Parameter queue: by default a new one, so that the work never waits for other work.
package func runBlocking<Value: Sendable, Failure: Error>(
    on queue: DispatchQueue? = nil, _ work: @escaping @Sendable () throws(Failure) -> Value
) async throws(Failure) -> Value {
    let result: Result<Value, Failure> = await withCheckedContinuation { continuation in
        (queue ?? DispatchQueue(label: "keelson.blocking")).async {
            continuation.resume(returning: Result(catching: work))
        }
    }
    return try result.get()
}

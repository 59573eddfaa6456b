package import HostSystem

/// Why a runtime did not do what was asked.
package enum RuntimeFailure: Error, Equatable, Sendable, CustomStringConvertible {
    /// There is no sandbox or container of this identifier.
    case unknown(id: String)
    /// The sandbox has a container of this name and attempt already.
    case exists(name: String, attempt: Int)
    /// The container is not in the state that the call needs.
    case wrongState(id: String, isRunning: Bool)
    /// The process could not be started, in the words that users of Kubernetes know.
    case start(String)
    /// A specification that cannot be carried out, with the reason.
    case invalid(String)
    /// The machine does not offer what the call needs.
    case unsupported(String)
    /// The engine does not answer: nothing is known of its containers.
    case unavailable(String)
    /// The engine refused, in its own words.
    case engine(String)
    /// The task was cancelled; what it began goes on by itself.
    case cancelled
    /// The operating system refused.
    case host(HostFailure)

    /// The failure in words for an event or a status.
    package var description: String {
        switch self {
        case .unknown(let id): "container or sandbox \"\(id)\" not found"
        case .exists(let name, let attempt):
            "container \"\(name)\", attempt \(attempt), already exists"
        case .wrongState(let id, let isRunning):
            "container \"\(id)\" is \(isRunning ? "running" : "not running")"
        case .start(let message), .invalid(let message), .unsupported(let message): message
        case .unavailable(let message), .engine(let message): message
        case .cancelled: "the call was cancelled"
        case .host(let failure): failure.description
        }
    }
}

/// Calls the operating system; what it refuses is the runtime's failure.
package func host<Result>(
    _ body: () throws(HostFailure) -> Result
) throws(RuntimeFailure) -> Result {
    do { return try body() } catch { throw .host(error) }
}

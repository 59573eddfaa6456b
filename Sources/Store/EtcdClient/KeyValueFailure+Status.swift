internal import EtcdAPI
public import StoreModel
package import Transport
public import Wire

extension KeyValueFailure {
    /// What the end of a call means for a caller that `mayHaveChanged` something.
    init(_ ending: GRPCEnding, mayHaveChanged: Bool) {
        let status = ending.status
        if let error = StoreError(status) {
            self = .store(error)
            return
        }
        switch status.code {
        case .resourceExhausted where status.message == "etcdserver: too many requests":
            self = .unavailable(status.message)
        case .unavailable, .deadlineExceeded, .cancelled, .unknown, .internal, .dataLoss, .aborted,
            .ok:
            self =
                mayHaveChanged && ending.hasRun
                ? .unknownOutcome(status.message) : .unavailable(status.message)
        case .invalidArgument, .notFound, .alreadyExists, .permissionDenied, .resourceExhausted,
            .failedPrecondition, .outOfRange, .unimplemented, .unauthenticated:
            self = .refused(status.message)
        }
    }
}

extension KeyValueFailure: CustomStringConvertible {
    public var description: String {
        switch self {
        case .store(let error): error.status.message
        case .refused(let text), .unavailable(let text), .unknownOutcome(let text): text
        case .watchCompacted(let floor): "history before revision \(floor.rawValue) is compacted"
        }
    }
}

extension GRPCStatus: CustomStringConvertible {
    public var description: String { message }
}

extension GRPCEnding: CustomStringConvertible {
    package var description: String { status.message }
}

extension GRPCConnectFailure: CustomStringConvertible {
    package var description: String { problem }
}

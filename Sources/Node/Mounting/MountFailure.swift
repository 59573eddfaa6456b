internal import ResourceModel
internal import Wire

/// Why a volume could not be mounted, unmounted or expanded.
struct MountFailure: Error, CustomStringConvertible {
    var description: String
    /// Of a driver's response.
    var code: GRPCStatus.Code?
    /// Whether it only waits for something that normally comes, and is worth no Event at first.
    var isWaiting: Bool = false

    init(_ description: String, code: GRPCStatus.Code? = nil) {
        (self.description, self.code) = (description, code)
    }

    init(_ error: any Error) {
        self = error as? MountFailure ?? MountFailure((error as? APIFailure)?.message ?? "\(error)")
    }

    static func waiting(_ description: String) -> MountFailure {
        var failure: MountFailure = MountFailure(description)
        failure.isWaiting = true
        return failure
    }

    /// Whether the driver has refused a call, which then had no effect. The kubelet reads the codes
    /// the same way.
    var isFinal: Bool {
        let uncertain: [GRPCStatus.Code] = [
            .cancelled, .deadlineExceeded, .unavailable, .resourceExhausted, .aborted,
        ]
        return code.map { !uncertain.contains($0) } ?? false
    }
}

/// The head of an HTTP/2 request. The requests of a connection share it while their headers repeat.
final class SharedHead {
    /// What the head of a gRPC call asks for.
    struct Call {
        let route: GRPCRoute
        let timeout: GRPCTimeout?
        let encoding: String?
    }

    let head: RequestHead
    let headerCount: Int
    let isValid: Bool
    let announcedBytes: Int?
    /// Set by the connection's router when it has accepted a call with this head.
    var call: Call?

    init(_ incoming: IncomingHead) {
        head = incoming.head
        headerCount = incoming.count
        isValid = incoming.isValid
        announcedBytes = incoming.announcedBytes
    }
}

internal import Runtimes
internal import Wire

/// The calls of CRI v1 (`runtime.v1`) on a Unix socket.
package struct CRIClient: Sendable {
    /// The kubelet's `runtimeRequestTimeout`.
    static let timeout: Duration = .seconds(120)

    package let socket: String
    private let channel: GRPCChannel

    package init(socket: String) {
        self.socket = socket
        channel = GRPCChannel(.socket(path: socket))
    }

    /// - Parameter id: what the call is about; NOT_FOUND then is `.unknown`.
    @discardableResult
    nonisolated(nonsending) func call<Request: ProtobufRequest>(
        _ type: Request.Type, about id: String? = nil, timeout: Duration? = CRIClient.timeout,
        _ build: (inout ProtobufMessage<Request>) -> Void = { _ in }
    ) async throws(RuntimeFailure) -> ProtobufMessage<Request.Response> {
        let method: Substring = "\(type)".dropLast("Request".count)
        let service: String = method.contains("Image") ? "ImageService" : "RuntimeService"
        let request: ProtobufMessage<Request> = ProtobufMessage(build)
        let response: ProtobufReader
        do throws(GRPCStatus) {
            response = try await channel.call(
                "/runtime.v1.\(service)/\(method)", timeout: timeout, request.encode)
        } catch {
            if Task.isCancelled { throw .cancelled }
            if error.code == .notFound, let id { throw .unknown(id: id) }
            if error.code == .unimplemented {
                throw .unavailable("\(socket) does not serve CRI v1: \(error.message)")
            }
            guard error.code == .unavailable || error.message.contains("not initialized yet")
            else { throw .engine(error.message) }
            throw .unavailable("container runtime at \(socket) is unavailable: \(error.message)")
        }
        do {
            return try ProtobufMessage(decoding: response)
        } catch {
            throw .engine("invalid response to \(method): \(error)")
        }
    }

    /// A call that names one thing and has nothing to do if that is gone.
    nonisolated(nonsending) func dispose<Request: ProtobufRequest>(
        _ type: Request.Type, _ id: String, timeout: Duration = CRIClient.timeout,
        _ build: (inout ProtobufMessage<Request>) -> Void
    ) async throws(RuntimeFailure) {
        do throws(RuntimeFailure) {
            try await call(type, about: id, timeout: timeout, build)
        } catch {
            guard case .unknown = error else { throw error }
        }
    }
}

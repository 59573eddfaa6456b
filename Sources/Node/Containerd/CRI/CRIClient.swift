internal import Primitives
internal import Runtimes
internal import Wire

/// A decoded protobuf message whose fields are read by number; an absent field is its default.
struct CRIMessage: Sendable {
    private var numbers: [Int: Int64] = [:]
    private var runs: [Int: [Bytes]] = [:]

    init(_ reader: ProtobufReader) throws(ProtobufError) {
        var reader: ProtobufReader = reader
        while let field = try reader.nextField() {
            switch reader.type {
            case .varint: numbers[field] = try reader.int64()
            case .counted: runs[field, default: []].append(try reader.readBytes())
            case .fixed32, .fixed64: try reader.skip()
            }
        }
    }

    private init() {}

    func number(_ field: Int) -> Int64 { numbers[field] ?? 0 }
    func has(_ field: Int) -> Bool { runs[field] != nil }
    func bytes(_ field: Int) -> Bytes { runs[field]?.last ?? [] }
    func text(_ field: Int) -> String { String(decoding: bytes(field), as: UTF8.self) }
    func message(_ field: Int) -> CRIMessage { messages(field).last ?? CRIMessage() }

    func texts(_ field: Int) -> [String] {
        (runs[field] ?? []).map { String(decoding: $0, as: UTF8.self) }
    }

    func messages(_ field: Int) -> [CRIMessage] {
        // The schema says that these are messages.
        (runs[field] ?? []).compactMap { try? CRIMessage(ProtobufReader($0)) }
    }

    func map(_ field: Int) -> [String: String] {
        Dictionary(messages(field).map { ($0.text(1), $0.text(2)) }) { $1 }
    }
}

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
    func call(
        _ method: String, about id: String? = nil, timeout: Duration? = CRIClient.timeout,
        _ request: (inout ProtobufWriter) -> Void = { _ in }
    ) async throws(RuntimeFailure) -> CRIMessage {
        let service: String = method.contains("Image") ? "ImageService" : "RuntimeService"
        let response: ProtobufReader
        do throws(GRPCStatus) {
            response = try await channel.call(
                "/runtime.v1.\(service)/\(method)", timeout: timeout, request)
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
            return try CRIMessage(response)
        } catch {
            throw .engine("invalid response to \(method): \(error)")
        }
    }

    /// A call that names one thing and has nothing to do if that is gone.
    func dispose(
        _ method: String, _ id: String, timeout: Duration = CRIClient.timeout,
        _ more: (inout ProtobufWriter) -> Void = { _ in }
    ) async throws(RuntimeFailure) {
        do throws(RuntimeFailure) {
            try await call(method, about: id, timeout: timeout) {
                $0.write(1, id)
                more(&$0)
            }
        } catch {
            guard case .unknown = error else { throw error }
        }
    }
}

internal import EtcdAPI
package import NIOCore
package import Primitives
internal import StoreModel
internal import Transport
package import Wire

/// Carries unary calls to a member that has no client port.
package protocol CallRelay: Sendable {
    /// - Parameter method: as in `/etcdserverpb.Maintenance/Status`.
    /// - Returns: the response message.
    func call(_ method: String, _ request: Bytes, timeout: TimeAmount) async throws(GRPCStatus)
        -> Bytes
}

extension RemoteLink {
    /// Makes one attempt.
    func call(
        _ method: String, _ message: ProtobufWriter, through relay: any CallRelay
    ) async throws(GRPCEnding) -> ProtobufReader {
        let request: Bytes = Bytes(message.bytes.dropFirst(GRPCCall.messageWriter().bytes.count))
        do {
            return ProtobufReader(
                try await relay.call(method, request, timeout: settings.callTimeout))
        } catch {
            throw GRPCEnding(error, mayHaveRun: true)
        }
    }
}

extension RemoteClient {
    /// What a health check reads.
    package static let healthKey: Bytes = Bytes("health".utf8)

    /// The far end of a `CallRelay`. It makes only the calls of `keelson endpoint` and
    /// `keelson defrag`: the caller is not known to have the right to read or write keys.
    package func relay(_ method: String, _ request: Bytes) async throws(GRPCStatus) -> Bytes {
        guard Self.mayRelay(method, request) else {
            throw GRPCStatus(.invalidArgument, "this call of the store is not relayed")
        }
        var writer: ProtobufWriter = GRPCCall.messageWriter()
        writer.bytes += request
        let response: ProtobufReader
        do {
            response = try await link.call(method, writer, isRepeatable: false)
        } catch {
            throw error.status
        }
        do {
            return try Self.copy(response)
        } catch {
            throw GRPCStatus(.internal, "malformed response: \(error)")
        }
    }

    private static func mayRelay(_ method: String, _ request: Bytes) -> Bool {
        var allowed: ProtobufWriter = ProtobufWriter()
        switch method {
        case "/etcdserverpb.Maintenance/Status", "/etcdserverpb.Maintenance/HashKV",
            "/etcdserverpb.Maintenance/Defragment":
            return true
        case "/etcdserverpb.Maintenance/Alarm": WireAlarmRequest().encode(into: &allowed)
        case "/etcdserverpb.KV/Range":
            RangeRequest(KeyRange(key: healthKey)).encode(isSerializable: false, into: &allowed)
        default: return false
        }
        return request == allowed.bytes
    }

    /// etcd's responses have only varints and length-delimited fields.
    private static func copy(_ message: ProtobufReader) throws(ProtobufError) -> Bytes {
        var message: ProtobufReader = message
        var writer: ProtobufWriter = ProtobufWriter()
        while let field = try message.nextField() {
            if message.type == .varint {
                writer.write(field, try message.uint64())
            } else {
                writer.writeEvenIfEmpty(field, try message.readBytes())
            }
        }
        return writer.bytes
    }
}

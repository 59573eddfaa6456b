import Primitives
import Wire

/// One call on a connection of its own, whose response is kept.
///
/// SAFETY: received bytes are copied during the call.
final class SingleCall: LoadPattern {
    private var response: Bytes = []
    private var isOver: Bool = false

    /// - Throws: `LoadFailure` unless the call succeeds.
    @discardableResult
    static func run(
        _ method: LoadMethod, at port: Int, _ encode: (inout ProtobufWriter) -> Void
    ) throws -> ProtobufReader {
        var writer: ProtobufWriter = ProtobufWriter()
        encode(&writer)
        let call: SingleCall = SingleCall()
        let driver: LoadDriver = try LoadDriver(clients: 1, ports: [port])
        driver.pattern = call
        defer { driver.close() }
        driver.edit(0) { $0.body = RequestTemplate.frame(writer.bytes) }
        driver.submit(0, method)
        try driver.run(until: nanoseconds() + 60_000_000_000) { !call.isOver }
        guard driver.streams[0].isAnswered, call.response.count >= 5 else {
            throw LoadFailure.tooManyErrors(
                measurement: method.path,
                first: driver.firstMessage ?? driver.failure ?? "no response")
        }
        return ProtobufReader(call.response, from: 5)
    }

    func finished(_ client: Int) {
        isOver = true
    }

    func received(_ client: Int, _ bytes: UnsafeRawBufferPointer) {
        unsafe response.append(contentsOf: bytes)
    }
}

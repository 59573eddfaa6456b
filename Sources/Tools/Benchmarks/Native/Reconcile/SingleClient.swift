import Primitives

/// A client that makes one call after another and waits for each answer.
///
/// SAFETY: bytes of answers are copied during the call that brings them.
@safe
final class SingleClient: LoadPattern {
    /// What came back.
    struct Answer {
        var status: Int
        var body: Bytes
        /// From sending to the last byte.
        var nanoseconds: Int64
    }

    private static let patienceSeconds: Int64 = 120

    private let driver: LoadDriver
    private var isOver = false
    private var body: Bytes = []

    init(port: Int, security: LoadSecurity) throws {
        driver = try LoadDriver(clients: 1, ports: [port], security: security)
        driver.pattern = self
    }

    /// Hangs up. To be called at the end, as driver and pattern hold each other.
    func close() {
        driver.close()
    }

    /// Makes an HTTP call.
    /// - Throws: if there is no answer, or one of a status below 200 or above 299.
    @discardableResult
    func call(_ call: HTTPCall, _ content: Bytes = []) throws -> Answer {
        let answer = try exchange(content) { driver.submit(0, call) }
        guard (200...299).contains(answer.status) else {
            throw LoadFailure.connection(
                "\(call.method) \(call.path): status \(answer.status): "
                    + String(decoding: answer.body.prefix(500), as: UTF8.self))
        }
        return answer
    }

    private func exchange(_ content: Bytes, _ submit: () -> Void) throws -> Answer {
        isOver = false
        body = []
        driver.edit(0) { $0.body = content }
        let start = nanoseconds()
        submit()
        try driver.run(until: start + Self.patienceSeconds * 1_000_000_000) { !isOver }
        guard isOver, driver.failure == nil else {
            throw LoadFailure.connection(
                driver.firstMessage ?? driver.failure ?? "no answer in time")
        }
        return Answer(status: driver.streams[0].status, body: body, nanoseconds: driver.readTime - start)
    }

    func finished(_ client: Int) {
        isOver = true
    }

    func received(_ client: Int, _ bytes: UnsafeRawBufferPointer) {
        unsafe body.append(contentsOf: bytes)
    }
}

package import Primitives
internal import Synchronization

/// A response whose body is in memory.
package final class BufferedResponse: APIAnswer {
    package let status: Int
    private let rest: Mutex<Bytes?>

    package init(status: Int = 200, _ body: Bytes) {
        self.status = status
        rest = Mutex(body.isEmpty ? nil : body)
    }

    package func next() -> Bytes? { rest.withLock { exchange(&$0, with: nil) } }
    package func close() {}
}

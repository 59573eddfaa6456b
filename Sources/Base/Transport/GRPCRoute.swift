internal import NIOCore
package import Wire

/// A registered gRPC method and the counts of its calls. Belongs to the router's event loop.
package final class GRPCRoute {
    /// Upper bounds of the latency buckets in seconds: Prometheus' defaults.
    package static let bucketBounds: [Double] = [
        0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10,
    ]

    package let service: String
    package let name: String
    let method: GRPCMethod
    package internal(set) var started: UInt64 = 0
    /// Messages of requests.
    package internal(set) var received: UInt64 = 0
    /// Messages of responses.
    package internal(set) var sent: UInt64 = 0
    private var handled: [UInt64] = Array(repeating: 0, count: GRPCStatus.Code.allCases.count)
    /// Calls by latency, with one more bucket for the slowest; counted while the router measures.
    package private(set) var buckets: [UInt64] = Array(repeating: 0, count: bucketBounds.count + 1)
    package private(set) var sumSeconds: Double = 0

    init(service: String, name: String, method: GRPCMethod) {
        self.service = service
        self.name = name
        self.method = method
    }

    /// How many calls ended with a code.
    package func handled(_ code: GRPCStatus.Code) -> UInt64 { handled[Int(code.rawValue)] }

    func ended(_ code: GRPCStatus.Code, began: NIODeadline?) {
        handled[Int(code.rawValue)] += 1
        guard let began else { return }
        let seconds: Double = Double((NIODeadline.now() - began).nanoseconds) / 1e9
        buckets[Self.bucketBounds.firstIndex { seconds <= $0 } ?? Self.bucketBounds.count] += 1
        sumSeconds += seconds
    }
}

package import Primitives
package import Wire

/// A registered gRPC method and the counts of its calls. Belongs to the router's event loop.
package final class GRPCRoute {
    package let service: String
    package let name: String
    let method: GRPCMethod
    package internal(set) var started: UInt64 = 0
    /// Messages of requests.
    package internal(set) var received: UInt64 = 0
    /// Messages of responses.
    package internal(set) var sent: UInt64 = 0
    private var handled: [UInt64] = Array(repeating: 0, count: GRPCStatus.Code.allCases.count)
    /// Calls by latency, in Prometheus' default buckets; counted while the router measures.
    package private(set) var latencies = Histogram(bounds: [
        0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10,
    ])
    /// The same by outcome, in etcd's buckets; always counted.
    private var durations: [Histogram] = Array(repeating: Histogram(), count: 4)

    init(service: String, name: String, method: GRPCMethod) {
        self.service = service
        self.name = name
        self.method = method
    }

    /// How many calls ended with a code.
    package func handled(_ code: GRPCStatus.Code) -> UInt64 { handled[Int(code.rawValue)] }

    package func durations(isSuccess: Bool, isReadOnly: Bool) -> Histogram {
        durations[Self.place(isSuccess: isSuccess, isReadOnly: isReadOnly)]
    }

    private static func place(isSuccess: Bool, isReadOnly: Bool) -> Int {
        (isReadOnly ? 2 : 0) + (isSuccess ? 0 : 1)
    }

    func ended(_ code: GRPCStatus.Code, nanoseconds: Int64, isReadOnly: Bool, measuresLatency: Bool)
    {
        handled[Int(code.rawValue)] += 1
        durations[Self.place(isSuccess: code == .ok, isReadOnly: isReadOnly)].observe(
            nanoseconds: nanoseconds)
        if measuresLatency { latencies.observe(nanoseconds: nanoseconds) }
    }
}

import Primitives

/// One client reads 100 MB in one range while another one puts, one request after the other.
final class RangeStall: LoadPattern {
    static let keys: Int = 100_000_000 / RequestTemplate.largeValueBytes
    private static let (reader, writer): (Int, Int) = (0, 1)

    private let driver: LoadDriver
    private let put: RequestTemplate = RequestTemplate.put()
    private var putBegan: Int64?
    private var longestPut: Int64 = 0
    private var rangeEnded: Int64?
    private var hasErrors: Bool = false

    init(_ cluster: ServerCluster) throws {
        driver = try LoadDriver(clients: 2, ports: cluster.clientPorts, clientsPerConnection: 1)
    }

    /// - Returns: the nanoseconds of the range and of the longest put.
    func run() throws -> (range: Double, longestPut: Double) {
        driver.pattern = self
        defer { driver.close() }
        let range: RequestTemplate = RequestTemplate.largeRange(count: Self.keys)
        driver.edit(Self.reader) { range.write(into: &$0, key: 0) }
        let began: Int64 = nanoseconds()
        driver.submit(Self.reader, range.method)
        beginPut()
        try driver.run(until: began + 120_000_000_000) { putBegan != nil }
        guard let rangeEnded, !hasErrors else {
            throw LoadFailure.tooManyErrors(
                measurement: "range of 100 MB",
                first: driver.firstMessage ?? driver.failure ?? "no complete response")
        }
        return (Double(rangeEnded - began), Double(longestPut))
    }

    private func beginPut() {
        driver.edit(Self.writer) { put.write(into: &$0, key: 0) }
        putBegan = nanoseconds()
        driver.submit(Self.writer, put.method)
    }

    func finished(_ client: Int) {
        if !driver.streams[client].isAnswered { hasErrors = true }
        guard client == Self.writer, let began = putBegan else {
            rangeEnded = driver.readTime
            return
        }
        longestPut = max(longestPut, driver.readTime - began)
        putBegan = nil
        if rangeEnded == nil { beginPut() }
    }

    func received(_ client: Int, _ bytes: UnsafeRawBufferPointer) {}
}

extension ServingStore {
    /// The longest wait of a put as a share of a large range's time; the median of seven.
    func measureRangeStall(_ report: inout ComparisonReport) throws {
        let name: String = "longest put during a range of 100 MB"
        guard report.wants(name) else { return }
        var shares: [Double] = []
        var times: [Double] = []
        for contender in contenders {
            let cluster: ServerCluster = try ServerCluster(
                contender, memberCount: 1, folder: FolderTree(path: "\(folder.path)/stall"))
            defer { cluster.discard() }
            try cluster.start()
            _ = try ClosedLoop(cluster, .largeFill(keys: RangeStall.keys), clients: 100, seed: 1)
                .runToEnd()
            try Interruption.pause(milliseconds: 2_000)
            let runs: [(range: Double, longestPut: Double)] = try (0..<7).map { _ in
                try RangeStall(cluster).run()
            }
            shares.append(Median.of(runs.map { $0.longestPut / $0.range }))
            times.append(Median.of(runs.map { $0.range }) / 1e6)
        }
        report.add("range of 100 MB", times[0], times[1], text: { "\(rounded($0)) ms" }, goal: nil)
        report.add(name, shares: shares, goal: .atMost(.time, 0.1), hasErrors: false)
    }
}

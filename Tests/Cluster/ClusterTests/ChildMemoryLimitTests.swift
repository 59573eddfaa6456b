import ChildProcesses
import Testing

@Suite struct ChildMemoryLimitTests {
    private var allowance = ChildMemoryLimit(limit: 512 << 20, machineBytes: 4 << 30)

    private mutating func use(_ mebibytes: Int64, second: Int, isOnOneObject: Bool = false)
        -> String?
    {
        allowance.objection(
            toUsing: mebibytes << 20, at: .seconds(second), isOnOneObject: isOnOneObject)
    }

    @Test mutating func `a leak and a runaway are stopped at the limit`() {
        #expect(use(100, second: 1) == nil && allowance.shortage == nil)
        #expect(use(513, second: 2, isOnOneObject: true) == "more than 512Mi of memory")
        #expect(use(513, second: 3_600) == "more than 512Mi of memory")
    }

    @Test mutating func `what a start needs is granted and named`() {
        #expect(
            use(1_000, second: 5) == nil && use(1_400, second: 3_600, isOnOneObject: true) == nil)
        #expect(allowance.shortage?.hasSuffix("--process-memory-limit 1536Mi") == true)
        #expect(use(1_501, second: 3_601) == "more than 1500Mi of memory")
    }

    @Test mutating func `half of the machine stays free`() {
        #expect(use(2_100, second: 5)?.hasSuffix("3200Mi, or use a larger machine") == true)
    }
}

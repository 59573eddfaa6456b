import Testing

@testable import Benchmarks

@Suite struct DurationsTests {
    @Test func `percentiles are taken from the sorted durations`() {
        let durations = Durations((1...100).reversed().map { Int64($0) * 1_000 })
        #expect(durations.microseconds(0.5) == 51)
        #expect(durations.microseconds(0.99) == 100)
        #expect(Durations([]).microseconds(0.99) == 0)
    }
}

import MachineChecks
import Testing

@Suite struct DiskForecastTests {
    /// Observes a disk of 100 GB every minute, from the start of 1970.
    private func message(hours: Double, usedGigabytes: (Double) -> Double) -> String? {
        var forecast = DiskForecast()
        for minute in 0...Int64(hours * 60) {
            let used = Int64(usedGigabytes(Double(minute) / 60) * 1e9)
            forecast.observe(
                .init(usedBytes: used, freeBytes: 100_000_000_000 - used), atSeconds: minute * 60)
        }
        return forecast.problem(at: "/data")?.message
    }

    @Test func `steady growth gives the day`() {
        #expect(
            message(hours: 10) { 50 + $0 / 2 }
                == "the disk of /data is 55 % full, and at its present growth it is full on 1970-01-05. Free space there, or enlarge it"
        )
        #expect(message(hours: 5) { 50 + $0 / 2 } == nil)
        #expect(message(hours: 30) { 50 + $0 / 10 } == nil)
    }

    @Test func `one large download predicts nothing`() {
        #expect(message(hours: 12) { $0 < 9 ? 20 : 70 } == nil)
    }

    @Test func `a nearly full disk is reported until space is freed`() {
        #expect(message(hours: 0.1) { _ in 92 } == nil)
        #expect(
            message(hours: 0.2) { _ in 92 }?.hasPrefix("the disk of /data is 92 % full.") == true)
        #expect(message(hours: 1.05) { $0 < 1.02 ? 92 : 89 } == nil)
    }
}

import Primitives
import Testing

@Suite struct DurationTextTests {
    @Test(
        arguments: [
            ("0", 0), ("1h30m", 5_400_000_000_000), ("-1.5s", -1_500_000_000), (".5us", 500),
            ("+3\u{3BC}s", 3_000), ("9223372036854775807ns", .max),
            ("-9223372036854775808ns", .min),
            ("9223372036854775808ns", nil), ("", nil), ("5", nil), ("s", nil), ("1d", nil),
            ("1..2s", nil), ("1s ", nil),
        ] as [(String, Int64?)])
    func `durations are read as Go reads them`(text: String, nanoseconds: Int64?) {
        #expect(DurationText.nanoseconds(text) == nanoseconds)
    }

    @Test func `a caller chooses the units, and can refuse signs and fractions`() {
        #expect(DurationText.wholeMilliseconds("2d", units: ["d"]) == 172_800_000)
        for text in ["0", "1.5d", "-1d", "1h"] {
            #expect(DurationText.wholeMilliseconds(text, units: ["d"]) == nil)
        }
    }
}

import Primitives
import Testing

@Suite struct SaturatingTests {
    @Test func `every result is the true one, clamped`() {
        var wrong: [String] = []
        for left in Int8.min...Int8.max {
            for right in [Int8.min, -100, -1, 0, 1, 2, 100, .max] {
                let (a, b) = (Int(left), Int(right))
                let results = [
                    left.saturatingAdding(right), left.saturatingSubtracting(right),
                    left.saturatingMultiplied(by: right),
                ]
                if results != [a + b, a - b, a * b].map({ Int8(clamping: $0) }) {
                    wrong.append("\(a) \(b)")
                }
            }
        }
        #expect(wrong == [])
        #expect(UInt8(1).saturatingSubtracting(2) == 0)
    }

    @Test func `floating-point numbers become the nearest integer toward zero`() {
        let values: [Double] = [.nan, .infinity, -.infinity, 1e19, -1e19, 2.9, -2.9]
        #expect(values.map { $0.saturated(to: Int64.self) } == [0, .max, .min, .max, .min, 2, -2])
    }
}

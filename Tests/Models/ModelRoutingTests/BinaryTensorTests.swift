import ModelRouting
import Testing

@Suite struct BinaryTensorTests {
    private func response(_ value: Double, id: Int = 0) -> InferenceResponse {
        let output = #"{"datatype":"FP64","parameters":{"binary_data_size":8}}"#
        let bytes: [UInt8] = (0..<8).map { UInt8(truncatingIfNeeded: value.bitPattern >> (8 * $0)) }
        return InferenceResponse(Array(#"{"id":"\#(id)","outputs":[\#(output)]}"#.utf8) + bytes)
    }

    @Test func `binary tensors are judged and compared by their values`() {
        // One byte of 9.0 is a quote.
        #expect(response(9).defect(at: "/infer") == nil)
        #expect(response(.nan).defect(at: "/infer") == "a result that is not a number")
        #expect(response(9).agrees(with: response(9.000001, id: 1)))
        #expect(!response(1).agrees(with: response(2)))
    }
}

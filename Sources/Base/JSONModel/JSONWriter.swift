public import Primitives

extension JSON {
    /// The value as compact JSON, escaped as Go's encoding/json does, members in their order.
    public var encoded: Bytes {
        var bytes: Bytes = []
        write(to: &bytes)
        return bytes
    }

    /// The same as text.
    public var encodedText: String {
        var output = JSONOutput()
        output.write(self)
        return output.text
    }

    /// Appends the value as compact JSON.
    public func write(to bytes: inout Bytes) {
        var output = JSONOutput()
        output.write(self)
        output.copy(to: &bytes)
    }
}

extension JSONObject {
    /// Appends the members as a compact JSON object.
    public func write(to bytes: inout Bytes) {
        JSON.object(self).write(to: &bytes)
    }
}

/// Appends a whole number in decimal.
func appendDecimal(_ value: Int64, to bytes: inout Bytes) {
    if value < 0 { bytes.append(UInt8(ascii: "-")) }
    let start = bytes.count
    var rest = value.magnitude
    repeat {
        bytes.append(UInt8(truncatingIfNeeded: rest % 10) + UInt8(ascii: "0"))
        rest /= 10
    } while rest > 0
    bytes[start...].reverse()
}

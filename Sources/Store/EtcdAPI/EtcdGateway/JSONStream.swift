package import JSONModel
package import Primitives

/// What is wrong with a JSON request.
package struct JSONProblem: Error, Equatable, CustomStringConvertible {
    package let description: String

    init(_ description: String) {
        self.description = description
    }
}

/// Cuts a body that arrives in pieces into the JSON objects that follow each other in it.
package struct JSONSplitter {
    private let bytesMax: Int
    private var pending: Bytes = []
    private var depth: Int = 0
    private var isInString: Bool = false
    private var isEscaped: Bool = false

    /// - Parameter bytesMax: of one object.
    package init(bytesMax: Int) {
        self.bytesMax = bytesMax
    }

    /// Whether an object has begun and not ended.
    package var isInObject: Bool { !pending.isEmpty }

    /// The objects that end within the next bytes.
    package mutating func take(_ bytes: Bytes) throws(JSONProblem) -> [JSON] {
        var objects: [JSON] = []
        for byte in bytes {
            if depth == 0 {
                if [0x20, 0x0A, 0x0D, 0x09].contains(byte) { continue }
                guard byte == UInt8(ascii: "{") else { throw JSONProblem("expected a JSON object") }
            }
            guard pending.count < bytesMax else {
                throw JSONProblem("etcdserver: request is too large")
            }
            pending.append(byte)
            if isInString {
                isInString = isEscaped || byte != 0x22
                isEscaped = !isEscaped && byte == 0x5C
                continue
            }
            isInString = byte == 0x22
            if byte == UInt8(ascii: "{") { depth += 1 }
            if byte == UInt8(ascii: "}") { depth -= 1 }
            guard depth == 0 else { continue }
            objects.append(try Self.parse(pending))
            pending = []
        }
        return objects
    }

    private static func parse(_ bytes: Bytes) throws(JSONProblem) -> JSON {
        var duplicates: [String] = []
        let object: JSON
        do {
            object = try JSON(parsingProtobuf: bytes, duplicates: &duplicates)
        } catch {
            throw JSONProblem("invalid JSON: \(error)")
        }
        guard let path = duplicates.first else { return object }
        throw JSONProblem("duplicate field \(path)")
    }
}

/// Puts JSON together.
package struct JSONWriter {
    package private(set) var bytes: Bytes = []

    package init() {}

    /// Appends what is JSON already.
    package mutating func write(raw text: String) {
        bytes += text.utf8
    }

    /// Appends a string; what is not UTF-8 becomes U+FFFD.
    package mutating func write(string: Bytes) {
        bytes += JSON.string(String(decoding: string, as: UTF8.self)).encoded
    }
}

/// Base64 as protobuf's JSON takes it: either alphabet, with or without padding.
package enum LenientBase64 {
    package static func decode(_ text: Bytes) -> Bytes? {
        var standard: Bytes = text.compactMap { byte in
            switch byte {
            case UInt8(ascii: "-"): UInt8(ascii: "+")
            case UInt8(ascii: "_"): UInt8(ascii: "/")
            case 0x0A, 0x0D: nil
            default: byte
            }
        }
        while standard.count % 4 != 0 { standard.append(UInt8(ascii: "=")) }
        return Base64.decode(String(decoding: standard, as: UTF8.self))
    }
}

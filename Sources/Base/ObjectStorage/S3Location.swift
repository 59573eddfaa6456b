/// An object or a key prefix in a bucket.
package struct S3Location: Sendable, Equatable, CustomStringConvertible {
    /// S3's limit, in bytes of UTF-8.
    package static let keyBytesMax: Int = 1_024

    package var bucket: String
    /// Literal, as the AWS CLI takes it: never percent-decoded. Empty for the whole bucket.
    package var key: String

    package init(bucket: String, key: String) {
        self.bucket = bucket
        self.key = key
    }

    /// Parses `s3://BUCKET/KEY`.
    package init(parsing text: String) throws(S3Error) {
        let rest: Substring.UTF8View = text[...].utf8.dropFirst("s3://".utf8.count)
        let name: Substring.UTF8View = rest.prefix { $0 != UInt8(ascii: "/") }
        // Wider than today's rule for new buckets: older ones have capitals and underscores.
        let isValid: Bool = name.allSatisfy { PercentEncoding.isUnreserved($0) }
        guard Self.isS3(text), isValid, (3...255).contains(name.count) else {
            throw .configuration(
                "invalid location \"\(text)\": expected s3://BUCKET/KEY, with a bucket name of 3"
                    + " or more letters, digits, dots and hyphens")
        }
        bucket = String(decoding: name, as: UTF8.self)
        key = String(decoding: rest.dropFirst(name.count + 1), as: UTF8.self)
    }

    package static func isS3(_ text: String) -> Bool {
        text.utf8.starts(with: "s3://".utf8)
    }

    package var description: String { "s3://\(bucket)/\(key)" }
}

/// An entry of a listing.
package struct S3Object: Sendable, Equatable {
    package var key: String
    package var size: Int
    /// With its quotation marks.
    package var etag: String
    /// RFC 3339 in a listing; empty from `head`.
    package var lastModified: String = ""
}

/// RFC 3986 encoding as Signature Version 4 requires it.
enum PercentEncoding {
    static func isUnreserved(_ byte: UInt8) -> Bool {
        switch Unicode.Scalar(byte) {
        case "a"..."z", "A"..."Z", "0"..."9", "-", "_", ".", "~": true
        default: false
        }
    }

    static func encode(_ text: String, keepsSlashes: Bool = false) -> String {
        var encoded: String = ""
        for byte in text.utf8 {
            if isUnreserved(byte) || (keepsSlashes && byte == UInt8(ascii: "/")) {
                encoded.unicodeScalars.append(Unicode.Scalar(byte))
            } else {
                encoded += (byte < 16 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)
            }
        }
        return encoded
    }
}

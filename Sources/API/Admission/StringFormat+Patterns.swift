internal import RegularExpressions

extension StringFormat {
    /// Formats that a pattern describes, by their names without dashes.
    static let patterns: [String: RegularExpression] = {
        let hex: String = "[0-9a-fA-F]"
        let octet: String = #"\s*(25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)\s*"#
        let label: String = #"[\d\p{S}\p{L}]([-\d\p{S}\p{L}]*[\d\p{S}\p{L}])?"#
        let macs: [String] = ["5", "7", "19"].flatMap {
            ["\(hex){2}(:\(hex){2}){\($0)}", "\(hex){2}(-\(hex){2}){\($0)}"]
        }
        let isbn10: String = #"([\s-]*\d){9}[\s-]*[\dX]"#
        let isbn13: String = #"([\s-]*\d){13}"#
        let sources: [String: String] = [
            "hostname": "(\(label)\\.)*\(label)",
            "mac": macs.joined(separator: "|") + "|\(hex){4}(\\.\(hex){4}){2,3}",
            "hexcolor": "#?(\(hex){3}){1,2}", "rgbcolor": "rgb\\(\(octet),\(octet),\(octet)\\)",
            "bsonobjectid": "\(hex){24}", "ssn": #"\d{3}[- ]\d\d[- ]\d{4}"#, "isbn10": isbn10,
            "isbn13": isbn13, "isbn": "\(isbn10)|\(isbn13)", "creditcard": #"(\D*\d){13,16}\D*"#,
        ]
        return sources.compactMapValues { try? RegularExpression("^(?:\($0))$") }
    }()
}

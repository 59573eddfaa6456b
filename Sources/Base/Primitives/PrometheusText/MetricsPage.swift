/// Text in Prometheus' exposition format.
package struct MetricsPage: Sendable {
    package static let contentType: String = "text/plain; version=0.0.4; charset=utf-8"

    package private(set) var text: String = ""

    package init() {}

    /// Labels without braces, with their values escaped.
    package static func labels(_ pairs: KeyValuePairs<String, String>) -> String {
        var bytes: [UInt8] = []
        for (name, value) in pairs {
            bytes += ((bytes.isEmpty ? "" : ",") + name + "=\"").utf8
            for byte in value.utf8 {
                if byte == 0x22 || byte == 0x5C || byte == 0x0A { bytes.append(0x5C) }
                bytes.append(byte == 0x0A ? UInt8(ascii: "n") : byte)
            }
            bytes.append(0x22)
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    package mutating func head(_ name: String, _ type: String, _ help: String) {
        text += "# HELP \(name) \(help)\n# TYPE \(name) \(type)\n"
    }

    /// One sample; `labels` with braces, or empty.
    package mutating func value(_ name: String, _ labels: String, _ value: String) {
        text += "\(name)\(labels) \(value)\n"
    }

    package mutating func line(
        _ name: String, _ type: String, _ help: String, _ labels: String, _ value: String
    ) {
        head(name, type, help)
        self.value(name, labels, value)
    }

    /// A family, if it has samples; their labels without braces. Nil values are left out.
    package mutating func family(
        _ name: String, _ help: String, _ samples: [(labels: String, value: String?)]
    ) {
        guard samples.contains(where: { $0.value != nil }) else { return }
        head(name, name.hasSuffix("_total") ? "counter" : "gauge", help)
        for case (let labels, let number?) in samples {
            value(name, labels.isEmpty ? "" : "{\(labels)}", number)
        }
    }

    package mutating func gauge(_ name: String, _ help: String, _ number: some FixedWidthInteger) {
        line(name, "gauge", help, "", "\(number)")
    }

    package mutating func counter(_ name: String, _ help: String, _ number: some FixedWidthInteger)
    {
        line(name, "counter", help, "", "\(number)")
    }

    package mutating func histogram(_ name: String, _ help: String, _ histogram: Histogram) {
        head(name, "histogram", help)
        buckets(name, "", histogram)
    }

    /// One series of a histogram; `labels` without braces.
    package mutating func buckets(_ name: String, _ labels: String, _ histogram: Histogram) {
        let (before, alone): (String, String) =
            labels.isEmpty ? ("", "") : (labels + ",", "{\(labels)}")
        var total: UInt64 = 0
        for (bound, count) in zip(histogram.bounds, histogram.counts) {
            total += count
            value("\(name)_bucket", "{\(before)le=\"\(bound)\"}", "\(total)")
        }
        value("\(name)_bucket", "{\(before)le=\"+Inf\"}", "\(histogram.count)")
        value("\(name)_sum", alone, "\(histogram.sumSeconds)")
        value("\(name)_count", alone, "\(histogram.count)")
    }
}

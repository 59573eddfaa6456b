import Foundation
import TestThreads
import Testing

@testable import CEL

private let directory = ProcessInfo.processInfo.environment["CEL_CONFORMANCE"] ?? ""

/// Runs the `simple` test files of the CEL specification. docs/guides/CUSTOM-RESOURCES.md has
/// the count.
@Suite(.heavy) struct FullConformanceTests {
    /// Tests in which Kubernetes' CEL differs from the specification.
    private static let differences: Set<String> = [
        "ipv4/ipv4_equals_ipv6", "ipv4/ipv4_not_equals_ipv6",
    ]

    @Test(.enabled(if: !directory.isEmpty, "CEL_CONFORMANCE names no directory of textproto files"))
    func `the specification's tests pass`() throws {
        var counts: [String: Int] = [:]
        for file in try FileManager.default.contentsOfDirectory(atPath: directory).sorted()
        where file.hasSuffix(".textproto") {
            var bytes = Array(try Data(contentsOf: URL(filePath: "\(directory)/\(file)")))[...]
            for section in TextProto(&bytes).all("section") {
                for test in section.all("test") {
                    let name = "\(section["name"]?.text ?? "")/\(test["name"]?.text ?? "")"
                    if let reason = Self.exclusion(name, test) {
                        counts[reason, default: 0] += 1
                    } else if let problem = try Self.problem(test) {
                        Testing.Issue.record("\(name): \(test["expr"]?.text ?? ""): \(problem)")
                    } else {
                        counts["passed", default: 0] += 1
                    }
                }
            }
        }
        print("CEL conformance:", counts.sorted { $0.key < $1.key }.map { "\($0.value) \($0.key)" })
        #expect(counts["passed", default: 0] > 0)
    }

    private static func exclusion(_ name: String, _ test: TextProto) -> String? {
        let source = test["expr"]?.text ?? ""
        if ["TestAllTypes", "google.protobuf.", "NestedTest"].contains(where: source.contains),
            source.contains("{") || source.contains("TestAllTypes")
        {
            return "need protobuf messages"
        }
        if test.all("bindings").contains(where: { $0["value"]?["value"]?["object_value"] != nil }) {
            return "need protobuf messages"
        }
        return differences.contains(name) ? "differ in Kubernetes" : nil
    }

    private static func problem(_ test: TextProto) throws -> String? {
        var values: [String: Value] = [:]
        for binding in test.all("bindings") {
            values[binding["key"]?.text ?? ""] = try value(binding["value"]?["value"])
        }
        var host = HostFunctions()
        host.zoneOffset = { zone, seconds in
            TimeZone(identifier: zone).map {
                Int64($0.secondsFromGMT(for: Date(timeIntervalSince1970: Double(seconds))))
            }
        }
        let expectsError = test["eval_error"] != nil
        let program: Program
        do {
            program = try Program(
                test["expr"]?.text ?? "", variables: values.mapValues { _ in .dyn },
                checking: test["disable_check"]?.text == "true" ? .unchecked : .standard)
        } catch {
            return expectsError ? nil : error.description
        }
        switch program.evaluate(host: host, { values[$0] }) {
        case .failure(let error): return expectsError ? nil : error.description
        case .success(let found):
            let wanted = try test["value"].map(value) ?? .bool(true)
            let isSame =
                try found.equals(wanted, CostMeter())
                || (found.real?.isNaN == true && wanted.real?.isNaN == true)
            return !expectsError && isSame && found.typeName == wanted.typeName ? nil : "\(found)"
        }
    }

    private static func value(_ message: TextProto?) throws -> Value {
        let (kind, content) = try #require(message?.fields.first)
        switch kind {
        case "null_value": return .null
        case "bool_value": return .bool(content.text == "true")
        case "int64_value": return .int(try #require(Int64(content.text)))
        case "uint64_value": return .uint(try #require(UInt64(content.text)))
        case "double_value": return .double(try #require(Double(content.text)))
        case "string_value": return .string(content.text)
        case "bytes_value": return .bytes(content.bytes)
        case "type_value": return .type(content.text)
        case "list_value": return .list(try content.all("values").map(value))
        default:
            try #require(kind == "map_value")
            var map = ValueMap()
            for entry in content.all("entries") {
                try map.insert(value(entry["value"]), for: value(entry["key"]))
            }
            return .map(map)
        }
    }
}

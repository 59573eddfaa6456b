import ResourceModel
import Testing

@testable import APIServer

/// Queries that were written for the first release keep their results.
@Suite(.timeLimit(.minutes(15))) struct MetricsTests {
    private struct Sample: Hashable {
        var name: String
        var labels: [String: String]
    }

    /// Parses Prometheus' text format strictly: no series and no family occurs twice.
    private static func samples(_ text: String) throws -> [Sample: Double] {
        var samples: [Sample: Double] = [:]
        var families: [String] = []
        for line in text.split(separator: "\n") where !line.hasPrefix("# HELP ") {
            if line.hasPrefix("# TYPE ") {
                let family = String(line.split(separator: " ")[2])
                #expect(!families.contains(family))
                families.append(family)
                continue
            }
            let match = try #require(line.wholeMatch(of: #/(\w+)(?:\{(.*)\})? (\S+)/#), "\(line)")
            var sample = Sample(name: String(match.1), labels: [:])
            for label in (match.2 ?? "").split(separator: ",") {
                let pair = try #require(label.wholeMatch(of: #/(\w+)="([^"]*)"/#), "\(line)")
                #expect(sample.labels.updateValue(String(pair.2), forKey: String(pair.1)) == nil)
            }
            #expect(sample.name.hasPrefix(families.last ?? "no family"))
            let value = try #require(Double(match.3))
            #expect(samples.updateValue(value, forKey: sample) == nil)
        }
        return samples
    }

    @Test func `every name and label of 495e27a is served, and a request counts once`() async throws
    {
        try await TestServer.run { server in
            let maps = "/api/v1/namespaces/default/configmaps"
            let map: JSON = ["apiVersion": "v1", "kind": "ConfigMap", "metadata": ["name": "a"]]
            _ = try await server.send("POST", maps, map)
            _ = try await server.send("PUT", maps + "/a", map)
            _ = try await server.merge(maps + "/a", ["data": ["a": "b"]])
            _ = try await server.send(
                "PATCH", maps + "/a?fieldManager=m", map, type: "application/apply-patch+yaml")
            for path in [maps, maps + "/a", maps + "/none", "/version"] {
                _ = try await server.send("GET", path)
            }
            for method in ["HEAD", "BREW", "DELETE"] {
                _ = try await server.send(method, maps + "/a")
            }
            let samples = try Self.samples(try await server.send("GET", "/metrics").text)
            func sum(_ name: String, _ labels: [String: String] = [:]) -> Double? {
                let chosen = samples.filter { sample, _ in
                    sample.name == name && labels.allSatisfy { sample.labels[$0.key] == $0.value }
                }
                return chosen.isEmpty ? nil : chosen.values.reduce(0, +)
            }
            // What that release counts for these requests.
            let released: [(verb: String, code: String, count: Double)] = [
                ("POST", "201", 1), ("PUT", "200", 1), ("PATCH", "200", 2), ("GET", "200", 3),
                ("GET", "404", 1), ("HEAD", "200", 1), ("other", "405", 1), ("DELETE", "200", 1),
            ]
            let total = "apiserver_request_total"
            for (verb, code, count) in released {
                #expect(sum(total, ["verb": verb, "code": code]) != nil, "\(verb) \(code)")
                #expect(sum(total, ["method": verb, "code": code]) == count, "\(verb) \(code)")
            }
            #expect(sum(total) == 11)
            #expect(sum(total, ["verb": "LIST", "resource": "configmaps"]) == 1)
            #expect(sum("apiserver_request_duration_seconds_count") == 11)
            #expect(sum("apiserver_request_duration_seconds_sum") == 0)
            #expect(sum("apiserver_longrunning_requests", ["verb": "WATCH"]) == 0)
        }
    }

    @Test func `the series of a resource that is no longer served are dropped`() async throws {
        try await TestServer.run { server in
            let service = server.parts.service
            for (group, resource) in [("", "pods"), ("example.org", "things"), ("", "")] {
                let labels = APIMetrics.Labels(
                    verb: "GET", method: "GET", group: group, version: "v1", resource: resource)
                service.metrics.count(labels, 200, nanoseconds: 1)
            }
            service.metrics.forgetResources(except: service.registry.contents)
            let resources = try Self.samples(service.metrics.text(watches: 0)).keys
            #expect(Set(resources.compactMap { $0.labels["resource"] }) == ["pods", ""])
        }
    }
}

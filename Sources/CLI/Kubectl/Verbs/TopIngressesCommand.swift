internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Objects
internal import Printing
internal import ResourceModel

struct TopIngressesCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "ingresses",
        abstract: "Show rate, errors and latency of each Ingress backend.",
        discussion: """
            Samples every node's metrics twice, which needs the nodes/proxy permission. If no \
            requests arrive between the samples, the totals are shown instead.

            keelson top ingresses -A
            """, aliases: ["ingress", "ing"])
    @Flag(name: [.customShort("A"), .long], help: "Show all namespaces.") var allNamespaces: Bool =
        false
    @OptionGroup var cluster: ClusterOptions

    /// By the class of the response, and the histogram's `sum` and `count`.
    private typealias Counters = [String: Double]
    private static let codes: [String] = ["none", "1xx", "2xx", "3xx", "4xx", "5xx"]

    func run(_ session: Session) throws {
        let nodes: [String] = try session.list(
            session.directory.kind(named: "nodes"), namespace: ""
        ).items.map { Node($0) }.filter(\.isReady).map(\.name)
        let start: ContinuousClock.Instant = .now
        let first: [ObjectKey: Counters] = try read(nodes, session)
        guard !first.isEmpty else {
            return Standard.complain(
                "No resources found" + (allNamespaces ? "" : " in \(session.namespace) namespace."))
        }
        Standard.pause(.seconds(2))
        let seconds: Double = start.duration(to: .now) / .seconds(1)
        let rows: [[String]] = try read(nodes, session).sorted { $0.key < $1.key }.map {
            key, total in
            let recent: Counters = total.merging(first[key] ?? [:]) { max(0, $0 - $1) }
            let shown: Counters = Self.requests(recent) > 0 ? recent : total
            let shares: [String] = ["4xx", "5xx", "none"].map {
                TrafficTable.decimal(100 * shown[$0, default: 0] / max(1, Self.requests(shown)))
                    + "%"
            }
            let mean: Double = 1_000 * shown["sum", default: 0] / max(1, shown["count", default: 0])
            let cells: [String] = [
                key.namespace, key.name, "\(Int(min(Self.requests(total), 1e15)))",
                TrafficTable.decimal(Self.requests(recent) / seconds),
            ]
            return cells + shares + [TrafficTable.decimal(mean) + "ms"]
        }
        Standard.say(
            PrintedTable(
                names: [
                    "NAMESPACE", "SERVICE", "REQUESTS", "REQ/S", "4XX", "5XX", "UNANSWERED", "MEAN",
                ], rows: rows
            ).lines)
    }

    private static func requests(_ counters: Counters) -> Double {
        codes.reduce(0) { $0 + counters[$1, default: 0] }
    }

    private func read(_ nodes: [String], _ session: Session) throws -> [ObjectKey: Counters] {
        let series =
            #/keelson_ingress_\w+_(total|sum|count)\{namespace="([\w-]+)",service="([\w-]+)"(?:,code="(\w+)")?\} (\d[\d.e+-]*)/#
        var counters: [ObjectKey: Counters] = [:]
        for node in nodes {
            var request = ClusterClient.Request("GET", "/api/v1/nodes/\(node)/proxy/metrics")
            request.accept = "*/*"
            for line in String(decoding: try session.client.bytes(request), as: UTF8.self).split(
                separator: "\n") where line.hasPrefix("keelson_ingress_")
            {
                guard let match = line.wholeMatch(of: series),
                    allNamespaces || match.2 == session.namespace
                else { continue }
                counters[ObjectKey(String(match.2), String(match.3)), default: [:]][
                    String(match.4 ?? match.1), default: 0] += Double(match.5) ?? 0
            }
        }
        return counters
    }
}

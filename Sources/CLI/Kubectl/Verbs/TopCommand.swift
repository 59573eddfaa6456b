internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import GatewayModel
internal import HostSystem
internal import ModelKinds
internal import ModelPlanning
internal import ModelRouting
internal import Planning
internal import Printing
internal import ResourceModel

package struct TopCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "top",
        abstract: "Show the usage of pods and nodes, and the traffic of models and Ingresses.",
        subcommands: [
            TopPodsCommand.self, TopNodesCommand.self, TopModelsCommand.self,
            TopIngressesCommand.self,
        ])

    package init() {}
}

struct TopModelsCommand: ClusterCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "models", abstract: "Show share, rate, errors and latency of each revision.",
        discussion: "keelson top models -w", aliases: ["model", "modeldeployments", "mdep"])
    @Argument(help: "Show only this ModelDeployment.") var name: String?
    @Flag(name: .shortAndLong, help: "Keep refreshing, with a sparkline of the rate.") var watch:
        Bool = false
    @Flag(name: [.customShort("A"), .long], help: "Show all namespaces.") var allNamespaces: Bool =
        false
    @Flag(help: "Show requests and tokens by API key instead.") var byKey: Bool = false
    @OptionGroup var cluster: ClusterOptions

    /// Gateways report every two or three seconds, so a rate needs at least this long.
    private static let sampleSeconds: Int64 = 3

    func run(_ session: Session) throws {
        var table: TrafficTable = TrafficTable(showsNamespace: allNamespaces, isByKey: byKey)
        guard try sample(into: &table, session) else { return }
        repeat {
            if (table.isActive && !byKey) || watch {
                Standard.pause(.seconds(Self.sampleSeconds))
                _ = try sample(into: &table, session)
            }
            if watch, Standard.isTerminal { Standard.write("\u{1B}[H\u{1B}[2J") }
            Standard.say(table.lines + (watch && !Standard.isTerminal ? [""] : []))
        } while watch
    }

    /// - Returns: false if there is nothing to show or to wait for.
    private func sample(into table: inout TrafficTable, _ session: Session) throws -> Bool {
        let namespace: String = allNamespaces ? "" : session.namespace
        let deployments: [JSON] = try session.list(
            try session.directory.kind(named: "modeldeployments"), namespace: namespace
        ).items.filter { name == nil || $0.objectName == name }
        if deployments.isEmpty, !watch {
            if let name { throw CommandFailure("modeldeployment \(GoText.quoted(name)) not found") }
            Standard.complain(
                "No resources found" + (allNamespaces ? "" : " in \(namespace) namespace."))
            return false
        }
        func labelled(_ kind: String) throws -> [Resource] {
            try session.list(
                try session.directory.kind(named: kind), namespace: namespace,
                labels: GatewayContract.deploymentLabel
            ).items.map(Resource.init)
        }
        table.add(
            deployments.map(Resource.init), revisions: try labelled("deployments.apps"),
            leases: try labelled("leases.coordination.k8s.io"),
            at: WallTime(seconds: Standard.nowSeconds))
        return true
    }
}

/// Turns successive readings of the gateways' counters into rates.
struct TrafficTable {
    private typealias Reading = (time: Int64, counts: RequestCounts)

    private static let readingsMax: Int = 21

    let showsNamespace: Bool
    let isByKey: Bool
    /// Whether any revision has counted tokens.
    private var hasTokens: Bool = false
    private(set) var isActive: Bool = false
    private var rows: [[String]] = []
    /// By the UID of a revision's Deployment.
    private var readings: [String: [Reading]] = [:]

    init(showsNamespace: Bool, isByKey: Bool) {
        (self.showsNamespace, self.isByKey) = (showsNamespace, isByKey)
    }

    var lines: [String] {
        let traffic: [String] = [
            "NAME", "REVISION", "VERSION", "READY", "SHARE", "REQUESTS", "REQ/S", "ERRORS", "P50",
            "P95", "P99",
        ]
        let names: [String] =
            isByKey
            ? ["NAME", "KEY", "REQUESTS", "LIMITED", "PROMPT-TOKENS", "COMPLETION-TOKENS"]
            : traffic + (hasTokens ? ["TOKENS", "TTFT", "TOKENS/S"] : []) + ["TREND"]
        return PrintedTable(names: (showsNamespace ? ["NAMESPACE"] : []) + names, rows: rows).lines
    }

    mutating func add(
        _ deployments: [Resource], revisions: [Resource], leases: [Resource], at now: WallTime
    ) {
        let earlier: [String: [Reading]] = readings
        (rows, readings) = ([], [:])
        let reports: [RouteReport] = deployments.map { deployment in
            GatewayContract.total(
                of: leases.filter { $0.controller?.uid == deployment.uid }, trial: nil, at: now)
        }
        hasTokens = reports.contains { !$0.usage.revisions.isEmpty }
        for (deployment, report) in zip(deployments, reports) {
            guard !isByKey else {
                rows += keyRows(deployment, report.usage)
                continue
            }
            let isRecent: Bool = now.seconds - report.lastActive < 10
            if isRecent { isActive = true }
            // Counters are as old as their report, unless nothing happens.
            let time: Int64 = isRecent ? report.lastActive : now.seconds
            for revision in revisions where revision.controller?.uid == deployment.uid {
                let counts: RequestCounts = report.revisions[revision.name] ?? RequestCounts()
                var series: [Reading] = earlier[revision.uid] ?? []
                if series.last?.counts.requests ?? 0 > counts.requests { series = [] }
                if time > series.last?.time ?? 0 { series.append((time, counts)) }
                readings[revision.uid] = series.suffix(Self.readingsMax)
                rows.append(
                    row(deployment, revision, counts, series, report.usage.revisions[revision.name])
                )
            }
        }
    }

    private func keyRows(_ deployment: Resource, _ usage: ModelUsage) -> [[String]] {
        usage.keys.sorted { $0.key < $1.key }.map { name, counts in
            let numbers: [Int] = [
                counts.requests, counts.limited, counts.promptTokens, counts.completionTokens,
            ]
            return (showsNamespace ? [deployment.namespace] : [])
                + [deployment.name, name.isEmpty ? "<none>" : name] + numbers.map { String($0) }
        }
    }

    private func row(
        _ deployment: Resource, _ revision: Resource, _ total: RequestCounts, _ series: [Reading],
        _ usage: ModelUsage.Revision?
    ) -> [String] {
        let rates: [Double] = zip(series, series.dropFirst()).map {
            Double($1.counts.requests - $0.counts.requests) / Double($1.time - $0.time)
        }
        // The last interval if it had requests, otherwise everything so far.
        var recent: RequestCounts = total
        if rates.last ?? 0 > 0 { recent.add(series[series.count - 2].counts, times: -1) }
        let share: ModelsV1alpha1.TrafficTarget? = ModelsV1alpha1.ModelDeployment(deployment.json)
            .status.traffic.first {
                $0.revisionName == revision.name
            }
        let version: String = revision.annotation("models.keelson.dev/version") ?? ""
        let ready: Int = Deployment(revision.json).status.readyReplicas
        var cells: [String] = showsNamespace ? [deployment.namespace] : []
        cells += [
            deployment.name, revision.name, version.isEmpty ? "-" : version,
            "\(ready)/\(Deployment(revision.json).spec.replicas ?? 0)",
            "\(share?.percent ?? 0)%", "\(total.requests)",
            Self.decimal(rates.last ?? 0),
            Self.decimal(100 * recent.errorRate) + "%",
        ]
        cells += [0.5, 0.95, 0.99].map { (quantile: Double) -> String in
            recent.milliseconds(atQuantile: quantile).map { Self.decimal($0) + "ms" } ?? "-"
        }
        if hasTokens {
            cells.append(
                usage.map { "\($0.counts.promptTokens + $0.counts.completionTokens)" } ?? "-")
            cells.append(
                usage?.firstToken.milliseconds(atQuantile: 0.5).map { Self.decimal($0) + "ms" }
                    ?? "-")
            cells.append(usage?.tokensPerSecond.map(Self.decimal) ?? "-")
        }
        return cells + [Self.sparkline(rates)]
    }

    static func decimal(_ value: Double) -> String {
        value >= 100 ? "\(Int(min(value, 1e15)))" : "\((value * 10).rounded() / 10)"
    }

    private static func sparkline(_ values: [Double]) -> String {
        let bars: [Character] = Array("▁▂▃▄▅▆▇█")
        let peak: Double = max(values.max() ?? 0, 1e-9)
        return values.isEmpty
            ? "-" : String(values.map { bars[Int((max(0, $0) / peak * 7).rounded())] })
    }
}

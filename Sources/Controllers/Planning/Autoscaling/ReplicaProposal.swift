internal import Primitives
package import ResourceModel

/// Why an autoscaler cannot act: the reason and message of its `ScalingActive` condition.
package struct AutoscalingFailure: Error, Sendable, Equatable {
    package var reason: String
    package var message: String

    package init(_ reason: String, _ message: String) {
        self.reason = reason
        self.message = message
    }
}

/// One entry of a HorizontalPodAutoscaler's `spec.metrics`.
package struct MetricSpec: Sendable {
    /// `Resource`, `ContainerResource`, `Pods`, `Object` or `External`.
    package let type: String
    /// The member that `type` names.
    package let source: JSON

    package init(_ json: JSON) {
        type = AutoscalingV2.MetricSpec(json).type
        source = json[type.prefix(1).lowercased() + type.dropFirst()] ?? .emptyObject
    }

    package var isResource: Bool { type == "Resource" || type == "ContainerResource" }
    package var name: String { isResource ? resource.name : identifier.name }
    /// Pods, object and external metrics have this field in common.
    package var identifier: AutoscalingV2.MetricIdentifier {
        AutoscalingV2.PodsMetricSource(source).metric
    }
    /// The container is empty for a resource of the whole pod.
    var resource: AutoscalingV2.ContainerResourceMetricSource { .init(source) }

    func covers(container: String) -> Bool {
        resource.container.isEmpty || resource.container == container
    }

    package func failure(_ message: String) -> AutoscalingFailure {
        AutoscalingFailure("FailedGet\(type)Metric", message)
    }

    /// As an entry of `status.currentMetrics`.
    func status(_ current: JSON) -> JSON {
        var source: JSON = source
        source["target"] = nil
        source["current"] = current
        return ["type": .string(type), type.prefix(1).lowercased() + type.dropFirst(): source]
    }

    /// In thousandths.
    func target(_ field: String) -> Double? { Self.thousandths(resource.target.json[field]) }

    static func thousandths(_ value: JSON?) -> Double? {
        value.flatMap { try? Quantity($0) }?.thousandths
    }
}

/// The number of replicas at which one metric would be at its target, by Kubernetes' algorithm.
package struct ReplicaProposal: Sendable {
    package private(set) var replicas: Int
    /// For `status.currentMetrics`.
    package private(set) var status: JSON = .emptyObject
    /// For events, as in `cpu resource utilization (percentage of request)`.
    private(set) var title: String

    /// The ratios of usage to target that change nothing.
    private let tolerated: ClosedRange<Double>
    /// A pod's CPU usage is not trusted during this time unless it was ready when measured.
    private static let warmUpSeconds: Int64 = 300
    /// A pod that became unready this soon after its start has never been ready.
    private static let readinessDelaySeconds: Int64 = 30

    /// - Parameter items: of the list that the metric's API returned.
    package init(
        for metric: MetricSpec, items: [JSON], pods: [Pod], current: Int,
        behavior: ScalingBehavior?,
        at now: WallTime
    ) throws(AutoscalingFailure) {
        replicas = current
        title = "\(metric.type.lowercased()) metric \(metric.name)"
        let down: Double = behavior?.scaleDown?.tolerance?.thousandths ?? 100
        let up: Double = behavior?.scaleUp?.tolerance?.thousandths ?? 100
        tolerated = (1 - max(0, down) / 1_000)...(1 + max(0, up) / 1_000)
        guard !items.isEmpty else {
            throw metric.failure("no metrics returned for \(metric.name)")
        }
        if metric.isResource || metric.type == "Pods" {
            try average(metric, items, pods, at: now)
        } else {
            try total(metric, items, pods)
        }
    }

    /// A metric with one value for the whole workload.
    private mutating func total(_ metric: MetricSpec, _ items: [JSON], _ pods: [Pod])
        throws(AutoscalingFailure)
    {
        let sum: Double = items.reduce(0) { $0 + (MetricSpec.thousandths($1["value"]) ?? 0) }
        let count: Double = Double(max(1, replicas))
        if let target = metric.target("averageValue"), target > 0 {
            status = metric.status(["averageValue": Self.quantity((sum / count).rounded(.up))])
            if replicas == 0 || !tolerated.contains(sum / (target * count)) {
                replicas = Self.whole(sum / target)
            }
        } else if let target = metric.target("value"), target > 0 {
            status = metric.status(["value": Self.quantity(sum)])
            let ready: Int = replicas == 0 ? 1 : pods.count { $0.phase == .running && $0.isReady }
            if replicas == 0 || !tolerated.contains(sum / target) {
                guard replicas == 0 || !pods.isEmpty else {
                    throw metric.failure("the target's selector matches no pods")
                }
                replicas = Self.whole(sum / target * Double(ready))
            }
        } else {
            throw metric.failure("the target has neither a value nor an averageValue")
        }
    }

    /// A metric with a value for each pod. Pods without a usable value damp the change: they count
    /// as idle when scaling up, and those without any as fully used when scaling down.
    private mutating func average(
        _ metric: MetricSpec, _ items: [JSON], _ pods: [Pod], at now: WallTime
    ) throws(AutoscalingFailure) {
        let percent: Double? = metric.resource.target.averageUtilization.map { Double($0) }
        guard let target = percent.map({ $0 / 100 }) ?? metric.target("averageValue"), target > 0
        else { throw metric.failure("the target has neither a utilization nor an averageValue") }
        var byPod: [String: JSON] = [:]
        for item in items {
            byPod[(item["describedObject"] ?? item["metadata"])["name"].stringValue ?? ""] = item
        }
        // A pod's weight is its request for a utilization, and 1 for an average value.
        var (usage, weight, count): (Double, Double, Int) = (0, 0, 0)
        var (missing, unready): ([Double], [Double]) = ([], [])
        for pod in pods where !pod.isTerminating && pod.phase != .failed {
            let own: Double = percent == nil ? 1 : try Self.request(of: pod, metric)
            if pod.phase == .pending {
                unready.append(own)
            } else if let item = byPod[pod.name], let value = Self.value(in: item, metric) {
                if metric.isResource, metric.name == "cpu", Self.isWarmingUp(pod, item, at: now) {
                    unready.append(own)
                } else {
                    (usage, weight, count) = (usage + value, weight + own, count + 1)
                }
            } else {
                missing.append(own)
            }
        }
        guard weight > 0 else {
            throw metric.failure(
                "did not receive metrics for targeted pods (pods might be unready)")
        }
        var current: JSON = ["averageValue": Self.quantity(usage / Double(count))]
        if metric.isResource { title = "\(metric.name) resource" }
        if percent != nil {
            title += " utilization (percentage of request)"
            current["averageUtilization"] = .integer(
                Int64((usage * 100 / weight).saturated(to: Int32.self)))
        }
        status = metric.status(current)
        // Kubernetes computes with the whole percentage that the status shows.
        func ratioToTarget(_ usage: Double, _ weight: Double) -> Double {
            percent.map { (usage * 100 / weight).rounded(.down) / $0 } ?? usage / weight / target
        }
        let first: Double = ratioToTarget(usage, weight)
        let assumed: [Double] = first > 1 ? missing + unready : first < 1 ? missing : []
        let added: Double = assumed.reduce(0, +)
        if first < 1 { usage += added * (percent == nil ? target : max(1, target)) }
        let ratio: Double = ratioToTarget(usage, weight + added)
        guard !tolerated.contains(ratio), (ratio > 1) == (first > 1) else { return }
        let wanted: Int = Self.whole(ratio * Double(count + assumed.count))
        if assumed.isEmpty || (wanted > replicas) == (ratio > 1) { replicas = wanted }
    }

    private static func value(in item: JSON, _ metric: MetricSpec) -> Double? {
        guard metric.isResource else { return MetricSpec.thousandths(item["value"]) }
        let values: [Double?] = (item["containers"].arrayValue ?? []).filter {
            metric.covers(container: $0["name"].stringValue ?? "")
        }
        .map { MetricSpec.thousandths($0["usage"][metric.name]) }
        // The sum of only some containers would make the pod look idle.
        return values.isEmpty || values.contains(nil) ? nil : values.reduce(0) { $0 + ($1 ?? 0) }
    }

    private static func request(of pod: Pod, _ metric: MetricSpec) throws(AutoscalingFailure)
        -> Double
    {
        if metric.resource.container.isEmpty, pod.spec.podLevelRequests[metric.name] != nil {
            return Double(pod.spec.effectiveRequests[metric.name]?.thousandthsRoundedUp ?? 0)
        }
        var sum: Double = 0
        for container in pod.spec.longRunningContainers
        where metric.covers(container: container.name) {
            let given: Quantity? = container.resources.requests[metric.name]
            guard let request = given?.thousandths else {
                let name: String = container.name
                throw metric.failure(
                    "missing request for \(metric.name) in container \(name) of Pod \(pod.name)")
            }
            sum += request
        }
        return sum
    }

    private static func isWarmingUp(_ pod: Pod, _ item: JSON, at now: WallTime) -> Bool {
        guard let start = pod.status.startTime,
            let change = pod.readinessChange
        else { return true }
        guard now < start.adding(seconds: warmUpSeconds) else {
            return !pod.isReady && change < start.adding(seconds: readinessDelaySeconds)
        }
        // A Go duration, as in `15.02s`; the whole seconds are enough.
        let window: Int64 =
            item["window"].stringValue.flatMap { Int64($0.prefix(while: \.isNumber)) } ?? 0
        return !pod.isReady || (WallTime(item["timestamp"]) ?? now) < change.adding(seconds: window)
    }

    private static func quantity(_ thousandths: Double) -> JSON {
        let whole: Int64 = thousandths.saturated(to: Int64.self)
        return .string(Quantity(billionths: Int128(whole) * 1_000_000).description)
    }

    /// Rounds up, but not for the error of floating-point division.
    private static func whole(_ count: Double) -> Int {
        max(0, Int((count - 1e-9).rounded(.up).saturated(to: Int32.self)))
    }
}

extension Quantity {
    fileprivate var thousandths: Double { Double(billionths / 1_000) / 1_000 }
}

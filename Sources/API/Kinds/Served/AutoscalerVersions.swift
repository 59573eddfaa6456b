internal import Objects
package import ResourceModel

/// HorizontalPodAutoscalers are stored as autoscaling/v2 and also served as autoscaling/v1, which
/// knows only a target for CPU utilization.
package enum AutoscalerVersions {
    private typealias Older = AutoscalingV1.HorizontalPodAutoscaler
    private typealias Newer = AutoscalingV2.HorizontalPodAutoscaler

    package static let olderVersion: String = "autoscaling/v1"

    /// In v1, holds the fields that only v2 has, so that an update keeps them. The server alone
    /// sets it: its contents are not decoded again.
    private static let annotation: String = "autoscaling.keelson.dev/v2-fields"
    private static let newerPaths: [String] = [
        "spec.metrics", "spec.behavior", "status.conditions", "status.currentMetrics",
    ]

    package static let olderKind: KindDefinition = KindDefinition(
        "autoscaling.v1.HorizontalPodAutoscaler",
        columns: KindDefinition.horizontalPodAutoscaler.columns.map { column in
            var converting: Column = column
            converting.cell = { column.cell(AutoscalerVersions.newer($0), $1) }
            return converting
        },
        strategy: olderStrategy)

    private static var olderStrategy: Strategy {
        var strategy: Strategy = Strategy(
            prepareForCreate: { object in
                object[as: Older.self].status = .with {
                    $0.currentReplicas = 0
                    $0.desiredReplicas = 0
                }
                setHidden(nil, in: &object)
            },
            prepareForUpdate: { object, old in setHidden(hidden(in: old), in: &object) },
            validate: { object, old in
                guard let old, hidden(in: object) != hidden(in: old) else { return [] }
                return [.forbidden("metadata.annotations[\(annotation)]", "is set by the server")]
            })
        strategy.warnings = { object, _ in
            Resource(object).metadata.annotations.entries
                .filter { $0.key.hasPrefix("autoscaling.alpha.kubernetes.io/") }
                .map { "Keelson does not act on the annotation \($0.key): use autoscaling/v2" }
        }
        return strategy
    }

    package static func older(_ stored: JSON) -> JSON {
        var object: JSON = stored
        var rest: JSON = .emptyObject
        for path in newerPaths {
            guard let value = stored.value(at: path) else { continue }
            rest[path] = value
            let names: [String] = path.split(separator: ".").map { String($0) }
            object[names[0]]?[names[1]] = nil
        }
        object["apiVersion"] = .string(olderVersion)
        let metrics: [AutoscalingV2.MetricSpec] = Newer(stored).spec.metrics
        object[as: Older.self].spec.targetCPUUtilizationPercentage =
            metrics.first(where: isCPU)?.resource?.target.averageUtilization
        object[as: Older.self].status.currentCPUUtilizationPercentage =
            Newer(stored).status.currentMetrics.compactMap(\.resource).first { $0.name == "cpu" }?
            .current.averageUtilization
        object[as: Older.self].status.currentReplicas = Newer(stored).status.currentReplicas
        if metrics.count == 1, isCPU(metrics[0]) {
            rest["spec.metrics"] = nil
        }
        setHidden(rest == .emptyObject ? nil : rest.encodedText, in: &object)
        return object
    }

    package static func newer(_ given: JSON) -> JSON {
        var object: JSON = given
        let rest: JSON? = try? JSON(parsing: hidden(in: given) ?? "")
        for path in newerPaths {
            if let value = rest[path] { object.setValue(value, at: path) }
        }
        setHidden(nil, in: &object)
        object["apiVersion"] = "autoscaling/v2"
        object[as: Older.self].spec.targetCPUUtilizationPercentage = nil
        object[as: Older.self].status.currentCPUUtilizationPercentage = nil
        if Newer(object).status.currentReplicas == 0 {
            object[as: Newer.self].status[optional: \.currentReplicas] = nil
        }
        var metrics: [AutoscalingV2.MetricSpec] = Newer(object).spec.metrics
        let position: Int? = metrics.firstIndex(where: isCPU)
        if let position { metrics.remove(at: position) }
        if let percent = Older(given).spec.targetCPUUtilizationPercentage {
            let metric = AutoscalingV2.MetricSpec.with {
                $0.type = "Resource"
                $0.resource = .with {
                    $0.name = "cpu"
                    $0.target.type = "Utilization"
                    $0.target.averageUtilization = percent
                }
            }
            metrics.insert(metric, at: position ?? metrics.count)
        }
        object[as: Newer.self].spec[optional: \.metrics] = metrics.isEmpty ? nil : metrics
        KindDefinition.horizontalPodAutoscaler.strategy.setDefaults(&object)
        return object
    }

    private static func isCPU(_ metric: AutoscalingV2.MetricSpec) -> Bool {
        metric.resource?.name == "cpu" && metric.resource?.target.type == "Utilization"
    }

    private static func hidden(in object: JSON) -> String? {
        Resource(object).annotation(annotation)
    }

    private static func setHidden(_ value: String?, in object: inout JSON) {
        var annotations: StringMap = Resource(object).metadata.annotations
        annotations[annotation] = value
        object[as: Resource.self].metadata.annotations = annotations.isEmpty ? .absent : annotations
    }
}

package import ResourceModel

/// HorizontalPodAutoscalers are stored as autoscaling/v2 and also served as autoscaling/v1, which
/// knows only a target for CPU utilization.
package enum AutoscalerVersions {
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
                object["status"] = ["currentReplicas": 0, "desiredReplicas": 0]
                setHidden(nil, in: &object)
            },
            prepareForUpdate: { object, old in setHidden(hidden(in: old), in: &object) },
            validate: { object, old in
                guard let old, hidden(in: object) != hidden(in: old) else { return [] }
                return [.forbidden("metadata.annotations[\(annotation)]", "is set by the server")]
            })
        strategy.warnings = { object, _ in
            object["metadata"]["annotations"].entries
                .filter { $0.name.hasPrefix("autoscaling.alpha.kubernetes.io/") }
                .map { "Keelson does not act on the annotation \($0.name): use autoscaling/v2" }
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
        object["spec"]?["targetCPUUtilizationPercentage"] =
            stored["spec"]["metrics"].list.first(where: isCPU)["resource"]["target"][
                "averageUtilization"]
        let current: JSON? = stored["status"]["currentMetrics"].list
            .first { $0["resource"]["name"] == "cpu" }
        object["status"]?["currentCPUUtilizationPercentage"] =
            current["resource"]["current"]["averageUtilization"]
        object.setDefault(0, at: "status.currentReplicas")
        if let metrics = rest["spec.metrics"].arrayValue, metrics.count == 1, isCPU(metrics[0]) {
            rest["spec.metrics"] = nil
        }
        setHidden(rest == .emptyObject ? nil : .string(rest.encodedText), in: &object)
        return object
    }

    package static func newer(_ given: JSON) -> JSON {
        var object: JSON = given
        let rest: JSON? = try? JSON(parsing: hidden(in: given).string)
        for path in newerPaths {
            if let value = rest[path] { object.setValue(value, at: path) }
        }
        setHidden(nil, in: &object)
        object["apiVersion"] = "autoscaling/v2"
        object["spec"]?["targetCPUUtilizationPercentage"] = nil
        object["status"]?["currentCPUUtilizationPercentage"] = nil
        if object["status"]["currentReplicas"] == 0 { object["status"]?["currentReplicas"] = nil }
        var metrics: [JSON] = object["spec"]["metrics"].list
        let position: Int? = metrics.firstIndex(where: isCPU)
        if let position { metrics.remove(at: position) }
        if let percent = given["spec"]["targetCPUUtilizationPercentage"] {
            let target: JSON = ["type": "Utilization", "averageUtilization": percent]
            let metric: JSON = ["type": "Resource", "resource": ["name": "cpu", "target": target]]
            metrics.insert(metric, at: position ?? metrics.count)
        }
        object["spec"]?["metrics"] = metrics.isEmpty ? nil : .array(metrics)
        KindDefinition.horizontalPodAutoscaler.strategy.setDefaults(&object)
        return object
    }

    private static func isCPU(_ metric: JSON) -> Bool {
        metric["resource"]["name"] == "cpu" && metric["resource"]["target"]["type"] == "Utilization"
    }

    private static func hidden(in object: JSON) -> JSON? {
        object["metadata"]["annotations"][annotation]
    }

    private static func setHidden(_ value: JSON?, in object: inout JSON) {
        var annotations: JSON = object["metadata"]["annotations"] ?? .emptyObject
        annotations[annotation] = value
        object["metadata"]?["annotations"] = annotations == .emptyObject ? nil : annotations
    }
}

internal import ResourceModel

/// The operator's manifests, and their collections.
enum Workloads {
    static let nodes: String = "/api/v1/nodes"
    static let volumes: String = "/api/v1/persistentvolumes"
    static let pods: String = "/api/v1/namespaces/default/pods"
    static let claims: String = "/api/v1/namespaces/default/persistentvolumeclaims"
    static let deployments: String = "/apis/apps/v1/namespaces/default/deployments"
    static let statefulSets: String = "/apis/apps/v1/namespaces/default/statefulsets"
    static let jobs: String = "/apis/batch/v1/namespaces/default/jobs"
    static let cronJobs: String = "/apis/batch/v1/namespaces/default/cronjobs"

    static func web(replicas: Int, version: Int) -> JSON {
        object("apps/v1", "Deployment", "web", replicated("web", replicas, version))
    }

    static var database: JSON {
        var spec: JSON = replicated("db", 2, 1)
        let claim: JSON = [
            "accessModes": ["ReadWriteOnce"], "resources": ["requests": ["storage": "1Mi"]],
        ]
        spec["volumeClaimTemplates"] = [["metadata": ["name": "data"], "spec": claim]]
        return object("apps/v1", "StatefulSet", "db", spec)
    }

    static func job(_ name: String) -> JSON { object("batch/v1", "Job", name, jobSpec) }

    static var cronJob: JSON {
        object(
            "batch/v1", "CronJob", "cron",
            [
                "schedule": "*/3 * * * *", "concurrencyPolicy": "Forbid",
                "jobTemplate": ["spec": jobSpec],
            ])
    }

    private static var jobSpec: JSON { ["backoffLimit": 100, "template": template("work", 1)] }

    private static func replicated(_ app: JSON, _ replicas: Int, _ version: Int) -> JSON {
        [
            "replicas": .integer(Int64(replicas)), "selector": ["matchLabels": ["app": app]],
            "template": template(app, version),
        ]
    }

    private static func template(_ app: JSON, _ version: Int) -> JSON {
        var container: JSON = [
            "name": "c", "image": "host", "command": [app, .string("v\(version)")],
        ]
        if app == "db" { container["volumeMounts"] = [["name": "data", "mountPath": "/data"]] }
        let spec: JSON = [
            "automountServiceAccountToken": false, "containers": [container],
            "restartPolicy": app == "work" ? "Never" : "Always",
        ]
        return ["metadata": ["labels": ["app": app]], "spec": spec]
    }

    private static func object(_ version: JSON, _ kind: JSON, _ name: String, _ spec: JSON) -> JSON
    {
        ["apiVersion": version, "kind": kind, "metadata": ["name": .string(name)], "spec": spec]
    }
}

/// The checks read plain JSON, since the typed views and their rules are under test.
extension JSON {
    func string(_ path: String) -> String { value(at: path).stringValue ?? "" }
    var itemName: String { string("metadata.name") }
    var itemUID: String { string("metadata.uid") }
    var hasEnded: Bool { ["Succeeded", "Failed"].contains(string("status.phase")) }
    var isBeingDeleted: Bool { !string("metadata.deletionTimestamp").isEmpty }
}

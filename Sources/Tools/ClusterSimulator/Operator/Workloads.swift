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
    static let daemonSets: String = "/apis/apps/v1/namespaces/default/daemonsets"
    static let services: String = "/api/v1/namespaces/default/services"
    static let slices: String = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices"
    static let models: String = "/apis/\(modelVersion)/namespaces/default/modeldeployments"
    static let runtimes: String = "/apis/\(modelVersion)/namespaces/default/servingruntimes"
    private static let modelVersion: String = "models.keelson.dev/v1alpha1"

    static var service: JSON {
        object("v1", "Service", "web", ["selector": ["app": "web"], "ports": [["port": 8080]]])
    }

    static let webhooks: String =
        "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"

    /// Nothing listens at its URL.
    static var brokenWebhook: JSON {
        let rule: JSON = [
            "apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"],
            "resources": ["pods"],
        ]
        let hook: JSON = [
            "name": "broken.example.org", "sideEffects": "None", "admissionReviewVersions": ["v1"],
            "clientConfig": ["url": "https://10.0.0.1:1/"], "rules": [rule],
        ]
        return [
            "apiVersion": "admissionregistration.k8s.io/v1",
            "kind": "ValidatingWebhookConfiguration", "metadata": ["name": "broken"],
            "webhooks": [hook],
        ]
    }

    static var daemonSet: JSON {
        var spec: JSON = replicated("daemon", 0, 1)
        spec["replicas"] = nil
        return object("apps/v1", "DaemonSet", "daemon", spec)
    }

    static var runtime: JSON {
        let container: JSON = [
            "name": "c", "image": "host", "command": ["model"],
            "readinessProbe": [
                "httpGet": ["host": "127.0.0.1", "port": 8080], "periodSeconds": 30,
            ],
        ]
        return object(
            .string(modelVersion), "ServingRuntime", "plain",
            [
                "supportedModelFormats": [["name": "plain", "autoSelect": true]],
                "containers": [container],
            ])
    }

    static func model(version: Int) -> JSON {
        let source: JSON = ["format": ["name": "plain"], "uri": .string("data:,v\(version)")]
        return object(
            .string(modelVersion), "ModelDeployment", "model",
            ["model": source, "rollout": ["fallbackSeconds": 0]])
    }

    static func web(replicas: Int, version: Int) -> JSON {
        object("apps/v1", "Deployment", "web", replicated("web", replicas, version))
    }

    static func database(version: Int, hasClaims: Bool) -> JSON {
        var spec: JSON = replicated("db", 2, version, mountsData: hasClaims)
        let claim: JSON = [
            "accessModes": ["ReadWriteOnce"], "resources": ["requests": ["storage": "1Mi"]],
        ]
        if hasClaims {
            spec["volumeClaimTemplates"] = [["metadata": ["name": "data"], "spec": claim]]
        }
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

    private static func replicated(
        _ app: JSON, _ replicas: Int, _ version: Int, mountsData: Bool = false
    ) -> JSON {
        [
            "replicas": .integer(Int64(replicas)), "selector": ["matchLabels": ["app": app]],
            "template": template(app, version, mountsData: mountsData),
        ]
    }

    private static func template(_ app: JSON, _ version: Int, mountsData: Bool = false) -> JSON {
        var container: JSON = [
            "name": "c", "image": "host", "command": [app, .string("v\(version)")],
        ]
        if mountsData { container["volumeMounts"] = [["name": "data", "mountPath": "/data"]] }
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

internal import ModelKinds
internal import Objects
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
        CoreV1.Service.named("web") {
            $0.spec.selector = ["app": "web"]
            $0.spec.ports = [.with { $0.port = 8080 }]
        }
    }

    static let webhooks: String =
        "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"

    /// Nothing listens at its URL.
    static var brokenWebhook: JSON {
        let rule = AdmissionregistrationV1.RuleWithOperations.with {
            $0.apiGroups = [""]
            $0.apiVersions = ["v1"]
            $0.operations = ["CREATE"]
            $0.resources = ["pods"]
        }
        let hook = AdmissionregistrationV1.ValidatingWebhook.with {
            $0.name = "broken.example.org"
            $0.sideEffects = "None"
            $0.admissionReviewVersions = ["v1"]
            $0.clientConfig.url = "https://10.0.0.1:1/"
            $0.rules = [rule]
        }
        return AdmissionregistrationV1.ValidatingWebhookConfiguration.named("broken") {
            $0.webhooks = [hook]
        }
    }

    static var daemonSet: JSON {
        DaemonSet.named("daemon") { $0.spec.json = replicated("daemon", nil, 1).json }
    }

    static var runtime: JSON {
        let container = Container.with {
            $0.name = "c"
            $0.image = "host"
            $0.command = ["model"]
            $0.readinessProbe = .with {
                $0.httpGet = .with {
                    $0.host = "127.0.0.1"
                    $0.port = 8080
                }
                $0.periodSeconds = 30
            }
        }
        return ModelsV1alpha1.ServingRuntime.named("plain") {
            $0.spec.supportedModelFormats = [
                ModelsV1alpha1.SupportedModelFormat.with {
                    $0.name = "plain"
                    $0.autoSelect = true
                }
            ]
            $0.spec.containers = [container]
        }
    }

    static func model(version: Int) -> JSON {
        ModelsV1alpha1.ModelDeployment.named("model") {
            $0.spec.model.format.name = "plain"
            $0.spec.model.uri = "data:,v\(version)"
            $0.spec.rollout.fallbackSeconds = 0
        }
    }

    static func web(replicas: Int, version: Int) -> JSON {
        Deployment.named("web") { $0.spec = replicated("web", replicas, version) }
    }

    static func database(version: Int, hasClaims: Bool) -> JSON {
        var spec = StatefulSetSpec(replicated("db", 2, version, mountsData: hasClaims).json)
        var claim = PersistentVolumeClaim(.emptyObject)
        claim.metadata.name = "data"
        claim.spec.accessModes = ["ReadWriteOnce"]
        claim.spec.resources.requests = ResourceAmounts(["storage": "1Mi"])
        if hasClaims { spec.volumeClaimTemplates = [claim] }
        return StatefulSet.named("db") { $0.spec = spec }
    }

    static func job(_ name: String) -> JSON { Job.named(name) { $0.spec = jobSpec } }

    static var cronJob: JSON {
        CronJob.named("cron") {
            $0.spec.schedule = "*/3 * * * *"
            $0.spec.concurrencyPolicy = "Forbid"
            $0.spec.jobTemplate.spec = jobSpec
        }
    }

    private static var jobSpec: JobSpec {
        JobSpec.with {
            $0.backoffLimit = 100
            $0.template = template("work", 1)
        }
    }

    private static func replicated(
        _ app: String, _ replicas: Int?, _ version: Int, mountsData: Bool = false
    ) -> DeploymentSpec {
        DeploymentSpec.with {
            $0.replicas = replicas
            $0.selector = .with { $0.matchLabels = ["app": app] }
            $0.template = template(app, version, mountsData: mountsData)
        }
    }

    private static func template(_ app: String, _ version: Int, mountsData: Bool = false)
        -> CoreV1.PodTemplateSpec
    {
        var container = Container.with {
            $0.name = "c"
            $0.image = "host"
            $0.command = [app, "v\(version)"]
        }
        if mountsData { container.volumeMounts = [.init("data", at: "/data")] }
        let spec = PodSpec.with {
            $0.automountServiceAccountToken = false
            $0.containers = [container]
            $0.restartPolicy = app == "work" ? "Never" : "Always"
        }
        return CoreV1.PodTemplateSpec.with {
            $0.metadata.labels = ["app": app]
            $0.spec = spec
        }
    }
}

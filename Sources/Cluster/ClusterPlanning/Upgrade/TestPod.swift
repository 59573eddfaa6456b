internal import KeelsonObjectModel
package import Objects
package import ResourceModel

/// A Job that shows whether a node can start a pod, and a Service that leads to that pod.
///
/// It needs no registry: the container runs the node's own Keelson, mounted into the built-in pause image.
/// The Job expires and owns the Service, so a killed client leaves nothing behind.
package struct TestPod: Sendable {
    package static let jobs: String = "/apis/batch/v1/namespaces/kube-system/jobs"
    package static let core: String = "/api/v1/namespaces/kube-system"

    package let name: String
    private let node: Node
    private let programFiles: [String]
    private let image: String
    private let port: Int

    /// - Parameter programFiles: `TARGET=SOURCE` for the program and then for each of its libraries.
    package init(name: String, node: Node, programFiles: [String], image: String, port: Int) {
        (self.name, self.node, self.programFiles) = (name, node, programFiles)
        (self.image, self.port) = (image, port)
    }

    package var runsImages: Bool {
        node.status.nodeInfo[optional: \.containerRuntimeVersion]?.hasPrefix("process") == false
    }

    /// - Parameter arguments: of the program, which finds its address in `POD_IP`.
    package func job(arguments: [String]) -> JSON {
        let files: [(target: String, source: String)] = programFiles.map {
            (String($0.prefix { $0 != "=" }), String($0.drop { $0 != "=" }.dropFirst()))
        }
        var container = Container.with {
            $0.name = "doctor"
            $0.image = "host"
            $0.command = files.prefix(1).map(\.source)
            $0.args = arguments
            $0.env = [CoreV1.EnvVar("POD_IP", field: "status.podIP")]
            $0.resources.requests = ResourceAmounts(["memory": "0"])
            $0.resources.limits = ResourceAmounts(["memory": "256Mi"])
            $0.terminationMessagePolicy = "FallbackToLogsOnError"
        }
        var spec = PodSpec.with {
            $0.nodeName = node.name
            $0.restartPolicy = "Never"
            $0.terminationGracePeriodSeconds = 0
            $0.automountServiceAccountToken = false
            $0.tolerations = [.with { $0.operator = "Exists" }]
        }
        if runsImages {
            container.image = image
            container.imagePullPolicy = "Never"
            container.command = files.prefix(1).map(\.target)
            container.env.append(CoreV1.EnvVar("LD_LIBRARY_PATH", "/libraries"))
            container.securityContext = CoreV1.SecurityContext.with {
                $0.runAsUser = 0
                $0.capabilities = .with {
                    $0.drop = ["ALL"]
                    $0.add = ["DAC_OVERRIDE"]
                }
            }
            for (index, file) in files.enumerated() {
                container.volumeMounts.append(.init("f\(index)", at: file.target, readOnly: true))
                spec.volumes.append(
                    .with {
                        $0.name = "f\(index)"
                        $0.hostPath = .with { $0.path = file.source }
                    })
            }
        }
        spec.containers = [container]
        return Job.with {
            $0.metadata.name = name
            $0.spec.backoffLimit = 0
            $0.spec.activeDeadlineSeconds = 600
            $0.spec.ttlSecondsAfterFinished = 30
            $0.spec.template.metadata.labels = ["app": name]
            $0.spec.template.spec = spec
        }.json
    }

    package func service(of job: JSON) -> JSON {
        let owner = MetaV1.OwnerReference.with {
            $0.apiVersion = "batch/v1"
            $0.kind = "Job"
            $0.name = name
            $0.uid = Job(job).uid
        }
        return CoreV1.Service.with {
            $0.metadata.name = name
            $0.metadata.ownerReferences = [owner]
            $0.spec.selector = ["app": name]
            $0.spec.ports = [.with { $0.port = port }]
        }.json
    }
}

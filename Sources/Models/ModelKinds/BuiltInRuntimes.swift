package import Objects
package import ResourceModel
internal import RuntimeScripts

/// The ClusterServingRuntimes inside the binary, which serve a format that no stored runtime does.
/// A revision keeps the runtime that it was made with, so a change here rolls out nothing.
package enum BuiltInRuntimes {
    /// Their servers do not use a GPU, and refuse one.
    package static let cpuFormats: [String] = [
        "sklearn", "xgboost", "lightgbm", "onnx", "catboost",
    ]
    static let pythonFormats: [String] =
        cpuFormats + ["mlflow", "python", "embeddings", "classifier", "torchscript"]
    /// Python and uv, on a Debian with a compiler and the OpenMP library that LightGBM loads.
    private static let pythonImage: String = "ghcr.io/astral-sh/uv:0.13.15-python3.12-trixie"
    private static let serverPackages: String =
        "grpcio httptools numpy open-inference-grpc orjson prometheus-client protobuf uvicorn uvloop"

    /// - Parameters:
    ///   - runsImages: false for a cluster on the process runtime.
    ///   - spec: of the ModelDeployment, whose GPUs choose images and arguments.
    package static func all(runsImages: Bool, for spec: JSON? = nil) -> [JSON] {
        let spec = ModelsV1alpha1.ModelDeploymentSpec(spec ?? .null)
        let own: Container = spec.template.spec.containers.first { $0.name == "server" } ?? .absent
        let gpus = GPURequest(ModelPodTemplate.merge(own.resources, spec.resources).json)
        let arguments: [String] = own.args + spec.args
        let servers: [Server] = [
            python("sklearn", "joblib scikit-learn", gpus),
            python("xgboost", "pandas scikit-learn xgboost", gpus),
            python("lightgbm", "lightgbm pandas scikit-learn", gpus),
            python("onnx", "onnxruntime pillow", gpus),
            python("mlflow", "mlflow pandas", gpus), llama(gpus), vLLM(gpus, arguments),
            python("python", "", gpus), python("embeddings", "sentence-transformers", gpus),
            python("catboost", "catboost joblib pandas", gpus),
            python("torchscript", "pillow torch", gpus),
            python("classifier", "torch transformers", gpus),
        ]
        return servers.map {
            $0.runtime(runsImages: runsImages, under: spec.template.spec.securityContext)
        }
    }

    /// What a node of the process runtime installs for one of them, before a model adds versions.
    package static func packages(of runtime: JSON) -> [String] {
        let spec: ModelsV1alpha1.ServingRuntimeSpec = ModelsV1alpha1.ServingRuntime(runtime).spec
        let listed: String? = spec.containers.first?.env.first { $0.name == "KEELSON_PACKAGES" }?
            .value
        return listed.map { ["uv"] + $0.split(separator: " ").map(String.init) }
            ?? spec.pythonPackages
    }

    /// Whether a container is of a built-in runtime of a release that recorded no revision's runtime.
    package static func isUnrecorded(_ container: Container) -> Bool {
        let command: String = container.command.joined(separator: " ")
        return container.name == "server"
            && ["served.py", "--env-manager", "llama-server", "vllm"].contains {
                command.contains($0)
            }
    }

    private struct Server {
        var format: String
        var image: String
        /// Not root, so that it runs under Pod Security's `restricted`.
        var user: Int = 1_000
        /// What the process runtime installs in place of the image.
        var packages: [String] = []
        var protocols: [String]
        var container: Container
        /// With an image: an emptyDir and its place.
        var scratch: (name: String, path: String, source: CoreV1.EmptyDirVolumeSource)?

        /// - Parameter pod: the template's context, whose user and group a container's would override.
        func runtime(runsImages: Bool, under pod: CoreV1.PodSecurityContext?) -> JSON {
            var server: Container = container
            let address = CoreV1.EnvVar("POD_IP", field: "status.podIP")
            server.name = "server"
            server.env = [address] + container.env
            var spec = ModelsV1alpha1.ServingRuntimeSpec.with {
                $0.supportedModelFormats = [
                    .with {
                        $0.name = format
                        $0.autoSelect = true
                    }
                ]
                $0.unpackArchives = true
            }
            if !protocols.isEmpty { spec.protocolVersions = protocols }
            if runsImages {
                server.image = image
                server.volumeMounts = [.init("model", at: "/mnt/models")]
                if let (name, path, source) = scratch {
                    server.volumeMounts.append(.init(name, at: path))
                    spec.volumes = [
                        CoreV1.Volume.with {
                            $0.name = name
                            $0.emptyDir = source
                        }
                    ]
                }
                server.securityContext = CoreV1.SecurityContext.with {
                    $0.runAsUser = pod?.runAsUser ?? user
                    $0.runAsGroup = pod?.runAsGroup ?? 0
                }
                server.env.append(CoreV1.EnvVar("HOME", "/tmp"))
            } else if !packages.isEmpty {
                spec.pythonPackages = packages
            }
            spec.containers = [server]
            return ModelsV1alpha1.ClusterServingRuntime.named("keelson-" + format) {
                $0.spec = spec
            }
        }
    }

    private static func llama(_ gpus: GPURequest?) -> Server {
        let offload: [String] = gpus == nil ? [] : ["--n-gpu-layers", "999"]
        let script: String = (gpus == nil ? "" : RuntimeScript.llamaGPU) + RuntimeScript.llamaServer
        return Server(
            format: "gguf",
            image: "ghcr.io/ggml-org/llama.cpp:server\(gpus == nil ? "" : "-cuda")-b9282",
            protocols: ["openai"],
            container: Container.with {
                $0.command = ["sh", "-c", script, "llama-server"]
                $0.args = ["--alias", "{{.Name}}"] + offload
                $0.readinessProbe = probe("/health")
            })
    }

    private static func vLLM(_ gpus: GPURequest?, _ arguments: [String]) -> Server {
        var command: [String] = [
            "vllm", "serve", "{{.Path}}", "--host", "$(POD_IP)", "--port", "8080",
            "--served-model-name", "{{.Name}}",
        ]
        let isChosen: Bool = arguments.contains {
            $0.replacing("_", with: "-").contains("-parallel-size")
                || ["-tp", "-pp", "-dp"].contains($0.prefix { $0 != "=" })
        }
        if let gpus, gpus.resource == GPURequest.whole, gpus.count > 1, !isChosen {
            // The tensor parallel size must divide the number of attention heads.
            let tensor: Int = 1 << gpus.count.trailingZeroBitCount
            for (kind, size) in [("tensor", tensor), ("pipeline", gpus.count / tensor)]
            where size > 1 {
                command += ["--\(kind)-parallel-size", String(size)]
            }
        }
        return Server(
            format: "huggingface", image: "docker.io/vllm/vllm-openai:v0.33.0", user: 2_000,
            packages: ["vllm==0.33.0"], protocols: ["openai"],
            container: Container.with {
                $0.command = command
                $0.resources.limits = ResourceAmounts([gpus?.resource ?? GPURequest.whole: "1"])
                $0.readinessProbe = probe("/health")
            }, scratch: ("shm", "/dev/shm", .with { $0.medium = "Memory" }))
    }

    private static func probe(_ path: String) -> CoreV1.Probe {
        CoreV1.Probe.with {
            $0.httpGet = .with {
                $0.path = path
                $0.port = 8080
            }
            $0.periodSeconds = 1
            $0.timeoutSeconds = 5
        }
    }

    private static func python(_ format: String, _ packages: String, _ gpus: GPURequest?) -> Server
    {
        var variables: [CoreV1.EnvVar] = [
            .init("KEELSON_FORMAT", format),
            .init("KEELSON_PACKAGES", serverPackages + " " + packages),
        ]
        if let gpus { variables.append(.init("KEELSON_GPUS", String(gpus.count))) }
        let index = CoreV1.SecretEnvSource.with {
            $0.name = "python-index"
            $0.optional = true
        }
        let ports: [ContainerPort] = [("http", 8080), ("grpc", 8081), ("metrics", 8082)].map {
            name, number in
            .with {
                $0.name = name
                $0.containerPort = number
            }
        }
        return Server(
            format: format, image: pythonImage,
            protocols: ["v2", "grpc-v2", "v1"] + (format == "embeddings" ? ["openai"] : []),
            container: Container.with {
                $0.command = PythonServer.command
                $0.ports = ports
                $0.env = variables
                $0.envFrom = [
                    .with {
                        $0.prefix = "KEELSON_INDEX_"
                        $0.secretRef = index
                    }
                ]
                $0.readinessProbe = probe("/v2/health/ready")
            }, scratch: (PythonServer.cacheVolume, "/mnt/python", .init(.emptyObject)))
    }
}

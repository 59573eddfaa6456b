package import ResourceModel

/// The ClusterServingRuntimes inside the binary, which serve a format that no stored runtime does.
/// A revision keeps the runtime that it was made with, so a change here rolls out nothing.
package enum BuiltInRuntimes {
    /// Their servers do not use a GPU.
    package static let cpuFormats: [String] = ["sklearn", "xgboost", "lightgbm", "onnx"]
    /// Python and uv, on a Debian with a compiler and the OpenMP library that LightGBM loads.
    private static let pythonImage: String = "ghcr.io/astral-sh/uv:0.13.15-python3.12-trixie"
    private static let serverPackages: String =
        "grpcio httptools numpy open-inference-grpc orjson prometheus-client protobuf uvicorn uvloop"

    /// - Parameters:
    ///   - runsImages: false for a cluster on the process runtime.
    ///   - spec: of the ModelDeployment, whose GPUs choose images and arguments.
    package static func all(runsImages: Bool, for spec: JSON? = nil) -> [JSON] {
        let own: JSON? = spec["template"]["spec"]["containers"].arrayValue?
            .first { $0["name"] == "server" }
        let gpus = GPURequest(ModelPodTemplate.merge(own["resources"], spec["resources"]))
        let arguments: [String] = [own, spec].flatMap { $0["args"].arrayValue ?? [] }
            .compactMap(\.stringValue)
        let servers: [Server] = [
            python("sklearn", "joblib scikit-learn"),
            python("xgboost", "pandas scikit-learn xgboost"),
            python("lightgbm", "lightgbm pandas scikit-learn"), python("onnx", "onnxruntime"),
            python("mlflow", "mlflow pandas", gpus), llama(gpus), vLLM(gpus, arguments),
            python("python", "", gpus), python("embeddings", "sentence-transformers", gpus),
        ]
        return servers.map { $0.runtime(runsImages: runsImages) }
    }

    /// What a node of the process runtime installs for one of them, before a model adds versions.
    package static func packages(of runtime: JSON) -> [String] {
        let spec: JSON? = runtime["spec"]
        let listed: String? = spec["containers"][0]["env"].arrayValue?
            .first { $0["name"] == "KEELSON_PACKAGES" }["value"].stringValue
        return listed.map { ["uv"] + $0.split(separator: " ").map(String.init) }
            ?? (spec["pythonPackages"].arrayValue ?? []).compactMap(\.stringValue)
    }

    /// Whether a container is of a built-in runtime of a release that recorded no revision's runtime.
    package static func isUnrecorded(_ container: JSON?) -> Bool {
        let command: String = container["command"]?.encodedText ?? ""
        return container["name"] == "server"
            && ["served.py", "--env-manager", "llama-server", "vllm"].contains {
                command.contains($0)
            }
    }

    private struct Server {
        var format: String
        var image: String
        /// Not root, so that it runs under Pod Security's `restricted`.
        var user: Int64 = 1_000
        /// What the process runtime installs in place of the image.
        var packages: [String] = []
        var protocols: [JSON]
        var container: JSON
        /// With an image: an emptyDir and its place.
        var scratch: (name: JSON, path: JSON, source: JSON)?

        func runtime(runsImages: Bool) -> JSON {
            var server: JSON = container
            let address: JSON = [
                "name": "POD_IP", "valueFrom": ["fieldRef": ["fieldPath": "status.podIP"]],
            ]
            server["name"] = "server"
            server["env"] = .array([address] + (container["env"].arrayValue ?? []))
            var spec: JSON = [
                "supportedModelFormats": [["name": .string(format), "autoSelect": true]],
                "unpackArchives": true,
            ]
            if !protocols.isEmpty { spec["protocolVersions"] = .array(protocols) }
            if runsImages {
                var mounts: [JSON] = [["name": "model", "mountPath": "/mnt/models"]]
                if let (name, path, source) = scratch {
                    mounts.append(["name": name, "mountPath": path])
                    spec["volumes"] = [["name": name, "emptyDir": source]]
                }
                (server["image"], server["volumeMounts"]) = (.string(image), .array(mounts))
                server["securityContext"] = ["runAsUser": .integer(user), "runAsGroup": 0]
                server["env"]?.withItems { $0.append(["name": "HOME", "value": "/tmp"]) }
            } else if !packages.isEmpty {
                spec["pythonPackages"] = .array(packages.map(JSON.string))
            }
            spec["containers"] = [server]
            return [
                "apiVersion": "models.keelson.dev/v1alpha1", "kind": "ClusterServingRuntime",
                "metadata": ["name": .string("keelson-" + format)], "spec": spec,
            ]
        }
    }

    private static func llama(_ gpus: GPURequest?) -> Server {
        let offload: [JSON] = gpus == nil ? [] : ["--n-gpu-layers", "999"]
        return Server(
            format: "gguf",
            image: "ghcr.io/ggml-org/llama.cpp:server\(gpus == nil ? "" : "-cuda")-b9282",
            protocols: ["openai"],
            container: [
                "command": ["sh", "-c", .string(llamaScript), "llama-server"],
                "args": .array(["--alias", "{{.Name}}"] + offload),
                "readinessProbe": probe("/health"),
            ])
    }

    private static func vLLM(_ gpus: GPURequest?, _ arguments: [String]) -> Server {
        var command: [JSON] = [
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
                command += [.string("--\(kind)-parallel-size"), .string(String(size))]
            }
        }
        return Server(
            format: "huggingface", image: "docker.io/vllm/vllm-openai:v0.33.0", user: 2_000,
            packages: ["vllm==0.33.0"], protocols: ["openai"],
            container: [
                "command": .array(command),
                "resources": ["limits": [gpus?.resource ?? GPURequest.whole: "1"]],
                "readinessProbe": probe("/health"),
            ], scratch: ("shm", "/dev/shm", ["medium": "Memory"]))
    }

    private static func probe(_ path: String) -> JSON {
        [
            "httpGet": ["path": .string(path), "port": 8080], "periodSeconds": 1,
            "timeoutSeconds": 5,
        ]
    }

    private static func python(_ format: String, _ packages: String, _ gpus: GPURequest? = nil)
        -> Server
    {
        var variables: [(JSON, String)] = [
            ("KEELSON_FORMAT", format),
            ("KEELSON_PACKAGES", serverPackages + " " + packages),
        ]
        if let gpus { variables.append(("KEELSON_GPUS", String(gpus.count))) }
        let index: JSON = ["name": "python-index", "optional": true]
        return Server(
            format: format, image: pythonImage,
            protocols: ["v2", "grpc-v2", "v1"] + (format == "embeddings" ? ["openai"] : []),
            container: [
                "command": PythonServer.command,
                "ports": [
                    ["name": "http", "containerPort": 8080],
                    ["name": "grpc", "containerPort": 8081],
                    ["name": "metrics", "containerPort": 8082],
                ],
                "env": .array(variables.map { ["name": $0, "value": .string($1)] }),
                "envFrom": [["prefix": "KEELSON_INDEX_", "secretRef": index]],
                "readinessProbe": probe("/v2/health/ready"),
            ], scratch: (.string(PythonServer.cacheVolume), "/mnt/python", .emptyObject))
    }

    /// The image has the program in /app. Of a split model the first part names the others.
    private static let llamaScript: String = """
        PATH=$PATH:/app:/opt/keelson/runtimes/llama-cpp/bin
        if ! command -v llama-server > /dev/null; then
            echo "llama-server is not on this node: install llama.cpp in /usr/local or" \\
                "/opt/keelson/runtimes/llama-cpp, or use --runtime containerd" >&2
            exit 127
        fi
        file=$MODEL_PATH
        [ -f "$file" ] || file=`find "$file/" -name '*.gguf' ! -name 'mmproj*' | sort | head -n 1`
        exec llama-server -m "$file" --host "$POD_IP" --port 8080 "$@"

        """
}

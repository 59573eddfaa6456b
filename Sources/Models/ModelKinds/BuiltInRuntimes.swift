package import ResourceModel

/// The ClusterServingRuntimes inside the binary, which serve a format that no stored runtime does.
/// A change here rolls out every deployment that uses the runtime.
package enum BuiltInRuntimes {
    private static let withImages: [JSON] = servers.map { $0.runtime(runsImages: true) }
    private static let withProcesses: [JSON] = servers.map { $0.runtime(runsImages: false) }

    /// - Parameter runsImages: false for a cluster on the process runtime.
    package static func all(runsImages: Bool) -> [JSON] { runsImages ? withImages : withProcesses }

    private struct Server {
        var format: String
        var image: String
        /// Not root, so that it runs under Pod Security's `restricted`.
        var user: Int64 = 1_000
        /// What the process runtime installs in place of the image.
        var packages: [String]
        var protocols: [JSON]
        var container: JSON
        var needsSharedMemory: Bool = false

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
                if needsSharedMemory {
                    mounts.append(["name": "shm", "mountPath": "/dev/shm"])
                    spec["volumes"] = [["name": "shm", "emptyDir": ["medium": "Memory"]]]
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

    private static let servers: [Server] = [
        mlserver("sklearn", tag: "sklearn", ["mlserver-sklearn==1.7.1", "scikit-learn==1.9.1"]),
        mlserver("xgboost", tag: "xgboost", ["mlserver-xgboost==1.7.1", "xgboost==3.2.0"]),
        mlserver(
            "lightgbm", tag: "lightgbm",
            ["mlserver-lightgbm==1.7.1", "lightgbm==4.7.0", "scikit-learn==1.9.1"]),
        // ONNX Runtime has no server of its own. This is the image of MLServer that has it.
        mlserver("onnx", tag: "huggingface", ["onnxruntime==1.32.0"]),
        Server(
            format: "mlflow", image: "ghcr.io/mlflow/mlflow:v3.18.0", packages: ["mlflow==3.18.0"],
            protocols: [],
            container: [
                "command": [
                    "mlflow", "models", "serve", "-m", "{{.Path}}", "--env-manager", "local", "-h",
                    "$(POD_IP)", "-p", "8080",
                ],
                "env": [["name": "MLFLOW_DISABLE_TELEMETRY", "value": "true"]],
                "readinessProbe": probe("/ping"),
            ]),
        Server(
            format: "gguf", image: "ghcr.io/ggml-org/llama.cpp:server-b9282", packages: [],
            protocols: ["openai"],
            container: [
                "command": ["sh", "-c", .string(llamaScript), "llama-server"],
                "args": ["--alias", "{{.Name}}"], "readinessProbe": probe("/health"),
            ]),
        Server(
            format: "huggingface", image: "docker.io/vllm/vllm-openai:v0.33.0", user: 2_000,
            packages: ["vllm==0.33.0"], protocols: ["openai"],
            container: [
                "command": [
                    "vllm", "serve", "{{.Path}}", "--host", "$(POD_IP)", "--port", "8080",
                    "--served-model-name", "{{.Name}}",
                ],
                "resources": ["limits": ["nvidia.com/gpu": "1"]],
                "readinessProbe": probe("/health"),
            ], needsSharedMemory: true),
    ]

    private static func probe(_ path: String) -> JSON {
        [
            "httpGet": ["path": .string(path), "port": 8080], "periodSeconds": 1,
            "timeoutSeconds": 5,
        ]
    }

    private static func mlserver(_ format: String, tag: String, _ packages: [String]) -> Server {
        let variables: [(String, JSON)] = [
            ("HOST", "$(POD_IP)"), ("MODEL_IMPLEMENTATION", "served.Served"),
            ("MODEL_NAME", "$(MODEL_NAME)"), ("MODEL_VERSION", "$(MODEL_VERSION)"),
            ("MODEL_URI", "$(MODEL_PATH)"), ("PARALLEL_WORKERS", "0"), ("DEBUG", "false"),
        ]
        return Server(
            format: format, image: "docker.io/seldonio/mlserver:1.7.1-" + tag,
            packages: ["mlserver==1.7.1"] + packages, protocols: ["v2", "grpc-v2"],
            container: [
                "command": [
                    "python3", "-c", .string(MLServerAdapter.launcher),
                    .string(MLServerAdapter.module(for: format)),
                ],
                "ports": [
                    ["name": "http", "containerPort": 8080],
                    ["name": "grpc", "containerPort": 8081],
                    ["name": "metrics", "containerPort": 8082],
                ],
                "env": .array(variables.map { ["name": .string("MLSERVER_" + $0), "value": $1] }),
            ])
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

internal import Runtimes

/// A feature that acts with a node's permissions for a namespaced object, outside its pod.
/// Kubernetes' guards do not know Keelson's own features, so each needs a guard of its own.
///
/// docs/reference/NODE-POWERS.md has the same rows, and the scenario `node-powers.sh` tries each as
/// a tenant. `NodePowersTests` fails for a model source, volume source, volume driver or route kind
/// that no row covers.
package struct PrivilegedFeature: Sendable {
    package enum Mechanism: Hashable, Sendable {
        case modelScheme(String)
        /// A field of a pod's volume.
        case volumeSource(String)
        /// The name of a type that conforms to `VolumeDriver`.
        case volumeDriver(String)
        /// A case of `GatewayListener.Target`.
        case route(String)
    }

    package let name: String
    package let power: String
    package let safeguard: String
    package var covers: [Mechanism] = []

    package static let all: [PrivilegedFeature] = [
        PrivilegedFeature(
            name: "host-image", power: "`image: host` runs a process of the node",
            safeguard: "Pod Security refuses it"),
        PrivilegedFeature(
            name: "process-runtime",
            power: "a node with this runtime runs every container as a host process",
            safeguard: "the node does not start pods of a namespace that enforces Pod Security"),
        PrivilegedFeature(
            name: "host-path", power: "a volume is a directory of the node",
            safeguard:
                "Pod Security refuses `hostPath`; only an administrator writes PersistentVolumes",
            covers: ["ephemeral", "hostPath", "persistentVolumeClaim"].map(Mechanism.volumeSource)),
        PrivilegedFeature(
            name: "volume-paths",
            power: "the node writes a volume's files and mounts its `subPath`",
            safeguard: "paths are checked as bytes, and may not leave the volume",
            covers: ["configMap", "downwardAPI", "emptyDir", "projected", "secret"]
                .map(Mechanism.volumeSource)),
        PrivilegedFeature(
            name: "csi-volumes", power: "a CSI driver mounts what a volume's attributes describe",
            safeguard:
                "a pod sets them only for drivers with the mode `Ephemeral`, with Secrets of its namespace",
            covers: [.volumeSource("csi")]),
        PrivilegedFeature(
            name: "nfs-volumes", power: "the node mounts an NFS export from its own address",
            safeguard:
                "`nosuid,nodev`; `baseline` refuses loopback and link-local servers, `restricted` all",
            covers: [.volumeSource("nfs")]),
        PrivilegedFeature(
            name: "image-volumes", power: "the node pulls and mounts an image",
            safeguard: "as for a container's image; the mount is read-only",
            covers: [.volumeSource("image")]),
        PrivilegedFeature(
            name: "probes", power: "the node sends probes and hooks",
            safeguard: "Pod Security refuses `host`; redirects stay on the pod"),
        PrivilegedFeature(
            name: "model-files", power: "a `file://` model is read from the node",
            safeguard: "Pod Security refuses it", covers: [.modelScheme("file")]),
        PrivilegedFeature(
            name: "model-claims", power: "a `pvc://` model is copied by the node",
            safeguard: "only from the pod's namespace; links may not leave the volume",
            covers: [.modelScheme("pvc")]),
        PrivilegedFeature(
            name: "model-downloads", power: "a model is downloaded in the node's network",
            safeguard: "[each connection is checked](#model-downloads)",
            covers: ["gs", "hf", "http", "https", "oci", "s3"].map(Mechanism.modelScheme)),
        PrivilegedFeature(
            name: "model-uploads", power: "an `upload://` model is read from a server",
            safeguard:
                "a pod gets only what its namespace has uploaded, even if it knows another digest",
            covers: [.modelScheme("upload")]),
        PrivilegedFeature(
            name: "model-registry", power: "the controller asks MLflow in its server's network",
            safeguard: "as for a download", covers: ["models", "runs"].map(Mechanism.modelScheme)),
        PrivilegedFeature(
            name: "payload-sink", power: "the gateway sends payloads as the node",
            safeguard: "as for a download; the node checks the sink every 5 s"),
        PrivilegedFeature(
            name: "model-cache",
            power: "one cache holds the models and Python environments of all namespaces",
            safeguard: "[a namespace can use only what it has fetched itself](#the-model-cache)",
            covers: [
                .modelScheme("data"), .volumeSource("csi"), .volumeDriver("ModelVolumeDriver"),
            ]),
        PrivilegedFeature(
            name: "gateway", power: "the gateway connects to replicas as the node",
            safeguard:
                "[NetworkPolicies apply to the gateway's client](../guides/NETWORKING.md#through-the-gateway)",
            covers: [.route("route"), .route("namespace")]),
        PrivilegedFeature(
            name: "rollout-webhook", power: "the gateway calls a rollout's webhook",
            safeguard: "only a pod that a Service of the same namespace selects"),
        PrivilegedFeature(
            name: "ingress", power: "all Ingresses share the nodes' ports 80 and 443",
            safeguard:
                "the backend must be such a pod too; [a host has an owner](../guides/INGRESS.md#who-owns-a-host); a rule whose restrictions cannot be enforced refuses all requests",
            covers: [.route("ingress")]),
        PrivilegedFeature(
            name: "load-balancer", power: "a LoadBalancer Service takes a port of every node",
            safeguard:
                "the cluster's ports and the machine's are reserved; Pod Security refuses `externalIPs`"
        ),
        PrivilegedFeature(
            name: "volume-backups", power: "the node backs up and restores a claim's files",
            safeguard:
                "[a tenant restores only its own namespace's backups](../guides/VOLUME-BACKUPS.md)"),
    ]
}

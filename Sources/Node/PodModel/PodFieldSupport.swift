internal import Objects
package import ResourceModel

/// What a node does with each field of a PodSpec, so that none is accepted and silently ignored.
/// docs/reference/compatibility/pod-fields.md lists the same rows.
package enum PodFieldSupport {
    package enum Handling: String, Sendable {
        case honoured
        /// It has no effect, and the pod gets a Warning event.
        case warned
        /// The container does not start.
        case refused
    }

    package struct Row: Sendable {
        /// Below `spec`; `containers.` stands for init containers too. It covers the fields below
        /// it that have no row.
        package let path: String
        /// For the process runtime, and for `image: host` on containerd.
        package let process: Handling
        package let containerd: Handling
        /// Values that ask for nothing, beside `false` and empty ones.
        package let neutral: [JSON]
    }

    /// A field that a pod uses and the node does not honour.
    package struct Finding: Sendable, Equatable {
        package let handling: Handling
        package let message: String
    }

    private static func rows(
        _ process: Handling, _ containerd: Handling, in parent: String = "", _ names: String,
        unless neutral: JSON...
    ) -> [Row] {
        names.split(whereSeparator: \.isWhitespace).map {
            Row(path: parent + $0, process: process, containerd: containerd, neutral: neutral)
        }
    }

    private static let podRows: [[Row]] = [
        rows(
            .honoured, .honoured,
            """
            activeDeadlineSeconds affinity.nodeAffinity automountServiceAccountToken dnsConfig
            dnsPolicy enableServiceLinks hostAliases hostIPC hostNetwork hostPID nodeName
            nodeSelector os readinessGates restartPolicy schedulerName serviceAccount
            serviceAccountName shareProcessNamespace subdomain terminationGracePeriodSeconds
            tolerations
            """),
        rows(.warned, .honoured, "imagePullSecrets setHostnameAsFQDN"),
        rows(.honoured, .honoured, "hostname hostnameOverride"),
        rows(.honoured, .honoured, "ephemeralContainers"),
        rows(.warned, .warned, "evictionResponders schedulingGroup"),
        rows(
            .honoured, .honoured,
            """
            affinity.podAffinity affinity.podAntiAffinity priority priorityClassName
            topologySpreadConstraints
            """),
        rows(.honoured, .honoured, "overhead preemptionPolicy resources schedulingGates"),
        rows(.refused, .refused, "resourceClaims"),
        rows(.refused, .honoured, "runtimeClassName"),
        rows(.refused, .honoured, "hostUsers", unless: true),
    ]

    private static let securityRows: [[Row]] =
        ["", "containers."].flatMap { owner -> [[Row]] in
            let parent: String = owner + "securityContext."
            return [
                rows(.honoured, .honoured, in: parent, "runAsGroup runAsNonRoot runAsUser"),
                rows(.honoured, .honoured, in: parent, "seccompProfile.type"),
                rows(
                    .refused, .honoured, in: parent,
                    "seccompProfile.localhostProfile seLinuxOptions"),
                rows(
                    .refused, .honoured, in: parent, "appArmorProfile",
                    unless: ["type": "Unconfined"]),
                rows(.warned, .warned, in: parent, "windowsOptions"),
            ]
        } + [
            rows(
                .honoured, .honoured, in: "securityContext.",
                "fsGroup fsGroupChangePolicy supplementalGroups supplementalGroupsPolicy"),
            rows(.refused, .honoured, in: "securityContext.", "sysctls"),
            rows(.warned, .warned, in: "securityContext.", "seLinuxChangePolicy"),
            rows(
                .honoured, .honoured, in: "containers.securityContext.",
                "allowPrivilegeEscalation capabilities privileged procMount readOnlyRootFilesystem"),
        ]

    private static let containerRows: [[Row]] = [
        rows(
            .honoured, .honoured, in: "containers.",
            """
            args command env.name env.value env.valueFrom.configMapKeyRef env.valueFrom.fieldRef
            env.valueFrom.resourceFieldRef env.valueFrom.secretKeyRef envFrom imagePullPolicy
            lifecycle.postStart lifecycle.preStop livenessProbe name ports.containerPort ports.name
            ports.protocol readinessProbe resources.limits resources.requests restartPolicy
            startupProbe terminationMessagePath terminationMessagePolicy volumeMounts.mountPath
            volumeMounts.name volumeMounts.readOnly volumeMounts.subPath volumeMounts.subPathExpr
            resizePolicy workingDir restartPolicyRules env.valueFrom.fileKeyRef
            """),
        rows(.refused, .honoured, in: "containers.", "image", unless: "host"),
        rows(
            .warned, .honoured, in: "containers.", "ports.hostIP ports.hostPort stdin stdinOnce tty"
        ),
        rows(
            .warned, .honoured, in: "containers.volumeMounts.", "mountPropagation", unless: "None"),
        rows(
            .warned, .warned, in: "containers.",
            "lifecycle.stopSignal"
        ),
        rows(
            .refused, .refused, in: "containers.",
            "resources.claims volumeMounts.bindMountOptions"),
        rows(.refused, .honoured, in: "containers.", "volumeDevices"),
        ["livenessProbe", "readinessProbe", "startupProbe"].flatMap {
            rows(.warned, .warned, in: "containers.\($0).", "grpc.mode httpGet.protocol")
        },
        rows(
            .refused, .honoured, in: "containers.volumeMounts.", "recursiveReadOnly",
            unless: "Disabled", "IfPossible"),
    ]

    private static let volumeRows: [[Row]] = [
        rows(
            .honoured, .honoured, in: "volumes.",
            "configMap csi downwardAPI emptyDir hostPath name persistentVolumeClaim projected secret"
        ),
        rows(.honoured, .honoured, in: "volumes.", "ephemeral nfs"),
        rows(.refused, .honoured, in: "volumes.", "image"),
        rows(
            .warned, .warned, in: "volumes.",
            "configMap.defaultUser downwardAPI.defaultUser emptyDir.mode projected.defaultUser secret.defaultUser"
        ),
        rows(
            .refused, .refused, in: "volumes.",
            """
            awsElasticBlockStore azureDisk azureFile cephfs cinder fc flexVolume flocker
            gcePersistentDisk gitRepo glusterfs iscsi photonPersistentDisk portworxVolume
            quobyte rbd scaleIO storageos vsphereVolume
            """),
    ]

    package static let table: [Row] = [podRows, securityRows, containerRows, volumeRows]
        .flatMap { $0.joined() }.sorted { $0.path < $1.path }

    /// What a pod uses and one of its containers does not get.
    /// - Parameters:
    ///   - isProcess: the container runs as a host process.
    ///   - hasPodNetwork: its sandbox is containerd's.
    package static func findings(
        _ container: JSON, of pod: JSON, isProcess: Bool, hasPodNetwork: Bool
    ) -> [Finding] {
        let runtime: String = isProcess ? "the process runtime" : "this node"
        return table.compactMap { row in
            let isOfSandbox: Bool = [
                "containers.ports.", "securityContext.sysctls", "setHostnameAsFQDN",
                "imagePullSecrets",
            ].contains(where: row.path.hasPrefix)
            let handling: Handling =
                isProcess && !(hasPodNetwork && isOfSandbox) ? row.process : row.containerd
            guard handling != .honoured else { return nil }
            var steps: ArraySlice<Substring> = row.path.split(separator: ".")[...]
            let isOwn: Bool = steps.first == "containers"
            if isOwn { steps.removeFirst() }
            // The API fills in hostPort for a pod on the host's network.
            if row.path.hasSuffix("hostPort"), Pod(pod).spec.hostNetwork { return nil }
            let isUsed: Bool = values(at: steps, in: isOwn ? container : Pod(pod).spec.json)
                .contains {
                    !row.neutral.contains($0)
                        && (!row.neutral.isEmpty && $0 == false || !isEmpty($0))
                }
            guard isUsed else { return nil }
            if row.path == "containers.image" {
                return Finding(
                    handling: handling, message: refusal(ofImage: Container(container).image))
            }
            let path: String = steps.joined(separator: ".")
            let field: String =
                isOwn
                ? "\(path) of container \(Container(container).name)" : "spec.\(path)"
            return Finding(
                handling: handling,
                message: handling == .warned
                    ? "\(field) is ignored by \(runtime)"
                    : "\(field) is not supported by \(runtime)")
        }
    }

    /// Why a container that names an image waits on the process runtime. Its command must not run on the machine.
    package static func refusal(ofImage image: String) -> String {
        "cannot run image \(GoText.quoted(image)): this node uses the process runtime. "
            + "Start it with --runtime containerd, or write \"image: host\" to run the command on the machine"
    }

    private static func values(at steps: ArraySlice<Substring>, in value: JSON?) -> [JSON] {
        guard let value else { return [] }
        guard let step = steps.first else { return [value] }
        if let items = value.arrayValue { return items.flatMap { values(at: steps, in: $0) } }
        return values(at: steps.dropFirst(), in: value[String(step)])
    }

    private static func isEmpty(_ value: JSON) -> Bool {
        value.isNull || value == false || value == "" || value == [] || value == .emptyObject
    }
}

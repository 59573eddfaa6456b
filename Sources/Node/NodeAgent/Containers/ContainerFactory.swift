internal import APIClient
internal import Mounting
internal import Planning
internal import PodModel
internal import Reconciliation
internal import ResourceModel
internal import Runtimes

/// Makes what a pod's sandbox and containers are created from: specifications, volumes and files.
actor ContainerFactory: VolumeInputs {
    let node: NodeParts
    private(set) var pod: JSON
    private(set) var podAddress: String = ""
    private(set) var epoch: Int = 0
    /// What a volume driver has brought.
    private(set) var driven: VolumeDriverStatus?
    /// Whether the node mounts the ServiceAccount token; nil until that is decided.
    var automounts: Bool?
    /// Each with the wall-clock second of its renewal.
    var tokens: [TokenProjection: (text: String, fresh: Range<Int64>)] = [:]
    /// The PodCertificateRequests that await their signer, with their keys, by `PodCredential.id`.
    var certificateRequests: [String: (name: String, key: String)] = [:]
    /// Volumes that were given to `fsGroup`.
    var ownedVolumes: Set<String> = []
    /// The claims that have a `local` volume. `fsGroup` applies to those, but not to a `hostPath`.
    var localClaims: Set<String> = []
    /// By volume name.
    var foreign: [String: ExternalVolume] = [:]
    /// By the image's name.
    var volumePulls: [String: VolumePull] = [:]
    var hasKubeletDirectory: Bool = false
    /// The IDs of the containers whose logs are at the kubelet's paths.
    var linkedLogs: Set<String> = []
    /// By container ID.
    var terminationMessages: [String: String] = [:]
    /// By container ID; nil for a container that is known to have none.
    var stopRecords: [String: StopRecord?] = [:]
    private var warnings: [PodEventRecord] = []
    let createdAt: Duration
    nonisolated let uid: String
    nonisolated let folder: String
    /// As the kubelet has it.
    nonisolated let logFolder: String

    init(_ pod: JSON, on node: NodeParts) {
        let object: Resource = Resource(pod)
        (self.pod, self.node, createdAt, uid) = (pod, node, node.now, object.uid)
        folder = "\(node.settings.dataFolder)/pods/\(object.uid)"
        logFolder =
            "\(node.settings.dataFolder)/logs/\(object.namespace)_\(object.name)_\(object.uid)"
    }

    var settings: NodeSettings { node.settings }
    var client: ObjectClient { node.client }
    var runtime: any ContainerRuntime { node.runtime }
    var hasEngine: Bool { runtime.images != nil }

    func follow(_ life: PodStateMachine) {
        (pod, podAddress, driven) = (life.pod, life.podAddress, life.volumes)
        epoch = life.epoch
    }

    func warnOnce(_ reason: String, _ message: String) {
        warnings.append(.warning(reason, message))
    }

    func takeWarnings() -> [PodEventRecord] { exchange(&warnings, with: []) }

    /// - Throws: why the container must not run on this node.
    func admit(_ container: JSON, isProcess: Bool, isFirstRun: Bool) async throws {
        try await checkFields(of: container, isProcess: isProcess)
        if isProcess, isFirstRun { try await checkHostProcessIsAllowed() }
    }

    /// Warns of the fields that have no effect here.
    /// - Throws: one without which the container must not run.
    private func checkFields(
        of container: JSON, isProcess: Bool
    ) async throws(ConfigurationFailure) {
        let findings = PodFieldSupport.findings(
            container, of: pod, isProcess: isProcess, hasPodNetwork: hasEngine)
        if let refusal = findings.first(where: { $0.handling == .refused }) {
            throw ConfigurationFailure(refusal.message)
        }
        for finding in findings { warnOnce("FieldIgnored", finding.message) }
        let limits: [ResourceAmounts] = [Container(container).resources, podSpec.resources]
            .compactMap { $0?.limits }.filter { !$0.isEmpty }
        guard isProcess, !limits.isEmpty else { return }
        let name: String = Container(container).name
        let resources: [String: String] = ["MemoryLimits": "memory", "CPULimits": "cpu"]
        for feature in await runtime.status().features where !feature.isAvailable {
            guard let resource = resources[feature.name],
                limits.contains(where: { $0[resource] != nil })
            else { continue }
            warnOnce(
                "FieldIgnored",
                "resources.limits.\(resource) of container \(name) is not enforced: "
                    + feature.message)
        }
    }

    /// From the pod's `imagePullSecrets`, or without any from its ServiceAccount's.
    func credentials(
        for image: ImageReference
    ) async throws(APIFailure) -> [RegistryCredential] {
        var references: [CoreV1.LocalObjectReference] = podSpec.imagePullSecrets
        if references.isEmpty {
            let account: JSON? = try await object(
                "ServiceAccount", InClusterAccess.accountName(of: pod))
            references = CoreV1.ServiceAccount(account ?? .null).imagePullSecrets
        }
        var logins: [RegistryCredential] = []
        for name in references.map(\.name) where !name.isEmpty {
            guard let secret = try await object("Secret", name) else {
                warnOnce(
                    "FailedToRetrieveImagePullSecret",
                    "Unable to retrieve some image pull secrets (\(name)); attempting to pull the "
                        + "image may not succeed.")
                continue
            }
            logins += RegistryCredential.all(in: secret, for: image)
        }
        return logins
    }

    func secret(_ name: String) async throws(APIFailure) -> [String: String]? {
        try await object("Secret", name).map {
            VolumeSources.entries(ofSecret: $0).mapValues { String(decoding: $0, as: UTF8.self) }
        }
    }

    func directory(ofClaim name: String) async throws(APIFailure) -> String? {
        guard let volume = try await volume(ofClaim: name) else { return nil }
        if let mounted = await requestMount(of: volume, claim: name) {
            guard let obstacle = await node.mounts.obstacle(toStarting: uid) else {
                return mounted.isBlock ? nil : mounted.path
            }
            throw .serviceUnavailable(obstacle)
        }
        return switch try storage(of: volume) {
        case .kept(let path)?, .host(let path, _)?: path
        default: nil
        }
    }
}

internal import APIClient
internal import HostSystem
internal import Mounting
internal import Planning
internal import PodModel
internal import Primitives
internal import ResourceModel
internal import Runtimes

/// A volume whose content the node neither makes nor looks at: that could hang with its server.
struct ExternalVolume: Sendable {
    /// Of the directory or the device; for an image its ID.
    var path: String
    var isReadOnly: Bool = false
    var isBlock: Bool = false
    var isImage: Bool = false
}

/// CSI, NFS, raw block and image volumes.
extension ContainerFactory {
    var podSpec: PodSpec { Pod(pod).spec }

    /// Has the volumes mounted that the pod itself describes.
    func requestInlineMounts() async throws {
        for volume in podSpec.volumes {
            let name: String = volume.name
            let driver: String? = volume.csi?.driver
            guard foreign[name] == nil, driver == nil || driver != node.driver?.name,
                var request = MountRequest(inline: volume, of: pod)
            else { continue }
            if driver == nil {
                let namespace: JSON = try await client.getCached(
                    ObjectClient.Address(.coreNamespace, name: Resource(pod).namespace))
                request.isConfined = HostAccess.forbiddingLevel(of: namespace) != nil
            }
            foreign[name] = ExternalVolume(
                path: await node.mounts.request(request), isReadOnly: request.isReadOnly)
        }
    }

    /// Has a claim's volume mounted.
    /// - Returns: nil if it is a plain directory of the node.
    func requestMount(of volume: PersistentVolume, claim: String) async -> ExternalVolume? {
        let uses: [CoreV1.Volume] = podSpec.volumes.filter {
            PodReferences.claim(of: $0.json, in: pod) == claim
        }
        let isReadOnly: Bool = uses.allSatisfy { $0.persistentVolumeClaim?.readOnly == true }
        var found: ExternalVolume
        if let request = MountRequest(volume, of: pod, isReadOnly: isReadOnly) {
            found = ExternalVolume(
                path: await node.mounts.request(request), isReadOnly: request.isReadOnly)
        } else if volume.isBlock, let path = volume.spec.local?.path ?? volume.spec.hostPath?.path {
            found = ExternalVolume(path: path, isReadOnly: isReadOnly)
        } else {
            return nil
        }
        found.isBlock = volume.isBlock
        for use in uses { foreign[use.name] = found }
        return found
    }

    /// - Throws: a delay until all that was requested is mounted, and the images are there.
    func awaitForeignVolumes() async throws {
        for volume in podSpec.volumes where volume.image != nil { try await findImage(of: volume) }
        guard !foreign.isEmpty, let obstacle = await node.mounts.obstacle(toStarting: uid) else {
            return
        }
        throw PodFailure.delay(reason: nil, message: obstacle, milliseconds: 500)
    }

    /// Makes a container's specification. It resolves `subPath`, which reads the volume.
    func makeSpec(
        of container: JSON, _ attempt: Int, _ environment: ContainerEnvironment, _ ground: PodGround
    ) async throws -> ContainerSpec {
        let make: @Sendable () throws -> ContainerSpec = { [pod] in
            try ContainerSpec(container, of: pod, attempt: attempt, environment, ground)
        }
        let mounts: [CoreV1.VolumeMount] = Container(container).volumeMounts
        for mount in mounts {
            let name: String = mount.name
            if foreign[name]?.isBlock == true {
                throw ConfigurationFailure(
                    "volume \(name) has volumeMode Block, but is specified in volumeMounts")
            }
        }
        guard !foreign.isEmpty else { return try make() }
        var spec: ContainerSpec = try await offPoolUntilCancelled(make)
        for (index, mount) in mounts.enumerated() {
            guard let volume = foreign[mount.name] else { continue }
            if volume.isReadOnly { spec.mounts[index].isReadOnly = true }
            guard volume.isImage else { continue }
            // The source is the image's ID with the `subPath` appended, which the engine resolves.
            let subPath: [UInt8] = Array(
                spec.mounts[index].source.utf8.dropFirst(volume.path.utf8.count + 1))
            spec.mounts[index].imageSubPath = String(decoding: subPath, as: UTF8.self)
            spec.mounts[index].source = volume.path
            spec.mounts[index].isImage = true
        }
        return spec
    }

    func addVolumeDevices(of container: JSON, to spec: inout ContainerSpec)
        throws(ConfigurationFailure)
    {
        for device in Container(container).volumeDevices {
            let name: String = device.name
            guard let volume = foreign[name], volume.isBlock else {
                throw ConfigurationFailure(
                    "volume \(name) has volumeMode Filesystem, but is specified in volumeDevices")
            }
            spec.devices.add(
                device: volume.path, at: device.devicePath,
                isReadOnly: volume.isReadOnly)
        }
    }

    /// Where a hostPath leads that device plugins and CSI drivers take for the kubelet's.
    func nodePath(forHostPath path: String) throws(HostFailure) -> String {
        if BytePath(path).isSame(as: DeviceManager.standardDirectory) {
            return node.devices.directory
        }
        if let alias = settings.hostPathAliases.first(where: { BytePath(path).isSame(as: $0.key) })
        {
            return HostMounts.resolved(alias.value)
        }
        guard let suffix = KubeletDirectory.suffix(of: path) else { return path }
        let directory: KubeletDirectory = node.mounts.directory
        if !hasKubeletDirectory {
            try directory.prepare()
            directory.linkStandardPath()
            hasKubeletDirectory = true
        }
        return directory.path + suffix
    }

    // MARK: Images

    private func findImage(of volume: CoreV1.Volume) async throws {
        let name: String = volume.name
        guard foreign[name] == nil else { return }
        let status: RuntimeStatus = await runtime.status()
        let version: [Int] = (status.version ?? "").split { !$0.isNumber }.prefix(2).compactMap {
            Int($0)
        }
        guard status.problem == nil else { throw PodFailure.transient }
        let mounts: [CoreV1.VolumeMount] =
            (podSpec.initContainers + podSpec.containers).flatMap(\.volumeMounts)
        let hasSubPath: Bool = mounts.contains {
            $0.name == name && !($0.subPath + $0.subPathExpr).isEmpty
        }
        // An older one would skip the field that names the image, or its directory.
        let minor: Int = hasSubPath ? 2 : 1
        guard let store = runtime.images,
            status.name != "containerd" || !version.lexicographicallyPrecedes([2, minor])
        else {
            throw ConfigurationFailure(
                (hasSubPath ? "a subPath of " : "")
                    + "the image volume \(name) needs containerd 2.\(minor) or later; "
                    + "this node has \(status.name) \(status.version ?? "")")
        }
        let given: String = volume.image?.reference ?? ""
        guard let reference = ImageReference(given) else {
            throw ConfigurationFailure(
                "invalid image name \(GoText.quoted(given)) of volume \(name)")
        }
        let policy: PullPolicy = PullPolicy(
            of: Container.with { $0.imagePullPolicy = volume.image?.pullPolicy ?? "" }.json,
            reference)
        if policy != .always || volumePulls[given] == .done,
            let image = try await store.image(reference.description)
        {
            foreign[name] = ExternalVolume(path: image.id, isReadOnly: true, isImage: true)
            return
        }
        guard policy != .never else {
            throw ConfigurationFailure(
                "image \(GoText.quoted(given)) of volume \(name) is not present with pull policy of Never"
            )
        }
        if case .failed(let reason) = volumePulls[given] {
            volumePulls[given] = nil
            throw PodFailure.delay(
                reason: "FailedMount",
                message:
                    "failed to pull image \(GoText.quoted(given)) of volume \(name): \(reason)",
                milliseconds: 30_000)
        }
        if volumePulls[given] != .running { volumePulls[given] = .wanted }
        throw PodFailure.delay(
            reason: nil, message: "pulling image \(GoText.quoted(given))", milliseconds: 500)
    }

    /// The images to pull now; `pulled` is to hear of each.
    func takeWantedImages() -> [String] {
        let wanted: [String] = volumePulls.filter { $0.value == .wanted }.map(\.key)
        for image in wanted { volumePulls[image] = .running }
        return wanted
    }

    func pulled(_ image: String, _ outcome: PullOutcome) {
        switch outcome {
        case .pulled, .imported: volumePulls[image] = .done
        case .interrupted: volumePulls[image] = nil
        case .failed(let reason): volumePulls[image] = .failed(reason)
        }
    }
}

/// How far the pull of an image volume is.
enum VolumePull: Equatable {
    case wanted, running, done
    case failed(String)
}

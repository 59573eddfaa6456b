internal import APIClient
internal import HostSystem
internal import Mounting
internal import Planning
internal import PodModel
internal import Primitives
internal import ResourceModel
internal import Runtimes

/// What containers are made from: their specification, volumes and the node's own files.
extension ContainerFactory {
    func spec(
        of container: JSON, _ attempt: Int, _ image: ImageRecord?, in place: RuntimeView.Sandbox
    )
        async throws -> ContainerSpec
    {
        try await decideAutomount()
        let sandbox: (id: String, spec: SandboxSpec) = (
            place.id, try sandboxSpec(attempt: place.attempt)
        )
        var (surroundings, sources): (PodSurroundings, VolumeSources) = try await surroundings()
        try await awaitForeignVolumes()
        surroundings.nodeVariables = try await serviceVariables()
        if let driven, let driver = node.driver {
            surroundings.nodeVariables.merge(driver.variables(of: container, in: pod, driven)) {
                $1
            }
        }
        let grant: DeviceGrant = try await node.devices.grant(to: container, of: pod)
        surroundings.nodeVariables.merge(grant.variables) { $1 }
        surroundings.readFile = { [folder] volume, path in
            HostFiles.read(
                path, beneath: "\(folder)/volumes/\(volume)", bytesMax: EnvironmentFile.bytesMax + 1
            )
        }
        let environment: ContainerEnvironment = try ContainerEnvironment(
            of: container, in: pod, surroundings)
        let volumes: [String: String] = try await prepareVolumes(sources, surroundings)
        var ground: PodGround = PodGround(
            sandboxID: sandbox.id, volumes: volumes, logFolder: logFolder)
        ground.image = image
        ground.memoryBytes = settings.memoryBytes
        let name: String = Container(container).name
        if image != nil {
            let pins: String = "\(folder)/subpaths/\(name)"
            let readOnly: Set<String> = Set(drivenDirectories.values)
                .union(foreign.values.filter(\.isImage).map(\.path))
            let configMaps: [String] = podSpec.volumes.filter { $0.configMap != nil }.compactMap {
                volumes[$0.name]
            }
            ground.resolveSubPath = { (index, volume, subPath) throws(HostFailure) in
                // No container writes to a driver's volume or to an image.
                if readOnly.contains(volume) { return volume + "/" + subPath }
                // A missing key becomes a directory, with the mode that the kubelet gives it.
                try HostMounts.pin(
                    subPath, of: volume, at: "\(pins)/\(index)",
                    addingMode: configMaps.contains(volume) ? 0o777 : 0)
                return "\(pins)/\(index)"
            }
        }
        var spec: ContainerSpec = try await makeSpec(of: container, attempt, environment, ground)
        spec.labels[PodWorker.uidLabel] = uid
        spec.labels[ContainerRecord.imageLabel] = Container(container).image
        if epoch > 0 { spec.labels[ContainerRecord.epochLabel] = String(epoch) }
        spec.sandbox = sandbox.spec
        // Files from the API are the node's to change.
        let projected: [String] = volumes.values.filter {
            $0.hasPrefix(folder) && HostFiles.link($0 + "/..data") != nil
        }
        for (index, mount) in Container(container).volumeMounts.enumerated() {
            let source: String = volumes[mount.name] ?? ""
            if projected.contains(source) {
                spec.mounts[index].isReadOnly = true
            }
            let isWritableForeign: Bool =
                foreign[mount.name].map { !$0.isImage && !$0.isReadOnly } ?? false
            spec.mounts[index].mayRelabel =
                isWritableForeign
                || [folder, settings.dataFolder].contains { source.hasPrefix($0 + "/volumes/") }
        }
        await mountDrivenVolumes(to: &spec)
        var own: [Mount] = try await networkFiles(sandbox.spec, isProcess: image == nil)
        if let source = volumes[InClusterAccess.volumeName],
            !InClusterAccess.isMounted(in: container)
        {
            let token: Mount = Mount(
                source: source, target: InClusterAccess.mountPath, isReadOnly: true)
            if image != nil || Self.canMountOnHost(token) {
                own.append(token)
            } else {
                warnOnce("FailedMount", Self.lacksPrivilege("the ServiceAccount token"))
            }
        }
        if let file = try terminationFile(of: container, attempt),
            image != nil || Self.canMountOnHost(file)
        {
            own.append(file)
        }
        spec.devices = grant
        try addVolumeDevices(of: container, to: &spec)
        for index in own.indices { own[index].mayRelabel = true }
        own += grant.mounts
        if image != nil { own += mountPodLogs(of: Container(container), in: &spec) }
        if !spec.security.seLinux.isEmpty, let obstacle = SELinux.obstacle {
            warnOnce("SELinuxNotApplied", "seLinuxOptions has no effect: \(obstacle)")
        }
        let taken: Set<String> = Set(spec.mounts.map(\.target))
        spec.mounts += own.filter { !taken.contains($0.target) }
        for nested in NestedMount.all(among: spec.mounts, projected: projected) {
            try await offPoolUntilCancelled { try nested.makeMountPoint() }
        }
        return spec
    }

    private var drivenDirectories: [String: String] { driven?.directories ?? [:] }

    /// Lets a container read a driver's volumes and, where mounts can be had, not change them.
    private func mountDrivenVolumes(to spec: inout ContainerSpec) async {
        guard !drivenDirectories.isEmpty else { return }
        let mayMount: Bool = await runtime.status().features.contains {
            $0.name == "Mounts" && $0.isAvailable
        }
        for directory in drivenDirectories.values.sorted() {
            let places: [Int] = spec.mounts.indices.filter {
                BytePath(spec.mounts[$0].source).isWithin(directory)
            }
            for place in places { spec.mounts[place].isReadOnly = true }
            if places.isEmpty, mayMount {
                spec.mounts.append(Mount(source: directory, target: directory, isReadOnly: true))
            }
        }
    }

    /// Makes the mount point of a host process; whether that and the mount are possible.
    private static func canMountOnHost(_ mount: Mount) -> Bool {
        guard ProcessRuntime.mayMount else { return false }
        if HostFiles.status(mount.target) != nil { return true }
        // The caller goes without the mount.
        return HostFiles.isFolder(mount.source)
            ? (try? HostFiles.makeFolder(mount.target, mode: 0o755)) != nil
            : (try? HostFiles.write([], at: mount.target, mode: 0o644)) != nil
    }

    private func surroundings() async throws -> (PodSurroundings, VolumeSources) {
        var sources: VolumeSources = VolumeSources()
        for name in PodReferences.configMaps(of: podWithVolumes) {
            if let object = try await object("ConfigMap", name) {
                sources.configMaps[name] = VolumeSources.entries(ofConfigMap: object)
            }
        }
        for name in PodReferences.secrets(of: pod) {
            if let object = try await object("Secret", name) {
                sources.secrets[name] = VolumeSources.entries(ofSecret: object)
            }
        }
        for name in PodReferences.claims(of: pod) {
            sources.claims[name] = try await preparedStorage(ofClaim: name)
        }
        try await requestInlineMounts()
        if TrustBundles.areUsed(by: pod) {
            sources.trustBundles = try await client.list(TrustBundles.kind).objects
        }
        sources.tokens = try await currentTokens()
        sources.credentials = try await currentCredentials()
        var surroundings: PodSurroundings = PodSurroundings()
        func text(_ entries: [String: Bytes]) -> [String: String] {
            entries.mapValues { String(decoding: $0, as: UTF8.self) }
        }
        surroundings.configMaps = sources.configMaps.mapValues(text)
        surroundings.secrets = sources.secrets.mapValues(text)
        surroundings.hostAddress = settings.address
        surroundings.podAddress = podAddress
        surroundings.allocatable = NodeResources(settings).allocatable
        return (surroundings, sources)
    }

    func object(_ kind: String, _ name: String) async throws(APIFailure) -> JSON? {
        do throws(APIFailure) {
            return try await client.getCached(
                ObjectClient.Address(
                    GroupVersionKind(group: "", version: "v1", kind: kind),
                    namespace: Resource(pod).namespace, name: name))
        } catch  where error.reason == .notFound {
            return nil
        }
    }

    private func prepareVolumes(
        _ sources: VolumeSources, _ surroundings: PodSurroundings, isRefresh: Bool = false
    ) async throws -> [String: String] {
        let disk: PodVolumes = PodVolumes(podFolder: folder)
        let security: CoreV1.PodSecurityContext? = podSpec.securityContext
        let group: Int64? = security?.fsGroup.map { Int64($0) }
        var paths: [String: String] = [:]
        for volume in Pod(podWithVolumes).spec.volumes {
            let name: String = volume.name
            if let folder = drivenDirectories[name] ?? driven?.caches[name] ?? foreign[name]?.path {
                paths[name] = folder
                continue
            }
            // It is looked for when a container is created.
            if volume.image != nil { continue }
            var content: VolumeContent
            do {
                content = try VolumeContent(volume.json, of: pod, sources, surroundings)
            } catch {
                // As with the kubelet, a pod does not wait for the source of a volume that it does not mount.
                guard name == InClusterAccess.volumeName || isMounted(name) else { continue }
                guard !isRefresh,
                    volume.configMap != nil || volume.secret != nil || volume.projected != nil
                else { throw error }
                // Programs such as Airflow's executor give a pod up on any other waiting reason.
                throw PodFailure.delay(
                    reason: "FailedMount",
                    message:
                        "MountVolume.SetUp failed for volume \(GoText.quoted(name)) : \(error)",
                    milliseconds: PodStateMachine.retryInterval.milliseconds)
            }
            if case .host(let path, let type) = content {
                content = .host(path: try nodePath(forHostPath: path), type: type)
            }
            var isProjected: Bool = false
            if case .files(var files) = content, let group {
                isProjected = true
                for index in files.indices {
                    files[index].mode |= 0o440
                    files[index].group = UInt32(clamping: group)
                }
                content = .files(files)
            }
            if case .memory(let limit) = content {
                content = .memory(sizeBytes: tmpfsBytes(sizeLimit: limit))
            }
            if case .memory = content, !ProcessRuntime.mayMount {
                warnOnce("FailedMount", Self.lacksPrivilege("the tmpfs of volume \(name)"))
            }
            let path: String = try disk.prepare(name, content)
            paths[name] = path
            if case .host = content,
                !localClaims.contains(PodReferences.claim(of: volume.json, in: pod) ?? "")
            {
                continue
            }
            // After a restart of the node, the modes of a running database's files must not change.
            if isRefresh, !isProjected { continue }
            guard let group, isProjected || !ownedVolumes.contains(name),
                volume.persistentVolumeClaim?.readOnly != true
            else { continue }
            let isRootEnough: Bool =
                !isProjected && security?.fsGroupChangePolicy == "OnRootMismatch"
            try await runBlocking { [isProjected] () throws(RuntimeFailure) in
                try host { () throws(HostFailure) in
                    try VolumeTree.own(
                        HostMounts.resolved(path), group: group, isReadOnly: isProjected,
                        isRootEnough: isRootEnough)
                }
            }
            ownedVolumes.insert(name)
        }
        return paths
    }

    private func isMounted(_ volume: String) -> Bool {
        PodContainers.includingEphemeral(of: pod).contains { container in
            Container(container).volumeMounts.contains { $0.name == volume }
        }
    }

    /// Brings files up to date that come from the API. A failure leaves the old ones in place.
    func refreshVolumes() async throws {
        let hasToken: Bool = HostFiles.isFolder("\(folder)/volumes/\(InClusterAccess.volumeName)")
        // After a restart of the node, mounts are expanded and republished once they are requested.
        let hasMounts: Bool = foreign.isEmpty ? await node.mounts.holders.contains(uid) : false
        guard hasToken || hasMounts || PodStateMachine.hasVolumesFromAPI(pod) else { return }
        if hasToken { automounts = true }
        let (surroundings, sources): (PodSurroundings, VolumeSources) = try await surroundings()
        _ = try await prepareVolumes(sources, surroundings, isRefresh: true)
    }
}

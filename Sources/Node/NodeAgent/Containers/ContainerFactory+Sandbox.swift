internal import Logging
internal import Planning
internal import PodModel
internal import ResourceModel
internal import Runtimes

/// The pod's sandbox: made before its first container, and again when it has been lost.
extension PodWorker {
    /// Whether sandboxes have their own network, and containers images.
    var hasEngine: Bool { runtime.images != nil }
    private var isOnHostNetwork: Bool { pod.value(at: "spec.hostNetwork") == true }

    /// The containers of all the pod's sandboxes. A sandbox whose pause process has ended is
    /// stopped first, with whatever still runs in it.
    func records() async throws(RuntimeFailure) -> [ContainerRecord] {
        let sandboxes: [SandboxRecord] = try await runtime.sandboxes(ofPod: uid)
        let current: SandboxRecord? = sandboxes.last { $0.isReady }
        if current == nil, let sandboxID, !stoppedSandboxes.contains(sandboxID) {
            await tell(
                .normal, "SandboxChanged", "Pod sandbox changed, it will be killed and re-created.")
        }
        sandboxID = current?.id
        sandboxAttempt = current?.spec.attempt ?? sandboxes.last.map { $0.spec.attempt + 1 } ?? 0
        if let current, hasEngine, !isOnHostNetwork { podAddress = current.spec.address }
        var records: [ContainerRecord] = []
        for sandbox in sandboxes {
            let isLost: Bool = sandbox.id != sandboxID
            if isLost { await stop(sandbox: sandbox.id) }
            let members: [ContainerRecord] = try await runtime.containers(in: sandbox.id)
            records += members
            // Tried again at the next look if it fails.
            if isLost, members.isEmpty { try? await runtime.removeSandbox(sandbox.id) }
        }
        return await withTerminationMessages(records)
    }

    /// Releases a sandbox's address and ports. Its containers stay, for their status and logs.
    func stop(sandbox id: String) async {
        guard !stoppedSandboxes.contains(id) else { return }
        do throws(RuntimeFailure) {
            try await runtime.stopSandbox(id)
            stoppedSandboxes.insert(id)
        } catch {
            lookAgain(inMilliseconds: Self.retryMilliseconds)
            // The runtime reports an outage itself.
            if case .unavailable = error { return }
            await warnOnce("FailedKillPod", "error stopping the pod sandbox: \(error)")
        }
    }

    /// The sandbox that is ready; made if there is none.
    func sandbox() async throws -> (id: String, spec: SandboxSpec) {
        var spec: SandboxSpec = SandboxSpec(
            name: Resource(pod).name, namespace: Resource(pod).namespace, uid: uid,
            attempt: sandboxAttempt, address: podAddress)
        spec.hostname = PodHosts.kernelName(of: pod)
        spec.logDirectory = logFolder
        spec.resolver = ResolverConfiguration(
            of: pod, host: hostResolver, clusterDNS: settings.clusterDNS)
        spec.hostPorts = HostPort.all(of: pod)
        spec.isolation = try PodIsolation(of: pod)
        spec.resources = PodResources(of: pod)
        if let sandboxID { return (sandboxID, spec) }
        spec.runtimeHandler = try await runtimeHandler()
        do throws(RuntimeFailure) {
            let id: String = try await runtime.makeSandbox(spec)
            if hasEngine, !isOnHostNetwork {
                let made: SandboxRecord? = try await runtime.sandboxes(ofPod: uid).first {
                    $0.id == id
                }
                podAddress = made?.spec.address ?? ""
            }
            sandboxID = id
            sandboxFailures = 0
            return (id, spec)
        } catch {
            var milliseconds: Int64 = 250
            if case .unavailable = error {
            } else {
                sandboxFailures += 1
                milliseconds = min(30_000, 500 << min(sandboxFailures, 6))
            }
            throw Delay(
                reason: "FailedCreatePodSandBox", message: "Failed to create pod sandbox: \(error)",
                milliseconds: milliseconds)
        }
    }

    /// The machine's resolver, as a pod can reach it.
    var hostResolver: ResolverConfiguration {
        func read(_ path: String) -> ResolverConfiguration {
            ResolverConfiguration(parsing: HostFiles.text(path) ?? "")
        }
        var resolver: ResolverConfiguration = read(settings.resolverFile ?? "/etc/resolv.conf")
        let isLoopback: (String) -> Bool = { $0.hasPrefix("127.") || $0 == "::1" }
        if hasEngine, !isOnHostNetwork, resolver.servers.allSatisfy(isLoopback) {
            // The servers behind systemd-resolved's stub.
            let upstream: [String] = read("/run/systemd/resolve/resolv.conf").servers
            if !upstream.isEmpty { resolver.servers = upstream }
        }
        return resolver
    }

    /// Writes /etc/hosts and, for a host process, /etc/resolv.conf, where they differ from the
    /// machine's. The engine writes the resolv.conf of an image.
    func networkFiles(_ sandbox: SandboxSpec, isProcess: Bool) async throws -> [Mount] {
        let sharesNetwork: Bool = !hasEngine || isOnHostNetwork
        var files: [String: String] = [:]
        if !sharesNetwork || !(pod.value(at: "spec.hostAliases").arrayValue ?? []).isEmpty {
            files["hosts"] = PodHosts.file(
                of: pod, address: podAddress,
                hostFile: sharesNetwork ? HostFiles.text("/etc/hosts") ?? "" : nil)
        }
        if isProcess, !sharesNetwork || sandbox.resolver != hostResolver {
            files["resolv.conf"] = sandbox.resolver.text
        }
        var mounts: [Mount] = []
        for (name, text) in files.sorted(by: { $0.key < $1.key }) {
            guard !isProcess || ProcessRuntime.mayMount else {
                await warnOnce("FailedMount", Self.lacksPrivilege("the pod's /etc/\(name)"))
                continue
            }
            let path: String = "\(folder)/etc-\(name)"
            try HostFiles.makeFolder(folder)
            // In place: running containers have this file mounted.
            if HostFiles.text(path) != text {
                try HostFiles.write([UInt8](text.utf8), at: path, mode: 0o644)
            }
            mounts.append(Mount(source: path, target: "/etc/" + name))
        }
        return mounts
    }

    static func lacksPrivilege(_ what: String) -> String {
        "\(what) is not mounted: the server lacks CAP_SYS_ADMIN (run it as root)"
    }
}

/// Something that a container needs is not there yet; it stays in `ContainerCreating`.
struct Delay: Error {
    /// Of the Warning event; nil for none.
    var reason: String?
    var message: String
    var milliseconds: Int64
}

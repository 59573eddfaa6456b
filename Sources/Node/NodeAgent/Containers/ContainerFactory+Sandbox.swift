internal import HostSystem
internal import Logging
internal import Planning
internal import PodModel
internal import ResourceModel
internal import Runtimes

/// The pod's sandbox and its network files.
extension ContainerFactory {
    private var isOnHostNetwork: Bool { podSpec.hostNetwork }

    func sandboxSpec(attempt: Int) throws -> SandboxSpec {
        var spec: SandboxSpec = SandboxSpec(
            name: Resource(pod).name, namespace: Resource(pod).namespace, uid: uid,
            attempt: attempt, address: podAddress)
        spec.hostname = PodHosts.kernelName(of: pod)
        spec.logDirectory = logFolder
        spec.resolver = ResolverConfiguration(
            of: pod, host: hostResolver, clusterDNS: settings.clusterDNS)
        if spec.resolver.isTruncated {
            warnOnce(
                "DNSConfigForming", "Only the first 3 name servers and 32 search domains are used")
        }
        spec.hostPorts = HostPort.all(of: pod)
        spec.isolation = try PodIsolation(of: pod)
        spec.resources = PodResources(of: pod)
        return spec
    }

    func createSandbox(attempt: Int) async throws -> RuntimeView.Sandbox {
        try await decideAutomount()
        var spec: SandboxSpec = try sandboxSpec(attempt: attempt)
        spec.runtimeHandler = try await runtimeHandler()
        // After a reboot. Without a server, nobody would learn of a new address.
        if hasEngine {
            spec.address = podAddress.isEmpty ? Pod(pod).status.podIP : ""
        }
        do throws(RuntimeFailure) {
            let id: String = try await runtime.makeSandbox(spec)
            let all: [SandboxRecord] = hasEngine ? try await runtime.sandboxes(ofPod: uid) : []
            let address: String = all.first { $0.id == id }?.spec.address ?? ""
            return RuntimeView.Sandbox(id: id, attempt: attempt, isReady: true, address: address)
        } catch {
            guard case .unavailable = error else { throw error }
            throw PodFailure.delay(
                reason: "FailedCreatePodSandBox", message: "Failed to create pod sandbox: \(error)",
                milliseconds: 250)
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
        if !sharesNetwork || !podSpec.hostAliases.isEmpty {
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
                warnOnce("FailedMount", Self.lacksPrivilege("the pod's /etc/\(name)"))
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

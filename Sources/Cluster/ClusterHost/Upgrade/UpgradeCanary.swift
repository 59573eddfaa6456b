internal import APIClient
internal import ClusterPlanning
internal import Containerd
internal import HostSystem
internal import Messages
internal import Objects
internal import ResourceModel

/// Runs a pod on one machine that must reach itself through a Service. It keeps no state, so the next leader continues it.
/// With an external store, all servers drive the same test at once.
struct UpgradeCanary {
    /// For a pod to start. Once it runs, it has its own limit.
    private static let startSeconds: Int64 = 90
    /// The codes of refusals that another attempt would meet again.
    private static let refusals: [Int] = [400, 403, 404, 422]

    private let client: ObjectClient
    private let machine: KeelsonV1.Machine
    private let name: String
    private let plannedVersion: String

    init(of upgrade: ClusterUpgrade, on machine: KeelsonV1.Machine, _ client: ObjectClient) {
        (self.client, self.machine) = (client, machine)
        plannedVersion = upgrade.metadata.resourceVersion
        name =
            "keelson-upgrade-\(upgrade.uid.prefix(8))-\(upgrade.spec.attempt)-\(machine.release?.digest.prefix(8) ?? "")"
    }

    /// - Returns: nil while it runs, and then why it has failed, or an empty text.
    func failure(at now: WallTime) async throws -> String? {
        let job: JSON
        do throws(APIFailure) {
            guard let started = try await start() else { return nil }
            job = started
        } catch {
            guard Self.refusals.contains(error.code) else { throw error }
            return "cannot be created: " + error.message
        }
        let list: JSON = try await client.call(
            APIRequest("GET", "\(TestPod.core)/pods?labelSelector=app%3D\(name)"))
        let pod: Pod? = list["items"].arrayValue?.first.map { Pod($0) }
        let state: CoreV1.ContainerState? = pod?.status.containerStatuses.first?.state
        let said: String? = [
            state?.terminated?.message, state?.waiting?.message, pod?.status.message,
        ]
        .compactMap { $0?.split(separator: "\n").last.map(String.init) }.first
        let detail: String = said.map { ": " + PlainText.line(String($0.prefix(300))) } ?? ""
        let age: Int64 = now.seconds(since: Job(job).creation)
        switch pod?.phase {
        case .succeeded: return ""
        case .failed:
            return (state?.terminated == nil ? "does not start" : "does not reach its Service")
                + detail
        case .running: return age < 2 * Self.startSeconds ? nil : "does not end"
        default: return age < Self.startSeconds ? nil : "does not start" + detail
        }
    }

    /// Call it once the result is stored. What it fails to delete expires.
    func remove() async {
        let options: JSON = MetaV1.DeleteOptions.with { $0.propagationPolicy = "Background" }.json
        _ = try? await client.call(
            APIRequest(
                "DELETE", "\(TestPod.jobs)/\(name)", contentType: "application/json",
                body: options.encoded))
    }

    /// - Returns: the Job, or nil if the plan that asks for it is out of date.
    private func start() async throws(APIFailure) -> JSON? {
        let test = TestPod(
            name: name,
            node: Node(try await client.call(APIRequest("GET", "/api/v1/nodes/" + machine.name))),
            programFiles: machine.release?.programFiles ?? [], image: PauseImage.name,
            port: SmokeTestServer.port)
        var job: JSON? = try await client.find("\(TestPod.jobs)/\(name)")
        if job == nil {
            // Another server may have stored the result and removed the Job. Nobody would wait for a second one.
            let stored: JSON? = try await client.find(KindDefinition.clusterUpgrade.singletonPath)
            guard ClusterUpgrade(stored ?? .null).metadata.resourceVersion == plannedVersion else {
                return nil
            }
        }
        // The Service comes first, since a pod without DNS has to be given its address.
        var service = CoreV1.Service(
            try await client.find("\(TestPod.core)/services/\(name)") ?? .null)
        if service.uid.isEmpty {
            service = CoreV1.Service(test.service(of: job ?? .null))
            if job == nil { service.metadata.ownerReferences = [] }
            service = CoreV1.Service(
                try await client.put(service.json, at: TestPod.core + "/services", method: "POST"))
        }
        if job == nil {
            let host: String = test.runsImages ? name + ".kube-system.svc" : service.spec.clusterIP
            let arguments: [String] = [SmokeTestServer.checkVerb, name, "$(POD_IP)", host]
            do throws(APIFailure) {
                job = try await client.put(
                    test.job(arguments: arguments), at: TestPod.jobs, method: "POST")
            } catch {
                // After other errors the Job may exist, and need its Service.
                guard Self.refusals.contains(error.code) else { throw error }
                _ = try? await client.call(APIRequest("DELETE", "\(TestPod.core)/services/\(name)"))
                throw error
            }
        }
        if service.metadata.ownerReferences.isEmpty {
            service.metadata.ownerReferences =
                CoreV1.Service(test.service(of: job ?? .null)).metadata.ownerReferences
            try await client.put(service.json, at: "\(TestPod.core)/services/\(name)")
        }
        return job
    }
}

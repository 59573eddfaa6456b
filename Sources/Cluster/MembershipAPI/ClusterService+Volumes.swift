internal import APIServer
internal import Authorization
internal import ResourceModel
internal import Synchronization
internal import VolumeProtocol

extension ClusterService {
    /// Hands a request under `/keelson/v1/volumes` to the volume service, which authorizes it by
    /// the claim or the volume that it names; and one under `uploads` or `releases` to theirs.
    func volumeAnswer(
        to request: HTTPRequest, from user: UserInfo, _ cluster: ClusterState
    ) async throws(APIFailure) -> Answer {
        guard user.groups.contains(UserInfo.authenticatedGroup) else { throw .unauthorized }
        let (hooks, service): (ClusterHooks, String) = (cluster.hooks, request.segments[2])
        guard
            let respond = service == "uploads"
                ? hooks.uploads : service == "releases" ? hooks.releases : hooks.volumes
        else {
            throw .pageNotFound
        }
        guard let transport = cluster.changing.withLock({ $0.transport }) else {
            throw .serviceUnavailable("the server is starting")
        }
        var call: VolumeCall = VolumeCall(
            method: request.method, path: Array(request.segments.dropFirst(3)),
            query: { [query = request.query] in query[$0] }, body: request.body,
            node: NodeRules.node(ofUser: user.name, groups: user.groups),
            isAdministrator: user.isMaster
        ) { verb, resource, namespace, name in
            // `RESOURCE.GROUP` for one outside the core group.
            let plain: Substring = resource.prefix { $0 != "." }
            try await authorizer.require(
                AccessAttributes(
                    verb: verb, group: String(resource[plain.endIndex...].dropFirst()),
                    version: "v1",
                    resource: String(plain), namespace: namespace, name: name),
                user)
        }
        call.relay = (request.target, user.impersonationHeaders)
        var answer: Answer = Answer(body: try await respond(call, transport))
        if request.isVolumeFile || service == "releases" && !call.path.isEmpty {
            answer.contentType = "application/octet-stream"
        }
        return answer
    }
}

internal import APIClient
internal import Dispatch
internal import Objects
internal import Primitives
internal import ResourceModel
internal import SyncPlanning

/// One look at a set's source.
struct SourceReader: Sendable {
    private let set: ManifestSet
    private let client: ObjectClient
    private let sandbox: Sandbox
    private let checkOut: @Sendable () async throws -> (commit: String, subject: String)
    /// The commit that the source names now.
    let head: String

    init(_ set: ManifestSet, _ client: ObjectClient, in sandbox: Sandbox) async throws {
        self.set = set
        self.client = client
        self.sandbox = sandbox
        if set.spec.manifestsDirectory {
            let published = try await ManifestsDirectory.Published(client)
            head = published.digest
            checkOut = {
                try await published.copy(to: sandbox.tree)
                return (published.digest, "")
            }
        } else {
            let git = GitRepository(
                source: set.spec.git,
                credentials: try await Self.secret(set.spec.git.secretName, client),
                sandbox: sandbox)
            head = try await sandbox.perform(within: SourceLimits.lookupTime) { try git.head() }
            checkOut = {
                try await sandbox.perform(within: SourceLimits.fetchTime) {
                    try git.checkOut(set.spec.path)
                }
            }
        }
    }

    /// - Parameter revision: gets the commit that was fetched, which may be newer than `head`.
    func render(_ revision: inout SyncV1alpha1.Revision) async throws -> GeneratedValues {
        async let served: [MemberKind] = client.servedKinds()
        let fetched = try await checkOut()
        revision.commit = fetched.commit
        revision.subject = fetched.subject
        let renderer = Renderer(
            set: set, sandbox: sandbox, served: try await served,
            serverVersion: try await client.call(APIRequest("GET", "/version"))[
                string: "gitVersion"],
            ageKeys: Array(try await Self.secret(set.spec.sopsSecretName, client).values))
        return try await sandbox.perform(within: SourceLimits.renderTime, on: Renderer.queue) {
            try renderer.render()
        }
    }

    private static func secret(_ name: String, _ client: ObjectClient) async throws -> [String:
        String]
    {
        guard !name.isEmpty else { return [:] }
        guard let secret = try await client.find("\(BlobStore.secrets)/\(name)") else {
            throw SyncFailure(
                .sourceUnavailable,
                "secret/\(name) does not exist in \(ManifestSet.systemNamespace)")
        }
        return CoreV1.Secret(secret).data.entries.reduce(into: [:]) {
            $0[$1.key] = String(decoding: Base64.decode($1.value) ?? [], as: UTF8.self)
        }
    }
}

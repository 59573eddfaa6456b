internal import APIClient
internal import Objects
internal import Primitives
internal import ResourceModel
internal import SyncPlanning
internal import Transport

/// The Secrets in which Helm keeps the revisions of one release. Helm's own commands read them.
struct HelmStorage: Sendable {
    private static let historyMax: Int = 10
    /// On a revision that a set has written: a digest of what it holds.
    private static let digestAnnotation: String = "keelson.dev/release-digest"

    private let client: ObjectClient
    private let release: ChartRelease

    /// A HelmChart may name any namespace, so outside the set's own the account needs the rights.
    init(_ release: ChartRelease, _ checker: ObjectChecker) {
        self.release = release
        client =
            release.namespace == checker.set.spec.defaultNamespace
            ? checker.controller : checker.account
    }

    private var secrets: String { "/api/v1/namespaces/\(release.namespace)/secrets" }

    static func packed(_ record: JSON) -> String {
        Base64.encode(GZIP.packed(record.encoded) ?? [])
    }

    private static func unpacked(_ text: String) -> JSON {
        (try? JSON(
            parsing: GZIP.unpack(
                (Base64.decode(text) ?? [])[...], bytesMax: SourceLimits.renderedBytes))) ?? [:]
    }

    /// Lets Helm's own commands find the charts of a commit.
    /// - Returns: a warning for each record that the server refuses, which costs nothing else.
    static func record(
        _ commit: RenderedCommit, failure: String?, _ checker: ObjectChecker, at now: WallTime
    ) async throws -> [String] {
        var warnings: [String] = []
        for release in commit.releases {
            do {
                try await HelmStorage(release, checker).record(commit, failure: failure, at: now)
            } catch let refusal as APIFailure where [403, 404, 413, 422].contains(refusal.code) {
                warnings.append("helm list does not show \(release.name): \(refusal.message)")
            } catch {
                throw SyncFailure(
                    .writeFailed, "cannot record the Helm release \(release.name): " + error.text)
            }
        }
        return warnings
    }

    /// Adds a revision, unless the newest one is this one.
    /// - Parameter failure: why an upgrade has ended before all was written. A failed install is not
    ///   recorded, so that the next commit is an install again.
    private func record(_ commit: RenderedCommit, failure: String?, at now: WallTime) async throws {
        guard !release.record.isEmpty else { return }
        var hash = Digest()
        hash.update(Bytes(release.record.utf8))
        var revisions: [CoreV1.Secret] = try await revisions()
        if failure != nil {
            guard let newest = revisions.first,
                newest.annotation(Self.digestAnnotation) != hash.text
            else { return }
            hash.update(Bytes("failed".utf8))
        }
        if revisions.first?.annotation(Self.digestAnnotation) != hash.text {
            var secret: CoreV1.Secret = revision(
                commit, after: revisions.first, failure: failure, at: now)
            secret.metadata.annotations[Self.digestAnnotation] = hash.text
            _ = try await client.call(
                APIRequest(
                    "POST", secrets, contentType: "application/json", body: secret.json.encoded))
            revisions.insert(secret, at: 0)
        }
        for (age, given) in revisions.enumerated().dropFirst() where failure == nil {
            var secret: CoreV1.Secret = given
            if age >= Self.historyMax {
                try await client.delete(at: "\(secrets)/\(secret.name)")
            } else if secret.metadata.labels["status"] == "deployed" {
                Self.store(Self.content(of: secret), as: "superseded", in: &secret)
                _ = try await client.call(
                    APIRequest(
                        "PUT", "\(secrets)/\(secret.name)", contentType: "application/json",
                        body: secret.json.encoded))
            }
        }
    }

    /// Ends a release of a set, as `helm uninstall` does once the objects are gone.
    func remove() async throws {
        let revisions: [CoreV1.Secret] = try await revisions()
        guard revisions.first?.annotation(Self.digestAnnotation) != nil else { return }
        for secret in revisions.reversed() {
            try await client.delete(at: "\(secrets)/\(secret.name)")
        }
    }

    /// Where the release is recorded, and the top-level keys of the values that were given to its deployed revision.
    /// - Throws: while a command of Helm works on it, or was interrupted.
    func history() async throws -> (namespace: String, valueKeys: [String]) {
        var revisions: [CoreV1.Secret]
        do {
            revisions = try await self.revisions()
            if revisions.isEmpty { revisions = try await foreignRevisions() }
        } catch let failure as APIFailure where failure.code == 403 {
            // Helm's render then warns that the account may not read them.
            revisions = []
        }
        guard let newest = revisions.first else { return (release.namespace, []) }
        if let status = newest.metadata.labels["status"], status.hasPrefix("pending-") {
            throw SyncFailure.invalid(
                "the Helm release \(release.name) is \(status). If no helm command is running, remove the unfinished revision: "
                    + "keelson delete secret \(newest.name) -n \(newest.namespace)")
        }
        let deployed: JSON? = revisions.first { $0.metadata.labels["status"] == "deployed" }.map(
            Self.content)
        return (
            newest.namespace, (deployed["config"].objectValue?.members ?? []).map(\.name).sorted()
        )
    }

    /// Flux keeps the records beside its HelmRelease. Anyone can write a record, so it counts only if an object of the release exists.
    private func foreignRevisions() async throws -> [CoreV1.Secret] {
        let all: [CoreV1.Secret] = try await revisions(at: "/api/v1/secrets").filter {
            Self.content(of: $0)[string: "namespace"] == release.namespace
        }
        guard let deployed = all.first(where: { $0.metadata.labels["status"] == "deployed" }) else {
            return []
        }
        let kinds: [String: MemberKind] = try await client.preferredKinds()
        for id in Self.objects(of: deployed).prefix(20) {
            guard let kind = kinds[id.groupKind],
                let live = try await client.find(
                    kind.path(of: MemberID(id.groupKind, release.namespace, id.name))
                ).map({ Resource($0) }),
                live.annotation(ChartRelease.nameAnnotation) == release.name,
                live.annotation(ChartRelease.namespaceAnnotation) == release.namespace,
                live.annotation("helm.sh/resource-policy") == nil
            else { continue }
            return all.filter { $0.namespace == deployed.namespace }
        }
        return []
    }

    private static func objects(of revision: CoreV1.Secret) -> [MemberID] {
        var collected = DocumentCollector()
        collected.allowsRepeatedKeys = true
        // What does not parse names no object.
        try? collected.add(Bytes(content(of: revision)[string: "manifest"].utf8), name: "")
        return collected.documents.map { MemberID($0.json) }
    }

    /// Names the objects that Helm has installed, and that the chart no longer has.
    func leftovers(beside commit: RenderedCommit) async throws -> [String] {
        guard let newest = try await revisions().first,
            newest.annotation(Self.digestAnnotation) == nil
        else { return [] }
        return Self.objects(of: newest).filter { id in
            !["", id.namespace, release.namespace].contains {
                commit.declares(MemberID(id.groupKind, $0, id.name))
            }
        }.map {
            "\($0) is of the Helm release \(release.name), and no longer in its chart. The set leaves it alone"
        }
    }

    private func revision(
        _ commit: RenderedCommit, after previous: CoreV1.Secret?, failure: String?, at now: WallTime
    ) -> CoreV1.Secret {
        var record: JSON = Self.unpacked(release.record)
        let number: Int = (previous.map(Self.number) ?? 0) + 1
        record[int: "version"] = number
        record["info"]["description"] = .string(
            failure.map { "Upgrade failed: \($0.prefix(300))" }
                ?? (number == 1 ? "Install complete" : "Upgrade complete"))
        record["info"]["last_deployed"] = .string(now.text)
        // Helm's server-side apply would find all fields taken by the set.
        record["apply_method"] = "csa"
        if record["manifest"] == nil {
            record["manifest"] = .string(
                release.members.compactMap { commit.objects[$0] }.map {
                    "---\n\(Inventory.manifest(of: $0.document.json).encodedText)\n"
                }.joined())
        }
        var secret = CoreV1.Secret.with {
            $0.metadata.name = "sh.helm.release.v1.\(release.name).v\(number)"
            $0.metadata.labels = ["name": release.name, "owner": "helm", "version": "\(number)"]
            $0.type = "helm.sh/release.v1"
        }
        Self.store(record, as: failure == nil ? "deployed" : "failed", in: &secret)
        return secret
    }

    /// The newest first.
    private func revisions(at path: String? = nil) async throws -> [CoreV1.Secret] {
        try await client.list(
            target: (path ?? secrets) + "?labelSelector="
                + ObjectClient.escaped("name=\(release.name),owner=helm")
        )
        .objects.map { CoreV1.Secret($0) }.sorted { Self.number($0) > Self.number($1) }
    }

    private static func number(_ secret: CoreV1.Secret) -> Int {
        secret.metadata.labels["version"].flatMap { Int32($0) }.map(Int.init) ?? 0
    }

    private static func content(of secret: CoreV1.Secret) -> JSON {
        unpacked(
            String(decoding: secret.data["release"].flatMap(Base64.decode) ?? [], as: UTF8.self))
    }

    private static func store(_ given: JSON, as status: String, in secret: inout CoreV1.Secret) {
        var record: JSON = given
        record["info"]["status"] = .string(status)
        secret.metadata.labels["status"] = status
        secret.data = ["release": Base64.encode(packed(record).utf8)]
    }
}

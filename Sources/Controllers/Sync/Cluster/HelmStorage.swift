internal import APIClient
internal import HostSystem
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

    /// Adds a revision, unless the newest one is this one.
    /// - Parameter failure: why an upgrade has ended before all was written. A failed install is not
    ///   recorded, so that the next commit is an install again.
    func record(_ commit: RenderedCommit, failure: String? = nil) async throws {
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
            var secret: CoreV1.Secret = revision(commit, after: revisions.first, failure: failure)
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

    /// The top-level keys of the values that were given to the deployed revision.
    func givenValues() async throws -> [String] {
        guard
            let deployed = try await revisions().first(where: {
                $0.metadata.labels["status"] == "deployed"
            })
        else { return [] }
        return (Self.content(of: deployed)["config"].objectValue?.members ?? []).map(\.name)
            .sorted()
    }

    /// Names the objects that Helm has installed, and that the chart no longer has.
    func leftovers(beside commit: RenderedCommit) async throws -> [String] {
        guard let newest = try await revisions().first,
            newest.annotation(Self.digestAnnotation) == nil
        else { return [] }
        var collected = DocumentCollector()
        collected.allowsRepeatedKeys = true
        try? collected.add(Bytes(Self.content(of: newest)[string: "manifest"].utf8), name: "")
        return collected.documents.map { MemberID($0.json) }.filter { id in
            !["", id.namespace, release.namespace].contains {
                commit.declares(MemberID(id.groupKind, $0, id.name))
            }
        }.map {
            "\($0) is of the Helm release \(release.name), and no longer in its chart. The set leaves it alone"
        }
    }

    private func revision(
        _ commit: RenderedCommit, after previous: CoreV1.Secret?, failure: String?
    ) -> CoreV1.Secret {
        var record: JSON = Self.unpacked(release.record)
        let number: Int = (previous.map(Self.number) ?? 0) + 1
        record[int: "version"] = number
        record["info"]["description"] = .string(
            failure.map { "Upgrade failed: \($0.prefix(300))" }
                ?? (number == 1 ? "Install complete" : "Upgrade complete"))
        record["info"]["last_deployed"] = .string(WallTime(seconds: HostClock.unixSeconds).text)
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
    private func revisions() async throws -> [CoreV1.Secret] {
        try await client.list(
            target: secrets + "?labelSelector="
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

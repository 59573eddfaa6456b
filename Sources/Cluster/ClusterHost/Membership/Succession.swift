internal import Certificates
internal import EtcdServer
internal import FoundationEssentials
internal import Glibc
internal import Joining
internal import Logging
internal import ResourceModel
internal import StoreModel

/// A server whose cluster was restored at another one: its store is that of the old cluster.
struct Succession: Sendable {
    private static let successorCheckInterval: Duration = .seconds(15)

    let settings: ServerSettings

    /// Whether the server at `url` is of this cluster's CA, was restored later than this one knows
    /// of, and does not have this member. False if it cannot be asked.
    func isSuperseded(by url: String) async -> Bool {
        let directory: String = settings.api.dataDirectory
        do {
            guard let authority = try CertificateAuthority.load(directory + "/pki/ca") else {
                return false
            }
            let own: String = MemberRecord.hex(
                try settings.storeDirectory.identity().memberID.rawValue)
            let client: CertificateAuthority.Identity = try authority.administrator()
            let restore: JSON = try await FailoverTransport(
                servers: [url], authority: authority.identity.certificate,
                certificate: client.certificate, key: client.key
            ).get("/keelson/v1/restore")
            let known: Int64 = try MembershipFile(in: directory)?.restoreTime ?? 0
            return restore["time"].integerValue ?? 0 > known
                && restore["members"].arrayValue?.contains(.string(own)) == false
        } catch {
            return false
        }
    }

    /// Ends the process once another server turns out to have been restored. Two old servers of
    /// three would otherwise keep their quorum, and serve the old cluster beside the new one.
    func exitWhenSuperseded(_ client: any KeyValueClient, _ log: Logger) async {
        guard settings.external == nil, settings.peerIdentity != nil else { return }
        repeat {
            // What cannot be read now is read in the next round.
            let servers: [String: JSON] =
                (try? await client.records("/keelson/servers/")) ?? [:]
            let others: [String] = servers.values.filter {
                $0["name"].stringValue != settings.store.name
            }
            .compactMap { $0["url"].stringValue }
            for url in Set(others + [settings.join?.url].compactMap(\.self))
            where await isSuperseded(by: url) {
                log.critical(
                    "the cluster was restored at another server",
                    metadata: [
                        "reason":
                            "start this one with the command that keelson token create prints at \(url)"
                    ])
                Glibc.exit(1)
            }
        } while (try? await Task.sleep(for: Self.successorCheckInterval)) != nil
    }
}

extension CertificateAuthority {
    /// With which a server speaks to other servers.
    func administrator() throws -> CertificateAuthority.Identity {
        try issue(
            to: CertificateSubject(commonName: "system:keelson", organizations: ["system:masters"]),
            for: .client, now: Int64(Date().timeIntervalSince1970))
    }
}

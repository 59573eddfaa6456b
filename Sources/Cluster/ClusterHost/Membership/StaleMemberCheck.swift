internal import Certificates
internal import ClusterRecords
internal import EtcdServer
internal import HTTPClient
internal import HostSystem
internal import Joining
internal import Logging
internal import Messages
internal import ResourceModel
internal import StoreModel

/// A server whose cluster was restored at another one: its store is that of the old cluster.
actor StaleMemberCheck {
    private static let successorCheckInterval: Duration = .seconds(15)

    private let settings: ServerSettings
    private let trustsToken: Bool
    /// By URL, for as long as it responds: a new one costs a certificate and a handshake.
    private var transports: [String: FailoverTransport] = [:]

    /// - Parameter trustsToken: also accepts the CA that the join token names, which may be a retired one.
    init(settings: ServerSettings, trustsToken: Bool = false) {
        (self.settings, self.trustsToken) = (settings, trustsToken)
    }

    /// The restored cluster may have a CA from before a rotation. It accepts this server by the chain in
    /// which each CA has signed its successor.
    private func connect(to url: String) async throws -> FailoverTransport? {
        let pki: String = settings.api.dataDirectory + "/pki/"
        guard let authority = try CertificateAuthority.load(pki + "ca") else { return nil }
        let client: CertificateAuthority.Identity = try authority.administrator()
        let serving: Substring = (try PrivateFiles.read(pki + "apiserver.crt") ?? "").dropFirst()
        let chain: Substring =
            serving.firstRange(of: "-----BEGIN").map { serving[$0.lowerBound...] } ?? ""
        let trusted: [String?] = [
            authority.identity.certificate, try PrivateFiles.read(pki + "client-ca.crt"),
            trustsToken ? try await pinnedAuthority() : nil,
        ]
        return FailoverTransport(
            servers: [url], authority: trusted.compactMap(\.self).joined(separator: "\n"),
            certificate: client.certificate + chain, key: client.key)
    }

    /// The CA of the server of `--join`, if the token names it.
    private func pinnedAuthority() async throws -> String? {
        guard let join = settings.join else { return nil }
        var request = HTTPRequest("GET", join.url + "/keelson/v1/ca", timeout: .seconds(3))
        request.proxy = ""
        let pool = HTTPConnectionPool(HTTPIdentity(trustsAnyone: true))
        let pem = String(
            decoding: try await pool.send(request).body(bytesMax: 1 << 20), as: UTF8.self)
        return join.pins(pem) ? pem : nil
    }

    /// Whether the server at `url` is of this cluster's CA, was restored later than this one knows
    /// of, and does not have this member. False if it cannot be asked.
    func isSuperseded(by url: String) async -> Bool {
        let directory: String = settings.api.dataDirectory
        do {
            if transports[url] == nil { transports[url] = try await connect(to: url) }
            guard let transport = transports.removeValue(forKey: url) else {
                return false
            }
            let own: String = MemberRecord.hex(
                try settings.storeDirectory.identity().memberID.rawValue)
            let restore = try await KeelsonV1.LastRestore(transport.get("/keelson/v1/restore"))
            transports[url] = transport
            let known: Int64 = try MembershipFile(in: directory)?.restoreTime ?? 0
            return Startup.JoinTarget(
                restoreTime: restore.time, known: known,
                hasThisMember: restore[optional: \.members]?.contains(own) != false)
                == .successor
        } catch {
            return false
        }
    }

    /// Whether the server at `url` is the member of this data directory. False if it does not respond in time.
    func runsThisMember(_ url: String) async -> Bool {
        guard let transport = try? await connect(to: url),
            let own = try? settings.storeDirectory.identity().memberID.rawValue
        else { return false }
        return await withTaskGroup(of: Bool.self) { group in
            group.addTask {
                let servers: JSON? = try? await transport.get("/keelson/v1/servers")
                return KeelsonV1.ServerList(servers ?? .null).items.first?.member
                    == MemberRecord.hex(own)
            }
            group.addTask {
                try? await Task.sleep(for: .seconds(3))
                return false
            }
            defer { group.cancelAll() }
            return await group.next() ?? false
        }
    }

    /// Ends the process once another server turns out to have been restored. Two old servers of
    /// three would otherwise keep their quorum, and serve the old cluster beside the new one.
    func exitWhenSuperseded(
        _ client: any KeyValueClient, _ environment: any HostEnvironment, _ log: Logger
    ) async {
        guard settings.external == nil, settings.peerIdentity != nil,
            !PlantedBug.ignoresSuccessor.isActive
        else { return }
        repeat {
            // What cannot be read now is read in the next round.
            let servers: [String: ServerRecord] =
                (try? await client.records(.servers)) ?? [:]
            let others: [String] = servers.values.filter {
                $0.name != settings.store.name
            }
            .map(\.url)
            for url in Set(others + [settings.join?.url].compactMap(\.self))
            where await isSuperseded(by: url) {
                log.critical(
                    "the cluster was restored at another server",
                    metadata: [
                        "reason":
                            "start this one with the command that keelson token create prints at \(url)"
                    ])
                return environment.exit(1)
            }
        } while (try? await Task.sleep(for: Self.successorCheckInterval)) != nil
    }
}

extension CertificateAuthority {
    /// With which a server speaks to other servers.
    func administrator() throws -> CertificateAuthority.Identity {
        try issue(
            to: CertificateSubject(commonName: "system:keelson", organizations: ["system:masters"]),
            for: .client, now: HostClock.unixSeconds)
    }
}

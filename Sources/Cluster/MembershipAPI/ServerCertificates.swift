internal import APIServer
internal import Certificates
internal import HostSystem
internal import Logging
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// Keeps a server's certificates and kubeconfig valid, and in step with the cluster CA.
///
/// The first server publishes its CA in the store, and a new one adopts it. A server that already
/// had another CA keeps it: its serving certificate comes with a cross-signature of the cluster CA,
/// and it accepts clients of both, so that old and new kubeconfigs work.
actor ServerCertificates {
    static let expiryWarningSeconds: Int64 = 90 * 86_400

    private let identity: ServerIdentity
    private let names: [String]
    private var addresses: [[UInt8]]
    /// What the machine has got since the start.
    private var laterAddresses: [[UInt8]] = []
    private let now: @Sendable () -> Int64
    private let log: Logger
    /// Whether the local CA was made by this start, so that no client can depend on it.
    private var isNew: Bool
    /// Signs the serving certificate.
    private(set) var local: CertificateAuthority
    private var stored: AuthorityRecord?
    /// Of `stored`.
    private var revision: Revision = .zero
    private var serverURL: String?
    private var listedServers: [String]?
    /// The serving certificate of the last renewal; empty while it has to be issued again.
    private var serving: String = ""
    private var kubeletCertificate: String = ""
    private(set) var isPublished: Bool = false
    /// Why the last renewal failed.
    private(set) var failure: String?

    init(
        _ identity: ServerIdentity, names: [String], addresses: [[UInt8]],
        now: @escaping @Sendable () -> Int64, log: Logger
    ) throws {
        let found: CertificateAuthority? = try CertificateAuthority.load(identity.authorityStem)
        let authority: CertificateAuthority =
            try found ?? CertificateAuthority(commonName: "keelson-ca", now: now())
        if found == nil { try PrivateFiles.write(authority.identity.files(identity.authorityStem)) }
        isNew = found == nil
        local = authority
        self.identity = identity
        self.names = names
        self.addresses = addresses
        self.now = now
        self.log = log
    }

    /// Signs client certificates.
    var cluster: CertificateAuthority { record.authority }

    var record: AuthorityRecord { stored ?? AuthorityRecord(local) }

    /// The CAs of client certificates, in PEM.
    var clientAuthorities: String { record.trusted }

    /// When the certificates in the data directory expire, by file name.
    var expiries: [(name: String, seconds: Int64)] {
        ["ca", "apiserver", "kubelet", "kubelet-client", "peer-ca", "peer"].compactMap { name in
            // Not every server has each.
            (try? PrivateFiles.read("\(identity.root)/pki/\(name).crt"))
                .map { (name, CertificateAuthority.expiry(of: $0)) }
        }
    }

    /// The file that the listener verifies clients with.
    var trustFile: String {
        PrivateFiles.exists(identity.clientAuthoritiesFile)
            ? identity.clientAuthoritiesFile : identity.authorityStem + ".crt"
    }

    /// Adopts the cluster CA if the local member knows it, which needs no quorum, and writes the
    /// serving certificate.
    func prepare(_ store: any KeyValueClient, replacesClusterCA: Bool) async throws {
        let request: RangeRequest = RangeRequest(KeyRange(key: AuthorityRecord.key))
        // `settle` asks again, and waits for the store.
        if !replacesClusterCA,
            let known = try? await store.range(request, isSerializable: true).answer.keyValues.first
        {
            try adopt(known)
        }
        renewIfDue()
        // On a full disk the previous certificate serves on.
        if let failure, !PrivateFiles.exists(identity.serverStem + ".crt") {
            throw CertificateError.unusable(failure)
        }
    }

    /// Publishes the local CA or adopts the cluster's.
    func settle(_ store: any KeyValueClient, replacesClusterCA: Bool) async throws {
        let range: KeyRange = KeyRange(key: AuthorityRecord.key)
        let found: KeyValue? = try await store.range(RangeRequest(range), isSerializable: false)
            .answer.keyValues.first
        // A damaged record is one to replace.
        let known: AuthorityRecord? = found.flatMap { try? AuthorityRecord(stored: $0.value) }
        // The flag may have stayed in a unit file since before a rotation.
        let isKnown: Bool =
            known.map { [$0.authority.identity.certificate] + $0.retired }?
            .contains(local.identity.certificate) ?? false
        if let found, !replacesClusterCA || isKnown {
            try adopt(found)
            (isPublished, isNew) = (true, false)
            return renewIfDue()
        }
        let publication: TransactionRequest = TransactionRequest(
            compares: [Compare(range, .equal, .mod(found?.modRevision ?? .zero))],
            success: [
                .put(PutRequest(key: AuthorityRecord.key, value: AuthorityRecord(local).encoded))
            ])
        do throws(KeyValueFailure) {
            let result = try await store.transaction(publication)
            isPublished = result.answer.succeeded
            if isPublished {
                (stored, revision, isNew) = (AuthorityRecord(local), result.revision, false)
            }
        } catch {
            // A full store must not keep the server from starting. It is tried again later.
            if error == .store(.noSpace) { return }
            throw error
        }
        if !isPublished { try await settle(store, replacesClusterCA: replacesClusterCA) }
    }

    /// Follows a rotation of the cluster CA, as far as the local member knows of it.
    func refresh(_ store: any KeyValueClient) async throws {
        let request: RangeRequest = RangeRequest(KeyRange(key: AuthorityRecord.key))
        guard isPublished,
            let found = try await store.range(request, isSerializable: true).answer.keyValues.first,
            found.modRevision > revision
        else { return }
        do {
            try adopt(found)
        } catch {
            failure = "\(error)"
            throw error
        }
        renewIfDue()
    }

    func writeKubeconfig(serverURL: String) throws {
        self.serverURL = serverURL
        do {
            try renewKubeconfig()
        } catch {
            guard PrivateFiles.exists(identity.kubeconfigFile) else { throw error }
            serving = ""
            failure = "\(error)"
        }
    }

    /// - Parameter servers: the URLs of all.
    func list(servers: [String]) {
        guard let serverURL else { return }
        let all: [String] = servers.count < 2 ? [] : Set(servers + [serverURL]).sorted()
        // The next call tries again.
        if all != listedServers, (try? AdminKubeconfig.list(servers: all, in: identity)) != nil {
            listedServers = all
        }
    }

    /// The files, without extension, with which the server authenticates to stock kubelets.
    func kubeletClient() throws -> String {
        let stem: String = identity.root + "/pki/kubelet-client"
        guard CertificateAuthority.needsRenewal(kubeletCertificate, now: now()) else { return stem }
        let client: CertificateAuthority.Identity = try cluster.issue(
            to: CertificateSubject(
                commonName: "kube-apiserver-kubelet-client", organizations: [UserInfo.mastersGroup]),
            for: .client, now: now())
        try PrivateFiles.write(client.files(stem))
        kubeletCertificate = client.certificate
        return stem
    }

    func covers(_ address: [UInt8]) -> Bool { (addresses + laterAddresses).contains(address) }

    func include(address: [UInt8]) {
        guard !addresses.contains(address) else { return }
        addresses.append(address)
        serving = ""
        renewIfDue()
    }

    /// Reissues the serving certificate if the machine has an address that it lacks.
    func cover(machine: [[UInt8]]) {
        let later: Set<[UInt8]> = Set(machine).subtracting(addresses)
        guard !later.isSubset(of: laterAddresses) else { return }
        laterAddresses = later.sorted { $0.lexicographicallyPrecedes($1) }
        do {
            try issue(withKubeconfig: false)
        } catch {
            // The renewal tries again, and reports why it fails.
            serving = ""
        }
    }

    /// New connections get a renewed certificate by themselves.
    func renewIfDue() {
        guard CertificateAuthority.needsRenewal(serving, now: now()) else { return }
        do {
            let isRenewal: Bool = !serving.isEmpty
            try issue()
            failure = nil
            if isRenewal { log.info("renewed the serving certificate and the kubeconfig") }
        } catch {
            if failure == nil {
                log.error("failed to renew certificates", metadata: ["reason": "\(error)"])
            }
            failure = "\(error)"
        }
    }

    private func adopt(_ value: KeyValue) throws {
        guard value.modRevision > revision else { return }
        let found: AuthorityRecord = try AuthorityRecord(stored: value.value)
        let isOwn: Bool = found.authority.hasSameKey(as: local)
        // A rotation also replaces an expiring CA that the record does not know, as after a restore.
        let isExpiring: Bool =
            CertificateAuthority.expiry(of: local.identity.certificate) - now()
            < Self.expiryWarningSeconds
        if !isOwn,
            isNew || found.retired.contains(where: local.owns)
                || isExpiring && !found.retired.isEmpty
        {
            try PrivateFiles.write(found.authority.identity.files(identity.authorityStem))
            local = found.authority
            log.info("adopted the cluster CA")
        } else if !isOwn {
            log.warning(
                "pki/ca.crt is not the cluster CA; both are trusted",
                metadata: ["hint": "--replace-cluster-ca makes it the cluster CA"])
        }
        if !isOwn || !found.retired.isEmpty { (serving, kubeletCertificate) = ("", "") }
        (stored, revision) = (found, value.modRevision)
    }

    private func issue(withKubeconfig: Bool = true) throws {
        let time: Int64 = now()
        var server: CertificateAuthority.Identity = try local.issue(
            to: CertificateSubject(commonName: "kube-apiserver"),
            for: .server(names: names, addresses: addresses + laterAddresses), now: time)
        var trusted: [String] = [local.identity.certificate]
        if !cluster.hasSameKey(as: local) {
            server.certificate += try cluster.crossSign(
                local, serial: CertificateAuthority.randomSerial,
                validity: CertificateAuthority.validity(
                    seconds: CertificateAuthority.leafSeconds, now: time))
            trusted.append(cluster.identity.certificate)
        }
        server.certificate += record.chain.joined()
        trusted += record.retired.prefix(
            record.isRotating || PlantedBug.trustsRetiredCA.isActive ? 1 : 0)
        if withKubeconfig { try renewKubeconfig() }
        try PrivateFiles.write(
            server.files(identity.serverStem) + [
                (identity.clientAuthoritiesFile, trusted.joined(separator: "\n"))
            ])
        // Renewal goes by the certificate that is as old as the kubeconfig.
        if withKubeconfig { serving = server.certificate }
    }

    private func renewKubeconfig() throws {
        guard let serverURL else { return }
        let admin: CertificateAuthority.Identity = try cluster.issue(
            to: CertificateSubject(
                commonName: "kubernetes-admin", organizations: [UserInfo.mastersGroup]),
            for: .client, now: now())
        // An operator may have extended the CA certificate in the data directory.
        let authority: CertificateAuthority = cluster.hasSameKey(as: local) ? local : cluster
        try AdminKubeconfig(
            serverURL: serverURL, authority: authority.identity.certificate, admin: admin
        ).write(to: identity, log: log)
    }
}

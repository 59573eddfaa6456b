internal import Certificates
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
    static let storeKey: Bytes = Bytes("/keelson/ca".utf8)

    private let identity: ServerIdentity
    private let names: [String]
    private var addresses: [[UInt8]]
    /// What the machine has got since the start.
    private var laterAddresses: [[UInt8]] = []
    private let now: @Sendable () -> Int64
    private let log: Logger
    /// Whether the local CA was made by this start, so that no client can depend on it.
    private let isNew: Bool
    /// Signs the serving certificate.
    private(set) var local: CertificateAuthority
    private var stored: CertificateAuthority?
    private var serverURL: String?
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
    var cluster: CertificateAuthority { stored ?? local }

    /// The CA of client certificates, in PEM.
    var clientAuthorities: String { cluster.identity.certificate }

    /// The file that the listener verifies clients with.
    var trustFile: String {
        PrivateFiles.exists(identity.clientAuthoritiesFile)
            ? identity.clientAuthoritiesFile : identity.authorityStem + ".crt"
    }

    /// Adopts the cluster CA if the local member knows it, which needs no quorum, and writes the
    /// serving certificate.
    func prepare(_ store: any KeyValueClient, replacesClusterCA: Bool) async throws {
        let request: RangeRequest = RangeRequest(KeyRange(key: Self.storeKey))
        // `settle` asks again, and waits for the store.
        if !replacesClusterCA,
            let known = try? await store.range(request, isSerializable: true).answer.keyValues.first
        {
            try adopt(known.value)
        }
        renewIfDue()
        // On a full disk the previous certificate serves on.
        if let failure, !PrivateFiles.exists(identity.serverStem + ".crt") {
            throw CertificateError.unusable(failure)
        }
    }

    /// Publishes the local CA or adopts the cluster's.
    func settle(_ store: any KeyValueClient, replacesClusterCA: Bool) async throws {
        let range: KeyRange = KeyRange(key: Self.storeKey)
        let json: JSON = [
            "certificate": .string(local.identity.certificate), "key": .string(local.identity.key),
        ]
        let found: KeyValue? = try await store.range(RangeRequest(range), isSerializable: false)
            .answer.keyValues.first
        if let found, !replacesClusterCA || found.value == json.encoded {
            if stored == nil { try adopt(found.value) }
            isPublished = true
            return renewIfDue()
        }
        let publication: TransactionRequest = TransactionRequest(
            compares: [Compare(range, .equal, .mod(found?.modRevision ?? .zero))],
            success: [.put(PutRequest(key: Self.storeKey, value: json.encoded))])
        do throws(KeyValueFailure) {
            isPublished = try await store.transaction(publication).answer.succeeded
        } catch {
            // A full store must not keep the server from starting. It is tried again later.
            if error == .store(.noSpace) { return }
            throw error
        }
        if !isPublished { try await settle(store, replacesClusterCA: replacesClusterCA) }
    }

    func writeKubeconfig(serverURL: String) throws {
        self.serverURL = serverURL
        do {
            try PrivateFiles.write(try kubeconfig())
        } catch {
            guard PrivateFiles.exists(identity.kubeconfigFile) else { throw error }
            serving = ""
            failure = "\(error)"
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

    private func adopt(_ value: Bytes) throws {
        guard let json = try? JSON(parsing: value), let pem = json["certificate"].stringValue,
            let key = json["key"].stringValue
        else { throw CertificateError.unusable("/keelson/ca in the store is damaged") }
        let found: CertificateAuthority = try CertificateAuthority(
            CertificateAuthority.Identity(certificate: pem, key: key))
        if found.hasSameKey(as: local) {
            stored = found
            return
        }
        if isNew {
            try PrivateFiles.write(found.identity.files(identity.authorityStem))
            local = found
        } else {
            log.warning(
                "pki/ca.crt is not the cluster CA; both are trusted",
                metadata: ["hint": "--replace-cluster-ca makes it the cluster CA"])
        }
        stored = found
        serving = ""
    }

    private func issue(withKubeconfig: Bool = true) throws {
        let time: Int64 = now()
        var server: CertificateAuthority.Identity = try local.issue(
            to: CertificateSubject(commonName: "kube-apiserver"),
            for: .server(names: names, addresses: addresses + laterAddresses), now: time)
        var trusted: String = local.identity.certificate
        if !cluster.hasSameKey(as: local) {
            let start: Int64 = time - CertificateAuthority.skewSeconds
            server.certificate += try cluster.crossSign(
                local, serial: CertificateAuthority.randomSerial,
                validity: start...(time + CertificateAuthority.leafSeconds))
            trusted += "\n" + cluster.identity.certificate
        }
        try PrivateFiles.write(
            server.files(identity.serverStem) + [(identity.clientAuthoritiesFile, trusted)]
                + (withKubeconfig ? kubeconfig() : []))
        // Renewal goes by the certificate that is as old as the kubeconfig.
        if withKubeconfig { serving = server.certificate }
    }

    private func kubeconfig() throws -> [(path: String, text: String)] {
        guard let serverURL else { return [] }
        let admin: CertificateAuthority.Identity = try cluster.issue(
            to: CertificateSubject(
                commonName: "kubernetes-admin", organizations: [UserInfo.mastersGroup]),
            for: .client, now: now())
        // An operator may have extended the CA certificate in the data directory.
        let authority: CertificateAuthority = cluster.hasSameKey(as: local) ? local : cluster
        let text: String = ServerIdentity.kubeconfig(
            serverURL: serverURL, authority: authority.identity.certificate, admin: admin)
        return [(identity.kubeconfigFile, text)]
    }
}

internal import ClusterRecords
package import Primitives

/// The stored form is Kubernetes': `k8s:enc:aesgcm:v1:NAME:` and the sealed value, with the store's
/// key as associated data, so that values cannot be swapped.
extension EncryptionConfiguration {
    static let mark: Bytes = Bytes("k8s:enc:aesgcm:v1:".utf8)
    static let secretsPrefix: Bytes = Bytes("/registry/core/secrets/".utf8)
    /// The server's private keys and tokens, which follow the rule for Secrets.
    static let ownPrefixes: [Bytes] = RecordKey.secretPrefixes.map { Bytes($0.utf8) }

    /// Identifies the key that new Secrets get, without giving it away; nil if they get none.
    package var writeKeyID: String? {
        let first: Provider? = providers(for: Self.secretsPrefix)?.first
        return ([first] + rules.map(\.providers.first)).lazy.compactMap { $0?.id }.first
    }

    /// The same for every key that can be read.
    package var keyIDs: [String] { rules.flatMap(\.providers).compactMap(\.id) }

    /// The names of those keys, sorted.
    package var keyNames: [String] {
        var names: Set<String> = []
        for case .aesgcm(let name, _) in rules.flatMap(\.providers) { names.insert(name) }
        return names.sorted()
    }

    func stored(_ value: Bytes, at key: Bytes) -> Bytes {
        guard case .aesgcm(let name, let secret)? = writer(for: key) else { return value }
        return Self.header(name) + AESGCM.seal(value, key: secret, context: key)
    }

    /// Values in clear are always read, so that encryption can be turned on in one step.
    package func plain(_ value: Bytes, at key: Bytes) throws(EncryptionError) -> Bytes {
        guard value.starts(with: Self.mark) else { return value }
        let name: String = String(
            decoding: value.dropFirst(Self.mark.count).prefix(253).prefix { $0 != 0x3A },
            as: UTF8.self)
        let sealed: ArraySlice<UInt8> = value.dropFirst(Self.header(name).count)
        var isKnown: Bool = false
        for case .aesgcm(name, let secret) in rules.flatMap(\.providers) {
            isKnown = true
            if let plain = AESGCM.open(sealed, key: secret, context: key) { return plain }
        }
        let place: String = String(decoding: key, as: UTF8.self)
        throw EncryptionError(
            isKnown
                ? "cannot decrypt \(place): the secret of key \"\(name)\" is wrong, or the value"
                    + " was altered"
                : "\(place) is encrypted with key \"\(name)\", which is not in"
                    + " --encryption-provider-config")
    }

    /// Whether a stored value has the form that a write would give it now.
    func isCurrent(_ value: Bytes, at key: Bytes) -> Bool {
        guard case .aesgcm(let name, _)? = writer(for: key) else {
            return !value.starts(with: Self.mark)
        }
        return value.starts(with: Self.header(name))
    }

    private func writer(for key: Bytes) -> Provider? {
        guard let providers = providers(for: key) else { return nil }
        guard !agreement.servers.isEmpty else { return providers.first }
        return providers.first { $0.id.map(agreement.withholds) != true }
    }

    private func providers(for key: Bytes) -> [Provider]? {
        guard !rules.isEmpty else { return nil }
        let subject: Bytes =
            Self.ownPrefixes.contains { key.starts(with: $0) } ? Self.secretsPrefix : key
        return rules.first { $0.prefixes.contains { subject.starts(with: $0) } }?.providers
    }

    private static func header(_ name: String) -> Bytes { mark + name.utf8 + [0x3A] }
}

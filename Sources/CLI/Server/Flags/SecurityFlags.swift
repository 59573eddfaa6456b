internal import APIServer
internal import Authorization
internal import ClusterHost
internal import Encryption
internal import Glibc
internal import HostSystem
internal import Manifests
internal import ObjectStorage
internal import ResourceModel

/// The server's flags for certificates, authentication, encryption at rest and auditing.
extension SecuritySettings {
    /// Takes its flags out of the arguments.
    init(taking arguments: inout [String], _ api: inout APIServerSettings) throws {
        self.init()
        api.replacesClusterCA = OwnFlags.takeSwitch("replace-cluster-ca", from: &arguments)
        for entry in try OwnFlags.takeList("tls-san", from: &arguments) {
            try Self.addAlternativeName(entry, to: &api)
        }
        try Self.takeAuthentication(from: &arguments, &api)
        let names: [String] = [
            "encryption-provider-config", "audit-log-path", "audit-log-maxsize",
            "audit-log-maxbackup", "audit-policy-file",
        ]
        let values: [String: String]
        (values, arguments) = try OwnFlags.take(names, from: arguments)
        if let path = values["encryption-provider-config"] {
            do {
                encryption = try EncryptionConfiguration(
                    parsing: try StandardStream.readAll(path: path))
                isEncryptionConfigured = true
            } catch {
                throw FlagError("--encryption-provider-config \(path): \(error)")
            }
        }
        auditPath = values["audit-log-path"]
        if let path = values["audit-policy-file"] {
            guard auditPath != nil else {
                throw FlagError("--audit-policy-file needs --audit-log-path")
            }
            api.auditPolicy = try Self.read(path, flag: "audit-policy-file") { try AuditPolicy($0) }
        }
        func number(_ flag: String, upTo limit: Int) throws -> Int? {
            guard let text = values[flag] else { return nil }
            guard values["audit-log-path"] != nil else {
                throw FlagError("--\(flag) needs --audit-log-path")
            }
            guard let value = Int(text), (1...limit).contains(value) else {
                throw FlagError("invalid --\(flag) \"\(text)\": expected 1 to \(limit)")
            }
            return value
        }
        auditMegabytesMax = try number("audit-log-maxsize", upTo: 1_000_000) ?? auditMegabytesMax
        auditBackupsMax = try number("audit-log-maxbackup", upTo: 1_000) ?? auditBackupsMax
    }

    private static func takeAuthentication(
        from arguments: inout [String], _ api: inout APIServerSettings
    ) throws {
        let claims: [String] = try OwnFlags.takeList("oidc-required-claim", from: &arguments)
        var values: [String: String]
        (values, arguments) = try OwnFlags.take(
            AuthenticationConfiguration.flags + ["authentication-config"], from: arguments)
        let file: String? = values.removeValue(forKey: "authentication-config")
        guard !values.isEmpty || !claims.isEmpty else {
            guard let file else { return }
            let load: @Sendable () throws -> AuthenticationConfiguration = {
                try read(file, flag: "authentication-config") {
                    try AuthenticationConfiguration($0)
                }
            }
            api.authentication = try load()
            // A pipe can be read only once.
            if HostFiles.status(file)?.st_mode.kind == S_IFREG { api.rereadAuthentication = load }
            return
        }
        guard file == nil else {
            throw FlagError("--authentication-config and the --oidc-* flags exclude each other")
        }
        var authority: String?
        if let path = values["oidc-ca-file"] {
            do {
                authority = SettingsText.decode(try StandardStream.readAll(path: path))
            } catch {
                throw FlagError("--oidc-ca-file \(path): \(error)")
            }
        }
        api.authentication = try AuthenticationConfiguration(
            flags: values, requiredClaims: claims, authority: authority)
    }

    /// Reads a file of one YAML document.
    private static func read<Value>(_ path: String, flag: String, _ parse: (JSON) throws -> Value)
        throws -> Value
    {
        do {
            let documents: [Manifest] = try Manifest.documents(
                in: StandardStream.readAll(path: path))
            guard documents.count == 1 else { throw FlagError("expected one YAML document") }
            return try parse(documents[0].value)
        } catch {
            throw FlagError("--\(flag) \(path): \(error)")
        }
    }

    // SAFETY: `inet_pton` writes at most 16 bytes.
    private static func addAlternativeName(_ text: String, to api: inout APIServerSettings) throws {
        for (family, count) in [(AF_INET, 4), (AF_INET6, 16)] {
            var bytes: [UInt8] = [UInt8](repeating: 0, count: 16)
            guard unsafe inet_pton(family, text, &bytes) == 1 else { continue }
            return api.extraAddresses.append(Array(bytes.prefix(count)))
        }
        let labels: [Substring] = (text.hasPrefix("*.") ? text.dropFirst(2) : text[...])
            .split(separator: ".", omittingEmptySubsequences: false)
        let isName: Bool = labels.allSatisfy { label in
            (1...63).contains(label.utf8.count)
                && label.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") }
        }
        guard isName else {
            throw FlagError(
                "invalid --tls-san \(text.debugDescription): expected a DNS name or an IP address")
        }
        api.extraNames.append(text.lowercased())
    }
}

extension OwnFlags {
    /// Takes out a flag that has no value, and says whether it was there.
    static func takeSwitch(_ name: String, from arguments: inout [String]) -> Bool {
        let forms: [String] = ["--\(name)", "--\(name)=true"]
        defer { arguments.removeAll { forms.contains($0) || $0 == "--\(name)=false" } }
        return arguments.contains(where: forms.contains)
    }

    /// Takes out a flag that may be repeated, and whose values may have commas between them.
    static func takeList(_ name: String, from arguments: inout [String]) throws -> [String] {
        var values: [String] = []
        while let start = arguments.firstIndex(where: {
            $0 == "--\(name)" || $0.hasPrefix("--\(name)=")
        }) {
            let end: Int = min(start + (arguments[start].contains("=") ? 1 : 2), arguments.count)
            let text: String = try take([name], from: Array(arguments[start..<end])).0[name] ?? ""
            values += text.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
            arguments.removeSubrange(start..<end)
        }
        return values
    }
}

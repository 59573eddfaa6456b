internal import CEL
internal import Primitives
package import ResourceModel

/// Why a token that its provider has signed names no user. It quotes no value of the token.
package struct TokenValidationError: Error, Equatable, CustomStringConvertible {
    package let description: String

    package init(_ description: String) { self.description = description }
}

/// One `jwt` entry of the configuration: where a provider's keys are, and whom its claims name.
package struct Provider: Sendable {
    package struct Identity: Equatable, Sendable {
        package var name: String
        package var uid: String
        package var groups: [String]
        /// Lists of strings by key.
        package var extra: JSON
        /// Seconds since 1970.
        package var expiry: Int64
    }

    private static let mapping: ConfigurationSchema = .object([
        "claim": .string, "prefix": .string, "expression": .string,
    ])
    static let shape: ConfigurationSchema = .object(
        [
            "issuer": .object(
                [
                    "url": .string, "discoveryURL": .string, "certificateAuthority": .string,
                    "audiences": .list(.string), "audienceMatchPolicy": .oneOf(["MatchAny"]),
                ], required: ["url", "audiences"]),
            "claimValidationRules": .list(
                .object([
                    "claim": .string, "requiredValue": .string, "expression": .string,
                    "message": .string,
                ])),
            "claimMappings": .object(
                [
                    "username": mapping, "groups": mapping,
                    "uid": .object(["claim": .string, "expression": .string]),
                    "extra": .list(
                        .object(
                            ["key": .string, "valueExpression": .string],
                            required: ["key", "valueExpression"])),
                ], required: ["username"]),
            "userValidationRules": .list(
                .object(["expression": .string, "message": .string], required: ["expression"])),
        ], required: ["issuer", "claimMappings"])
    /// How far the provider's clock may be ahead, as in Kubernetes.
    private static let skewSeconds: Double = 300

    package let issuer: String
    package let discoveryURL: String
    /// In PEM; nil for the system's CAs.
    package let authority: String?
    package internal(set) var algorithms: [String] = AuthenticationConfiguration.algorithms
    private let audiences: [JSON]
    private let username: ClaimMapping
    private let groups: ClaimMapping?
    private let uid: ClaimMapping?
    private var extra: [(key: String, value: ClaimMapping)] = []
    private var claimRules: [ValidationRule] = []
    private var userRules: [ValidationRule] = []

    init(_ json: JSON, at path: String) throws(ConfigurationProblem) {
        let source: JSON? = json["issuer"]
        issuer = source["url"].stringValue ?? ""
        try Self.check(url: issuer, at: path + "issuer.url")
        discoveryURL =
            source["discoveryURL"].text
            ?? issuer + (BytePath(issuer).hasTrailingSlash ? "" : "/")
            + ".well-known/openid-configuration"
        try Self.check(url: discoveryURL, at: path + "issuer.discoveryURL")
        authority = source["certificateAuthority"].text
        if let authority, authority.firstRange(of: "-----BEGIN CERTIFICATE-----") == nil {
            throw ConfigurationProblem(
                path + "issuer.certificateAuthority", "expected certificates in PEM")
        }
        audiences = source["audiences"].arrayValue ?? []
        if audiences.contains("") {
            throw ConfigurationProblem(path + "issuer.audiences", "an audience cannot be empty")
        }
        if audiences.count > 1, source["audienceMatchPolicy"] != "MatchAny" {
            throw ConfigurationProblem(
                path + "issuer.audienceMatchPolicy", "must be MatchAny for several audiences")
        }
        let mappings: JSON? = json["claimMappings"]
        let base: String = path + "claimMappings."
        guard let name = try ClaimMapping(mappings["username"], at: base + "username") else {
            throw ConfigurationProblem(base + "username", "claim or expression is required")
        }
        username = name
        groups = try ClaimMapping(mappings["groups"], at: base + "groups")
        uid = try ClaimMapping(mappings["uid"], at: base + "uid", needsPrefix: false)
        for (index, entry) in (mappings["extra"].arrayValue ?? []).enumerated() {
            try addExtra(entry, at: base + "extra[\(index)]")
        }
        for (index, rule) in (json["claimValidationRules"].arrayValue ?? []).enumerated() {
            claimRules.append(
                try ValidationRule(rule, of: "claims", at: path + "claimValidationRules[\(index)]"))
        }
        for (index, rule) in (json["userValidationRules"].arrayValue ?? []).enumerated() {
            userRules.append(
                try ValidationRule(rule, of: "user", at: path + "userValidationRules[\(index)]"))
        }
        if mappings["username"]["expression"].text?.contains("claims.email") == true,
            !json.encodedText.contains("email_verified")
        {
            throw ConfigurationProblem(
                base + "username.expression",
                "claims.email_verified must be checked in an expression when claims.email is used")
        }
    }

    /// - Parameter claims: of a token whose signature has been verified.
    package func identity(of claims: JSON, now: Int64) throws(TokenValidationError) -> Identity {
        guard claims["iss"] == .string(issuer) else { throw TokenValidationError("wrong issuer") }
        let named: [JSON] = claims["aud"].arrayValue ?? [claims["aud"] ?? .null]
        guard named.contains(where: audiences.contains) else {
            throw TokenValidationError("the token is for another audience")
        }
        guard let expiry = claims["exp"].numberValue, Double(now) < expiry else {
            throw TokenValidationError("the token has expired")
        }
        if let start = claims["nbf"],
            start.numberValue ?? .infinity > Double(now) + Self.skewSeconds
        {
            throw TokenValidationError("the token is not valid yet")
        }
        if case .claim("email", _) = username, claims["email_verified"] ?? true != true {
            throw TokenValidationError("the email address is not verified")
        }
        for rule in claimRules { try rule.check(claims) }
        guard let name = try username.string(of: claims) else {
            throw TokenValidationError("the token has no user name")
        }
        var identity: Identity = Identity(
            name: name, uid: try uid?.string(of: claims) ?? "",
            groups: try groups?.strings(of: claims) ?? [], extra: .emptyObject,
            expiry: Int64(min(expiry, 1e15)))
        for (key, mapping) in extra {
            let values: [String] = try mapping.strings(of: claims)
            if !values.isEmpty { identity.extra[key] = .array(values.map(JSON.string)) }
        }
        let user: JSON = [
            "username": .string(name), "uid": .string(identity.uid),
            "groups": .array(identity.groups.map(JSON.string)), "extra": identity.extra,
        ]
        for rule in userRules { try rule.check(user) }
        return identity
    }

    static func check(url: String, at path: String) throws(ConfigurationProblem) {
        let parts: RedactedURL = RedactedURL(url)
        guard url.hasPrefix("https://"), !parts.authority.isEmpty, parts.userInfo == nil,
            !url.utf8.contains(where: { $0 <= 0x20 || "?#".utf8.contains($0) })
        else {
            throw ConfigurationProblem(
                path, "expected an https:// URL without credentials, query or fragment")
        }
    }

    private mutating func addExtra(_ entry: JSON, at path: String) throws(ConfigurationProblem) {
        let key: String = entry["key"].stringValue ?? ""
        let domain: String = BytePath(key).head
        guard BytePath(key).tail?.isEmpty == false, NameRule.dns1123Subdomain.allows(domain),
            key == key.lowercased(), !extra.contains(where: { $0.key == key }),
            ![".k8s.io", ".kubernetes.io"].contains(where: ("." + domain).hasSuffix)
        else {
            throw ConfigurationProblem(
                path + ".key",
                "expected a unique DOMAIN/NAME in lower case, outside k8s.io and kubernetes.io")
        }
        let source: String = entry["valueExpression"].stringValue ?? ""
        extra.append(
            (key, .expression(try Expression(source, of: "claims", at: path + ".valueExpression"))))
    }
}

extension JSON? {
    /// Nil for an empty string too, which Kubernetes takes for an unset field.
    var text: String? { stringValue.flatMap { $0.isEmpty ? nil : $0 } }
}

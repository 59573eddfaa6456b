import Authorization
import Manifests
import ResourceModel
import Testing

@Suite struct ProviderTests {
    private static let issuer = "issuer: {url: 'https://id.test', audiences: [k]}"
    private static let mappings = "claimMappings: {username: {claim: sub, prefix: ''}}"
    private static let flags = ["oidc-issuer-url": "https://id.test", "oidc-client-id": "k"]

    private func yaml(_ text: String) throws -> JSON {
        try Manifest.documents(in: Array(text.utf8))[0].value
    }

    private func configuration(_ rest: String) throws -> AuthenticationConfiguration {
        let head = "apiVersion: apiserver.config.k8s.io/v1, kind: AuthenticationConfiguration"
        return try AuthenticationConfiguration(yaml("{\(head), \(rest)}"))
    }

    /// The identity in short, or the refusal.
    private func outcome(_ configuration: AuthenticationConfiguration, _ changes: String) throws
        -> String
    {
        var claims: JSON = ["iss": "https://id.test", "aud": "k", "exp": 2_000, "sub": "7"]
        for member in try yaml("{\(changes)}").objectValue?.members ?? [] {
            claims[member.name] = member.value.isNull ? nil : member.value
        }
        do throws(TokenValidationError) {
            let user = try configuration.providers[0].identity(of: claims, now: 1_000)
            return "\(user.name) \(user.uid) \(user.groups) \(user.extra.encodedText)"
        } catch {
            return error.description
        }
    }

    @Test(arguments: [
        ("", #"j@x  [] {}"#), ("aud: [other, k], nbf: 1200", "j@x "),
        ("roles: dev", #"["id:dev"]"#), ("roles: [a, b]", #"["id:a", "id:b"]"#),
        ("roles: [1]", "neither a string"), ("aud: other", "another audience"),
        ("aud: null", "another audience"), ("iss: 'https://id.test/'", "wrong issuer"),
        ("exp: 1000", "expired"), ("exp: null", "expired"), ("nbf: 1400", "not valid yet"),
        ("email_verified: false", "not verified"), ("email_verified: 'true'", "not verified"),
        ("hd: other", "required value"), ("email: ''", "no user name"), ("email: 7", "no string"),
    ])
    func `the flags check and map claims`(changes: String, expected: String) throws {
        let more = [
            "oidc-username-claim": "email", "oidc-groups-claim": "roles",
            "oidc-groups-prefix": "id:",
        ]
        let configuration = try AuthenticationConfiguration(
            flags: Self.flags.merging(more) { $1 }, requiredClaims: ["hd=x"], authority: nil)
        let base = ["email: j@x", "hd: x"].filter { !changes.hasPrefix($0.prefix { $0 != " " }) }
        let text = try outcome(configuration, (base + [changes]).joined(separator: ", "))
        #expect(text.contains(expected), "\(text)")
    }

    @Test(arguments: [(nil, "https://id.test#7 "), ("-", "7 "), ("id:", "id:7 ")])
    func `a name that is no email address gets the issuer as its prefix`(
        prefix: String?, expected: String
    ) throws {
        var flags = Self.flags
        flags["oidc-username-prefix"] = prefix
        let configuration = try AuthenticationConfiguration(
            flags: flags, requiredClaims: [], authority: nil)
        #expect(try outcome(configuration, "").hasPrefix(expected))
        #expect(configuration.providers[0].algorithms == ["RS256"])
    }

    @Test(arguments: [
        ("name: jo, roles: 'a,b', org: o", #"jo:x 7 ["a", "b"] {"id.test/org":["o"]}"#),
        ("name: jo, roles: a", #"jo:x 7 ["a"] {}"#),
        ("name: 'system:jo', roles: a", "reserved"), ("name: jo, roles: a, exp: 9000", "too long"),
        ("roles: a", "no such key"),
    ])
    func `expressions check and map claims`(changes: String, expected: String) throws {
        let configuration = try configuration(
            """
            jwt: [{\(Self.issuer),
              claimValidationRules: [{expression: 'claims.exp < 5000', message: too long}],
              claimMappings: {username: {expression: 'claims.name + ":x"'}, uid: {claim: sub},
                groups: {expression: 'claims.roles.split(",")'},
                extra: [{key: id.test/org, valueExpression: 'claims.?org.orValue("")'}]},
              userValidationRules: [
                {expression: '!user.username.startsWith("system:")', message: reserved}]}]
            """)
        let text = try outcome(configuration, changes)
        #expect(text.contains(expected), "\(text)")
    }

    @Test(arguments: [
        ("jwt: [{\(issuer)}]", "jwt[0].claimMappings: required"),
        ("jwt: [{\(issuer), \(mappings), userRules: []}]", "jwt[0].userRules: unknown field"),
        ("jwt: [{\(issuer), \(mappings)}, {\(issuer), \(mappings)}]", "duplicate issuer"),
        ("jwt: [{issuer: {url: 'http://id.test', audiences: [k]}, \(mappings)}]", "https://"),
        ("jwt: [{issuer: {url: 'https://a', audiences: [k, l]}, \(mappings)}]", "MatchAny"),
        ("jwt: [{\(issuer), claimMappings: {username: {claim: sub}}}]", "prefix: required"),
        ("jwt: [{\(issuer), claimMappings: {username: {expression: 'user.'}}}]", "compilation"),
        ("jwt: [{\(issuer), claimMappings: {username: {expression: claims.email}}}]", "verified"),
        ("jwt: [{\(issuer), \(mappings), userValidationRules: [{expression: user.uid}]}]", "bool"),
        ("anonymous: {conditions: [{path: /livez}]}", "needs enabled"),
    ])
    func `a wrong file is refused, with the field`(text: String, expected: String) {
        let problem = #expect(throws: ConfigurationProblem.self) { try configuration(text) }
        #expect(problem?.description.contains(expected) == true, "\(problem?.description ?? "")")
    }
}

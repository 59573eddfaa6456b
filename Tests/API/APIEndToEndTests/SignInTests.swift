import Foundation
import TestThreads
import Testing

@testable import EndToEndSupport

@Suite(.ownThreads) struct SignInTests {
    /// A provider on loopback.
    private final class Provider {
        let scratch: Scratch
        let issuer: String
        private let process: ChildProcess
        private static let script = [
            "/usr/bin/python3",
            Programs.root + "/Tests/API/APIEndToEndTests/Python/identity_provider.py",
        ]

        init() throws {
            scratch = try Scratch()
            let port = try Ports.free()
            issuer = "https://127.0.0.1:\(port)"
            try #require(
                try ChildProcess.run(Self.script + ["prepare", scratch.path]).exitCode == 0)
            process = try ChildProcess(Self.script + ["serve", scratch.path, "\(port)"])
        }

        deinit { process.end() }

        func end() { process.end() }

        /// A later claim replaces an earlier one.
        func token(_ algorithm: String, _ claims: [String: Any] = [:], key: String = "published")
            throws -> String
        {
            let base: [String: Any] = [
                "iss": issuer, "aud": "keelson", "sub": "7", "exp": 4_000_000_000, "roles": ["dev"],
            ]
            let json = try JSONSerialization.data(withJSONObject: base.merging(claims) { $1 })
            let answer = try ChildProcess.run(
                Self.script + [
                    "sign", scratch.path, algorithm, String(decoding: json, as: UTF8.self), key,
                ])
            return try #require(answer.lines.first, "\(answer.errors)")
        }
    }

    /// The server may have to fetch a key first, from a provider that is still starting.
    private func expect(_ token: String, _ text: String, at plane: ControlPlane) throws {
        let line = """
            curl --silent --cacert \(plane.certificateAuthority) --oauth2-bearer '\(token)' \
            --json '{}' \(plane.address)/apis/authentication.k8s.io/v1/selfsubjectreviews
            """
        try eventually(text) {
            let output = try plane.shell(line).output
            guard output.contains(text) else { throw TooLate(description: output) }
            return true
        }
    }

    @Test func `the flags accept a provider's tokens, and no others`() throws {
        let provider = try Provider()
        let plane = try ControlPlane.with([
            "--oidc-issuer-url", provider.issuer, "--oidc-client-id", "keelson", "--oidc-ca-file",
            provider.scratch.path + "/tls.crt", "--oidc-groups-claim", "roles",
        ])
        let token = try provider.token("RS256")
        try expect(token, "#7\",\"groups\":[\"dev\",\"system:authenticated\"]", at: plane)
        try expect(provider.token("RS256", ["aud": "other"]), "another audience", at: plane)
        try expect(provider.token("RS256", ["exp": 1]), "has expired", at: plane)
        try expect(provider.token("RS256", key: "unpublished"), #""code":401"#, at: plane)
        try expect(provider.token("RS256", ["iss": "https://a.test"]), #""code":401"#, at: plane)
        for algorithm in ["none", "ES256"] {
            try expect(provider.token(algorithm), "algorithm is not accepted", at: plane)
        }
        try plane("create", "rolebinding", "dev", "--clusterrole=edit", "--group=dev")
        provider.end()
        let made = try plane.shell(
            """
            kubectl --kubeconfig /dev/null -s \(plane.address) --token \(token) \
                --certificate-authority \(plane.certificateAuthority) create configmap mine
            api POST /apis/authentication.k8s.io/v1/tokenreviews --json '{"spec":{"token":"\(token)"}}'
            """)
        #expect(made.output.contains("configmap/mine created"), "\(made.output)")
        #expect(made.output.contains(#""authenticated":true"#), "\(made.output)")
        #expect(!plane.scratch.text("log").contains(token.suffix(40)))
    }

    @Test func `a configuration file accepts each algorithm, with keys that come later`() throws {
        let provider = try Provider()
        let authority = provider.scratch.text("tls.crt").replacing("\n", with: "\\n")
        let file = provider.scratch.path + "/configuration"
        try """
        apiVersion: apiserver.config.k8s.io/v1
        kind: AuthenticationConfiguration
        anonymous: {enabled: true, conditions: [{path: /livez}]}
        jwt:
        - issuer: {url: "\(provider.issuer)", audiences: [keelson], certificateAuthority: "\(authority)"}
          claimMappings:
            username: {expression: '"id:" + claims.sub'}
            extra: [{key: example.org/roles, valueExpression: claims.roles}]
        """.write(toFile: file, atomically: true, encoding: .utf8)
        let plane = try ControlPlane.with(["--authentication-config", file])
        for algorithm in ["RS384", "RS512", "PS256", "PS512", "ES256", "ES384", "ES512"] {
            try expect(
                provider.token(algorithm, ["sub": algorithm]), "\"id:\(algorithm)\"", at: plane)
        }
        try expect(provider.token("ES256"), #""extra":{"example.org/roles":["dev"]}"#, at: plane)
        let anonymous = try plane.shell(
            "curl -sk -o page -o page -w '%{http_code} ' '\(plane.address)/{livez,version}'")
        #expect(anonymous.output == "200 401 ")

        // A change needs neither a restart nor the provider, and an invalid file changes nothing.
        let (token, original) = (
            try provider.token("ES256"), provider.scratch.text("configuration")
        )
        provider.end()
        func write(_ text: String) throws {
            try text.write(toFile: file, atomically: true, encoding: .utf8)
        }
        try write(original.replacing("id:", with: "new:"))
        try expect(token, "\"new:7\"", at: plane)
        try write(original + "\nunknown: 1")
        try eventually("the error is logged") {
            plane.scratch.text("log").contains("failed to reload the authentication configuration")
        }
        try expect(token, "\"new:7\"", at: plane)
        try write(original.replacing("[keelson]", with: "[other]"))
        try expect(token, "another audience", at: plane)
    }

    @Test(arguments: [
        ("--oidc-client-id k", "both needed"),
        ("--oidc-client-id k --oidc-issuer-url http://a.test", "https://"),
        ("--oidc-client-id k --oidc-issuer-url https://a.test --oidc-signing-algs HS256", "HS256"),
        ("--oidc-client-id k --authentication-config /dev/null", "exclude each other"),
        ("--authentication-config /dev/null", "one YAML document"),
        ("--audit-policy-file /dev/null", "needs --audit-log-path"),
    ])
    func `wrong flags stop the server`(flags: String, said: String) throws {
        let scratch = try Scratch()
        let answer = try ChildProcess.run(
            [Programs.keelson, "server", "--data-dir", scratch.path]
                + flags.split(separator: " ").map(String.init))
        #expect(answer.exitCode != 0 && answer.errors.contains(said), "\(answer.errors)")
    }
}

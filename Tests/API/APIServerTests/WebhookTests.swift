import Glibc
import Logging
import Primitives
import ResourceModel
import Testing

@testable import APIServer

/// Admission webhooks, conversion webhooks and aggregated APIs, with a real TLS server.
@Suite(.timeLimit(.minutes(15))) struct WebhookTests {
    private static let maps = "/api/v1/namespaces/default/configmaps"
    private static let mutating =
        "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations"
    private static let validating =
        "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"

    private static func run(
        _ body: @escaping @Sendable (TestServer, ExtensionServer) async throws -> Void
    ) async throws {
        try await TestServer.run { server in
            let hooks = try ExtensionServer()
            defer { hooks.stop() }
            try await body(server, hooks)
        }
    }

    private static func webhook(
        _ name: String, _ config: JSON, on resource: JSON = "configmaps", _ more: JSON = [:]
    ) -> JSON {
        var webhook: JSON = [
            "name": .string("\(name).example.com"), "clientConfig": config, "sideEffects": "None",
            "admissionReviewVersions": ["v1"], "timeoutSeconds": 30,
            "rules": [
                [
                    "operations": ["*"], "apiGroups": ["*"], "apiVersions": ["*"],
                    "resources": [resource],
                ]
            ],
        ]
        for member in more.objectValue?.members ?? [] { webhook[member.name] = member.value }
        return webhook
    }

    @Test func `mutations apply in order, are repeated if needed, and are seen by validation`()
        async throws
    {
        try await Self.run { server, hooks in
            let first = Self.webhook(
                "a", hooks.config("append-a"), ["reinvocationPolicy": "IfNeeded"])
            try await server.create(
                Self.mutating, "m",
                ["webhooks": [first, Self.webhook("b", hooks.config("append-b"))]])
            try await server.create(
                Self.validating, "v", ["webhooks": [Self.webhook("c", hooks.config("allow"))]])
            let made = try await server.create(
                Self.maps + "?dryRun=All", "one", ["data": ["trail": "-"]])
            #expect(made["data"]["trail"] == "-aba")
            let last = try await hooks.reviews(server).last
            #expect(last["object"]["data"]["trail"] == "-aba")
            #expect(last["dryRun"] == true && last["operation"] == "CREATE")
            #expect(last["userInfo"]["username"] == "admin" && last["namespace"] == "default")
        }
    }

    @Test func `a webhook behind a Service denies what its selectors and conditions choose`()
        async throws
    {
        try await Self.run { server, hooks in
            let config: JSON = [
                "service": ["namespace": "default", "name": "hooks", "path": "/deny"],
                "caBundle": hooks.caBundle,
            ]
            let choice: JSON = [
                "objectSelector": ["matchLabels": ["a": "b"]],
                "namespaceSelector": ["matchLabels": ["kubernetes.io/metadata.name": "default"]],
                "matchConditions": [["name": "c", "expression": "request.name != 'exempt'"]],
            ]
            let labelled: JSON = ["metadata": ["labels": ["a": "b"]]]
            try await server.create(Self.maps, "old", labelled)
            try await server.create(
                Self.validating, "v", ["webhooks": [Self.webhook("a", config, choice)]])
            #expect(
                try await server.post(Self.maps, "one", labelled).message.hasSuffix(
                    #"service "hooks" not found"#))
            try await hooks.expose(on: server)
            let denied = try await server.post(Self.maps, "one", labelled)
            #expect(denied.status == 403)
            #expect(denied.message == #"admission webhook "a.example.com" denied the request: no"#)
            #expect(denied.header("warning") == #"299 - "sorry""#)
            #expect(try await server.send("DELETE", Self.maps + "/old").status == 403)
            #expect(
                try await server.merge(Self.maps + "/old", ["metadata": ["labels": .null]]).status
                    == 403)
            try await server.create(Self.maps, "plain")
            try await server.create(Self.maps, "exempt", labelled)
            try await server.create("/api/v1/namespaces/kube-public/configmaps", "one", labelled)
            #expect(try await server.send("DELETE", Self.validating + "/v").status == 200)
            try await server.create(Self.maps, "one", labelled)
        }
    }

    @Test(arguments: [
        ("hang", "?timeout=1s\": context deadline exceeded"),
        ("wrong-uid", "received invalid webhook response"),
        ("untrusted", "failed to call webhook"),
    ])
    func `failurePolicy decides about a webhook that fails`(_ action: String, _ message: String)
        async throws
    {
        try await Self.run { server, hooks in
            var config = hooks.config(action)
            if action == "untrusted" { config["caBundle"] = nil }
            var webhook = Self.webhook(
                "a", config, on: "*", action == "hang" ? ["timeoutSeconds": 1] : [:])
            try await server.create(Self.mutating, "m", ["webhooks": [webhook]])
            let failed = try await server.post(Self.maps, "one")
            #expect(failed.status == 500)
            #expect(
                failed.message.hasPrefix(
                    #"Internal error occurred: failed calling webhook "a.example.com": "#))
            #expect(failed.message.contains(message))
            webhook["failurePolicy"] = "Ignore"
            #expect(
                try await server.merge(Self.mutating + "/m", ["webhooks": [webhook]]).status == 200)
            try await server.create(Self.maps, "one")
        }
    }

    @Test func `a patch that does not apply fails under any policy`() async throws {
        try await Self.run { server, hooks in
            let webhook = Self.webhook("a", hooks.config("bad-patch"), ["failurePolicy": "Ignore"])
            try await server.create(Self.mutating, "m", ["webhooks": [webhook]])
            #expect(try await server.post(Self.maps, "one").message.contains("invalid patch"))
        }
    }

    @Test func `subresources are admitted with their own kinds`() async throws {
        try await Self.run { server, hooks in
            _ = try await server.send(
                "POST", CustomResourceTests.definitions, CustomResourceTests.definition())
            try await server.create(CustomResourceTests.widgets, "one", ["spec": ["size": 1]])
            let webhooks: JSON = [
                Self.webhook("a", hooks.config("three"), on: "widgets/scale"),
                Self.webhook("b", hooks.config("deny"), on: "pods/exec"),
            ]
            try await server.create(Self.mutating, "m", ["webhooks": webhooks])
            let scale = try await server.merge(
                CustomResourceTests.widgets + "/one/scale", ["spec": ["replicas": 9]])
            #expect(scale.json["spec"]["replicas"] == 3, "\(scale.text)")
            #expect(
                try await server.send("POST", "/api/v1/namespaces/default/pods/a/exec?command=id")
                    .status == 403)
            let reviews = try await hooks.reviews(server)
            #expect(reviews.map { $0["object"]["kind"] } == ["Scale", "PodExecOptions"])
        }
    }

    @Test func `a configuration reaches the other servers of the store`() async throws {
        try await TestServer.run { first in
            let quiet = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
            try await TestServer.run(on: first.store, quiet) { second in
                let unreachable: JSON = ["service": ["namespace": "default", "name": "absent"]]
                try await first.create(
                    Self.validating, "v", ["webhooks": [Self.webhook("a", unreachable)]])
                while try await second.post(Self.maps + "?dryRun=All", "one").status != 500 {}
                try await TestServer.run(on: first.store, quiet) { later in
                    let status = try await later.post(Self.maps, "one").status
                    #expect(status == 500)
                }
                _ = try await first.send("DELETE", Self.validating + "/v")
                while try await second.post(Self.maps, "one").status != 201 {}
            }
        }
    }

    @Test func `a conversion webhook serves reads, writes and watches in both versions`()
        async throws
    {
        try await Self.run { server, hooks in
            var definition = CustomResourceTests.definition([
                "type": "object", "x-kubernetes-preserve-unknown-fields": true,
            ])
            definition["spec"]["versions"]?.withItems { $0[1]["name"] = "v2" }
            definition["spec"]["conversion"] = [
                "strategy": "Webhook",
                "webhook": [
                    "clientConfig": hooks.config("convert"), "conversionReviewVersions": ["v1"],
                ],
            ]
            try await server.create(
                CustomResourceTests.definitions, "widgets.example.com", definition)
            let (stored, other) = (
                CustomResourceTests.widgets, "/apis/example.com/v2/namespaces/default/widgets"
            )
            try await server.create(stored, "a", ["spec": ["size": 1]])
            #expect(try await hooks.reviews(server).isEmpty)
            let stream = try await server.open("GET", other + "?watch=true")
            var events = stream.lines()
            #expect(await events.next()["object"]["spec"] == ["length": 1])
            #expect(
                try await server.create(other, "b", ["spec": ["length": 2]])["spec"] == [
                    "length": 2
                ])
            #expect(await events.next()["object"]["spec"] == ["length": 2])
            try await stream.hangUp()
            #expect(
                try await server.merge(other + "/a", ["spec": ["length": 3]]).json["spec"] == [
                    "length": 3
                ])
            for query in ["", "?resourceVersion=0"] {
                try await server.poll(other + query) { $0["items"][0]["spec"] == ["length": 3] }
            }
            // A write without a change moves an object to a new storage version.
            definition["spec"]["versions"]?.withItems {
                ($0[0]["storage"], $0[1]["storage"]) = (false, true)
            }
            try await server.create(stored, "c", ["spec": ["size": 4]])
            _ = try await server.merge(
                CustomResourceTests.definitions + "/widgets.example.com",
                ["spec": definition["spec"] ?? [:]])
            _ = try await server.merge(other + "/c", [:])
            hooks.stop()
            #expect(try await server.send("GET", other + "/c").json["spec"] == ["length": 4])
            for (name, size) in [("a", 3), ("b", 2)] as [(String, JSON)] {
                #expect(
                    try await server.send("GET", "\(stored)/\(name)").json["spec"]["size"] == size)
            }
            let failed = try await server.send("GET", other + "/a")
            #expect(
                failed.message.contains("conversion webhook for example.com/v1, Kind=Widget failed")
            )
        }
    }

    @Test func `an aggregated API is discovered, and proxied to for authorized users`() async throws
    {
        try await TestServer.run { server in
            // The other server checks our certificate against the real time.
            server.clock.now = Int64(time(nil))
            let services = "/apis/apiregistration.k8s.io/v1/apiservices"
            let spec: JSON = [
                "group": "extra.example.com", "version": "v1", "groupPriorityMinimum": 1,
                "versionPriority": 1,
                "service": ["namespace": "default", "name": "hooks"],
            ]
            try await server.create(services, "v1.extra.example.com", ["spec": spec])
            let service = services + "/v1.extra.example.com"
            try await server.poll(service) {
                $0["status"]["conditions"][0]["reason"] == "ServiceNotFound"
            }
            let things = "/apis/extra.example.com/v1/things"
            #expect(try await server.send("GET", things).status == 503)
            let published = try await server.send(
                "GET",
                "/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication")
            let clientCA = try #require(
                published.json["data"]["requestheader-client-ca-file"].stringValue)
            let extra = try ExtensionServer(clientCA: clientCA)
            defer { extra.stop() }
            // A namespace waits for an unavailable API only while that has a Service.
            let namespaces = "/api/v1/namespaces"
            for name in ["early", "team"] { try await server.create(namespaces, name, [:]) }
            _ = try await server.send("DELETE", namespaces + "/early")
            try await server.poll(namespaces + "/early") { $0["code"] == 404 }
            try await extra.expose(on: server)
            _ = try await server.merge(service, ["spec": ["versionPriority": 2]])
            try await server.poll(service) {
                $0["status"]["conditions"][0]["reason"] != "ServiceNotFound"
            }
            _ = try await server.send("DELETE", namespaces + "/team")
            try await server.poll(namespaces + "/team") {
                $0["status"]["conditions"][0]["reason"] == "DiscoveryFailed"
            }
            _ = try await server.merge(service, ["spec": ["caBundle": extra.caBundle]])
            try await server.poll(service) { $0["status"]["conditions"][0]["status"] == "True" }
            try await server.poll(namespaces + "/team") { $0["code"] == 404 }
            for (name, count) in [("team", 0), ("default", 1)] {
                let parts = "/apis/extra.example.com/v1/namespaces/\(name)/parts"
                #expect(
                    try await server.send("GET", parts).json["items"].arrayValue?.count == count)
            }
            let seen = try await server.send(
                "GET", things + "?labelSelector=a%3Db", headers: [("x-remote-user", "other")]
            ).json
            #expect(seen["path"] == .string(things + "?labelSelector=a%3Db"))
            #expect(seen["users"] == ["admin"] && seen["client"] == "front-proxy-client")
            #expect(seen["authorization"] == .some(.null))
            #expect(try await server.send("GET", things, token: "user-token").status == 403)
            #expect(
                try await server.send("GET", "/apis/extra.example.com").json["preferredVersion"][
                    "version"] == "v1")
            let all = try await server.send(
                "GET", "/apis", headers: [("accept", DiscoveryDocuments.aggregatedType)])
            #expect(
                all.json["items"].arrayValue?.dropLast().last["versions"][0]["resources"][0][
                    "resource"]
                    == "things")
            #expect(
                try await server.send("POST", things, Bytes("{}".utf8)).json["type"] == .some(.null)
            )
            let place = "apis/extra.example.com/v1"
            #expect(try await server.send("GET", "/openapi/v3").json["paths"][place] != nil)
            #expect(
                try await server.send("GET", "/openapi/v3/" + place).json["path"]
                    == .string("/openapi/v3/" + place))
            #expect(try await server.send("GET", "/openapi/v2").json["definitions"]["Thing"] != nil)
            let console = try await server.open(
                "GET", things + "/a/console",
                headers: [
                    ("connection", "Upgrade"), ("upgrade", "echo"), ("x-remote-user", "other"),
                ], version: 1)
            await console.started()
            try await console.say(Bytes("hello\n".utf8))
            #expect(try await console.answer().text == "['admin'] hello\n")
            _ = try await server.send("DELETE", service)
            #expect(try await server.send("GET", things).status == 404)
        }
    }
}

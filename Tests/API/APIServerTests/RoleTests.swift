import NIOCore
import Primitives
import ResourceModel
import Testing

@testable import APIServer

/// What roles and bindings let people do: the user of `user-token` is jane, of the group readers.
@Suite(.timeLimit(.minutes(15))) struct RoleTests {
    private static let maps = "/api/v1/namespaces/default/configmaps"
    private static let group = "/apis/rbac.authorization.k8s.io/v1"
    private static let local = "\(group)/namespaces/default"

    private static func role(_ name: String, _ rules: JSON...) -> JSON {
        ["metadata": ["name": .string(name)], "rules": .array(rules)]
    }

    private static func rule(_ verbs: JSON, _ resources: JSON, group: JSON = "") -> JSON {
        ["verbs": verbs, "apiGroups": [group], "resources": resources]
    }

    private static func binding(
        _ name: String, to role: String, of kind: String = "Role", user: String = "jane"
    ) -> JSON {
        [
            "metadata": ["name": .string(name)],
            "roleRef": [
                "apiGroup": "rbac.authorization.k8s.io", "kind": .string(kind),
                "name": .string(role),
            ],
            "subjects": [["kind": "User", "name": .string(user)]],
        ]
    }

    private static func make(_ server: TestServer, _ target: String, _ object: JSON) async throws {
        let answer = try await server.send("POST", target, object)
        #expect(answer.status == 201, "\(answer.text)")
    }

    private static func janes(
        _ server: TestServer, _ method: String, _ target: String, _ object: JSON? = nil
    ) async throws -> TestAnswer {
        try await server.send(method, target, object?.encoded ?? [], token: "user-token")
    }

    @Test func `a binding counts from the answer to its making to that of its end`() async throws {
        try await TestServer.run { server in
            let role = Self.role("reader", Self.rule(["get", "list"], ["configmaps"]))
            try await Self.make(server, "\(Self.local)/roles", role)
            for _ in 0..<3 {
                #expect(try await Self.janes(server, "GET", Self.maps).status == 403)
                let binding = Self.binding("readers", to: "reader")
                try await Self.make(server, "\(Self.local)/rolebindings", binding)
                #expect(try await Self.janes(server, "GET", Self.maps).status == 200)
                let elsewhere = "/api/v1/namespaces/kube-system/configmaps"
                #expect(try await Self.janes(server, "GET", elsewhere).status == 403)
                #expect(try await Self.janes(server, "GET", "/api/v1/configmaps").status == 403)
                #expect(try await Self.janes(server, "DELETE", Self.maps).status == 403)
                let gone = try await server.send("DELETE", "\(Self.local)/rolebindings/readers")
                #expect(gone.status == 200, "\(gone.text)")
            }
        }
    }

    @Test func `another server lets in whom this one has bound`() async throws {
        try await TestServer.run { server in
            try await TestServer.run(on: server.store, server.parts.service.log) { other in
                #expect(try await Self.janes(other, "GET", Self.maps).status == 403)
                let binding = Self.binding("views", to: "view", of: "ClusterRole")
                try await Self.make(server, "\(Self.group)/clusterrolebindings", binding)
                while try await Self.janes(other, "GET", Self.maps).status != 200 {}
            }
        }
    }

    @Test func `nobody is let in before the roles are known, nor turned away`() async throws {
        try await TestServer.run { server in
            let binding = Self.binding("views", to: "view", of: "ClusterRole")
            try await Self.make(server, "\(Self.group)/clusterrolebindings", binding)
            let store = FleetingStore(server.store)
            try await TestServer.run(on: store, server.parts.service.log) { other in
                store.isAway = true
                let target = "\(Self.maps)?resourceVersion=0"
                let waiting = try await other.open("GET", target, token: "user-token")
                // What needs no role is answered meanwhile.
                #expect(try await Self.janes(other, "GET", "/api").status == 200)
                #expect(try await other.send("GET", Self.maps, token: nil).status == 403)
                store.isAway = false
                #expect(try await waiting.answer().status == 200)
            }
        }
    }

    @Test func `who cannot be judged is told to come again`() async throws {
        try await TestServer.run { server in
            let caches = server.parts.service.caches
            try await server.loop.submit { caches.value.stop() }.get()
            let answer = try await server.open("GET", Self.maps, token: "user-token").answer()
            #expect(answer.status == 503, "\(answer.text)")
            #expect(answer.header("retry-after") == "1")
            #expect(try await server.send("GET", Self.maps).status == 200)
        }
    }

    @Test func `a role for one object lets it be read and watched alone`() async throws {
        try await TestServer.run { server in
            let verbs: JSON = ["get", "list", "watch", "deletecollection"]
            var rule = Self.rule(verbs, ["configmaps", "namespaces"])
            rule["resourceNames"] = ["mine", "default"]
            try await Self.make(server, "\(Self.local)/roles", Self.role("one", rule))
            try await Self.make(
                server, "\(Self.local)/rolebindings", Self.binding("one", to: "one"))
            let rows = [
                ("\(Self.maps)/mine", 404), ("\(Self.maps)/other", 403), (Self.maps, 403),
                ("\(Self.maps)?fieldSelector=metadata.name%3Dmine", 200),
                ("\(Self.maps)?fieldSelector=metadata.name%3Dother", 403),
                ("\(Self.maps)?fieldSelector=metadata.name!%3Dmine", 403),
                ("/api/v1/namespaces/default", 200), ("/api/v1/namespaces/kube-system", 403),
            ]
            for (target, status) in rows {
                let answer = try await Self.janes(server, "GET", target)
                #expect(answer.status == status, "\(target): \(answer.text)")
            }
            // As in Kubernetes, whoever deletes many needs rights to all.
            let mine = "\(Self.maps)?fieldSelector=metadata.name%3Dmine"
            #expect(try await Self.janes(server, "DELETE", mine).status == 403)
        }
    }

    /// Over HTTP/2 a client can name any method.
    @Test func `a method that is named like a verb does not stand for it`() async throws {
        try await TestServer.run { server in
            var rule = Self.rule(["*"], ["configmaps"])
            rule["resourceNames"] = ["mine"]
            try await Self.make(server, "\(Self.local)/roles", Self.role("one", rule))
            try await Self.make(
                server, "\(Self.local)/rolebindings", Self.binding("one", to: "one"))
            for name in ["mine", "other"] {
                try await Self.make(server, Self.maps, ["metadata": ["name": .string(name)]])
            }
            for method in ["LIST", "list", "DELETECOLLECTION"] {
                let answer = try await Self.janes(server, method, "\(Self.maps)/mine")
                #expect(answer.status == 405, "\(method): \(answer.text)")
            }
            #expect(try await server.send("GET", "\(Self.maps)/other").status == 200)
        }
    }

    @Test func `rights to the core group open no other`() async throws {
        try await TestServer.run { server in
            let role = Self.role("core", Self.rule(["*"], ["*"]))
            try await Self.make(server, "\(Self.group)/clusterroles", role)
            let binding = Self.binding("core", to: "core", of: "ClusterRole")
            try await Self.make(server, "\(Self.group)/clusterrolebindings", binding)
            let rows = [
                ("/api/v1/nodes", 200), ("/apis/apps/v1/deployments", 403),
                ("/api/apps%2Fv1/deployments", 404), ("/api/apps/v1%2Fdeployments", 404),
            ]
            for (target, status) in rows {
                let answer = try await Self.janes(server, "GET", target)
                #expect(answer.status == status, "\(target): \(answer.text)")
            }
        }
    }

    @Test func `who may do everything in a namespace makes no other`() async throws {
        try await TestServer.run { server in
            let binding = Self.binding("chiefs", to: "cluster-admin", of: "ClusterRole")
            try await Self.make(server, "\(Self.local)/rolebindings", binding)
            let inside = "/api/v1/namespaces/default/namespaces"
            let other: JSON = ["metadata": ["name": "other"]]
            #expect(try await Self.janes(server, "GET", "/api/v1/namespaces/default").status == 200)
            #expect(try await Self.janes(server, "GET", "/api/v1/namespaces").status == 403)
            #expect(try await Self.janes(server, "GET", inside).status == 404)
            #expect(try await Self.janes(server, "POST", inside, other).status == 404)
            #expect(try await server.send("GET", "/api/v1/namespaces/other").status == 404)
        }
    }

    @Test func `who may change objects may not make them by a change`() async throws {
        try await TestServer.run { server in
            let changes = Self.rule(["patch"], ["configmaps"])
            try await Self.make(server, "\(Self.local)/roles", Self.role("changer", changes))
            try await Self.make(
                server, "\(Self.local)/rolebindings", Self.binding("changers", to: "changer"))
            func applied(_ value: JSON, by token: String) async throws -> TestAnswer {
                let map: JSON = ["metadata": ["name": "a"], "data": ["key": value]]
                return try await server.send(
                    "PATCH", "\(Self.maps)/a?fieldManager=test", map.encoded,
                    headers: [("content-type", RequestBody.applyType)], token: token)
            }
            let refused = try await applied("1", by: "user-token")
            #expect(refused.status == 403, "\(refused.text)")
            #expect(refused.message.contains("cannot create resource \"configmaps\""))
            #expect(try await applied("1", by: "admin-token").status == 201)
            #expect(try await applied("2", by: "user-token").status == 200)
        }
    }

    @Test func `nobody gives rights that they don't have`() async throws {
        try await TestServer.run { server in
            let rbac: JSON = "rbac.authorization.k8s.io"
            var rules = [
                Self.rule(["create", "update"], ["roles", "rolebindings"], group: rbac),
                Self.rule(["get"], ["configmaps"]),
            ]
            let chief: JSON = ["metadata": ["name": "chief"], "rules": .array(rules)]
            try await Self.make(server, "\(Self.local)/roles", chief)
            try await Self.make(
                server, "\(Self.local)/rolebindings", Self.binding("chiefs", to: "chief"))
            let own = Self.role("own", Self.rule(["get"], ["configmaps"]))
            let more = Self.role("more", Self.rule(["get", "list"], ["configmaps", "secrets"]))
            let roles = "\(Self.local)/roles"
            #expect(try await Self.janes(server, "POST", roles, own).status == 201)
            let refused = try await Self.janes(server, "POST", roles, more)
            #expect(refused.status == 403)
            #expect(
                refused.message == """
                    roles.rbac.authorization.k8s.io "more" is forbidden: user "jane" \
                    (groups=["readers" "system:authenticated"]) is attempting to grant RBAC \
                    permissions not currently held:
                    {APIGroups:[""], Resources:["configmaps"], Verbs:["list"]}
                    {APIGroups:[""], Resources:["secrets"], Verbs:["get" "list"]}
                    """)
            var grown = own
            grown["rules"] = more["rules"]
            #expect(try await Self.janes(server, "PUT", "\(roles)/own", grown).status == 403)
            #expect(try await Self.janes(server, "PUT", "\(roles)/own", own).status == 200)

            let bindings = "\(Self.local)/rolebindings"
            let views = Self.binding("views", to: "view", of: "ClusterRole", user: "joe")
            #expect(try await Self.janes(server, "POST", bindings, views).status == 403)
            let missing = Self.binding("missing", to: "nothing", user: "joe")
            #expect(try await Self.janes(server, "POST", bindings, missing).status == 404)
            let shared = Self.binding("shared", to: "own", user: "joe")
            #expect(try await Self.janes(server, "POST", bindings, shared).status == 201)

            // Unless they may do just that.
            rules += [
                Self.rule(["escalate"], ["roles"], group: rbac),
                Self.rule(["bind"], ["clusterroles"], group: rbac),
            ]
            let free: JSON = ["metadata": ["name": "chief"], "rules": .array(rules)]
            #expect(try await server.send("PUT", "\(roles)/chief", free).status == 200)
            #expect(try await Self.janes(server, "POST", roles, more).status == 201)
            #expect(try await Self.janes(server, "POST", bindings, views).status == 201)
        }
    }

    @Test func `an account is acted for by who may act for those of its namespace`() async throws {
        try await TestServer.run { server in
            try await Self.make(
                server, "\(Self.local)/rolebindings",
                Self.binding("edits", to: "edit", of: "ClusterRole"))
            var group = Self.binding("accounts", to: "view", of: "ClusterRole")
            group["subjects"] = [["kind": "Group", "name": "system:serviceaccounts:default"]]
            try await Self.make(server, "\(Self.local)/rolebindings", group)
            for (namespace, status) in [("default", 200), ("kube-system", 403)] {
                let name = "system:serviceaccount:\(namespace):robot"
                let answer = try await server.send(
                    "GET", Self.maps, headers: [("impersonate-user", name)], token: "user-token")
                #expect(answer.status == status, "\(answer.text)")
            }
        }
    }

    @Test func `more of whom one acts as is named as in roles`() async throws {
        try await TestServer.run { server in
            let more: JSON = ["userextras/example.com/scope"]
            let role = Self.role(
                "actor", Self.rule(["impersonate"], ["users"]),
                Self.rule(["impersonate"], more, group: "authentication.k8s.io"))
            try await Self.make(server, "\(Self.group)/clusterroles", role)
            let binding = Self.binding("actors", to: "actor", of: "ClusterRole")
            try await Self.make(server, "\(Self.group)/clusterrolebindings", binding)
            for (name, status) in [("example.com%2fscope", 200), ("example.com%2fother", 403)] {
                let headers = [
                    (name: "impersonate-user", value: "joe"),
                    (name: "impersonate-extra-\(name)", value: "all"),
                ]
                let answer = try await server.send(
                    "GET", "/api", headers: headers, token: "user-token")
                #expect(answer.status == status, "\(answer.text)")
            }
        }
    }

    @Test func `who may ask is told what others may do`() async throws {
        try await TestServer.run { server in
            let edits = Self.binding("admins", to: "admin", of: "ClusterRole")
            try await Self.make(server, "\(Self.local)/rolebindings", edits)
            func ask(
                _ target: String, _ user: String, _ namespace: String, token: String
            ) async throws -> TestAnswer {
                let use: JSON = [
                    "verb": "get", "resource": "secrets", "namespace": .string(namespace),
                ]
                let question: JSON = ["spec": ["user": .string(user), "resourceAttributes": use]]
                return try await server.send(
                    "POST", "/apis/authorization.k8s.io/v1/\(target)", question.encoded,
                    token: token)
            }
            let all = "subjectaccessreviews"
            for (user, isAllowed) in [("jane", true), ("joe", false)] {
                let answer = try await ask(all, user, "default", token: "admin-token")
                #expect(answer.json["status"]["allowed"].boolValue == isAllowed, "\(answer.text)")
            }
            #expect(try await ask(all, "joe", "default", token: "user-token").status == 403)
            // An administrator of a namespace asks about that alone.
            let local = "namespaces/default/localsubjectaccessreviews"
            for (namespace, status) in [("default", 201), ("kube-system", 422), ("", 422)] {
                let answer = try await ask(local, "joe", namespace, token: "user-token")
                #expect(answer.status == status, "\(answer.text)")
            }
        }
    }

    @Test func `one is told all that one may do where one asks`() async throws {
        try await TestServer.run { server in
            let rule = Self.rule(["get"], ["configmaps"])
            try await Self.make(server, "\(Self.local)/roles", Self.role("reader", rule))
            try await Self.make(
                server, "\(Self.local)/rolebindings", Self.binding("readers", to: "reader"))
            for (namespace, isThere) in [("default", true), ("kube-system", false)] {
                let question: JSON = ["spec": ["namespace": .string(namespace)]]
                let answer = try await Self.janes(
                    server, "POST", "/apis/authorization.k8s.io/v1/selfsubjectrulesreviews",
                    question)
                let rules = answer.json["status"]["resourceRules"].arrayValue ?? []
                #expect(rules.contains(rule) == isThere, "\(answer.text)")
            }
        }
    }
}

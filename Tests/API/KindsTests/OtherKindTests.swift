import Admission
import Kinds
import ResourceModel
import Testing

@Suite struct OtherKindTests {
    @Test func `a claim that is being deleted takes no new reservation`() throws {
        let kind = try #require(BuiltInKinds.all.first { $0.kind == "ResourceClaim" })
        let old: JSON = ["metadata": ["deletionTimestamp": "2026-01-01T00:00:00Z"], "status": ["allocation": [:]]]
        var claim = old
        claim["status"]["reservedFor"] = [["resource": "pods", "name": "a", "uid": "1"]]
        #expect(StatusChecks.errors(of: claim, old: old, kind).map(\.path) == ["status.reservedFor"])
        #expect(StatusChecks.errors(of: claim, old: claim, kind).isEmpty)
    }

    @Test func `a pod's podIP overrides podIPs that begin with another`() {
        for (address, count) in [("192.0.2.7", 2), ("192.0.2.8", 1)] as [(JSON, Int)] {
            var pod: JSON = ["status": ["podIP": address, "podIPs": [["ip": "192.0.2.7"], ["ip": "2001:db8::7"]]]]
            kind("Pod").strategy.setDefaults(&pod)
            #expect(pod["status"]["podIPs"][0]["ip"] == address)
            #expect(pod["status"]["podIPs"].arrayValue?.count == count)
        }
    }

    @Test func `a claim's status names allocated devices alone`() throws {
        let kind = try #require(BuiltInKinds.all.first { $0.kind == "ResourceClaim" })
        let old: JSON = ["spec": ["devices": ["requests": [["name": "r"]]]]]
        for (device, paths) in [("one", []), ("two", ["status.devices[0]"])] as [(JSON, [String])] {
            var claim = old
            claim["status"]["allocation"]["devices"]["results"] = [["request": "r", "driver": "d", "pool": "p", "device": "one"]]
            claim["status"]["devices"] = [["driver": "d", "pool": "p", "device": device]]
            #expect(StatusChecks.errors(of: claim, old: old, kind).map(\.path) == paths)
        }
    }

    @Test func `a secret's texts become bytes`() {
        let secret = kind("Secret")
        var object: JSON = ["stringData": ["user": "admin"], "data": ["user": "eA==", "b": "eQ=="]]
        secret.strategy.setDefaults(&object)
        #expect(
            object == ["data": ["user": "YWRtaW4=", "b": "eQ=="], "type": "Opaque", "metadata": [:]]
        )
    }

    @Test func `what is immutable stays`() {
        for kind in [kind("Secret"), kind("ConfigMap")] {
            let old: JSON = ["immutable": true, "data": ["a": "eA=="]]
            let new: JSON = ["immutable": true, "data": ["a": "eQ=="]]
            #expect(
                errors(kind, new, was: old) == [
                    "data: Forbidden: field is immutable when `immutable` is set"
                ])
            #expect(errors(kind, old, was: old) == [])
        }
    }

    @Test func `a certificate has its two files`() {
        let object: JSON = ["type": "kubernetes.io/tls", "data": ["tls.crt": "eA=="]]
        #expect(errors(kind("Secret"), object) == ["data[tls.key]: Required value"])
    }

    @Test func `an entry's name is a file's`() throws {
        let found = errors(kind("ConfigMap"), ["data": ["a/b": "x"]])
        #expect(try #require(found.first).hasPrefix(#"data[a/b]: Invalid value: "a/b": a valid"#))
    }

    @Test func `a namespace begins active and held`() {
        var object: JSON = ["metadata": ["name": "team-a"]]
        let namespace = kind("Namespace")
        namespace.strategy.setDefaults(&object)
        namespace.strategy.prepareForCreate(&object)
        #expect(object["status"] == ["phase": "Active"])
        #expect(object["spec"] == ["finalizers": ["kubernetes"]])
        let labels = object.value(at: "metadata.labels")
        #expect(labels == ["kubernetes.io/metadata.name": "team-a"])
    }

    @Test func `a node's row in a table`() {
        let object: JSON = [
            "metadata": ["labels": ["node-role.kubernetes.io/control-plane": ""]],
            "spec": ["unschedulable": true],
            "status": [
                "conditions": [["type": "Ready", "status": "True"]],
                "addresses": [["type": "InternalIP", "address": "127.0.0.1"]],
            ],
        ]
        let cells = cells(kind("Node"), object)
        #expect(cells["Status"] == "Ready,SchedulingDisabled")
        #expect(cells["Roles"] == "control-plane")
        #expect(cells["Internal-IP"] == "127.0.0.1")
        #expect(cells["External-IP"] == "<none>")
    }

    @Test func `an event's row in a table`() {
        let object: JSON = [
            "metadata": ["name": "web.1", "namespace": "default"],
            "involvedObject": ["kind": "Pod", "name": "web", "namespace": "default"],
            "type": "Normal", "reason": "Started", "message": "Started container web\n",
            "source": ["component": "agent", "host": "n1"], "count": 3,
            "firstTimestamp": "1970-01-01T00:00:00Z", "lastTimestamp": "1970-01-01T00:01:00Z",
        ]
        let event = kind("Event", group: "")
        let cells = cells(event, object, at: 70)
        #expect(cells["Last Seen"] == "10s")
        #expect(cells["First Seen"] == "70s")
        #expect(cells["Object"] == "pod/web")
        #expect(cells["Source"] == "agent, n1")
        #expect(cells["Message"] == "Started container web")
        #expect(cells["Count"] == 3)
        #expect(errors(event, object) == [])
        #expect(
            errors(event, changed(object, "metadata.namespace", to: "other")) == [
                #"involvedObject.namespace: Invalid value: "default": does not match "#
                    + "event.namespace"
            ])
    }

    @Test func `a cron job needs cron's columns`() {
        let cronJob = kind("CronJob")
        let object: JSON = [
            "metadata": ["name": "tick"],
            "spec": ["schedule": "* * *", "jobTemplate": Objects.job],
        ]
        #expect(
            errors(cronJob, object) == [
                #"spec.schedule: Invalid value: "* * *": expected exactly 5 fields, found 3: "#
                    + "[* * *]"
            ])
        #expect(errors(cronJob, changed(object, "spec.schedule", to: "*/5 * * * *")) == [])
    }

    @Test func `roles have names that no other kind may have`() {
        let metadata: JSON = ["name": "system:node", "namespace": "default"]
        #expect(MetadataRules(kind("Role")).validate(metadata) == [])
        #expect(MetadataRules(kind("ConfigMap")).validate(metadata).count == 1)
    }

    @Test func `a role's rules say what may be done with what`() {
        let object: JSON = ["rules": [["verbs": ["get"]], ["nonResourceURLs": ["/healthz"]]]]
        #expect(
            errors(kind("Role"), object) == [
                "rules[0].apiGroups: Required value: resource rules must supply at least one api "
                    + "group",
                "rules[0].resources: Required value: resource rules must supply at least one "
                    + "resource",
                "rules[1].verbs: Required value: verbs must contain at least one value",
                #"rules[1].nonResourceURLs: Invalid value: ["/healthz"]: namespaced rules cannot "#
                    + "apply to non-resource URLs",
            ])
    }

    @Test func `a definition is named for its resource and has one stored version`() {
        let version: JSON = [
            "name": "v1", "served": true, "storage": true,
            "schema": ["openAPIV3Schema": ["type": "object"]],
        ]
        let object: JSON = [
            "metadata": ["name": "widgets.example.com"],
            "spec": [
                "group": "example.com", "scope": "Namespaced",
                "names": ["plural": "widgets", "kind": "Widget"], "versions": [version],
            ],
        ]
        let definition = kind("CustomResourceDefinition")
        #expect(errors(definition, object) == [])
        #expect(
            errors(definition, changed(object, "metadata.name", to: "widgets")) == [
                #"metadata.name: Invalid value: "widgets": must be spec.names.plural+"."+"#
                    + "spec.group"
            ])
        let webhook = changed(object, "spec.conversion.strategy", to: "Webhook")
        #expect(
            errors(definition, webhook) == [
                "spec.conversion.webhookClientConfig: Required value: required when strategy is "
                    + "set to Webhook",
                "spec.conversion.conversionReviewVersions: Invalid value: []: must include at "
                    + "least one of v1, v1beta1",
            ])
    }
}

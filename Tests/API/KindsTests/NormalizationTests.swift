import Kinds
import ResourceModel
import Testing

/// Zero values, warnings and tolerance of stored objects, as kube-apiserver 1.34 has them.
@Suite struct NormalizationTests {
    private func stored(_ name: String, _ object: JSON, was old: JSON? = nil) -> JSON {
        var object = object
        let strategy = kind(name).strategy
        strategy.setDefaults(&object)
        if let old {
            strategy.prepareForUpdate(&object, old)
        } else {
            strategy.prepareForCreate(&object)
        }
        return object
    }

    @Test(
        arguments: [
            ("hostNetwork", false), ("nodeSelector", [:]), ("volumes", []), ("dnsPolicy", ""),
        ] as [(String, JSON)])
    func `a zero that Go omits changes nothing`(field: String, zero: JSON) {
        let given = changed(Objects.deployment, "spec.template.spec." + field, to: zero)
        #expect(stored("Deployment", given) == stored("Deployment", Objects.deployment))
    }

    @Test(
        arguments: [
            ("spec.replicas", 0), ("spec.template.spec.automountServiceAccountToken", false),
            ("spec.template.spec.securityContext.runAsUser", 0),
        ] as [(String, JSON)])
    func `a zero behind a pointer is kept`(path: String, zero: JSON) {
        let given = changed(Objects.deployment, path, to: zero)
        #expect(stored("Deployment", given).value(at: path) == zero)
    }

    @Test func `duplicate list items draw warnings, not errors`() {
        let twice: JSON = [["name": "a"], ["name": "a"]]
        var container = Objects.container
        container["env"] = twice
        var pod = changed(Objects.pod, "spec.containers", to: [container])
        pod["spec"]["imagePullSecrets"] = twice
        #expect(errors(kind("Pod"), pod) == [])
        #expect(kind("Pod").strategy.warnings(pod, nil).count == 2)
    }

    @Test func `what is not acted on draws a warning`() {
        let volume: JSON = ["name": "v", "gitRepo": ["repository": "a"]]
        let pod = changed(Objects.pod, "spec.volumes", to: [volume])
        #expect(
            kind("Pod").strategy.warnings(pod, nil)
                == ["spec.volumes[0].gitRepo: Keelson stores this field but does not act on it"])
        #expect(kind("DeviceClass").strategy.warnings([:], nil).count == 1)
    }

    @Test(
        arguments: [
            ("runtimeClassName", "gvisor", false), ("hostUsers", false, false),
            ("schedulingGroup", ["podGroupName": "a"], true),
        ] as [(String, JSON, Bool)])
    func `only a field that nothing acts on draws a warning`(
        field: String, value: JSON, warns: Bool
    ) {
        let pod = changed(Objects.pod, "spec.\(field)", to: value)
        let warning = "spec.\(field): Keelson stores this field but does not act on it"
        #expect(kind("Pod").strategy.warnings(pod, nil) == (warns ? [warning] : []))
    }

    @Test(
        arguments: [
            ("resources", ["limits": ["mem": "1Gi"]]),
            ("resources", ["requests": ["example.org/gpu": "1"]]),
            ("env", [["name": "A", "valueFrom": ["fieldRef": ["fieldPath": "metadata.nam"]]]]),
        ] as [(String, JSON)])
    func `a mistake is refused unless it is stored already`(field: String, value: JSON) {
        let container = changed(Objects.container, field, to: value)
        let wrong = changed(Objects.deployment, "spec.template.spec.containers", to: [container])
        let deployment = kind("Deployment")
        #expect(errors(deployment, wrong).count == 1)
        #expect(errors(deployment, wrong, was: Objects.deployment).count == 1)
        #expect(errors(deployment, changed(wrong, "spec.replicas", to: 0), was: wrong) == [])
    }

    @Test func `a service goes back from NodePort to ClusterIP`() {
        var door = changed(Objects.service, "spec.type", to: "NodePort")
        door["spec"]["ports"] = [["port": 80, "nodePort": 30_080]]
        let old = stored("Service", door)
        let new = stored("Service", changed(old, "spec.type", to: "ClusterIP"), was: old)
        #expect(new == stored("Service", Objects.service))
        #expect(new["spec"]["ipFamilies"] == ["IPv4"])
    }
}

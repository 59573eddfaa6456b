import Primitives
import ResourceModel
import Testing

@testable import BackupPlan

/// What a copy of a namespace may not take from its original.
@Suite struct CopyIsolationTests {
    private static let ingresses = "ingresses.networking.k8s.io"
    private static let traefik = "ingressroutes.traefik.io"

    private func copy(
        _ kind: String, _ object: JSON, hosts: [String: String] = [:], resumes: Bool = false
    ) throws -> (object: JSON, notes: [String]) {
        var filter = RestoreFilter()
        filter.hosts = hosts
        filter.resumesCronJobs = resumes
        // The server gets the filter in a message.
        var isolation = try CopyIsolation(namespace: "staging", RestoreFilter(filter.message))
        let name = ObjectName(kind: kind, namespace: "staging", name: "web")
        let copied = isolation.isolated(object, name)
        try isolation.checkMapping()
        return (copied, isolation.notes[name] ?? [])
    }

    @Test(arguments: [
        (
            ingresses,
            #"{"rules":[{"host":"a.org"},{"host":"*.a.org"},{}],"tls":[{"hosts":["a.org"]}]}"#,
            #"{"rules":[{"host":"a.org.staging.invalid"},{"host":"*.a.org.staging.invalid"},"#
                + #"{"host":"staging.invalid"}],"tls":[{"hosts":["a.org.staging.invalid"]}]}"#
        ),
        (
            ingresses, #"{"defaultBackend":{"service":{}}}"#,
            #"{"rules":[{"http":{"paths":[{"path":"/","pathType":"Prefix","backend":{"service":{}}}]},"#
                + #""host":"staging.invalid"}]}"#
        ),
        (
            "httproutes.gateway.networking.k8s.io", #"{"hostnames":["a.org"]}"#,
            #"{"hostnames":["a.org.staging.invalid"]}"#
        ),
        ("httproutes.gateway.networking.k8s.io", "{}", #"{"hostnames":["staging.invalid"]}"#),
        (
            traefik, #"{"routes":[{"match":"Host(`a.org`) && Path(`/a`)"}]}"#,
            #"{"routes":[{"match":"Host(`a.org.staging.invalid`) && Path(`/a`)"}]}"#
        ),
        (
            traefik, #"{"routes":[{"match":"Host(`a`) || Path(`/a`)"}]}"#,
            #"{"routes":[{"match":"(Host(`a.staging.invalid`)) && (Host(`a.staging.invalid`) || Path(`/a`))"}]}"#
        ),
        (
            traefik, #"{"routes":[{"match":"HostRegexp(`.+`)"}]}"#,
            #"{"routes":[{"match":"(Host(`staging.invalid`)) && (HostRegexp(`.+`))"}]}"#
        ),
        ("cronjobs.batch", #"{"suspend":false}"#, #"{"suspend":true}"#),
        (
            "services", #"{"type":"LoadBalancer","externalTrafficPolicy":"Local"}"#,
            #"{"type":"ClusterIP"}"#
        ),
        (
            "deployments.apps",
            #"{"template":{"spec":{"containers":[{"ports":[{"containerPort":80,"hostPort":80}]}]}}}"#,
            #"{"template":{"spec":{"containers":[{"ports":[{"containerPort":80}]}]}}}"#
        ),
    ])
    func `a copy gets no public host, port or schedule, and the plan says so`(
        kind: String, original: String, expected: String
    ) throws {
        let copied = try copy(kind, ["spec": try JSON(parsing: Bytes(original.utf8))])
        #expect(try copied.object["spec"] == JSON(parsing: Bytes(expected.utf8)))
        #expect(!copied.notes.isEmpty)
    }

    @Test func `a copy does not take the DNS record or the aliases`() throws {
        let key = "external-dns.alpha.kubernetes.io/hostname"
        var service: JSON = ["metadata": ["annotations": .emptyObject]]
        service["metadata"]["annotations"][key] = "a.org, b.org"
        #expect(
            try copy("services", service).object["metadata"]["annotations"][key]
                == "a.org.staging.invalid,b.org.staging.invalid")
    }

    @Test func `a Job that its CronJob had started does not run again in the copy`() throws {
        var job: JSON = [
            "metadata": ["ownerReferences": [["kind": "CronJob"]]], "spec": .emptyObject,
        ]
        #expect(try copy("jobs.batch", job).object["spec"]["suspend"] == true)
        job["status"] = ["conditions": [["type": "Complete", "status": "True"]]]
        #expect(try copy("jobs.batch", job).object == job)
    }

    @Test func `the user can ask for hosts and schedules`() throws {
        let ingress: JSON = ["spec": ["rules": [["host": "a.org"], .emptyObject]]]
        let mapped = try copy(Self.ingresses, ingress, hosts: ["a.org": "test.a.org", "*": "*"])
        #expect(
            mapped.object == ["spec": ["rules": [["host": "test.a.org"], .emptyObject]]]
                && mapped.notes == [])
        let cronJob: JSON = ["spec": ["suspend": false]]
        #expect(try copy("cronjobs.batch", cronJob, resumes: true).object == cronJob)
    }

    @Test(arguments: [["a.ogr": "test.a.org"], ["a.org": "Not A Host"], ["a.org": "*"]])
    func `a mapping that cannot be meant is refused`(hosts: [String: String]) {
        #expect(throws: BackupError.self) {
            try copy(Self.ingresses, ["spec": ["rules": [["host": "a.org"]]]], hosts: hosts)
        }
    }
}

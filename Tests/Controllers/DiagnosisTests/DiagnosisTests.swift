import Diagnosis
import Objects
import ResourceModel
import Testing

private func unready(_ pod: String, _ container: String, phase: String = "Running") -> String {
    """
    Pod/\(pod): {status: {phase: \(phase), conditions: [], containerStatuses: [{name: c, \(container)}]}}
    EndpointSlice/\(pod): null
    """
}

private func crashing(_ pod: String, _ end: String = "exitCode: 1") -> String {
    unready(pod, "state: {waiting: {reason: CrashLoopBackOff}}, lastState: {terminated: {\(end)}}")
}

private func event(_ reason: String, _ message: String, of uid: String = "Pod/web") -> String {
    "Event/\(reason): {type: Warning, reason: \(reason), message: '\(message)', involvedObject: {uid: \(uid)}}"
}

private func refused(_ message: String) -> String {
    "ReplicaSet/web-1: {status: {conditions: [{type: ReplicaFailure, status: 'True', message: '\(message)'}]}}"
}

private func policy(_ app: String, _ rules: String) -> String {
    "NetworkPolicy/p: {spec: {podSelector: {matchLabels: {app: \(app)}}, policyTypes: [Ingress], ingress: [\(rules)]}}"
}

private func waitingForVolume(on host: String) -> [String] {
    [
        unschedulable, "Pod/web: {spec: {volumes: [{persistentVolumeClaim: {claimName: d}}]}}",
        "PersistentVolumeClaim/d: {spec: {volumeName: v}, status: {phase: Bound}}",
        "Node/n: {metadata: {labels: {kubernetes.io/hostname: n.test}}}",
        "PersistentVolume/v: {spec: {nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [\(host)]}]}]}}}}",
    ]
}

private let noPod = "{Pod/web: null, EndpointSlice/web: null, Deployment/web: {status: null}}"
private let creating = unready(
    "web", "state: {waiting: {reason: ContainerCreating}}", phase: "Pending")
private let isNew = "Pod/web: {metadata: {creationTimestamp: NEW}}"
private let unschedulable =
    "Pod/web: {spec: {nodeName: null}, status: {phase: Pending, conditions: [{type: PodScheduled, status: 'False', message: unbound PersistentVolumeClaims}]}}"
private let wrongPort = "Service/web: {spec: {ports: [{port: 80, targetPort: 81}]}}"
private let budget =
    "PodDisruptionBudget/b: {spec: {selector: {matchLabels: {app: web}}}, status: {expectedPods: 1, desiredHealthy: 1}}"

private let breakages: [(String, [String])] = [
    (
        "`wbe` does not exist; `web` does",
        ["Ingress/shop: {spec: {defaultBackend: {service: {name: wbe}}}}"]
    ),
    (
        "no TCP port `81`",
        ["Ingress/shop: {spec: {defaultBackend: {service: {port: {number: 81}}}}}"]
    ),
    ("IngressClass `keelson` does not exist", ["IngressClass/keelson: null"]),
    ("has no PEM certificate", ["Ingress/shop: {spec: {tls: [{secretName: login}]}}"]),
    ("deployment/web has `app=web`", ["Service/web: {spec: {selector: {app: wep}}}"]),
    ("targetPort `81`", [wrongPort]),
    (
        "runs on no node",
        [
            "{Pod/web: null, EndpointSlice/web: null, Deployment/web: null, ReplicaSet/web-1: null}",
            "DaemonSet/web: {spec: {template: {metadata: {labels: {app: web}}}}}",
        ]
    ),
    ("no ready endpoints", ["EndpointSlice/web: null"]),
    ("Secret `login` does not exist", ["Secret/login: null", creating]),
    ("it has `pasword`", ["Secret/login: {data: {password: null, pasword: eA==}}"]),
    ("OOMKilled", [crashing("web", "exitCode: 137, reason: OOMKilled")]),
    (
        "cannot start: mount denied",
        [crashing("web", "exitCode: 128, reason: StartError, message: mount denied")]
    ),
    (
        "liveness probe: 500",
        [
            crashing("web", "exitCode: 137"), event("Killing", "Container c failed liveness probe"),
            event("Unhealthy", "Liveness probe failed: 500"),
        ]
    ),
    (
        "(GET / on port 8080): 404",
        [
            unready("web", "state: {running: {startedAt: OLD}}"),
            event("Unhealthy", "Readiness probe failed: 404"),
        ]
    ),
    ("cannot pull image `web:1`", [unready("web", "state: {waiting: {reason: ErrImagePull}}")]),
    ("has not started pod web: no disk", [creating, event("FailedMount", "no disk")]),
    ("statefulset/db in shop: container c keeps exiting", [crashing("web"), crashing("db")]),
    (
        "is scaled to zero",
        [
            crashing("web"),
            "{Pod/db: null, EndpointSlice/db: null, StatefulSet/db: {spec: {replicas: 0}}}",
        ]
    ),
    ("Service `db` does not exist", [crashing("web"), "Service/db: null"]),
    (
        "Service `peers` does not exist",
        [
            "StatefulSet/db: {spec: {serviceName: peers, template: {spec: {containers: [{name: c, args: [db-0.peers]}]}}}}"
        ]
    ),
    (
        "Service `wbe` does not exist",
        ["Service/alias: {spec: {type: ExternalName, externalName: wbe.shop.svc.cluster.local}}"]
    ),
    ("node/n: not ready", ["Node/n: {status: null}", crashing("web"), "EndpointSlice/db: null"]),
    ("no node can run", [unschedulable]),
    (
        "StorageClass `fast`",
        [
            unschedulable, "Pod/web: {spec: {volumes: [{persistentVolumeClaim: {claimName: d}}]}}",
            "PersistentVolumeClaim/d: {spec: {storageClassName: fast}}",
        ]
    ),
    ("its volume is on node gone, which does not exist", waitingForVolume(on: "gone")),
    ("no node can run", waitingForVolume(on: "n.test")),
    ("has lost its", ["PersistentVolumeClaim/d: {status: {phase: Lost}}"]),
    ("it has no pods", [noPod]),
    ("resourcequota/small", [noPod, refused("exceeded quota: small, requested: pods=1")]),
    (
        "Service `gone`",
        [
            noPod, refused("failed calling webhook \"w\""),
            "ValidatingWebhookConfiguration/v: {webhooks: [{name: w, clientConfig: {service: {namespace: shop, name: gone}}}]}",
        ]
    ),
    ("from ingress/shop to service/web", [policy("web", "{from: [{podSelector: {}}]}")]),
    (
        "from deployment/web to service/db",
        [crashing("web"), policy("db", "{ports: [{port: 1, endPort: 5431}]}")]
    ),
    (
        "no cpu request",
        [
            "HorizontalPodAutoscaler/h: {spec: {scaleTargetRef: {kind: Deployment, name: web}, metrics: [{resource: {name: cpu, target: {type: Utilization}}}]}}"
        ]
    ),
    (
        "the nodeName `gone`, which is no node",
        [
            creating, isNew,
            "Deployment/web: {status: {readyReplicas: 0, availableReplicas: 0}, spec: {template: {spec: {nodeName: gone}}}}",
        ]
    ),
    ("cannot be drained", [budget, "Node/n: {spec: {unschedulable: true}}"]),
    ("finalizers a/b", ["Pod/web: {metadata: {deletionTimestamp: OLD, finalizers: [a/b]}}"]),
    (
        "has failed: too often",
        ["Job/j: {status: {conditions: [{type: Failed, status: 'True', message: too often}]}}"]
    ),
]

private let healthyStates: [[String]] = [
    [
        "Deployment/web: {spec: {template: {spec: {containers: [{name: c, args: ['upload://web-6', 'azblob://wbe']}]}}}}"
    ],
    [], [creating, isNew], [unschedulable, isNew], [budget],
    [unready("web", "state: {running: {startedAt: NEW}}")],
    [unready("web", "started: false, state: {running: {startedAt: OLD}}")],
    [noPod, "Deployment/web: {spec: {replicas: 0}}", "Secret/login: null"],
    [unschedulable, "Pod/web: {spec: {schedulingGates: [{name: g}]}}"],
    ["Pod/web: {metadata: {deletionTimestamp: NEW}}", "Node/n: {spec: {unschedulable: true}}"],
    [
        crashing("web"), unready("db", "state: {running: {startedAt: NEW}}"),
        "Pod/db: {metadata: {creationTimestamp: NEW}}",
    ],
    [
        event("Unhealthy", "Readiness probe failed: 404"),
        event("FailedCreate", "quota", of: "StatefulSet/db"),
    ],
    [policy("web", ""), "Ingress/shop: null"],
    [
        policy(
            "web",
            "{from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: kube-system}}}]}"
        )
    ],
    [
        "Service/web: {spec: {ports: [{port: 80, targetPort: 8080}, {port: 9090, targetPort: metrics}]}}"
    ],
    [
        "StorageClass/s: {volumeBindingMode: WaitForFirstConsumer}",
        "PersistentVolumeClaim/d: {spec: {storageClassName: s}}",
    ],
    ["Job/j: {spec: {suspend: true}}"],
]

@Suite struct DiagnosisTests {
    @Test(arguments: breakages)
    func `a breakage is one finding, which names its cause`(cause: String, edits: [String]) throws {
        let headlines = try Site(edits).diagnose().findings.map(\.headline)
        #expect(headlines.count == 1 && headlines[0].contains(cause), "\(headlines)")
    }

    @Test(arguments: healthyStates)
    func `what is starting or closed on purpose is no problem`(edits: [String]) throws {
        #expect(try Site(edits).diagnose().findings.map(\.headline) == [])
    }

    @Test func `a finding has the path from the Ingress`() throws {
        let report = try Site([crashing("db")]).diagnose()
        #expect(
            report.findings.first?.path.map(\.shortName) == [
                "ingress/shop", "service/web", "deployment/web", "service/db", "statefulset/db",
            ])
        #expect(report.findings(about: [ObjectID("Pod", "shop", "db")]).count == 1)
        #expect(report.findings(about: [ObjectID("Secret", "shop", "login")]).isEmpty)
    }

    @Test func `a tenant is told the node of the volume that a pod waits for`() throws {
        var site = try Site(
            waitingForVolume(on: "gone") + [
                "PersistentVolumeClaim/d: {metadata: {annotations: {volume.kubernetes.io/selected-node: gone}}}"
            ])
        site.unreadable = ["Node", "PersistentVolume"]
        #expect(
            site.diagnose().findings.flatMap(\.evidence) == [
                "the volume of claim d was made for node gone"
            ])
    }

    @Test(arguments: [("10.0.0.0/33", ["NotServed"]), ("10.0.0.0/8", [])])
    func `an Ingress is refused by its present annotations, whatever its Events say`(
        range: String, reasons: [String]
    ) throws {
        let key = "nginx.ingress.kubernetes.io/whitelist-source-range"
        let annotated = "Ingress/shop: {metadata: {annotations: {\(key): '\(range)'}}}"
        let told = event("NotServed", "cannot enforce the annotation \(key),", of: "Ingress/shop")
        for edits in [[annotated], [annotated, told]] {
            #expect(try Site(edits).diagnose().findings.map(\.reason) == reasons)
        }
    }

    @Test(arguments: [(1, Finding.Severity.atRisk), (2, .atRisk), (3, .outage)])
    func `a failing pod is an outage unless half of the replicas still serve`(
        replicas: Int, severity: Finding.Severity
    ) throws {
        let site = try Site([
            "Deployment/web: {spec: {replicas: \(replicas)}}",
            "Pod/new: {metadata: {ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-1, controller: true}]}, spec: {nodeName: 'n', containers: [{name: c}]}}",
            unready("new", "state: {waiting: {reason: ErrImagePull}}", phase: "Pending"),
        ])
        #expect(site.diagnose().findings.map(\.severity) == [severity])
    }

    @Test func `what cannot be read is not missing`() throws {
        var site = try Site(["Secret/login: null"])
        site.unreadable = ["Secret", "Service", "EndpointSlice", "Node"]
        #expect(site.diagnose().findings.isEmpty)
    }

    @Test(arguments: [true, false]) func `a connection decides about an undeclared port`(
        isAccepted: Bool
    ) throws {
        var site = try Site([wrongPort])
        site.connection = .connection(isAccepted: isAccepted)
        #expect(site.diagnose().findings.isEmpty == isAccepted)
    }

    @Test(arguments: [
        (9_000, "*.test", ""), (10, "a.test", "CertificateExpired"),
        (9_000, "*.a.test", "HostMismatch"),
    ])
    func `a certificate must be current and cover its host`(end: Int, name: String, reason: String)
        throws
    {
        var site = try Site(["Ingress/shop: {spec: {tls: [{secretName: login, hosts: [a.test]}]}}"])
        site.certificate = .init(
            notBefore: WallTime(seconds: 0), notAfter: WallTime(seconds: Int64(end)), names: [name],
            matchesKey: true)
        #expect(site.diagnose().findings.map(\.reason).joined() == reason)
    }

    @Test func `a change hides the values of a Secret, and a restart is none`() throws {
        let secret = PrecedingChange(
            ObjectID("Secret", "a", "b"), from: [:], to: ["data": ["word": "hunter2"]])
        #expect(
            secret.fields.map(\.path) == ["data"] && !secret.json.encodedText.contains("hunter2"))
        let id = ObjectID("Deployment", "a", "b")
        let restarted = try Site.parse(
            "spec: {template: {metadata: {annotations: {kubectl.kubernetes.io/restartedAt: NEW}}}}")
        let restart = PrecedingChange(
            id, from: try Site.parse("spec: {template: {metadata: {}}}"), to: restarted)
        #expect(!restart.concerns(Finding.Suspect(id)))
        let pod = ObjectID("Pod", "a", "b")
        let binding = PrecedingChange(pod, from: ["spec": [:]], to: ["spec": ["nodeName": "n"]])
        #expect(!binding.concerns(Finding.Suspect(pod)))
    }

    @Test func `a name stays one word of a printed command`() {
        #expect(ObjectID("Secret", "a", "b'; c").arguments == #"'secret/b'\''; c' -n a"#)
    }
}

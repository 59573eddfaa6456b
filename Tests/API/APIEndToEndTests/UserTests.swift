import Foundation
import TestThreads
import Testing

@testable import EndToEndSupport

@Suite(.ownThreads) struct UserTests {
    private func expect(_ line: String, _ texts: String..., at plane: ControlPlane) throws {
        let output = try plane.shell(line).output
        for text in texts { #expect(output.contains(text), "$ \(line)\n\(output)") }
    }

    @Test func `a tenant's user works in its namespace, within its limits`() throws {
        let plane = try ControlPlane(roles: "store,api,controllers")
        try expect(
            "keelson create tenant other --user jane --dry-run=client -o yaml | kubectl apply -f -",
            "rolebinding.rbac.authorization.k8s.io/tenant created",
            at: plane)
        try expect(
            "keelson create tenant shop --user joe --quota pods=7", "namespace/shop created",
            at: plane)
        try expect(
            "kubectl create namespace old && keelson create tenant old --user joe && kubectl get namespace old --show-labels",
            "enforce=restricted", at: plane)
        try expect(
            "keelson create tenant old --user joe; keelson get quota -n old -w --request-timeout 1s && echo ended",
            "ended", at: plane)
        try expect(
            "keelson create kubeconfig --user joe --ttl 1h -n shop > joe; echo $?", "0\n", at: plane
        )
        let joe = "kubectl --kubeconfig joe "
        try eventually("the quota to be counted") {
            try plane("-n", "shop", "get", "quota").contains("pods: 0/7") ? true : nil
        }
        for (command, said) in [
            ("create configmap mine", "configmap/mine created"), ("get pods -n other", "forbidden"),
            ("run p --image=i", "violates PodSecurity"), ("delete quota tenant", "forbidden"),
            ("label namespace shop pod-security.kubernetes.io/enforce-", "forbidden"),
            ("create service loadbalancer s --tcp=80", "exceeded quota"),
            ("create service nodeport s --tcp=80", "exceeded quota"),
            ("create service clusterip s --tcp=80", "service/s created"),
            (
                #"patch service s -p '{"spec":{"externalIPs":["192.0.2.1"]}}'"#,
                "externalIPs must not"
            ),
            (
                "create service clusterip dns --tcp=53 --clusterip=$(kubectl get service kubernetes"
                    + " -n default -o 'jsonpath={.spec.clusterIP}')0", "the cluster's DNS address"
            ),
        ] {
            try expect(joe + command, said, at: plane)
        }
        for (command, said) in [
            ("tenant shop --user eve", "already exists"), ("tenant a", "name the tenant's users"),
            ("tenant A --user u", "invalid tenant name"),
            ("tenant a --user u --quota x", "--quota"),
            ("tenant a --user u --clusterrole nosuch", "not found"),
            ("kubeconfig", "--user is required"), ("kubeconfig --user u --ttl 1m", "10m to 365d"),
            ("kubeconfig --user u --group system:masters", "not allowed"),
            ("kubeconfig --user u --kubeconfig joe", "forbidden"),
        ] {
            try expect("keelson create \(command); echo exit $?", said, "exit 1", at: plane)
        }
        #expect(
            try plane("get", "csr,namespaces", "-o", "name").firstMatch(of: /signing|\/a\n/) == nil)
    }

    @Test func `an approved request is signed if its signer's rules allow it`() throws {
        let plane = try ControlPlane()
        func outcome(_ name: String, _ signer: String, _ usage: String, _ options: String) throws
            -> String
        {
            let made = try plane.shell(
                """
                set -e
                openssl req -new -newkey rsa:2048 -nodes -keyout key -out request \(options) 2> noise
                kubectl create -f - <<END
                {"apiVersion": "certificates.k8s.io/v1", "kind": "CertificateSigningRequest",
                 "metadata": {"name": "\(name)"}, "spec": {"request": "$(base64 -w0 request)",
                  "signerName": "kubernetes.io/\(signer)", "usages": ["\(usage) auth"], "expirationSeconds": 7200}}
                END
                kubectl certificate approve \(name)
                """)
            try #require(made.exitCode == 0, "\(made.output)")
            let state = try eventually("a decision") {
                try plane("get", "csr", name).firstMatch(of: /Issued|Failed/).map { String($0.0) }
            }
            if state == "Failed" { return try plane("get", "csr", name, "-o", "yaml") }
            return try plane.shell(
                """
                kubectl get csr \(name) -o 'jsonpath={.status.certificate}' | base64 -d > crt
                openssl verify -purpose ssl\(usage) -CAfile \(plane.certificateAuthority) crt
                openssl x509 -in crt -noout -text -checkend 7300
                """
            ).output
        }
        let node = "-subj /O=system:nodes/CN=system:node:n"
        let rows: [(String, String, String, [String])] = [
            (
                "kube-apiserver-client", "client",
                "-subj /O=a/CN=jo -addext basicConstraints=CA:TRUE",
                ["crt: OK", "CA:FALSE", "Certificate will expire"]
            ),
            ("kube-apiserver-client", "server", "-subj /CN=jo", ["invalid usage"]),
            ("kube-apiserver-client-kubelet", "client", node, ["crt: OK"]),
            (
                "kube-apiserver-client-kubelet", "client", "-subj /O=system:masters/CN=jo",
                ["organization"]
            ),
            (
                "kubelet-serving", "server", node + " -addext subjectAltName=DNS:n,IP:192.0.2.1",
                ["crt: OK", "DNS:n, IP Address:192.0.2.1"]
            ),
            ("kubelet-serving", "server", node, ["subjectAltName is required"]),
        ]
        for (index, row) in rows.enumerated() {
            let text = try outcome("r\(index)", row.0, row.1, row.2)
            for part in row.3 { #expect(text.contains(part), "\(row): \(text)") }
        }
    }

    @Test func `the audit policy chooses events and bodies, but never a Secret's`() throws {
        let scratch = try Scratch()
        try """
        apiVersion: audit.k8s.io/v1
        kind: Policy
        omitManagedFields: true
        rules:
        - {level: RequestResponse, verbs: [create], namespaces: [default]}
        """.write(toFile: scratch.path + "/policy", atomically: true, encoding: .utf8)
        let plane = try ControlPlane.with([
            "--audit-policy-file", scratch.path + "/policy", "--audit-log-path",
            scratch.path + "/audit",
        ])
        try plane("create", "secret", "generic", "s", "--from-literal=hidden=1")
        try plane("get", "secrets")
        try plane("create", "configmap", "m", "--from-literal=shown=1")
        try plane.stop()
        let events = scratch.text("audit").split(separator: "\n").filter {
            $0.contains("kubernetes-admin")
        }
        try #require(events.count == 4, "\(events)")
        #expect(events[0].contains("RequestReceived") && events[1].contains(#""level":"Metadata""#))
        #expect(events[3].ranges(of: #""data":{"shown":"1"}"#).count == 2, "\(events[3])")
        #expect(!events.joined().contains("hidden") && !events.joined().contains("managedFields"))
    }
}

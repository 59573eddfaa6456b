internal import Objects
internal import Planning
internal import ResourceModel

/// Requests through an Ingress that fail, whatever the pods' probes say.
extension Analyzer {
    func readFailingBackends() -> [ObjectID: Finding] {
        var found: [ObjectID: Finding] = [:]
        for lease in snapshot.backendReports {
            let id = ObjectID(
                "Service", lease.namespace, lease.labels[BackendFailure.label].stringValue ?? "")
            guard let failure = BackendFailure(lease, at: snapshot.now), isRouted(id),
                failure.since <= found[id]?.since ?? failure.since
            else { continue }
            let outcome: String =
                failure.status == 0
                ? "have got no response"
                : failure.status < 500 ? "have failed" : "have been answered with \(failure.status)"
            var finding = Finding(
                id, .requestsFail,
                "requests through the Ingress \(outcome) since \(failure.since.text)")
            finding.since = failure.since
            finding.lastSuccess = failure.lastSuccess
            finding.explainedBy = [id]
            found[id] = finding
        }
        return found
    }

    /// A report outlasts the rule that led to its Service.
    private func isRouted(_ service: ObjectID) -> Bool {
        objects("Ingress", in: service.namespace).contains {
            NetworkingV1.Ingress($0.json).backendServices.contains(service.name)
        }
    }

    /// An Ingress that had traffic is missed while its backend runs, and no other Ingress has taken its place.
    func checkDeletedIngresses() {
        for lease in snapshot.backendReports {
            let service = ObjectID(
                "Service", lease.namespace, lease.labels[BackendFailure.label].stringValue ?? "")
            guard let (name, hosts) = BackendFailure.deletedIngress(in: lease),
                isMissing(service.sibling("Ingress", name)),
                !isRouted(service), !Self.readyPods(backends(ofService: service)).isEmpty
            else { continue }
            let rules: [NetworkingV1.IngressRule] = snapshot.all(NetworkingV1.Ingress.self).flatMap
            { $0.spec.rules }
            guard !rules.contains(where: { hosts.contains($0.host) }) else { continue }
            var finding = Finding(
                service.sibling("Ingress", name), .deletedInUse,
                "was deleted while it had traffic, and \(service.shortName) still runs")
            finding.evidence = [
                "if that was intended, run: keelson delete leases -l \((BackendFailure.label + "=" + service.name).shellQuoted)\(service.namespaceFlag)"
            ]
            finding.nextCommand = "keelson history " + finding.object.arguments
            finding.mayBeTransient = true
            report(finding)
        }
    }

    /// Hosts that refuse their visitors. The change of an Ingress is suspected first, and then that of the backend.
    func checkRefusingHosts() {
        var reported: Set<String> = []
        for lease in snapshot.backendReports {
            let service = ObjectID(
                "Service", lease.namespace, lease.labels[BackendFailure.label].stringValue ?? "")
            let isEntry: Bool =
                ObjectKey(service.namespace, service.name) == IngressContract.service
            let ingress: Resource? = objects("Ingress", in: service.namespace).first {
                NetworkingV1.Ingress($0.json).backendServices.contains(service.name)
            }
            // `checkDeletedIngresses` has the Services that have lost their Ingress.
            for refusal in HostRefusal.all(in: lease, at: snapshot.now)
            where (isEntry || ingress != nil) && reported.insert(refusal.host).inserted {
                let outcome: String =
                    "\(refusal.host) has refused its visitors with \(refusal.failure.status) since \(refusal.failure.since.text)"
                var finding: Finding
                if let ingress, !isEntry {
                    finding = Finding(ObjectID(ingress), .requestsFail, outcome)
                    finding.suspects =
                        [
                            Suspect(finding.object, ["rules", "annotations", "defaultBackend"]),
                            Suspect(service),
                        ]
                        + backends(ofService: service).prefix(1).map { Suspect($0.workload.id) }
                    finding.explainedBy = [finding.object]
                } else {
                    finding = Finding(
                        ObjectID("Host", "", refusal.host), .requestsFail,
                        outcome + ", and the Service that served it in \(refusal.namespace) is gone"
                    )
                    finding.suspects = []
                    finding.nextCommand = "keelson history -n " + refusal.namespace.shellQuoted
                }
                finding.since = refusal.failure.since
                finding.lastSuccess = refusal.failure.lastSuccess
                report(finding)
            }
        }
    }

    private func backends(ofService id: ObjectID) -> [LabelIndex.Entry] {
        object(id).map { backends(of: CoreV1.Service($0.json)) } ?? []
    }

    /// Failing requests to a workload's ready pods. Like a crash, they start the search among what it calls.
    func trafficFindings(of workload: Workload) -> [Finding] {
        failingBackends.filter { $0.key.namespace == workload.id.namespace }.sorted {
            $0.key < $1.key
        }.compactMap { id, symptom in
            guard
                var pod = Self.readyPods(backends(ofService: id)).last(where: {
                    $0.workload === workload
                })?.pod
            else { return nil }
            pod.spec = spec(of: pod, workload)
            let name: String = pod.spec.containers.first?.name ?? ""
            var finding: Finding = withLogs(
                Finding(workload.id, .requestsFail, symptom.message),
                ContainerStatus.with { $0.name = name }, of: pod)
            finding.since = symptom.since
            finding.lastSuccess = symptom.lastSuccess
            finding.explainedBy = [id]
            finding.suspects.append(Suspect(id))
            finding.pods = [ObjectID(pod)]
            return finding
        }
    }

    /// Failing requests to a Service without a ready pod.
    func checkFailingBackends() {
        for (id, var symptom) in failingBackends.sorted(by: { $0.key < $1.key }) {
            let entries: [LabelIndex.Entry] = backends(ofService: id)
            guard Self.readyPods(entries).isEmpty else { continue }
            if let workload = entries.first?.workload,
                entries.allSatisfy({
                    $0.workload.id.kind != "DaemonSet" && $0.workload.replicas?.desired == 0
                })
            {
                reportScaledToZero(workload, but: "an Ingress sends requests to it")
            }
            symptom.mayBeTransient = true
            report(symptom)
        }
    }

    func reportScaledToZero(_ workload: Workload, but use: String) {
        var finding = Finding(workload.id, .scaledToZero, "is scaled to zero, but " + use)
        finding.suspects = [Suspect(workload.id, ["replicas"])]
        finding.nextCommand = "keelson scale \(workload.id.arguments) --replicas 1"
        report(finding)
    }
}

internal import Objects
internal import Planning
internal import ResourceModel

/// Requests through an Ingress that fail, whatever the pods' probes say.
extension Analyzer {
    /// An object counts as new for so long.
    static let startSeconds: Int = 300

    func readFailingBackends() -> [ObjectID: Finding] {
        var found: [ObjectID: Finding] = [:]
        for lease in snapshot.backendReports {
            let id = ObjectID(
                "Service", lease.namespace, lease.labels[BackendFailure.label].stringValue ?? "")
            let hosts: [HostOutage] = TrafficReport(lease, at: snapshot.now).outages
            guard let failure = BackendFailure(lease, at: snapshot.now), isRouted(id),
                hosts.isEmpty || !hosts.allSatisfy(snapshot.isDismissed),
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
            // A new site that has not worked yet may still be starting.
            finding.isNote =
                failure.lastSuccess == nil
                && object(id).map { age($0.creation) < Self.startSeconds } == true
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

    /// The Ingresses that name an outage's host, and then those that lead to its Service.
    func ingresses(of outage: Outage) -> [ObjectID] {
        let all: [Resource] = objects("Ingress", in: outage.service.namespace)
        let leading: [Resource] = all.filter {
            NetworkingV1.Ingress($0.json).backendServices.contains(outage.service.name)
        }
        let naming: [Resource] = all.filter(outage.isNamed)
        return
            (naming.isEmpty
            ? leading : naming.filter(leading.contains) + naming.filter { !leading.contains($0) })
            .map { ObjectID($0) }
    }

    /// Outages in which the backend does not fail. The change of an Ingress is suspected first, and then that of the backend.
    func check(_ outages: [Outage]) {
        for outage in outages
        where failingBackends[outage.service] == nil && !outage.id.namespace.isEmpty {
            let service: ObjectID = outage.service
            var finding: Finding
            if let ingress = ingresses(of: outage).first {
                finding = Finding(
                    ingress, .requestsFail,
                    "requests to \(outage.id.name) that it has served before \(outage.status == 0 ? "get no response" : "get \(outage.status)") since \(outage.since.text)"
                )
                finding.suspects =
                    [Suspect(ingress, ["spec", "annotations"]), Suspect(service)]
                    + backends(ofService: service).prefix(1).map { Suspect($0.workload.id) }
                finding.explainedBy = [ingress]
            } else if let name = outage.formerIngress, isMissing(service.sibling("Ingress", name)),
                !Self.readyPods(backends(ofService: service)).isEmpty
            {
                finding = Finding(
                    service.sibling("Ingress", name), .deletedInUse,
                    "was deleted while it had traffic, and \(service.shortName) still runs")
                finding.evidence = ["if that was intended, run: " + outage.dismissal]
                finding.nextCommand = "keelson history " + finding.object.arguments
            } else {
                continue
            }
            (finding.since, finding.lastSuccess) = (outage.since, outage.lastSuccess)
            report(finding)
        }
    }

    /// Gives each outage to the findings on its way. One without any becomes a finding itself.
    func attributing(_ outages: [Outage], to given: [Finding]) -> [Finding] {
        var findings: [Finding] = given
        for outage in outages {
            let former: [ObjectID] =
                outage.formerIngress.map { [outage.service.sibling("Ingress", $0)] } ?? []
            let way = Set(ingresses(of: outage) + former + [outage.service])
            let causes: [Int] = findings.indices.filter {
                findings[$0].severity == .outage
                    && !way.isDisjoint(with: [findings[$0].object] + findings[$0].affects)
            }
            guard causes.isEmpty || outage.id.namespace.isEmpty else {
                for index in causes { findings[index].outages.append(outage) }
                continue
            }
            let gone: String =
                outage.id.namespace.isEmpty
                ? ", and its namespace is gone"
                : ingresses(of: outage).isEmpty ? ", and its Ingress is gone" : ""
            var finding = Finding(
                outage.id, Finding.Reason.requestsFail,
                line: "\(outage.symptom) since \(outage.since.text)\(gone)",
                isLatent: false)
            finding.evidence =
                gone.isEmpty ? [] : ["if that was intended, run: " + outage.dismissal]
            finding.nextCommand = "keelson history" + outage.service.namespaceFlag
            finding.suspects = outage.id.namespace.isEmpty ? [] : [Suspect(outage.service)]
            finding.path = [outage.service]
            (finding.since, finding.lastSuccess, finding.outages) = (
                outage.since, outage.lastSuccess, [outage]
            )
            findings.insert(finding, at: 0)
        }
        return findings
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
            finding.isNote = symptom.isNote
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

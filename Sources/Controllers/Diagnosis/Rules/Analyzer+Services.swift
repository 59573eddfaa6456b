internal import Objects
internal import Primitives
internal import ResourceModel

/// Services whose selector or target port leads nowhere.
extension Analyzer {
    func backends(of service: CoreV1.Service) -> [LabelIndex.Entry] {
        let selector: StringMap = service.spec.selector
        return selector.isEmpty || service.spec.type == "ExternalName"
            ? [] : labelIndex.entries(in: service.namespace, with: selector)
    }

    /// An ExternalName of the form `NAME.NAMESPACE.svc.cluster.local` needs that Service.
    private func checkAlias(_ service: CoreV1.Service) {
        let labels: [String] = service.spec.externalName.split(separator: ".").map(String.init)
        guard labels.dropFirst(2) == ["svc", "cluster", "local"] else { return }
        require(
            ObjectID("Service", labels[1], labels[0]), for: ObjectID(service),
            fields: ["externalName"])
    }

    func checkServices() {
        for service in snapshot.all(CoreV1.Service.self) where service.spec.type == "ExternalName" {
            checkAlias(service)
        }
        for service in snapshot.all(CoreV1.Service.self)
        where service.spec.type != "ExternalName" && !service.isTerminating {
            let id = ObjectID(service)
            let selector: StringMap = service.spec.selector
            let backends: [LabelIndex.Entry] = backends(of: service)
            for backend in backends { graph.link(id, needs: backend.workload.id) }
            portFindings(of: service, backends).forEach(report)
            if service.spec.type == "LoadBalancer", service.status.loadBalancer.ingress.isEmpty,
                age(service.creation) > Grace.initialization
            {
                report(
                    Finding(
                        id, .noAddress,
                        "no load balancer has given it an address".detailed(
                            disabledMessage(of: .loadBalancer) ?? lastEvent(of: service)?.message)))
            }
            if let owner = service.controller, backends.isEmpty {
                // An operator may keep a Service for pods that it does not need at present.
                graph.link(id, needs: id.sibling(owner.kind?.kind ?? "", owner.name))
            } else if !selector.isEmpty, backends.isEmpty {
                report(
                    selectsNothing(
                        id, selector,
                        mayBeUnused: !["LoadBalancer", "NodePort"].contains(service.spec.type)))
            } else if ingressPorts[id] != nil, let workload = backends.first?.workload,
                backends.allSatisfy({ $0.workload.id.kind == "DaemonSet" && $0.workload.isIdle })
            {
                // Without an Ingress this is no problem: many DaemonSets wait for a kind of node.
                var finding = Finding(
                    workload.id, .matchesNoNode,
                    "runs on no node: its node selector, affinity or tolerations exclude them all")
                finding.suspects = [
                    Suspect(workload.id, ["nodeSelector", "affinity", "tolerations"])
                ]
                finding.nextCommand = "keelson get nodes --show-labels"
                finding.mayBeTransient = true
                report(finding)
            } else if lacksEndpoints(id),
                selector.isEmpty
                    ? ingressPorts[id] != nil
                        && service.annotation(ReleasedNames.endpointAnnotation) == nil
                    : !Self.readyPods(backends).isEmpty
                        || backends.allSatisfy({
                            $0.workload.id.kind == "Pod" && $0.workload.isIdle
                        })
            {
                var finding = Finding(
                    id, .noEndpoints,
                    "no ready endpoints" + (selector.isEmpty ? ", and no selector" : ""))
                finding.explainedBy = [id]
                finding.mayBeTransient = true
                report(finding)
            }
        }
    }

    /// For a Service or a PodDisruptionBudget.
    /// - Parameter mayBeUnused: Whether it is only untidy if no workload resembles the selector.
    func selectsNothing(_ id: ObjectID, _ selector: StringMap, mayBeUnused: Bool = false) -> Finding
    {
        func text(_ labels: StringMap) -> String {
            labels.entries.map { "\($0.key)=\($0.value)" }.joined(separator: ",")
        }
        func similarity(_ entry: LabelIndex.Entry) -> Int {
            let shared: Int = selector.entries.count { key, value in
                entry.labels[key].stringValue.flatMap { Suggestion.nearest(to: value, among: [$0]) }
                    != nil
            }
            return shared + (entry.workload.id.name == id.name ? 2 : 0)
        }
        var finding = Finding(
            id, .selectsNoPods,
            "its selector \(selector.isEmpty ? "" : "`\(text(selector))` ")matches no pod")
        finding.nextCommand = "keelson get pods --show-labels" + id.namespaceFlag
        finding.mayBeTransient = true
        // Its workload may have been deleted.
        let names = Set([id.name] + selector.entries.prefix(2).map(\.value).filter { !$0.isEmpty })
        finding.suspects = [Suspect(id, ["selector"])]
        for name in names.sorted() {
            finding.suspects += ["Deployment", "StatefulSet"].map {
                Suspect(id.sibling($0, name), ["template.labels"])
            }
        }
        let candidates = labelIndex.entries(in: id.namespace).filter {
            $0.group == nil || $0.workload.id.kind == "Pod"
        }.prefix(500)
        if let (nearest, score) = candidates.map({ ($0, similarity($0)) }).max(by: { $0.1 < $1.1 }),
            score > 0
        {
            finding.message +=
                "; \(nearest.workload.id.shortName) has `\(text(StringMap(nearest.labels ?? .null)))`"
            if !names.contains(nearest.workload.id.name) {
                finding.suspects.append(Suspect(nearest.workload.id, ["labels"]))
            }
        } else {
            finding.isHarmlessAlone = mayBeUnused
        }
        return finding
    }

    static func readyPods(_ backends: [LabelIndex.Entry]) -> [(pod: Pod, workload: Workload)] {
        backends.compactMap { entry in entry.group.map { (pod: $0.pod, workload: entry.workload) } }
            .filter { $0.pod.isActive && $0.pod.isReady }
    }

    /// A healthy pod was read without its spec, which its owner's template has.
    func spec(of pod: Pod, _ workload: Workload) -> PodSpec {
        guard pod.spec.containers.isEmpty else { return pod.spec }
        if workload.id.kind == "Pod" { return Pod(object(workload.id)?.json ?? .null).spec }
        return Workload.template(
            of: workload.children.first { $0.name == pod.controller?.name } ?? workload.object
        ).spec
    }

    func portFindings(of service: CoreV1.Service, _ backends: [LabelIndex.Entry]) -> [Finding] {
        let ready = Self.readyPods(backends).sorted { $0.pod.creation < $1.pod.creation }.prefix(5)
        guard let (pod, workload) = ready.first else { return [] }
        var specs: [PodSpec] = ready.map { spec(of: $0.pod, $0.workload) }
        if service.spec.ports.contains(where: { port in !specs.contains { $0.declares(port) } }) {
            // A webhook may have added a container that the template lacks.
            guard let whole = pod.spec.containers.isEmpty ? object(ObjectID(pod))?.json : pod.json
            else { return [] }
            specs[0] = Pod(whole).spec
        }
        let id = ObjectID(service)
        let known: [String] = specs[0].knownPorts
        let hasWorkingPort: Bool = service.spec.ports.contains { port in
            specs.contains { $0.declares(port) }
        }
        return service.spec.ports.compactMap { port in
            let isRouted: Bool = ingressPorts[id]?.contains(port.port) == true
            // Charts often list ports of features that are switched off, and headless Services a dummy.
            guard isRouted || !hasWorkingPort && service.spec.clusterIP != "None" else {
                return nil
            }
            let number: Int? = specs[0].number(of: port)
            let isMismatch: Bool =
                !specs.contains { $0.declares(port) } && (number == nil || !known.isEmpty)
            var isAccepted: Bool?
            if let number, port.transport == "TCP", !specs[0].probedPorts.contains(number),
                isMismatch
                    || isRouted && age(pod.creation) > Grace.retry
                        && (snapshot.triesEveryBackend || failingBackends[id] != nil),
                case .connection(let result) = answer(
                    to: .connection(pod: ObjectID(pod), port: number))
            {
                isAccepted = result
            }
            guard isAccepted.map({ !$0 }) ?? isMismatch else { return nil }
            let target: String = port.targetPort.stringValue ?? String(number ?? port.port)
            let problem: String =
                isAccepted == nil
                ? "no container of \(workload.id.shortName) has its targetPort `\(target)` (\(port.transport))"
                : "pod \(pod.name) refuses connections on its targetPort `\(target)`"
            var finding = Finding(
                id, .wrongTargetPort,
                problem
                    + (known.isEmpty ? "" : "; the pods declare " + known.joined(separator: ", ")))
            finding.suspects = [
                Suspect(id, ["ports", "selector"]),
                Suspect(workload.id, isMismatch ? ["ports"] : ["template"]),
            ]
            finding.explainedBy = isMismatch ? [] : [workload.id]
            finding.mayBeTransient = !isMismatch
            finding.nextCommand = "keelson edit " + id.arguments
            return finding
        }
    }
}

extension PodSpec {
    /// The container port that a Service's port leads to; nil for a name that no container has.
    func number(of port: CoreV1.ServicePort) -> Int? {
        if let name = port.targetPort.stringValue {
            return self.port(named: name, transport: port.transport)
        }
        return port.targetPort.integerValue.map { Int($0) } ?? port.port
    }

    /// The ports that a ready pod is known to listen on.
    fileprivate var probedPorts: [Int] {
        longRunningContainers.compactMap { container in
            let port: JSON? =
                container.readinessProbe?.httpGet?.port ?? container.readinessProbe?.tcpSocket?.port
            return port.stringValue.flatMap { container.port(named: $0) }
                ?? port.integerValue.map { Int($0) }
        }
    }

    fileprivate var knownPorts: [String] {
        let declared: [String] = longRunningContainers.flatMap(\.ports).map {
            "\($0.containerPort)/\($0.transport)" + ($0.name.isEmpty ? "" : " (\($0.name))")
        }
        return declared.isEmpty ? probedPorts.map { "\($0)/TCP" } : declared
    }

    /// Declaring a port is optional, so a number in a probe, an argument or a variable counts too.
    fileprivate func declares(_ port: CoreV1.ServicePort) -> Bool {
        guard let number = number(of: port) else { return false }
        let declared: [ContainerPort] = longRunningContainers.flatMap(\.ports).filter {
            $0.containerPort == number
        }
        guard declared.isEmpty else { return declared.contains { $0.transport == port.transport } }
        return probedPorts.contains(number)
            || longRunningContainers.contains { container in
                let variables: [CoreV1.EnvVar] = container.env
                let words: [String] = container.command + container.args
                return (words + variables.map(\.value)).contains {
                    $0.split { !$0.isNumber }.contains("\(number)")
                }
            }
    }
}

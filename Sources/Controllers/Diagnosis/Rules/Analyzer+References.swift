internal import Objects
internal import Primitives
internal import ResourceModel

/// What a pod template names: configuration, claims, and the Services that the application calls.
extension Analyzer {
    /// - Returns: the Services that the workload's variables and arguments name, existing or not.
    func checkReferences(of workload: Workload) -> [ObjectID] {
        let id: ObjectID = workload.id
        let spec: PodSpec = workload.template.spec
        guard !spec.containers.isEmpty else { return [] }
        let stillRuns: Bool = workload.activePods.allSatisfy(\.isReady)
        func noteLatency(_ finding: inout Finding) {
            finding.isLatent = stillRuns
            finding.sparesUsers = workload.isServing()
            if stillRuns {
                finding.evidence.append("no pod fails yet, but the next one cannot start")
            }
        }
        for reference in spec.references(in: id.namespace) where !reference.isOptional {
            guard
                let found = require(
                    reference.object, for: id, fields: ["env", "volume"], adjust: noteLatency)
            else { continue }
            let map = CoreV1.ConfigMap(found.json)
            let keys: [String] = (map.data.entries + map.binaryData.entries).map(\.key)
            for key in reference.keys where !keys.contains(key) {
                let hint: String =
                    Suggestion.nearest(to: key, among: keys).map { "; it has `\($0)`" } ?? ""
                var finding = Finding(reference.object, .keyNotFound, "has no key `\(key)`\(hint)")
                finding.suspects = [
                    Suspect(reference.object, ["data", "binaryData"]),
                    Suspect(id, ["env", "volume"]),
                ]
                noteLatency(&finding)
                report(finding)
            }
        }
        let set: StatefulSetSpec = StatefulSet(workload.object.json).spec
        let generated: [String] = set.volumeClaimTemplates.map(\.name)
        for volume in spec.volumes where !generated.contains(volume.name) {
            guard let claim = volume.persistentVolumeClaim else { continue }
            require(
                id.sibling("PersistentVolumeClaim", claim.claimName), for: id, fields: ["volumes"])
        }
        for pod in workload.activePods {
            let claims: [ObjectID] =
                pod.claimIDs
                + generated.map { id.sibling("PersistentVolumeClaim", "\($0)-\(pod.name)") }
            for claim in claims { graph.link(id, needs: claim) }
        }
        checkHeadlessService(set.serviceName, of: workload)
        let aliases: [String] = spec.hostAliases.flatMap(\.hostnames)
        let named: [ObjectID] = settings(of: workload).compactMap {
            Self.service(in: $0.value, key: $0.key, from: id.namespace)
        }
        return Set(named).filter { !aliases.contains($0.name) }.sorted()
    }

    /// Many StatefulSets do without their Service. Its absence counts if its name is misspelt, or if a
    /// workload names a host below it, as in `db-0.db` or `$(POD_NAME).db`.
    private func checkHeadlessService(_ name: String, of workload: Workload) {
        let id: ObjectID = workload.id
        let service: ObjectID = id.sibling("Service", name)
        guard !name.isEmpty, isMissing(service) else { return }
        let caller: Workload? = workloads.first { other in
            let pods: [String] = ["\(id.name)-0"] + (other === workload ? ["NAME)", "NAME}"] : [])
            return other.id.namespace == id.namespace && !other.isIdle
                && settings(of: other).contains { setting in
                    pods.contains { setting.value.contains("\($0).\(name)") }
                }
        }
        guard caller != nil || name != id.name && nearMiss(of: service) != nil else { return }
        if let caller { graph.link(caller.id, needs: service) }
        require(service, for: id, fields: ["serviceName"]) { finding in
            finding.isLatent = caller == nil
            guard let caller else { return }
            finding.evidence.append(
                "\(caller.id.shortName) uses the pods' DNS names, which only this Service provides")
        }
    }

    /// Variables and arguments, without those from Secrets.
    private func settings(of workload: Workload) -> [(key: String, value: String)] {
        func data(_ name: String) -> StringMap {
            CoreV1.ConfigMap(object(workload.id.sibling("ConfigMap", name))?.json ?? .null).data
        }
        var settings: [(key: String, value: String)] = []
        for container in workload.template.spec.initContainers + workload.template.spec.containers {
            var variables: [String: String] = [:]
            for map in container.envFrom.compactMap(\.configMapRef) {
                for (key, value) in data(map.name).entries { variables[key] = value }
            }
            for variable: CoreV1.EnvVar in container.env {
                variables[variable.name] =
                    variable.valueFrom?.configMapKeyRef.flatMap { data($0.name)[$0.key] }
                    ?? variable.value
            }
            let words: [String] = container.command + container.args
            settings += Array(variables) + words.map { (key: "", value: $0) }
        }
        return settings
    }

    /// Parts of the schemes whose URLs begin with a host. Others begin with a bucket, a claim or an upload.
    private static let protocols: [String] = [
        "amqp", "bolt", "cassandra", "clickhouse", "ftp", "grpc", "http", "jdbc", "kafka", "ldap",
        "mariadb", "memcache", "mongo", "mqtt",
        "nats", "neo4j", "plaintext", "postgres", "redis", "smtp", "sql", "tcp", "udp", "valkey",
        "ws",
    ]

    /// The Service in a URL, or in a variable such as `DB_HOST`.
    static func service(in value: String, key: String, from namespace: String) -> ObjectID? {
        var authority: Substring = value.prefix(1_000)
        if let colon = authority.firstIndex(of: ":"), authority[colon...].hasPrefix("://") {
            let scheme: String =
                authority[..<colon].split { "= ".contains($0) }.last?.lowercased() ?? ""
            guard protocols.contains(where: { scheme.contains($0) }) else { return nil }
            authority =
                authority[colon...].dropFirst(3).prefix { !"/ \"'".contains($0) }.split(
                    separator: "@"
                ).last ?? ""
        } else if !["_HOST", "PGHOST", "_HOSTNAME", "_ADDR", "_ADDRESS", "_SERVER", "_ENDPOINT"]
            .contains(where: key.uppercased().hasSuffix)
        {
            return nil
        }
        let labels: [String] = authority.prefix { $0 != ":" }.split(separator: ".").map(String.init)
        guard let first = labels.first, first.first?.isLetter == true,
            !["localhost", "true", "false"].contains(first),
            labels.joined().allSatisfy({
                $0.isASCII && ($0.isLowercase || $0.isNumber || $0 == "-")
            })
        else { return nil }
        if let index = labels.firstIndex(of: "svc"), index >= 2 {
            return ObjectID("Service", labels[index - 1], labels[index - 2])
        }
        return labels.count == 1 || labels.dropFirst() == [namespace]
            ? ObjectID("Service", namespace, first) : nil
    }

    /// Reports the failures of a workload's pods, as symptoms if a Service that it calls is broken.
    func checkCalls(from workload: Workload, to services: [ObjectID], failures: [Finding]) {
        func mayBeSymptom(_ finding: Finding) -> Bool {
            finding.logSource != nil && !finding.hasReason(.oomKilled)
        }
        let symptom: Finding? = failures.first(where: mayBeSymptom)
        var broken: [ObjectID] = []
        var notes: [String] = []
        var suspects: [Suspect] = []
        var awaitsBackend: Bool = false
        for id in services {
            guard let found = object(id) else {
                guard isMissing(id) else { continue }
                // The name may be that of an optional component, or of a host outside the cluster.
                let hasWorkload: Bool =
                    id.name != workload.id.name
                    && ["Deployment", "StatefulSet"].contains {
                        object(id.sibling($0, id.name)) != nil
                    }
                if hasWorkload || nearMiss(of: id) != nil {
                    let maps: [ObjectID] = graph.needs(of: workload.id).filter {
                        $0.kind == "ConfigMap"
                    }
                    require(id, for: workload.id, fields: ["env", "args", "command"]) {
                        $0.suspects += maps.map { Suspect($0, ["data"]) }
                    }
                    broken.append(id)
                }
                notes.append("it names the host `\(id.name)`, and no such Service exists")
                suspects.append(Suspect(id, []))
                continue
            }
            let service = CoreV1.Service(found.json)
            let backends: [LabelIndex.Entry] = backends(of: service)
            guard !backends.contains(where: { $0.workload === workload }) else { continue }
            graph.link(workload.id, needs: id)
            suspects.append(Suspect(id))
            broken += checkPolicies(from: workload, to: service, isFailing: symptom != nil)
            guard symptom != nil else { continue }
            if lacksEndpoints(id) || !portFindings(of: service, backends).isEmpty {
                broken.append(id)
            }
            guard lacksEndpoints(id), let backend = backends.first?.workload else { continue }
            awaitsBackend =
                awaitsBackend
                || backend.activePods.contains { age($0.creation) < Grace.readiness }
                    && podFindings(of: backend).isEmpty
            guard backends.allSatisfy({ $0.workload.replicas?.desired == 0 }) else { continue }
            reportScaledToZero(backend, but: "\(workload.id.shortName) calls it and fails")
        }
        for var failure in failures {
            if mayBeSymptom(failure) {
                if awaitsBackend { continue }
                failure.explainedBy += broken
                failure.evidence += notes
                failure.suspects += suspects
            }
            report(failure)
        }
    }
}

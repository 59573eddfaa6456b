internal import APIClient
internal import Diagnosis
internal import DiagnosisClient
internal import Objects
internal import ResourceModel
internal import SyncPlanning

/// Reads, as the controller, the evidence on which a set's planner judges a commit.
struct ClusterSurvey: Sendable {
    let checker: ObjectChecker
    let rules: DiagnosisRules

    func pods(_ query: PodQuery) async throws -> PodSurvey {
        var survey = PodSurvey(query)
        var chains = OwnerChains(checker.controller)
        for namespace in query.namespaces {
            let pods: [Pod?] = try await checker.controller.list(
                target: (namespace.isEmpty ? "/api/v1" : "/api/v1/namespaces/" + namespace)
                    + "/pods?limit=500"
            ) { query.wants(Pod($0)) ? Pod($0) : nil }.objects
            for case let pod? in pods {
                survey.pods.append((pod, try await chains.owners(of: pod.json).map(\.id)))
            }
        }
        for name in query.nodesToAsk(survey) {
            if let node = try await checker.controller.find(
                "/api/v1/nodes/" + ObjectClient.escaped(name))
            {
                survey.note(node: node)
            }
        }
        if query.needsClaims(survey) {
            survey.claims = try await NearbyClaim.all(
                in: query.risk.claimNamespaces, checker.controller)
        }
        return survey
    }

    func findings(of commit: RenderedCommit, _ scope: DiagnosisScope) async throws -> [Finding] {
        let diagnosis = try await ClusterDiagnosis(
            once: checker.controllerTransport,
            namespace: Inventory(of: commit.objects.keys + commit.hooks.map(\.id)).onlyNamespace,
            home: checker.set.spec.defaultNamespace, about: nil, rules: rules)
        if let (resource, reason) = diagnosis.reader.failures.first {
            throw APIFailure.serviceUnavailable("cannot read \(resource): \(reason)")
        }
        let report: DiagnosisReport = diagnosis.report
        return switch scope {
        case .all: report.findings + report.notes
        case .about(let ids): report.findings(about: ids)
        case .onPaths(let ids): report.findings(onPathsOf: ids)
        }
    }
}

extension NearbyClaim {
    static func all(in namespaces: [String], _ client: ObjectClient) async throws -> [NearbyClaim] {
        var chains = OwnerChains(client)
        var found: [NearbyClaim] = []
        for namespace in namespaces {
            for json in try await client.list(
                target: MemberKind.claim.path(in: namespace) + "?limit=500"
            ).objects {
                found.append(
                    NearbyClaim(
                        PersistentVolumeClaim(json),
                        owners: try await chains.owners(of: json).map(\.id)))
            }
        }
        return found
    }
}

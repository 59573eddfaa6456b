internal import Objects
internal import ResourceModel

/// The diagnosis: a pure function from what was read of a cluster to the causes of its trouble.
///
/// The rules record what each object needs, and what is wrong with it. A symptom is then merged into
/// the finding of a broken need, and what a cause affects is found by walking the needs backwards.
package struct DiagnosisReport: Sendable {
    /// Outages come first, and among them the one that affects most.
    package var findings: [Finding]
    /// What is only untidy.
    package var notes: [Finding] = []
    package let graph: DependencyGraph
    /// The caller adds the answers to the snapshot and diagnoses again, until none is left.
    package let queries: Set<ClusterSnapshot.Query>

    package init(_ snapshot: ClusterSnapshot) {
        let analyzer = Analyzer(snapshot)
        analyzer.checkNodes()
        analyzer.checkWorkloads()
        analyzer.checkClaims()
        analyzer.checkIngresses()
        analyzer.checkServices()
        analyzer.checkFailingBackends()
        let outages: [Outage] = snapshot.outages
        analyzer.check(outages)
        analyzer.checkAutoscalers()
        analyzer.checkBudgets()
        analyzer.checkAPIExtensions()
        analyzer.checkNamespaces()
        analyzer.checkDisabledParts()
        graph = analyzer.graph
        queries = analyzer.queries
        findings = analyzer.attributing(
            outages, to: Self.causes(among: snapshot.reported + analyzer.findings, analyzer.graph))
        let namespace: String = snapshot.namespace
        defer {
            notes = findings.filter(\.isNote)
            findings.removeAll(where: \.isNote)
        }
        guard !namespace.isEmpty else { return }
        findings.removeAll { finding in
            !finding.namespaces.contains(namespace)
                && !([finding.object] + finding.affects).contains {
                    $0.namespace == namespace || $0 == ObjectID("Namespace", "", namespace)
                }
        }
    }

    /// The findings about pods that only a grace period holds back: they appear unless something changes.
    package func impending(in snapshot: ClusterSnapshot) -> [Finding] {
        var later: ClusterSnapshot = snapshot
        later.now = WallTime(seconds: snapshot.now.seconds + 2 * Int64(Analyzer.Grace.download))
        return HealthBaseline(findings).worse(among: DiagnosisReport(later).findings)
            .filter { !$0.pods.isEmpty }
    }

    /// The findings of some objects, and of all that they need. A caller that names an object needs it,
    /// so the notes count too.
    package func findings(about objects: [ObjectID]) -> [Finding] {
        let relevant = Set(graph.closure(of: objects))
        return (findings + notes).filter {
            relevant.contains($0.object) || $0.pods.contains(where: relevant.contains)
        }
    }

    /// The findings of some objects, of all that they need, and of all that needs them.
    package func findings(onPathsOf objects: [ObjectID]) -> [Finding] {
        let (given, needed): (Set<ObjectID>, Set<ObjectID>) = (
            Set(objects), Set(graph.closure(of: objects))
        )
        return findings(about: objects)
            + findings.filter { finding in
                !needed.contains(finding.object) && !finding.pods.contains(where: needed.contains)
                    && !given.isDisjoint(
                        with: graph.closure(of: [finding.object]) + finding.suspects.map(\.object))
            }
    }

    private static func causes(among all: [Finding], _ graph: DependencyGraph) -> [Finding] {
        var findings: [Finding] = all
        var remaining: [ObjectID: [Int]] = Dictionary(grouping: all.indices) { all[$0].object }
        // Of two findings that explain each other, the one that is looked at last stays.
        let vagueFirst: [Int] = all.indices.sorted { all[$0].pods.isEmpty && !all[$1].pods.isEmpty }
        for index in vagueFirst where !all[index].explainedBy.isEmpty {
            let symptom: Finding = findings[index]
            let candidates: [Int] = graph.closure(of: symptom.explainedBy).flatMap {
                remaining[$0] ?? []
            }
            guard let cause = candidates.first(where: { $0 != index && !all[$0].isLatent }) else {
                continue
            }
            remaining[symptom.object]?.removeAll { $0 == index }
            let line: String = "\(symptom.object.shortName): \(symptom.message)"
            findings[cause].evidence.append(line)
            if symptom.object.namespace != findings[cause].object.namespace {
                findings[cause].outsideEvidence.insert(line)
            }
            findings[cause].isNote = findings[cause].isNote && symptom.isNote
            findings[cause].sparesUsers = findings[cause].sparesUsers && symptom.severity != .outage
            findings[cause].secrets += symptom.secrets
            findings[cause].pods += symptom.pods
        }
        let causes: [Finding] = remaining.values.joined().sorted().map { index in
            var finding: Finding = findings[index]
            let impact = graph.impact(of: finding.object)
            finding.affects = impact.affected
            finding.path = impact.path
            if finding.isHarmlessAlone, impact.affected.isEmpty { finding.isNote = true }
            return finding
        }
        return causes.sorted {
            ($0.isLatent ? 1 : 0, $1.affects.count, $0.object) < (
                $1.isLatent ? 1 : 0, $0.affects.count, $1.object
            )
        }
    }
}

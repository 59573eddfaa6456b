import Objects
import ResourceModel
import SyncPlanning
import Testing

struct FluxTests {
    private func output(_ texts: [String]) throws -> SourceOutput {
        var output = SourceOutput()
        output.documents = try texts.map { SourceDocument(try yaml($0), origin: "a.yaml:1") }
        return output
    }

    private func translated(_ texts: String...) throws -> [ManifestSet] {
        var output = try output(texts)
        let set = ManifestSet(
            try yaml("{metadata: {name: top}, spec: {git: {url: 'https://host/a'}, path: cluster}}")
        )
        let flux = FluxTranslation(extractingFrom: &output, of: set)
        _ = try flux?.translate(into: &output)
        return output.documents.map { ManifestSet($0.json) }
    }

    private func kustomization(
        _ name: String, _ fields: String, source: String = "GitRepository, name: flux-system"
    ) -> String {
        "{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, metadata: {name: \(name), namespace: flux-system}, spec: {sourceRef: {kind: \(source)}, \(fields)}}"
    }

    private func generator(to place: String) -> String {
        """
        {apiVersion: source.extensions.fluxcd.io/v1beta1, kind: ArtifactGenerator, metadata: {name: all, namespace: flux-system}, spec: {
          sources: [{alias: git, kind: GitRepository, name: flux-system}],
          artifacts: [{name: apps, copy: [{from: "@git/apps/base/**", to: "@artifact/base/"}, {from: "@git/apps/live/**", to: "@artifact/\(place)/"}]}]}}
        """
    }

    @Test func `dependencies become waves, and a cycle is refused`() throws {
        let sets = try translated(
            kustomization("c", "path: c, dependsOn: [{name: a}, {name: b}]"),
            kustomization("b", "path: b, dependsOn: [{name: a}]"), kustomization("a", "path: ./a/"))
        #expect(sets.map(\.name) == ["top-c", "top-b", "top-a"])
        #expect(sets.map { $0.annotation("argocd.argoproj.io/sync-wave") } == ["2", "1", "0"])
        #expect(sets.map(\.spec.dependsOn) == [["top-a", "top-b"], ["top-a"], []])
        #expect(sets.map(\.spec.path) == ["c", "b", "a"])
        #expect(throws: SyncFailure.self) {
            try translated(kustomization("a", "path: a, dependsOn: [{name: a}]"))
        }
    }

    @Test(arguments: [
        "suspend: true", "kubeConfig: {secretRef: {name: far}}", "serviceAccountName: tenant",
        "dependsOn: [{name: other}]",
    ])
    func `what the root asks for and the set would not do is refused`(field: String) {
        #expect(throws: SyncFailure.self) {
            try translated(kustomization("flux-system", "path: ./cluster, prune: true, " + field))
        }
    }

    @Test func `the root may name Flux's own account, and no second root may differ`() throws {
        let root = kustomization("a", "path: cluster, serviceAccountName: kustomize-controller")
        #expect(try translated(root).isEmpty)
        #expect(throws: SyncFailure.self) {
            try translated(root, kustomization("b", "path: cluster, targetNamespace: b"))
        }
    }

    @Test(arguments: [("{namePrefix: a-}", true), ("{namePrefix: b-}", false)])
    func `an overlay that the set has already is not applied twice`(given: String, isSame: Bool)
        throws
    {
        var output = try output([kustomization("a", "path: cluster, namePrefix: a-")])
        let set = ManifestSet(try yaml("{spec: {path: cluster, overlay: \(given)}}"))
        let found = FluxTranslation(extractingFrom: &output, of: set)
        let flux = try #require(found)
        if isSame {
            #expect(try flux.root().map { $0.overlay == nil } == true)
        } else {
            #expect(throws: SyncFailure.self) { try flux.root() }
        }
    }

    @Test func `an artifact is read where it was copied from`() throws {
        let apps = kustomization("apps", "path: ./live", source: "ExternalArtifact, name: apps")
        #expect(try translated(apps, generator(to: "live")).map(\.spec.path) == ["apps/live"])
        #expect(throws: SyncFailure.self) { try translated(apps, generator(to: "other")) }
    }

    @Test(
        arguments: [
            ("{spec: {host: 'a.${DOMAIN}'}}", true), ("{data: {size: '${SIZE:=3}'}}", true),
            ("{command: ['echo ${HOME}']}", false), ("{data: {script: \"a\\n${B}\"}}", false),
            ("{data: {a: '${1} $B'}}", false),
        ])
    func `a variable that nothing replaces gets a warning, except in a script`(
        text: String, warns: Bool
    ) throws {
        #expect(Substitution.warnings(forUnreplacedIn: try output([text])).count == (warns ? 1 : 0))
    }

    @Test(
        arguments: [
            ("${N}", 3), ("a${N}", "a3"), ("${X:=4}", 4), ("${X:-${W}}", "word"),
            ("${W:1:2}", "or"),
            ("${W/o/a}", "ward"), ("$${N} $N", "${N} $N"), ("${Q}${N}${Q}", "3"), ("${X}", ""),
        ] as [(String, JSON)])
    func `variables are replaced`(text: String, expected: JSON) throws {
        var output = try output(["{spec: '\(text)', data: {port: '${N}'}}"])
        try Substitution(variables: ["N": "3", "W": "word", "Q": "\""]).apply(to: &output)
        #expect(output.documents[0].json == ["spec": expected, "data": ["port": "3"]])
        #expect(output.warnings.count == (text == "${X}" ? 1 : 0))
    }
}

import Objects
import ResourceModel
import Testing

@testable import SyncPlanning

/// Each word is a name, and then annotations without their prefix, as in `a:hook=PreSync:sync-wave=1`.
private func commit(_ words: String, prefix: String, isUpgrade: Bool = false) throws
    -> RenderedCommit
{
    var output = SourceOutput()
    output.documents = words.split(separator: " ").map { word in
        let parts = word.split(separator: ":")
        var object = Resource([
            "apiVersion": "v1", "kind": parts[0] == "home" ? "Namespace" : "Pod",
        ])
        object.metadata.name = String(parts[0])
        for pair in parts.dropFirst().map({ $0.split(separator: "=", maxSplits: 1) }) {
            object.metadata.annotations[prefix + pair[0]] = String(pair[1])
        }
        return SourceDocument(object.json, origin: "file:1")
    }
    let served = ["Pod", "Namespace"].map {
        MemberKind(
            type: GroupVersionKind("v1", $0), resource: $0.lowercased() + "s",
            isNamespaced: $0 == "Pod")
    }
    let set = ManifestSet([
        "metadata": ["name": "shop"], "status": ["lastReady": isUpgrade ? 1 : 0],
    ])
    return try RenderedCommit(
        decoding: CommitBuilder.commit(output, of: set, served: served).encoded)
}

private func steps(_ commit: RenderedCommit) -> String {
    SyncSchedule(commit).steps.map { step in
        switch step {
        case .backUp: "backup"
        case .apply(let wave): wave == .min ? "first" : "\(wave)"
        case .awaitHealth: "health"
        case .run(let hooks, _): hooks.map(\.id.name).joined(separator: "+")
        case .delete(let hooks): "-" + hooks.map(\.id.name).joined(separator: "+")
        }
    }.joined(separator: " ")
}

struct ScheduleTests {
    @Test(arguments: [
        ("home a", "0"), ("home", "first"),
        ("a b:sync-wave=-1 c:sync-wave=2", "-1 health 0 health 2"),
        ("home a x:hook=PreSync y:hook=PreSync z:hook=PreSync:sync-wave=-1", "first z x+y 0"),
        ("a x:hook=Sync:sync-wave=1 y:hook=PostSync", "0 health 1 x health y"),
        ("a x:hook=PreSync:hook-delete-policy=HookSucceeded", "x 0 -x"),
        ("a x:hook=PostDelete y:hook=Skip z:hook=SyncFail", "0"),
    ])
    func `hooks and waves are ordered as in Argo CD`(words: String, expected: String) throws {
        #expect(try steps(commit(words, prefix: "argocd.argoproj.io/")) == expected)
    }

    @Test(arguments: [
        (
            "a y:hook=pre-install x:hook=pre-install z:hook=pre-install:hook-weight=-1", false,
            "z x y 0"
        ),
        ("a x:hook=pre-install y:hook=pre-upgrade z:hook=test", true, "y 0"),
        (
            "a x:hook=pre-install,post-install:hook-delete-policy=hook-succeeded", false,
            "x -x 0 x -x"
        ),
    ])
    func `hooks are ordered as in Helm`(words: String, isUpgrade: Bool, expected: String) throws {
        let saved = try commit(words, prefix: "helm.sh/", isUpgrade: isUpgrade)
        #expect(steps(saved) == expected && saved.declares(MemberID("Pod", "default", "x")))
    }

    @Test(
        arguments: [
            ("a:sync-options=Prune=false,ServerSideApply=true", nil),
            ("a:sync-options=Prune=false,Validate=false", "Validate=false"),
            ("a:compare-options=IgnoreExtraneous", "compare-options"),
            ("a:sync-wave=soon", "sync-wave: soon"),
            ("a b:hook=PreSync,SyncFail", "hook: SyncFail"),
        ] as [(String, String?)])
    func `an annotation is honoured or named`(words: String, named: String?) throws {
        let warnings = try commit(words, prefix: "argocd.argoproj.io/").warnings
        #expect(warnings.map { $0.contains(named ?? "") } == (named == nil ? [] : [true]))
    }
}

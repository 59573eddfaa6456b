internal import Objects
package import ResourceModel

/// What the annotations of Helm, Argo CD, Flux and Keelson say about applying an object.
package struct Directives: Sendable {
    package static let replaceAnnotation: String = "keelson.dev/replace"
    static let helmHook: String = "helm.sh/hook"
    static let argoHook: String = argo + "hook"
    private static let argo: String = "argocd.argoproj.io/"
    private static let flux: String = "kustomize.toolkit.fluxcd.io/"
    private static let families: [String] = [
        argo, "argocd-image-updater.argoproj.io/", "notifications.argoproj.io/", flux,
        "helm.toolkit.fluxcd.io/", "config.kubernetes.io/depends-on", "fluxcd.io/",
        "flux.weave.works/",
    ]
    /// The values, in lower case, that a set honours or that ask for what it does anyway. None stands for all.
    private static let honoured: [String: [String]] = [
        argoHook: ["presync", "sync", "postsync", "skip"],
        argo + "hook-delete-policy": ["beforehookcreation", "hooksucceeded", "hookfailed"],
        argo + "sync-wave": [], argo + "tracking-id": [], argo + "manifest-generate-paths": [],
        argo + "sync-options": [
            "prune=false", "prune=confirm", "delete=false", "delete=confirm", "prunelast=true",
            "serversideapply=true", "replace=true", "force=true",
        ],
        flux + "prune": [], flux + "reconcile": [], flux + "force": [],
        flux + "substitute": ["disabled"],
        flux + "ssa": ["override", "merge", "ifnotpresent", "ignore"],
    ]

    private let object: Resource

    package init(_ json: JSON) { object = Resource(["metadata": json["metadata"] ?? [:]]) }

    /// Why the object is neither applied nor pruned, as the end of a warning.
    var reasonToSkip: String? {
        if has(Self.argoHook, "skip") { return "is not applied, as its Argo CD annotation asks" }
        return isDisabledForFlux ? "is not applied, as its Flux annotation asks" : nil
    }

    /// Flux reads this from the live object too.
    package var isDisabledForFlux: Bool {
        has(Self.flux + "ssa", "ignore") || has(Self.flux + "reconcile", "disabled")
    }

    package var isCreateOnly: Bool { has(Self.flux + "ssa", "ifnotpresent") }
    /// Whether the fields that others have added stay.
    package var keepsAdditions: Bool { has(Self.flux + "ssa", "merge") }
    package var allowsReplacement: Bool {
        has(Self.replaceAnnotation, "true") || has(Self.flux + "force", "enabled")
            || has(Self.argo + "sync-options", "force=true")
    }
    var wave: Int? { number(Self.argo + "sync-wave") }

    /// The annotations of Argo CD and Flux that have no effect.
    var unhonoured: [String] {
        object.metadata.annotations.entries.flatMap { key, value -> [String] in
            guard Self.families.contains(where: key.hasPrefix) else { return [] }
            guard let known = Self.honoured[key] else { return [key] }
            if key == Self.argo + "sync-wave", wave == nil { return ["\(key): \(value)"] }
            return Self.items(of: value).filter {
                !known.isEmpty && !known.contains($0.lowercased())
            }.map { "\(key): \($0)" }
        }
    }

    /// When a hook runs in this sync; nil for an ordinary object. A chart's own hooks are Helm's.
    func timings(isUpgrade: Bool, isOfChart: Bool) -> [Hook.Timing]? {
        let hasArgoHook: Bool = object.annotation(Self.argoHook) != nil
        if object.annotation(Self.helmHook) != nil, isOfChart || !hasArgoHook {
            let event: String = isUpgrade ? "-upgrade" : "-install"
            return timings(
                Self.helmHook, ["pre" + event: .before, "post" + event: .after],
                order: number("helm.sh/hook-weight"), isSerial: true)
        }
        guard hasArgoHook else { return nil }
        return timings(
            Self.argoHook, ["presync": .before, "sync": .beside, "postsync": .afterReady],
            order: wave, isSerial: false)
    }

    /// The events of a Helm hook that no sync is, apart from `helm test`.
    var otherHelmEvents: [String] {
        Self.items(of: object.annotation(Self.helmHook) ?? "").filter {
            !$0.hasPrefix("test") && !$0.hasSuffix("-upgrade")
                && !["pre-install", "post-install"].contains($0)
        }
    }

    private func timings(_ key: String, _ phases: [String: Hook.Phase], order: Int?, isSerial: Bool)
        -> [Hook.Timing]
    {
        let words: [(Hook.Deletion, helm: String, argo: String)] = [
            (.beforeCreation, "before-hook-creation", "beforehookcreation"),
            (.afterSuccess, "hook-succeeded", "hooksucceeded"),
            (.afterFailure, "hook-failed", "hookfailed"),
        ]
        let deletions: [Hook.Deletion] = words.filter {
            isSerial ? has(key + "-delete-policy", $0.helm) : has(key + "-delete-policy", $0.argo)
        }.map(\.0)
        return phases.filter { has(key, $0.key) }.values.sorted { $0.rawValue < $1.rawValue }.map {
            Hook.Timing(
                phase: $0, order: order ?? 0, isSerial: isSerial,
                deletions: deletions.isEmpty ? [.beforeCreation] : deletions)
        }
    }

    private func has(_ key: String, _ word: String) -> Bool {
        let label: String? = key.hasPrefix(Self.flux) ? object.metadata.labels[key] : nil
        return Self.items(of: object.annotation(key) ?? label ?? "").contains {
            $0.lowercased() == word
        }
    }

    private func number(_ key: String) -> Int? {
        Self.items(of: object.annotation(key) ?? "").first.flatMap { Int32($0) }.map(Int.init)
    }

    private static func items(of text: String) -> [String] {
        text.split { $0 == "," || $0.isWhitespace }.map(String.init)
    }
}

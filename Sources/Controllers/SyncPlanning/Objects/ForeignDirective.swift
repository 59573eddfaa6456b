internal import Objects
package import ResourceModel

/// What an annotation of Helm, Argo CD or Flux says about applying its object.
package enum ForeignDirective: Equatable, Sendable {
    /// The object is neither applied nor pruned. The text is a warning.
    case skip(String)
    /// The object is created, and never changed.
    case createOnly

    package init?(_ json: JSON) {
        let object = Resource(json)
        func flux(_ key: String) -> String? {
            object.annotation("kustomize.toolkit.fluxcd.io/" + key)?.lowercased()
        }
        let phases: [Substring] = (object.annotation("argocd.argoproj.io/hook") ?? "").split {
            $0 == "," || $0.isWhitespace
        }
        if let hook = object.annotation("helm.sh/hook") {
            self = .skip("Helm hook \(MemberID(json)) (\(hook)) is not run")
        } else if !phases.isEmpty,
            Set(phases).isDisjoint(with: ["PreSync", "Sync", "PostSync"]) || phases.contains("Skip")
        {
            self = .skip(
                "Argo CD hook \(MemberID(json)) (\(phases.joined(separator: ","))) is not run")
        } else if flux("ssa") == "ignore" || flux("reconcile") == "disabled" {
            self = .skip("\(MemberID(json)) is not applied, as its Flux annotation asks")
        } else if flux("ssa") == "ifnotpresent" {
            self = .createOnly
        } else {
            return nil
        }
    }
}

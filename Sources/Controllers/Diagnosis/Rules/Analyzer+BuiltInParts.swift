internal import Kinds
internal import Objects
internal import Planning
internal import ResourceModel

/// Objects that need a built-in part which is turned off.
extension Analyzer {
    private var disabledParts: Set<BuiltInPart> {
        PublishedSettings(
            namespace: object(ObjectID("Namespace", "", PublishedSettings.namespace))?.json
        ).disabled
    }

    /// Nil while the part is on, and for a user who may not read the namespace `kube-system`.
    func disabledMessage(of part: BuiltInPart) -> String? {
        disabledParts.contains(part) ? part.disabledMessage : nil
    }

    func checkDisabledParts() {
        let disabled: Set<BuiltInPart> = disabledParts
        if disabled.contains(.ingress) {
            let classes: [NetworkingV1.IngressClass] = snapshot.all(NetworkingV1.IngressClass.self)
            for ingress in snapshot.all(NetworkingV1.Ingress.self) {
                let name: String? = IngressContract.className(of: Resource(ingress.json))
                let controller: String? = classes.first { $0.name == name }?.spec.controller
                guard
                    controller.map({ $0 == IngressContract.controller })
                        ?? (name == IngressContract.builtInClass)
                else { continue }
                var finding = Finding(
                    ObjectID(ingress), .partDisabled,
                    "is not served: \(BuiltInPart.ingress.disabledMessage). Give it the ingressClassName of another controller"
                )
                finding.nextCommand = "keelson get ingressclasses"
                report(finding)
            }
        }
        guard !disabled.isDisjoint(with: [.networkPolicy, .podNetwork]) else { return }
        let isIntended: Bool = disabled.contains(.networkPolicy)
        let policies: [NetworkingV1.NetworkPolicy] = snapshot.all(NetworkingV1.NetworkPolicy.self)
        // With both turned off, the administrator has left the policies to a CNI plugin.
        for policy in policies where !disabled.isSuperset(of: [.networkPolicy, .podNetwork]) {
            var finding = Finding(
                ObjectID(policy), .partDisabled,
                "is not enforced by Keelson: "
                    + (isIntended
                        ? BuiltInPart.networkPolicy.disabledMessage
                        : BuiltInPart.podNetwork.disabledMessage
                            + ". If your CNI plugin enforces it, add network-policy there too"))
            (finding.isNote, finding.sparesUsers) = (isIntended, true)
            finding.nextCommand = "keelson edit clustersettings default"
            report(finding)
        }
    }
}

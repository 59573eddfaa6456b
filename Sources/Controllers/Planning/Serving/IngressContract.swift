package import ResourceModel

/// What the Ingress controller and the gateways agree on.
package enum IngressContract {
    package static let ingress: GroupVersionKind = GroupVersionKind(
        group: "networking.k8s.io", version: "v1", kind: "Ingress")
    package static let ingressClass: GroupVersionKind = GroupVersionKind(
        group: "networking.k8s.io", version: "v1", kind: "IngressClass")
    /// `spec.controller` of the IngressClasses that the gateway serves.
    package static let controller: String = "keelson.dev/gateway"
    package static let builtInClass: String = "keelson"
    package static let defaultAnnotation: String = "ingressclass.kubernetes.io/is-default-class"
    /// The Service at which it serves them: with TLS on the port named `https`, without on others.
    package static let service: ObjectKey = ObjectKey("kube-system", "ingress")
    /// NetworkPolicies select the Ingress as if it were a pod with these labels, beside `service`.
    package static let peerLabels: JSON = ["app.kubernetes.io/name": "keelson-ingress"]

    package static func className(of ingress: Resource) -> String? {
        NetworkingV1.Ingress(ingress.json).spec.ingressClassName
            ?? ingress.annotation("kubernetes.io/ingress.class")
    }

    /// The class of Ingresses that name none: of several, the newest.
    package static func defaultClass(among classes: ObjectCache) -> Resource? {
        classes.all(where: { $0.annotation(defaultAnnotation) == "true" })
            .max { ($0.creation, $1.name) < ($1.creation, $0.name) }
    }

    package static func isOurs(_ ingress: Resource, classes: ObjectCache) -> Bool {
        let chosen: Resource? =
            if let name = className(of: ingress) {
                classes[ObjectKey("", name)]
            } else {
                defaultClass(among: classes)
            }
        return chosen.map { NetworkingV1.IngressClass($0.json).spec.controller } == controller
    }

    package static func isEntry(_ object: Resource) -> Bool {
        object.key == service && object.annotation(ReleasedNames.endpointAnnotation) == "ingress"
    }
}

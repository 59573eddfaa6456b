internal import ModelPlanning
package import Planning
package import ResourceModel

/// Gives each ModelDeployment its gateways: a Deployment in its namespace, whose account may read that
/// namespace's pods and Services, and write one Lease.
package struct GatewayPlanner: Planner, GatewayPlacement {
    package static let name: String = "model-gateway-controller"
    package static let reads: [GroupVersionKind] = [
        .modelDeployment, .service, .deployment, .pod, .leaseResource, .serviceAccount,
        .rbac("Role"), .rbac("RoleBinding"), .disruptionBudget,
    ]
    private static let firstPort: Int = 20_000

    private let image: String
    package var pullSecret: String?
    private let replicas: Int

    package init(image: String, replicas: Int) { (self.image, self.replicas) = (image, replicas) }

    package func selector(of deployment: Resource) -> JSON {
        [
            GatewayContract.gatewayLabel: .string(deployment.name),
            PodRole.label: .string(PodRole.gateway.rawValue),
        ]
    }

    package func problem(of deployment: Resource, in observed: Observed) -> String? {
        let name: String = Self.sharedName(of: deployment)
        guard let own = observed[.deployment][ObjectKey(deployment.namespace, name)] else {
            return "Deployment \(name) has not been created; the events say if it was refused"
        }
        guard own.integer("status.availableReplicas") ?? 0 == 0 else { return nil }
        let refusal: String? = Conditions(own)["ReplicaFailure"]["message"].stringValue
        return "Deployment \(name) has no ready replica" + (refusal.map { ": " + $0 } ?? "")
    }

    private static func sharedName(of deployment: Resource) -> String {
        GatewayContract.sharedName(of: GatewayContract.serviceName(of: deployment.name))
    }

    package func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        if object.kind == .modelDeployment { return [object.reference] }
        if let name = object.labels[GatewayContract.gatewayLabel].stringValue {
            return [ObjectReference(.modelDeployment, object.namespace, name)]
        }
        guard object.kind == .service, object.controller != nil else { return [] }
        return observed[.modelDeployment].owners(of: object, kind: .modelDeployment)
    }

    package func plan(_ reference: ObjectReference, in observed: Observed, at now: WallTime) -> Plan
    {
        var plan: Plan = Plan()
        guard let owner = observed.object(reference), !owner.isTerminating,
            let service = observed[.service].owned(by: owner.uid).first
        else { return plan }
        let name: String = Self.sharedName(of: owner)
        let rules: JSON = [
            Access.rule("list watch", "pods services"),
            Access.rule("patch", "leases", in: "coordination.k8s.io", named: name),
        ]
        let listed: JSON = ["labels": [GatewayContract.deploymentLabel: .string(service.name)]]
        let budget: JSON = ["maxUnavailable": 1, "selector": ["matchLabels": selector(of: owner)]]
        plan.tellOfRefusal(for: owner, in: observed, by: Self.name)
        plan.ensure(
            [
                GroupVersionKind.serviceAccount.object(name),
                GroupVersionKind.rbac("Role").object(name, ["rules": rules]),
                GroupVersionKind.rbac("RoleBinding")
                    .object(name, Access.binding("Role", name, in: owner.namespace)),
                GroupVersionKind.leaseResource.object(name, ["metadata": listed]),
                GroupVersionKind.deployment.object(name, ["spec": spec(name, owner, service)]),
                GroupVersionKind.disruptionBudget.object(name, ["spec": budget]),
            ], labels: selector(of: owner), ownedBy: owner, in: observed)
        guard let lease = observed[.leaseResource][ObjectKey(owner.namespace, name)] else {
            return plan
        }
        let prefix: String = GatewayContract.reportAnnotation(ofPod: "")
        var gone: JSON = .emptyObject
        for report in lease.metadata["annotations"].objectValue?.members ?? []
        where report.name.hasPrefix(prefix)
            && observed[.pod].object(uid: String(report.name.dropFirst(prefix.count))) == nil
        {
            gone[report.name] = JSON.null
        }
        if gone != .emptyObject {
            plan.append(.patch(lease.reference, ["metadata": ["annotations": gone]]))
        }
        return plan
    }

    private func spec(_ name: String, _ owner: Resource, _ service: Resource) -> JSON {
        var container: JSON = PodRole.gateway.container(
            "gateway", image: image, ["service": .string(service.name)],
            resources: PodRole.resources(memoryLimit: "512Mi"))
        // The Service is the same as on Keelson, so a gateway has the port names of the replicas.
        var names: [JSON] = []
        for target in (service.json["spec"]["ports"].arrayValue ?? []).compactMap({
            $0["targetPort"]
        })
        where target.stringValue != nil && !names.contains(target) {
            names.append(target)
        }
        container["ports"] = .array(
            names.enumerated().map {
                ["name": $1, "containerPort": JSON(count: Self.firstPort + $0)]
            })
        container["readinessProbe"] = PodRole.probe("/readyz")
        container["livenessProbe"] = PodRole.probe("/livez")
        container["livenessProbe"]["periodSeconds"] = 20
        var pod: JSON = [
            "serviceAccountName": .string(name), "containers": [container],
            "terminationGracePeriodSeconds": 600,
        ]
        pod["imagePullSecrets"] = owner.json["spec"]["template"]["spec"]["imagePullSecrets"]
        return PodRole.deploymentSpec(
            selector(of: owner), replicas: replicas, pullSecret: pullSecret, pod: pod)
    }
}

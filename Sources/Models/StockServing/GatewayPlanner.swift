internal import Authorization
internal import ModelKinds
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

    package func selector(of deployment: Resource) -> StringMap {
        [
            GatewayContract.gatewayLabel: deployment.name,
            PodRole.label: PodRole.gateway.rawValue,
        ]
    }

    package func problem(of deployment: Resource, in observed: Observed) -> String? {
        let name: String = Self.sharedName(of: deployment)
        guard let own = observed[.deployment][ObjectKey(deployment.namespace, name)] else {
            return "Deployment \(name) has not been created; the events say if it was refused"
        }
        guard Deployment(own.json).status.availableReplicas == 0 else { return nil }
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
        let rules: [RbacV1.PolicyRule] = [
            RoleBuilder.rule("list watch", "pods services"),
            RoleBuilder.rule("patch", "leases", in: "coordination.k8s.io", named: name),
        ]
        plan.tellOfRefusal(for: owner, in: observed, by: Self.name)
        plan.ensure(
            [
                CoreV1.ServiceAccount.named(name),
                RbacV1.Role.named(name) { $0.rules = rules },
                RbacV1.RoleBinding.named(name) {
                    $0.roleRef = RoleBuilder.reference("Role", name)
                    $0.subjects = [RoleBuilder.account(name, in: owner.namespace)]
                },
                CoordinationV1.Lease.named(name) {
                    $0.metadata.labels = [GatewayContract.deploymentLabel: service.name]
                },
                Deployment.named(name) { $0.spec = spec(name, owner, service) },
                PolicyV1.PodDisruptionBudget.named(name) {
                    $0.spec = PodRole.budget(selector(of: owner))
                },
            ], labels: selector(of: owner), ownedBy: owner, in: observed)
        guard let lease = observed[.leaseResource][ObjectKey(owner.namespace, name)] else {
            return plan
        }
        let prefix: String = GatewayContract.reportAnnotation(ofPod: "")
        var gone: [String: String?] = [:]
        for (key, _) in lease.metadata.annotations.entries
        where key.hasPrefix(prefix)
            && observed[.pod].object(uid: String(key.dropFirst(prefix.count))) == nil
        {
            gone[key] = .some(nil)
        }
        if !gone.isEmpty { plan.append(.patch(lease.reference, Resource.annotationPatch(gone))) }
        return plan
    }

    private func spec(_ name: String, _ owner: Resource, _ service: Resource) -> DeploymentSpec {
        var container: Container = PodRole.gateway.container(
            "gateway", image: image, ServingV1.GatewayPodSettings(service: service.name),
            resources: PodRole.resources(memoryLimit: "512Mi"))
        // The Service is the same as on Keelson, so a gateway has the port names of the replicas.
        var names: [String] = []
        for target in CoreV1.Service(service.json).spec.ports.compactMap(\.targetPort.stringValue)
        where !names.contains(target) {
            names.append(target)
        }
        container.ports = names.enumerated().map { index, name in
            .with {
                $0.name = name
                $0.containerPort = Self.firstPort + index
            }
        }
        container.readinessProbe = PodRole.probe("/readyz")
        container.livenessProbe = PodRole.probe("/livez")
        container.livenessProbe?.periodSeconds = 20
        var pod = PodSpec.with {
            $0.serviceAccountName = name
            $0.containers = [container]
            $0.terminationGracePeriodSeconds = 600
        }
        pod[optional: \.imagePullSecrets] =
            ModelsV1alpha1.ModelDeployment(owner.json).spec.template.spec[
                optional: \.imagePullSecrets]
        return PodRole.deploymentSpec(
            selector(of: owner), replicas: replicas, pullSecret: pullSecret, pod: pod)
    }
}

import KeelsonOperator

enum Website: CustomResource {
    static let group: String = "example.org"
    static let version: String = "v1"
    static let constraints: [String: JSON] = ["spec.replicas": ["minimum": 0, "default": 1]]

    struct Spec: Codable {
        var image: String
        var replicas: Int64
    }

    struct Status: ConditionedStatus {
        var readyReplicas: Int64 = 0
        var conditions: [Condition] = []
    }
}

struct WebsiteController: PlanController {
    static let configMap: GroupVersionKind = ConfigMap.groupVersionKind

    let owns: [GroupVersionKind] = [.deployment, .service]
    let finalizer: String? = "example.org/directory"
    let watches: [Watch] = [
        Watch(configMap) { entry, _ in
            let parts: [Substring] = entry.name.split(separator: ".")
            guard entry.namespace == "kube-public", parts.count == 2 else { return [] }
            return [ObjectKey(String(parts[0]), String(parts[1]))]
        }
    ]

    func plan(_ site: inout Object<Website>, cache: Cache) throws -> [Step] {
        let running: Deployment? = try cache.get(Deployment.self, site.key)
        site.status.readyReplicas = Int64(running?.status.readyReplicas ?? 0)
        let isReady: Bool = site.status.readyReplicas >= site.spec.replicas
        site.setCondition("Ready", isReady, reason: isReady ? "Available" : "Progressing")

        let labels: StringMap = ["example.org/website": site.name]
        let container = Container.with {
            $0.name = "web"
            $0.image = site.spec.image
        }
        let deployment = Deployment.with {
            $0.spec.replicas = Int(site.spec.replicas)
            $0.spec.selector = .with { $0.matchLabels = labels }
            $0.spec.template.metadata.labels = labels
            $0.spec.template.spec.containers = [container]
        }
        let service = Service.with {
            $0.spec.selector = labels
            $0.spec.ports = [.with { $0.port = 80 }]
        }
        let entry = ConfigMap.with {
            $0.metadata.namespace = "kube-public"
            $0.metadata.name = entryName(site)
            $0.data["url"] = "http://\(site.name).\(site.namespace).svc"
        }
        return [.own(deployment.json), .own(service.json), .apply(entry.json)]
    }

    /// An owner reference cannot cross namespaces, so the directory entry needs the finalizer.
    func cleanup(_ site: inout Object<Website>, cache: Cache) -> [Step] {
        [
            .delete(ObjectReference(Self.configMap, "kube-public", entryName(site))),
            .event(.normal, reason: "Unlisted", message: "Removed from the directory"),
        ]
    }

    func entryName(_ site: Object<Website>) -> String { "\(site.namespace).\(site.name)" }
}

@main
enum Websites {
    static func main() async {
        await Operator.main(WebsiteController())
    }
}

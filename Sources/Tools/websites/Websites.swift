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
    static let configMap: GroupVersionKind = GroupVersionKind("v1", "ConfigMap")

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
        let running: Resource? = try cache.get(.deployment, site.key)
        site.status.readyReplicas = running?.json["status"]["readyReplicas"].integerValue ?? 0
        let isReady: Bool = site.status.readyReplicas >= site.spec.replicas
        site.setCondition("Ready", isReady, reason: isReady ? "Available" : "Progressing")

        let labels: JSON = ["example.org/website": .string(site.name)]
        let pod: JSON = ["containers": [["name": "web", "image": .string(site.spec.image)]]]
        let deployment: JSON = [
            "apiVersion": "apps/v1", "kind": "Deployment",
            "spec": [
                "replicas": .integer(site.spec.replicas), "selector": ["matchLabels": labels],
                "template": ["metadata": ["labels": labels], "spec": pod],
            ],
        ]
        let service: JSON = [
            "apiVersion": "v1", "kind": "Service",
            "spec": ["selector": labels, "ports": [["port": 80]]],
        ]
        let entry: JSON = [
            "apiVersion": "v1", "kind": "ConfigMap",
            "metadata": ["namespace": "kube-public", "name": .string(entryName(site))],
            "data": ["url": .string("http://\(site.name).\(site.namespace).svc")],
        ]
        return [.own(deployment), .own(service), .apply(entry)]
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

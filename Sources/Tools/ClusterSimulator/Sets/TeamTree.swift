internal import ResourceModel

/// The files of one commit. The set `shop` has a database, and an API that reaches it over the network. The set `site` has no claim.
struct TeamTree: Sendable {
    enum Team: String, CaseIterable, Sendable { case shop, site }

    enum Flaw: String, CaseIterable, Sendable {
        case crashes
        /// Within `minReady`.
        case crashesLate
        case neverStarts
        case invalid
    }

    struct Release: Sendable {
        var version: Int = 1
        /// The one to which it migrates the database.
        var schema: Int = 1
        var flaw: Flaw?
    }

    /// Whether a hook migrates. Otherwise the API does, when it starts.
    let migratesInHook: Bool
    let sharesNamespace: Bool
    var shop = Release()
    var site = Release()
    var declaresUploads: Bool = true
    /// Whose directory has the ConfigMap `shared`.
    var owner: Team = .shop

    subscript(team: Team) -> Release {
        get { team == .shop ? shop : site }
        set { if team == .shop { shop = newValue } else { site = newValue } }
    }

    func namespace(of team: Team) -> String { sharesNamespace ? "shop" : team.rawValue }

    func objects(of team: Team) -> [JSON] {
        var objects: [JSON] = team == .shop ? shopObjects : [deployment("web", site)]
        if team == owner {
            var shared: JSON = Self.object("v1", "ConfigMap", "shared")
            shared["metadata"]["namespace"] = "shop"
            objects.append(shared)
        }
        return objects
    }

    func set(of team: Team) -> JSON {
        let account: JSON = ["namespace": "kube-system", "name": "sync"]
        return Self.object(
            "keelson.dev/v1alpha1", "ManifestSet", team.rawValue,
            [
                "git": ["url": "https://git.example.org/team"], "path": .string(team.rawValue),
                "namespace": .string(namespace(of: team)), "serviceAccount": account,
                "interval": "10s", "timeout": "60s", "minReady": "10s",
            ])
    }

    private var shopObjects: [JSON] {
        let claims: [String] = declaresUploads ? ["data", "uploads"] : ["data"]
        let size: JSON = [
            "accessModes": ["ReadWriteOnce"], "resources": ["requests": ["storage": "1Mi"]],
        ]
        var database: JSON = deployment("db", Release())
        database["spec"]["strategy"] = ["type": "Recreate"]
        database["spec"]["template"]["spec"]["volumes"] = .array(
            claims.map {
                ["name": .string($0), "persistentVolumeClaim": ["claimName": .string($0)]]
            })
        var objects: [JSON] =
            [database, deployment("api", shop)]
            + claims.map { Self.object("v1", "PersistentVolumeClaim", $0, size) }
        if migratesInHook {
            var template: JSON = Self.template(
                "migrate", Release(version: shop.version, schema: shop.schema))
            template["spec"]["restartPolicy"] = "OnFailure"
            var job: JSON = Self.object("batch/v1", "Job", "migrate", ["template": template])
            job["metadata"]["annotations"] = ["argocd.argoproj.io/hook": "PreSync"]
            objects.append(job)
        }
        return objects
    }

    private func deployment(_ app: String, _ release: Release) -> JSON {
        Self.object(
            "apps/v1", "Deployment", app,
            [
                "replicas": release.flaw == .invalid ? -1 : 1, "revisionHistoryLimit": 1,
                "selector": ["matchLabels": ["app": .string(app)]],
                "template": Self.template(app, release),
            ])
    }

    /// Its command is the app, the version, the schema and the flaw.
    private static func template(_ app: String, _ release: Release) -> JSON {
        let command: [String] = [
            app, "\(release.version)", "\(release.schema)", release.flaw?.rawValue ?? "sound",
        ]
        var container: JSON = [
            "name": "c", "image": "host", "command": .array(command.map(JSON.string)),
        ]
        if release.flaw == .neverStarts {
            container["envFrom"] = [["configMapRef": ["name": "missing"]]]
        }
        let spec: JSON = ["automountServiceAccountToken": false, "containers": [container]]
        return ["metadata": ["labels": ["app": .string(app)]], "spec": spec]
    }

    static func object(_ version: JSON, _ kind: JSON, _ name: String, _ spec: JSON? = nil) -> JSON {
        var object: JSON = [
            "apiVersion": version, "kind": kind, "metadata": ["name": .string(name)],
        ]
        object["spec"] = spec
        return object
    }
}

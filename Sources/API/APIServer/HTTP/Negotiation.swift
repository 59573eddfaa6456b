/// What a client is willing to read, from its Accept header.
struct Negotiation {
    /// One media type of the header.
    private struct Clause {
        var type: String
        var parameters: [String: String]
    }

    private var clauses: [Clause]

    static let yaml = "application/yaml"

    /// Clauses that are looked at.
    static let clausesMax = 32

    init(_ header: String?) {
        let given: String = header.flatMap { $0.isEmpty ? nil : $0 } ?? "*/*"
        if Self.isJSON(given) {
            clauses = [Clause(type: given, parameters: [:])]
            return
        }
        clauses = given.split(separator: ",").prefix(Self.clausesMax).map { text in
            let parts = text.split(separator: ";").map { part in
                part.trimmingPrefix { $0 == " " }
            }
            var parameters: [String: String] = [:]
            for part in parts.dropFirst() {
                let pair = part.split(separator: "=", maxSplits: 1)
                if pair.count == 2 { parameters[String(pair[0])] = String(pair[1]) }
            }
            let type = parts.first.map { $0.lowercased().filter { $0 != " " } } ?? ""
            return Clause(type: type, parameters: parameters)
        }
    }

    /// The form for objects: the first clause that can be satisfied. Nil if there is none.
    func form(includeObject: ObjectView.TableInclusion) -> ObjectView.Form? {
        for clause in clauses where Self.isJSON(clause.type) || clause.type == Self.yaml {
            let version = clause.parameters["v"] ?? "v1"
            let isKnown =
                clause.parameters["g"] == "meta.k8s.io" && ["v1", "v1beta1"].contains(version)
            switch clause.parameters["as"] {
            case nil: return .object
            case "Table" where isKnown: return .table(version: version, includes: includeObject)
            case "PartialObjectMetadata" where isKnown,
                "PartialObjectMetadataList" where isKnown:
                return .metadata(version: version)
            default: continue
            }
        }
        return nil
    }

    /// Whether the client names YAML before JSON.
    var prefersYAML: Bool {
        clauses.first { Self.isJSON($0.type) || $0.type == Self.yaml }?.type == Self.yaml
    }

    /// Whether the client accepts only protobuf.
    var acceptsOnlyProtobuf: Bool {
        !clauses.isEmpty && clauses.allSatisfy { $0.type == "application/vnd.kubernetes.protobuf" }
    }

    /// The same clauses for JSON.
    var asJSON: Negotiation {
        var changed = self
        for index in clauses.indices { changed.clauses[index].type = "application/json" }
        return changed
    }

    /// Whether discovery should be answered in one document (apidiscovery.k8s.io/v2).
    var wantsAggregatedDiscovery: Bool {
        for clause in clauses where Self.isJSON(clause.type) {
            guard let form = clause.parameters["as"] else { return false }
            let isKnown =
                clause.parameters["g"] == "apidiscovery.k8s.io" && clause.parameters["v"] == "v2"
            if form == "APIGroupDiscoveryList", isKnown { return true }
        }
        return false
    }

    private static func isJSON(_ type: String) -> Bool {
        ["application/json", "application/*", "*/*"].contains(type)
    }
}

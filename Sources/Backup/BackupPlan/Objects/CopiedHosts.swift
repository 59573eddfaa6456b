internal import Primitives
internal import ResourceModel

/// Gives the routes of a copy other hosts: those that the user has named, or else names below
/// `.invalid`, which no DNS server resolves (RFC 2606).
struct CopiedHosts {
    /// Stands for a route without a host, which takes the requests for any.
    private static let anyHost: String = "*"
    private static let hostAnnotations: [String] = [
        "nginx.ingress.kubernetes.io/server-alias", "external-dns.alpha.kubernetes.io/hostname",
    ]

    private let namespace: String
    private let mapping: [String: String]
    private var seen: Set<String> = []
    private var notes: [String] = []

    init(namespace: String, mapping: [String: String]) throws(BackupError) {
        for (old, new) in mapping {
            let keepsAnyHost: Bool = old == Self.anyHost && new == old
            guard keepsAnyHost || NameRule.dns1123Subdomain.allows(String(new.trimmingPrefix("*.")))
            else {
                throw BackupError(
                    description: "invalid --map-host: \(GoText.quoted(new)) is not a host name")
            }
        }
        self.namespace = namespace
        self.mapping = mapping
    }

    mutating func renamed(_ original: JSON, _ name: ObjectName) -> JSON {
        var object: JSON = original
        for key in Self.hostAnnotations {
            guard let list = object["metadata"]["annotations"][key].stringValue else { continue }
            let hosts: [String] = list.split { $0 == "," || $0.isWhitespace }.map {
                host(for: String($0))
            }
            object["metadata"]["annotations"][key] = .string(hosts.joined(separator: ","))
        }
        guard var spec = object["spec"] else { return object }
        switch name.kind {
        case "ingresses.networking.k8s.io": rename(ingress: &spec)
        case "httproutes.gateway.networking.k8s.io", "grpcroutes.gateway.networking.k8s.io",
            "tlsroutes.gateway.networking.k8s.io":
            var hosts: [JSON] = spec["hostnames"].arrayValue ?? []
            if hosts.isEmpty { hosts = [""] }
            let renamed: [JSON] = hosts.compactMap { field(for: $0) }
            spec["hostnames"] = renamed.isEmpty ? nil : .array(renamed)
        case "gateways.gateway.networking.k8s.io":
            spec["addresses"] = nil
            spec["listeners"].changeEachItem {
                if $0["hostname"] != nil { $0["hostname"] = field(for: $0["hostname"]) }
            }
        case "ingressroutes.traefik.io", "ingressroutes.traefik.containo.us":
            spec["routes"].changeEachItem {
                $0["match"] = .string(traefikRule(for: $0["match"].stringValue ?? ""))
            }
        case "routes.route.openshift.io" where spec["host"] != nil:
            spec["host"] = field(for: spec["host"])
        default: return object
        }
        object["spec"] = spec
        return object
    }

    /// What was renamed since the last call.
    mutating func takeNotes() -> [String] {
        defer { notes = [] }
        return notes
    }

    func checkAllAreUsed() throws(BackupError) {
        guard let unused = mapping.keys.filter({ !seen.contains($0) }).min() else { return }
        let known: String =
            seen.isEmpty ? "it has none" : "it has " + seen.sorted().joined(separator: ", ")
        throw BackupError(
            description: "--map-host: the namespace has no host \(GoText.quoted(unused)); \(known)")
    }

    private mutating func rename(ingress spec: inout JSON) {
        // A default backend takes the requests for any host. In the copy it is the last path of each of its hosts.
        if let backend = spec["defaultBackend"], mapping[Self.anyHost] != Self.anyHost {
            spec["defaultBackend"] = nil
            if (spec["rules"].arrayValue ?? []).isEmpty { spec["rules"] = [.emptyObject] }
            spec["rules"].changeEachItem { rule in
                let paths: [JSON] = rule["http"]["paths"].arrayValue ?? []
                guard !paths.contains(where: { $0["path"] == "/" && $0["pathType"] != "Exact" })
                else { return }
                rule["http"] = [
                    "paths": .array(
                        paths + [["path": "/", "pathType": "Prefix", "backend": backend]])
                ]
            }
        } else if spec["defaultBackend"] != nil {
            seen.insert(Self.anyHost)
        }
        spec["rules"].changeEachItem { $0["host"] = field(for: $0["host"]) }
        spec["tls"].changeEachItem { entry in
            entry["hosts"].changeEachItem { $0 = field(for: $0) ?? $0 }
        }
    }

    /// A rule that could match without one of its hosts is narrowed to them.
    private mutating func traefikRule(for rule: String) -> String {
        var parts: [String] = rule.split(separator: "`", omittingEmptySubsequences: false).map(
            String.init)
        var hosts: [String] = []
        var isInHost: Bool = false
        for index in stride(from: 1, to: parts.count, by: 2) {
            let before: String = parts[index - 1].filter { !$0.isWhitespace }
            isInHost = before.hasSuffix("Host(") || (isInHost && before == ",")
            guard isInHost else { continue }
            parts[index] = host(for: parts[index])
            hosts.append(parts[index])
        }
        let renamed: String = parts.joined(separator: "`")
        guard hosts.isEmpty || rule.contains("||") || rule.contains("!") else { return renamed }
        if hosts.isEmpty { hosts = [host(for: Self.anyHost)] }
        guard hosts != [Self.anyHost] else { return renamed }
        return "(" + hosts.map { "Host(`\($0)`)" }.joined(separator: " || ") + ") && (\(renamed))"
    }

    /// For a field in which no value means any host.
    private mutating func field(for old: JSON?) -> JSON? {
        let given: String = old.stringValue ?? ""
        let new: String = host(for: given.isEmpty ? Self.anyHost : given)
        return new == Self.anyHost ? nil : .string(new)
    }

    private mutating func host(for old: String) -> String {
        seen.insert(old)
        if let new = mapping[old] { return new }
        let isAny: Bool = old == Self.anyHost
        let suffix: String = namespace + ".invalid"
        // A host name has at most 253 bytes, and a label does not end in a dot or a hyphen.
        var kept: Substring = old.prefix(252 - suffix.utf8.count)
        while kept.last == "." || kept.last == "-" { kept.removeLast() }
        let new: String = isAny ? suffix : kept + "." + suffix
        let note: String =
            "the copy serves \(new) in place of \(isAny ? "any host" : old); "
            + "--map-host \(isAny ? "'*=HOST'" : old + "=HOST") gives it another"
        if !notes.contains(note) { notes.append(note) }
        return new
    }
}

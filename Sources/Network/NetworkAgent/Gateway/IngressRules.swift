internal import GatewayModel
internal import Kinds
internal import Planning
internal import ResourceModel

/// Turns Ingresses into the gateway's table, and notes what of them cannot be served.
struct IngressRules {
    struct Problem: Hashable {
        var ingress: ObjectReference
        var uid: String
        var reason: String
        var message: String
    }

    private static let challengePath: String = "/.well-known/acme-challenge/"
    private static let nowhere: GatewayListener.Target = .route(key: "", port: "")

    private(set) var table: IngressTable = IngressTable()
    private(set) var problems: Set<Problem> = []

    private var regexes: [String] = []
    private var options: [IngressOptions] = []
    private var files: [String: String] = [:]
    private var appRoots: [String: String] = [:]
    private let hosts: IngressHosts
    /// The host patterns that some Ingress lists under `tls`.
    private let tlsHosts: Set<String>
    /// The namespaces and hosts for which some Ingress uses regular expressions.
    private var regexHosts: Set<[String]> = []
    /// The hosts of which some Ingress refuses some client.
    private var protectedHosts: Set<String> = []
    /// By host, the Ingress with a restriction for all its paths that cannot be enforced.
    private var closedHosts: [String: String] = [:]
    /// The target of the first rule for each host, path and way of matching.
    private var targets: [[String]: GatewayListener.Target] = [:]

    /// Of two Ingresses with the same rule, the older wins, unless it is a canary: in ingress-nginx
    /// a canary inherits the other's password and source ranges, so it does not repeat them.
    private static func rank(_ ingress: Resource) -> (Int, WallTime, ObjectKey) {
        (isCanary(ingress) ? 1 : 0, ingress.creation, ingress.key)
    }

    private static func isCanary(_ ingress: Resource) -> Bool {
        ["true", "t", "1"].contains(
            ingress.annotation(IngressSecret.annotationPrefix + "canary")?.lowercased())
    }

    init(
        _ ingresses: [Resource], services: ObjectCache,
        secretFiles: [IngressSecret: IngressSecretFiles.Entry], routes: inout GatewayRoutes
    ) {
        hosts = IngressHosts(ingresses, entry: services[IngressContract.service])
        tlsHosts = Set(
            ingresses.flatMap { NetworkingV1.Ingress($0.json).spec.tls.flatMap(\.hosts) })
        table.tenants = hosts.tenants
        let ordered: [(ingress: Resource, restrictions: IngressRestrictions)] =
            ingresses.sorted { Self.rank($0) < Self.rank($1) }.map {
                ($0, IngressRestrictions(of: $0))
            }
        for (ingress, restrictions) in ordered
        where restrictions.settings.usesRegex || restrictions.settings.rewriteTarget != nil {
            regexHosts.formUnion(
                NetworkingV1.Ingress(ingress.json).spec.rules.map { [ingress.namespace, $0.host] })
        }
        for (ingress, restrictions) in ordered where restrictions.isProtected {
            for host in NetworkingV1.Ingress(ingress.json).spec.rules.map(\.host)
            where hosts.rival(of: ingress.namespace, for: host) == nil {
                if !Self.isCanary(ingress) { protectedHosts.insert(host) }
                // Rules without a host have no owner, so one tenant must not close those of all.
                if restrictions.hostWideRefusal != nil, !host.isEmpty {
                    closedHosts[host] = closedHosts[host] ?? "\(ingress.namespace)/\(ingress.name)"
                }
            }
        }
        for (ingress, restrictions) in ordered {
            report(restrictions, of: ingress)
            addRules(of: ingress, restrictions, services, &routes)
            addCertificates(of: ingress, secretFiles)
            for case let secret? in [
                restrictions.settings.passwords, restrictions.settings.backendSecret,
            ] {
                switch secretFiles[secret] {
                case .file(let path): files[secret.id] = path
                case .unusable(let why):
                    note(
                        "InvalidSecret",
                        "The rules respond with 503, because Secret \(secret.name) \(why)", ingress)
                // Until the Secret can be read, the gateway keeps the file that it has.
                case nil: files[secret.id] = routes.previous.ingress?.secretFiles?[secret.id]
                }
            }
        }
        for (ingress, restrictions) in ordered { addNames(of: ingress, restrictions.settings.site) }
        table.secretFiles = files.isEmpty ? nil : files
        table.appRoots = appRoots.isEmpty ? nil : appRoots
        table.regexes = regexes.isEmpty ? nil : regexes
        table.options = options.isEmpty ? nil : options
    }

    /// An Ingress that is withheld keeps its rules, which refuse: its requests must not fall
    /// through to a shorter path.
    private mutating func addRules(
        of ingress: Resource, _ restrictions: IngressRestrictions, _ services: ObjectCache,
        _ routes: inout GatewayRoutes
    ) {
        let spec: NetworkingV1.IngressSpec = NetworkingV1.Ingress(ingress.json).spec
        var wanted: [(String, NetworkingV1.HTTPIngressPath?, NetworkingV1.IngressBackend)] = []
        for rule in spec.rules {
            let host: String = rule.host
            guard mayServe(host, ingress) else { continue }
            wanted += (rule.http?.paths ?? []).map { (host, $0, $0.backend) }
            if let backend = spec.defaultBackend { wanted.append((host, nil, backend)) }
            if restrictions.unenforceable.isEmpty, closedHosts[host] == nil {
                appRoots[host] = appRoots[host] ?? restrictions.settings.appRoot
            }
        }
        if let backend = spec.defaultBackend { wanted.append(("", nil, backend)) }
        for (host, path, backend) in wanted {
            let text: String = path?.path ?? ""
            guard
                !Self.isCanary(ingress)
                    || protectedHosts.isDisjoint(with: IngressTable.patterns(of: host))
            else {
                note(
                    "NotServed",
                    "The canary gets no requests, because it would escape the restrictions of its host",
                    ingress)
                continue
            }
            var isServed: Bool = restrictions.unenforceable.isEmpty
            if isServed, let closer = closedHosts[host],
                !text.hasPrefix(Self.challengePath) || IngressSettings.looksLikeRegex(text)
            {
                note(
                    "NotServed",
                    "The rules for \(host) respond with 403, because Ingress \(closer) restricts the whole host in a way that cannot be enforced",
                    ingress)
                isServed = false
            }
            var rule: IngressTable.Rule = IngressTable.Rule(
                host: host, path: text.isEmpty && path != nil ? "/" : text,
                isExact: path?.pathType == "Exact",
                target: isServed ? target(backend, of: ingress, services, &routes) : Self.nowhere)
            rule.namespace = ingress.namespace
            let isPattern: Bool = path?.pathType == "ImplementationSpecific"
            if isServed {
                rule.sources = IngressSources(
                    allowed: restrictions.allowed, denied: restrictions.denied)
                rule.plainHTTP = handling(
                    restrictions.plainHTTP, of: rule, hasTLS: !spec.tls.isEmpty)
                var wanted = IngressOptions(restrictions)
                wanted.delegation?.service = authenticator(
                    of: ingress, restrictions, services, &routes)
                guard apply(restrictions, wanted, to: &rule) else { continue }
            } else {
                // Its expression keeps it ahead of the shorter expressions of other Ingresses.
                if IngressSettings.looksLikeRegex(text) {
                    var exact: IngressTable.Rule = rule
                    exact.refusal = .path
                    if addRegex(to: &exact) { table.rules.append(exact) }
                }
                rule.withhold(isPattern: isPattern)
            }
            if path == nil || claim(rule, for: ingress) { append(rule, isPattern: isPattern) }
        }
    }

    /// The Service of forward authentication; nil if there is none, or if the check goes through the Ingress.
    private mutating func authenticator(
        of ingress: Resource, _ restrictions: IngressRestrictions, _ services: ObjectCache,
        _ routes: inout GatewayRoutes
    ) -> GatewayListener.Target? {
        guard
            case .service(let namespace, let name, let number)? = restrictions.settings.delegation
                .server
        else { return nil }
        guard let service = services[ObjectKey(namespace, name)],
            // In another namespace, a Service without a selector could lead anywhere.
            let port = namespace == ingress.namespace && !IngressContract.isEntry(service)
                ? GatewayRoutes.ports(of: service).first(where: { $0.port == number })
                : GatewayRoutes.calledPort(number, of: service)
        else {
            note(
                "InvalidBackend",
                "The rules respond with 500, because auth-url names no usable Service with the TCP port \(number)",
                ingress)
            return Self.nowhere
        }
        return routes.target(of: service, port: port.name)
    }

    /// Adds aliases and the redirect from or to www. A name that has rules of its own keeps them.
    private mutating func addNames(of ingress: Resource, _ site: IngressSite) {
        guard site.redirectsWWW || !site.aliases.isEmpty else { return }
        let served = Set(table.rules.map(\.host))
        for host in NetworkingV1.Ingress(ingress.json).spec.rules.map(\.host)
        where !host.isEmpty && hosts.rival(of: ingress.namespace, for: host) == nil {
            for alias in site.aliases where !served.contains(alias) && mayServe(alias, ingress) {
                table.aliases = (table.aliases ?? [:]).merging([alias: host]) { first, _ in first }
            }
            let twin: String = host.hasPrefix("www.") ? String(host.dropFirst(4)) : "www." + host
            guard site.redirectsWWW, !host.hasPrefix("*"), !served.contains(twin),
                mayServe(twin, ingress)
            else { continue }
            table.hostRedirects = (table.hostRedirects ?? [:]).merging([twin: host]) { first, _ in
                first
            }
        }
    }

    /// Gives a rule its regular expression and options.
    /// - Returns: false if it is left out, because its path is no usable expression.
    private mutating func apply(
        _ restrictions: IngressRestrictions, _ given: IngressOptions,
        to rule: inout IngressTable.Rule
    ) -> Bool {
        let looksLikeRegex: Bool = IngressSettings.looksLikeRegex(rule.path)
        // cert-manager can add its solver to the site's own Ingress, whose options are not meant for it.
        guard looksLikeRegex || !rule.path.hasPrefix(Self.challengePath) else { return true }
        var wanted: IngressOptions = given
        if !rule.path.isEmpty, restrictions.settings.isRegex(rule.path) {
            guard addRegex(to: &rule) else {
                let isProtected: Bool = wanted.authentication != nil || rule.sources != nil
                (rule.sources, rule.target) = (nil, Self.nowhere)
                rule.withhold(isPattern: true)
                return isProtected
            }
        } else if looksLikeRegex, regexHosts.contains([rule.namespace ?? "", rule.host]) {
            // In ingress-nginx, one Ingress turns expressions on for all paths of its host.
            _ = addRegex(to: &rule)
        }
        if rule.regex == nil || wanted.rewriteTarget == rule.path { wanted.rewriteTarget = nil }
        if wanted.authentication?.exempt != nil {
            rule.sources = IngressSources(allowed: nil, denied: restrictions.denied)
        }
        guard wanted != IngressOptions() else { return true }
        if options.last != wanted { options.append(wanted) }
        rule.options = options.count - 1
        return true
    }

    private mutating func addRegex(to rule: inout IngressTable.Rule) -> Bool {
        guard IngressSettings.flaw(inRegex: rule.path) == nil else { return false }
        rule.regex = regexes.count
        regexes.append(rule.path + (rule.isExact ? "$" : ""))
        return true
    }

    /// A protected rule covers every spelling of its path. The gateway of an earlier release knows
    /// only `refusal`, and so refuses all its clients.
    private mutating func append(_ given: IngressTable.Rule, isPattern: Bool) {
        var rule: IngressTable.Rule = given
        if let index = rule.options, options[index].authentication != nil {
            rule.refusal = isPattern ? .pattern : .path
            if rule.regex != nil { rule.withhold(isPattern: true) }
        } else if rule.sources != nil {
            var literal: IngressTable.Rule = rule
            literal.options = nil
            var pattern: IngressTable.Rule = literal
            literal.refusal = .path
            pattern.withhold(isPattern: isPattern)
            table.rules += pattern == literal ? [literal] : [literal, pattern]
        }
        table.rules.append(rule)
    }

    private func handling(
        _ wanted: IngressRestrictions.PlainHTTP, of rule: IngressTable.Rule, hasTLS: Bool
    ) -> IngressTable.PlainHTTP? {
        // A host has no certificate until its HTTP-01 challenge is answered.
        guard wanted == .refused || !rule.path.hasPrefix(Self.challengePath) else {
            return nil
        }
        return switch wanted {
        case .served: nil
        case .redirectedIfHostHasTLS:
            hasTLS || !tlsHosts.isDisjoint(with: IngressTable.patterns(of: rule.host))
                ? .redirected : nil
        case .redirected: .redirected
        case .refused: .refused
        }
    }

    private mutating func addCertificates(
        of ingress: Resource, _ secretFiles: [IngressSecret: IngressSecretFiles.Entry]
    ) {
        let spec: NetworkingV1.IngressSpec = NetworkingV1.Ingress(ingress.json).spec
        let served: [String] = spec.rules.map(\.host)
        for entry in spec.tls where !entry.secretName.isEmpty {
            let name: String = entry.secretName
            switch secretFiles[
                IngressSecret(namespace: ingress.namespace, name: name, use: .certificate)]
            {
            case .file(let path):
                let named: [String] = entry.hosts
                for host in !named.isEmpty ? named : !served.isEmpty ? served : [""] {
                    guard mayServe(host, ingress) else { continue }
                    table.certificates[host] = table.certificates[host] ?? path
                }
            case .unusable(let why): note("InvalidCertificate", "Secret \(name) \(why)", ingress)
            case nil: break
            }
        }
    }

    private mutating func mayServe(_ host: String, _ ingress: Resource) -> Bool {
        guard let owner = hosts.rival(of: ingress.namespace, for: host) else { return true }
        note(
            "HostConflict",
            "Host \(host) belongs to namespace \(owner), which can share it with the annotation "
                + "\(IngressHosts.shareAnnotation): \(ingress.namespace)", ingress)
        return false
    }

    /// - Returns: false if an earlier rule has the same host and path.
    private mutating func claim(_ rule: IngressTable.Rule, for ingress: Resource) -> Bool {
        let key: [String] = [rule.host, rule.path, "\(rule.isExact) \(rule.refusal == .pattern)"]
        guard let rival = targets[key] else {
            targets[key] = rule.target
            return true
        }
        guard
            rival != rule.target || rule.sources != nil || rule.plainHTTP != nil
                || rule.options != nil
        else {
            return false
        }
        note("RuleConflict", "An earlier rule serves \(rule.host)\(rule.path)", ingress)
        return false
    }

    /// A backend that is missing keeps its rule, which answers 503: its requests must not fall
    /// through to a shorter path.
    private mutating func target(
        _ backend: NetworkingV1.IngressBackend, of ingress: Resource, _ services: ObjectCache,
        _ routes: inout GatewayRoutes
    ) -> GatewayListener.Target {
        let name: String = backend.service?.name ?? ""
        let wanted: NetworkingV1.ServiceBackendPort = backend.service?.port ?? .init(.null)
        var service: Resource? = services[ObjectKey(ingress.namespace, name)]
        // An alias of a Service in the same namespace leads nowhere that the Ingress could not name.
        let named: CoreV1.ServiceSpec? = service.map { CoreV1.Service($0.json).spec }
        let alias: [Substring] = named?.externalName.split(separator: ".") ?? []
        if named?.type == "ExternalName",
            alias.dropFirst() == [ingress.namespace[...], "svc", "cluster", "local"]
        {
            service = services[ObjectKey(ingress.namespace, String(alias[0]))] ?? service
        }
        let problem: String
        if name.isEmpty {
            problem = "Only Services are supported as backends"
        } else if let service {
            let port: CoreV1.ServicePort? = GatewayRoutes.ports(of: service).first {
                wanted.name.isEmpty ? $0.port == wanted.number : $0.name == wanted.name
            }
            if CoreV1.Service(service.json).spec.type == "ExternalName"
                || IngressContract.isEntry(service)
            {
                problem = "Service \(name) has no endpoints of its own, so it cannot be a backend"
            } else if let port {
                return routes.target(of: service, port: port.name)
            } else {
                let text: String =
                    wanted.name.isEmpty ? "\(wanted.number)" : GoText.quoted(wanted.name)
                problem = "Service \(name) has no TCP port \(text)"
            }
        } else {
            problem = "Service \(name) does not exist"
        }
        note("InvalidBackend", problem, ingress)
        return Self.nowhere
    }

    private mutating func report(_ restrictions: IngressRestrictions, of ingress: Resource) {
        if let refusal = restrictions.refusal ?? restrictions.invalidPath {
            note("NotServed", refusal, ingress)
        } else if !restrictions.ignored.isEmpty {
            note(
                "AnnotationIgnored", "No effect: \(restrictions.ignored.joined(separator: ", "))",
                ingress)
        }
    }

    private mutating func note(_ reason: String, _ message: String, _ ingress: Resource) {
        problems.insert(
            Problem(ingress: ingress.reference, uid: ingress.uid, reason: reason, message: message))
    }
}

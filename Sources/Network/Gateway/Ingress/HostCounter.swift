internal import GatewayModel
internal import HostSystem

/// Counts how the requests to one host of the Ingress end.
final class HostCounter {
    private(set) var traffic: HostTraffic
    /// That of the host's first rule.
    var namespace: String = ""
    /// By the class of the status; the first are those without a response.
    private(set) var responses: [Int] = Array(repeating: 0, count: 6)
    private(set) var microseconds: Int64 = 0
    /// Whether it has had a certificate, so that its visitors expect one.
    var expectsTLS: Bool = false
    /// Whether a TLS section has named it. Its visitors then refuse the certificate of another host.
    var expectsOwnCertificate: Bool = false

    init(host: String) { traffic = HostTraffic(host: host) }

    /// - Parameters:
    ///   - status: 0 if the client gave up.
    ///   - route: Nil if the gateway has responded itself.
    func note(
        _ status: Int, for head: MessageHead, from route: LiveRoute?,
        microseconds elapsed: Int64 = 0
    ) {
        responses[min(status / 100, 5)] += 1
        microseconds += elapsed
        let isSuccess: Bool = status != 0 && status < 400
        guard !isSuccess || traffic.wantsSuccesses else { return }
        let target: String = head.origin?.backend?.originalTarget ?? head.target
        let hasCredentials: Bool =
            head.origin?.backend?.hadPassword == true || head["authorization"] != nil
            || head["cookie"] != nil
        let request = VisitorRequest(
            method: head.method, target: target, hasCredentials: hasCredentials)
        let backend: HostTraffic.Backend? = route.map {
            ($0.balancer.route.namespace, $0.balancer.route.name)
        }
        if !isSuccess {
            traffic.noteFailure(
                request, status: status, at: backend,
                routeName: { head.method + " " + VisitorRequest.pattern(of: target) },
                atSeconds: HostClock.unixSeconds)
        } else if let backend {
            traffic.noteSuccess(request, at: backend, atSeconds: HostClock.unixSeconds)
        }
    }

    /// - Parameter hasDefault: Whether the client is offered a default certificate in its place.
    func noteMissingCertificate(hasDefault: Bool) {
        guard hasDefault ? expectsOwnCertificate : expectsTLS else { return }
        traffic.noteMissingCertificate(atSeconds: HostClock.unixSeconds)
    }

    func noteNewPods(of route: Route) { traffic.noteNewPods(of: (route.namespace, route.name)) }

    func tick(atSeconds now: Int64) { traffic.tick(atSeconds: now) }
}

/// The counters of the hosts that Ingress rules name. One outlasts its rule, since that may be gone by mistake.
final class HostCounters {
    /// A host that has been gone for so long was meant to go.
    private static let memorySeconds: Int64 = 86_400
    private static let authoritiesMax: Int = 4_096

    /// By the host of a rule.
    private var counters: [String: HostCounter] = [:]
    private var named: Set<String> = []
    /// By the `Host` header as clients write it.
    private var authorities: [String: HostCounter] = [:]

    var all: [HostCounter] { counters.sorted { $0.key < $1.key }.map(\.value) }

    func update(_ table: IngressTable) {
        (named, authorities) = ([], [:])
        for rule in table.rules where named.insert(rule.host).inserted {
            let counter: HostCounter =
                counters[rule.host] ?? HostCounter(host: rule.host.isEmpty ? "*" : rule.host)
            counter.namespace = rule.namespace ?? ""
            counter.expectsTLS = counter.expectsTLS || table.certificate(for: rule.host) != nil
            counter.expectsOwnCertificate =
                counter.expectsOwnCertificate || table.namedCertificate(for: rule.host) != nil
            counters[rule.host] = counter
        }
    }

    func counter(for authority: String) -> HostCounter? {
        if let known = authorities[authority] { return known }
        let found: HostCounter? = IngressTable.patterns(of: authority).lazy.compactMap {
            self.counters[$0]
        }.first
        if authorities.count < Self.authoritiesMax, authority.utf8.count <= 260 {
            authorities[authority] = found
        }
        return found
    }

    func tick() {
        let now: Int64 = HostClock.unixSeconds
        for (host, counter) in counters {
            counter.tick(atSeconds: now)
            if !named.contains(host),
                now - (counter.traffic.lastSuccessSeconds ?? 0) > Self.memorySeconds
            {
                (counters[host], authorities) = (nil, [:])
            }
        }
    }

    /// Fills in what the node reports to the cluster.
    func report(in status: inout GatewayStatus) {
        for counter in counters.values {
            if let failure = counter.traffic.failure {
                status.failingHosts = (status.failingHosts ?? []) + [failure]
            }
            guard let since = counter.traffic.worksSinceSeconds else { continue }
            if status.workingHosts == nil { status.workingHosts = [:] }
            status.workingHosts?[counter.traffic.host] = since
        }
    }
}

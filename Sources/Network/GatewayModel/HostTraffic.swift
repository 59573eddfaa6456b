/// A host, or one route of it, whose requests fail. Times are in seconds since 1970.
package struct FailingHost: Codable, Equatable, Sendable {
    /// As an Ingress rule names it, and `*` for a rule without a host.
    package let host: String
    /// As in `POST /checkout`; nil for the whole host.
    package let route: String?
    /// The Service that was last asked.
    package var namespace: String
    package var service: String
    /// That of the last response; 0 if there was none.
    package var status: Int
    package let sinceSeconds: Int64
    package var lastSeconds: Int64
    /// Nil if this gateway has never seen the host work.
    package let lastSuccessSeconds: Int64?
}

/// Notices when requests like those that a host has served no longer succeed. A scanner's requests never succeeded,
/// and so do not count.
package struct HostTraffic: Sendable {
    /// The Service that a request went to.
    package typealias Backend = (namespace: String, service: String)

    private struct Known: Sendable {
        var successes: Int = 0
        var lastSeconds: Int64 = 0
    }

    private static let digestsMax: Int = 256
    private static let failingRoutesMax: Int = 16
    private static let successesMin: Int = 3
    /// Of a busy host's successes, only so many a second are looked at.
    private static let samplesMax: Int = 50
    private static let hostGapSeconds: Int64 = 600
    /// A route is busy if its requests are at most this far apart.
    private static let routeGapSeconds: Int64 = 15
    /// A success after so long may be the end of an outage that another gateway has seen.
    private static let silenceSeconds: Int64 = 300

    package let host: String
    package private(set) var lastSuccessSeconds: Int64?
    /// When the host began to work here: for the first time, after a silence, or after an outage. Nil while it fails.
    package private(set) var worksSinceSeconds: Int64?
    /// The pages and routes that have succeeded, by digest.
    private var known: [Int: Known] = [:]
    private var backend: Backend = ("", "")
    private var whole: FailureStreak?
    private var routes: [Int: FailureStreak] = [:]
    private var samples: Int = 0
    private var successes: Int = 0

    package init(host: String) { self.host = host }

    /// False if `noteSuccess` may be left out.
    package var wantsSuccesses: Bool {
        samples < Self.samplesMax || whole != nil || !routes.isEmpty
    }

    package mutating func noteSuccess(
        _ request: VisitorRequest, at served: Backend, atSeconds now: Int64
    ) {
        if now - (lastSuccessSeconds ?? .min / 2) > Self.silenceSeconds { worksSinceSeconds = now }
        (samples, backend, lastSuccessSeconds) = (samples + 1, served, now)
        successes += 1
        whole?.noteSuccess()
        routes[request.route]?.noteSuccess()
        if known.count >= Self.digestsMax, known[request.page] == nil {
            // What was used most, and then most recently, stays.
            let kept: ArraySlice<(key: Int, value: Known)> = known.sorted {
                ($0.value.successes, $0.value.lastSeconds) > (
                    $1.value.successes, $1.value.lastSeconds
                )
            }.prefix(Self.digestsMax / 2)
            known = Dictionary(uniqueKeysWithValues: kept.map { ($0.key, $0.value) })
        }
        for digest in [request.page, request.route] {
            known[digest] = Known(
                successes: min((known[digest]?.successes ?? 0) + 1, 1_000), lastSeconds: now)
        }
    }

    /// - Parameters:
    ///   - status: 0 if the client gave up.
    ///   - asked: Nil if the gateway has responded itself.
    ///   - routeName: As in `POST /checkout`.
    package mutating func noteFailure(
        _ request: VisitorRequest, status: Int, at asked: Backend?, routeName: () -> String,
        atSeconds now: Int64
    ) {
        guard counts(request, status: status, isOfBackend: asked != nil) else { return }
        noteFailure(status: status, at: asked, atSeconds: now)
        guard let route = known[request.route], route.successes >= Self.successesMin else { return }
        if routes[request.route] == nil, routes.count < Self.failingRoutesMax {
            routes[request.route] = streak(
                route: routeName(), lastSuccess: route.lastSeconds, at: asked, now)
        }
        routes[request.route]?.noteFailure(status: status, atSeconds: now)
    }

    /// A TLS handshake has failed for want of the host's certificate.
    package mutating func noteMissingCertificate(atSeconds now: Int64) {
        if lastSuccessSeconds != nil { noteFailure(status: 0, at: nil, atSeconds: now) }
    }

    /// Earlier failures do not count against new pods. If those fail too, the outage has gone on since its start.
    package mutating func noteNewPods(of replaced: Backend) {
        func isAffected(_ streak: FailureStreak) -> Bool {
            (streak.failure.namespace, streak.failure.service) == replaced
        }
        if whole.map(isAffected) == true { whole?.forgetSamples() }
        for (key, streak) in routes where isAffected(streak) { routes[key]?.forgetSamples() }
    }

    /// Called every second.
    package mutating func tick(atSeconds now: Int64) {
        samples = 0
        guard whole != nil || !routes.isEmpty else { return }
        let wasOpen: Bool = isOpen
        if whole?.tick(atSeconds: now, gapSeconds: Self.hostGapSeconds) == false {
            // The routes that failed with the whole host have recovered with it, unless they fail again.
            if whole?.isOpen == true {
                routes = routes.filter { $0.value.failure.lastSeconds >= now - 1 }
            }
            whole = nil
        }
        for key in routes.keys
        where routes[key]?.tick(atSeconds: now, gapSeconds: Self.routeGapSeconds) == false {
            routes[key] = nil
        }
        if isOpen { worksSinceSeconds = nil } else if wasOpen { worksSinceSeconds = now }
    }

    /// The failure of the whole host, or else that of its route which has failed longest.
    package var failure: FailingHost? {
        if let whole, whole.isFailing { return whole.failure }
        let failing: [FailingHost] = routes.values.filter(\.isFailing).map(\.failure)
        let latest: Int64 = failing.map(\.lastSeconds).max() ?? 0
        return failing.filter { latest - $0.lastSeconds <= Self.routeGapSeconds }.min {
            ($0.sinceSeconds, $0.route ?? "") < ($1.sinceSeconds, $1.route ?? "")
        }
    }

    private var isOpen: Bool { whole?.isOpen == true || routes.values.contains(where: \.isOpen) }

    private func counts(_ request: VisitorRequest, status: Int, isOfBackend: Bool) -> Bool {
        func isKnown(_ digest: Int) -> Bool { known[digest]?.successes ?? 0 >= Self.successesMin }
        guard (400..<500).contains(status) else {
            // A gateway that has just started knows no route yet.
            return isKnown(request.route)
                || successes < Self.successesMin && request.isRead && !request.hasQuery
                    && isOfBackend
        }
        // These say that one client has a wrong password, sends too much, or is too quick.
        guard status != 401 || !request.hasCredentials, ![408, 413, 416, 429].contains(status)
        else { return false }
        guard isOfBackend else { return status != 400 && isKnown(request.route) }
        // An application refuses a wrong identifier, query or body while it works.
        return request.isRead && isKnown(request.page)
            && (!request.hasQuery || [401, 403, 404].contains(status))
    }

    private mutating func noteFailure(status: Int, at asked: Backend?, atSeconds now: Int64) {
        if whole == nil {
            whole = streak(route: nil, lastSuccess: lastSuccessSeconds, at: asked, now)
        }
        whole?.noteFailure(status: status, atSeconds: now)
        guard let asked else { return }
        whole?.failure.namespace = asked.namespace
        whole?.failure.service = asked.service
    }

    private func streak(route: String?, lastSuccess: Int64?, at asked: Backend?, _ now: Int64)
        -> FailureStreak
    {
        FailureStreak(
            FailingHost(
                host: host, route: route, namespace: (asked ?? backend).namespace,
                service: (asked ?? backend).service,
                status: 0, sinceSeconds: now, lastSeconds: now, lastSuccessSeconds: lastSuccess))
    }
}

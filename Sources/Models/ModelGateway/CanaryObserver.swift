internal import Gateway
internal import GatewayModel
internal import ModelRouting
internal import NIOCore

/// Feeds a route's requests to the judge of its trial, and performs what the judge asks for.
final class CanaryObserver: RouteObserver {
    private static let revisionHeader: String = "x-keelson-revision"
    /// A request is overdue after ten times what the stable revision needs, and at least after:
    private static let timeoutMin: TimeAmount = .seconds(10)
    private static let timeoutWithoutBaseline: TimeAmount = .seconds(60)

    private(set) var codes: GatewayMetrics.Codes = [:]
    let payloads: PayloadLog = PayloadLog()
    /// Nil after `detach`. A weak reference would send each retain of it through a side table.
    private var route: LiveRoute?
    private var judge: CanaryAnalyzer<FinishedRequest>?
    private var tracks: [String: RevisionOutcomes] = [:]
    private var hasBegunChecks: Bool = false
    private let webhook: RolloutWebhook = RolloutWebhook()
    private var told: (isHolding: Bool, verdict: String?) = (false, nil)

    init(_ route: LiveRoute) { self.route = route }

    func detach() { route = nil }

    func update(_ new: Route) -> [String] {
        payloads.update(new)
        let trial: Trial? = new.trial
        let others: [String] = trial.map { [$0.stable, $0.candidate] } ?? []
        let names: Set<String> = Set(new.shares.keys).union(others)
        tracks = tracks.filter { names.contains($0.key) }
        codes = codes.filter { names.contains($0.key) }
        route?.revisionFields = Dictionary(
            uniqueKeysWithValues: names.map { ($0, [HeaderField(Self.revisionHeader, $0)]) })
        if let trial, judge?.trial.id == trial.id {
            if judge?.trial.checks != trial.checks { hasBegunChecks = false }
            judge?.trial = trial
        } else {
            judge = trial.map {
                CanaryAnalyzer($0, before: tracks[$0.stable] ?? RevisionOutcomes())
            }
            hasBegunChecks = false
        }
        return others
    }

    func tick(isTimed: Bool) {
        guard let route, let trial = judge?.trial else { return }
        judge?.tick(hasStable: route.balancer.load(of: trial.stable) != nil, isTimed: isTimed)
        proceed()
        if trial.webhook == nil || route.balancer.route.callee == nil { judge?.note(nil) }
        webhook.tick(route, trial.webhook, isTimed: isTimed) { answer in
            guard self.judge?.trial.webhook == trial.webhook else { return }
            self.judge?.note(answer)
            self.proceed()
            route.reportSoon()
        }
        guard !trial.checks.isEmpty, !hasBegunChecks else { return }
        hasBegunChecks = true
        RolloutChecks(route: route, candidate: trial.candidate) { result in
            guard self.judge?.trial.id == trial.id, self.judge?.trial.checks == trial.checks else {
                return
            }
            switch result {
            case .postponed:
                self.hasBegunChecks = false
                return
            case .passed: self.judge?.finishChecks(failure: nil)
            case .failed(let reason): self.judge?.finishChecks(failure: reason)
            }
            route.reportSoon()
        }.run(trial.checks[...])
    }

    func isLoad(_ request: MessageHead) -> Bool {
        request.method != "GET" || request.path != "/metrics"
    }

    func steering(for request: MessageHead) -> RouteBalancer.Steering {
        guard judge != nil, let route, var steering = judge?.steering(route.balancer),
            let trial = judge?.trial
        else { return RouteBalancer.Steering() }
        // Nobody reaches a candidate before its checks have passed.
        guard trial.checks.isEmpty else { return steering }
        if let name = request[Self.revisionHeader] {
            steering.preferred = ["canary": trial.candidate, "stable": trial.stable][name] ?? name
        } else if let session = trial.sessionHeader.flatMap({ request[$0] }) {
            let share: Int = route.balancer.route.shares[trial.candidate] ?? 0
            steering.preferred = trial.revision(ofSession: session, share: share)
        }
        return steering
    }

    func timeout(for request: MessageHead, at revision: String) -> TimeAmount? {
        guard judge?.trial.candidate == revision, let stable = judge?.trial.stable,
            let kind = Self.kind(of: request), !request.isOpaque
        else { return nil }
        return tracks[stable]?.usualMicroseconds(kind)
            .map { max(Self.timeoutMin, .microseconds(Int64(10 * $0))) }
            ?? Self.timeoutWithoutBaseline
    }

    /// Nothing is read while no revision is on trial.
    var wantsResponses: Bool { judge != nil || payloads.wantsResponses }

    var findings: CodableJSON? { judge.map { CodableJSON($0.report.json) } }

    private static func kind(of request: MessageHead) -> RequestKind? {
        RequestKind(method: request.method, path: request.path)
    }

    func finished(_ request: FinishedRequest) {
        payloads.record(request)
        if request.outcome != .overdue {
            codes[request.revision, default: [:]][request.status ?? 499, default: 0] += 1
        }
        guard let kind = Self.kind(of: request.head) else { return }
        let stable: String = judge?.trial.stable ?? request.revision
        // A client that leaves before the stable revision would have answered shows nothing.
        if request.outcome == .abandoned,
            request.microseconds < tracks[stable]?.usualMicroseconds(kind) ?? 1_000_000
        {
            return
        }
        let failure: String? =
            judge == nil
            ? nil
            : Self.failure(
                of: request.head, request.outcome, request.status, request.response,
                isWhole: request.isResponseWhole)
        let isFailure: Bool = request.outcome != .success || failure != nil
        tracks[request.revision, default: RevisionOutcomes()]
            .record(kind, isFailure: isFailure, microseconds: request.microseconds)
        // Requests pinned to a revision are a biased sample.
        guard let trial = judge?.trial, request.head[Self.revisionHeader] == nil else { return }
        let path: String = RequestKind.route(method: request.head.method, path: request.head.path)
        if request.revision == trial.stable {
            judge?.recordStable(
                kind, route: path, isFailure: isFailure, microseconds: request.microseconds)
            return shadow(request, kind, path, stableFailed: isFailure, trial)
        }
        guard request.revision == trial.candidate else { return }
        if request.hasEjected { judge?.forgive(kind, route: path) }
        guard !request.isOutlier else { return }
        let isRepeatable: Bool =
            request.body != nil && !request.head.isOpaque && request.head.upgrade == nil
        judge?.recordCandidate(
            kind, route: path, isFailure: isFailure, microseconds: request.microseconds,
            request: isRepeatable ? request.withoutResponse : nil, sample: failure)
        proceed()
    }

    /// What went wrong with a request, for a verdict; nil if nothing did.
    private static func failure(
        of request: MessageHead, _ outcome: FinishedRequest.Outcome, _ status: Int?,
        _ body: [UInt8]?, isWhole: Bool
    ) -> String? {
        func told(_ text: String) -> String {
            RequestKind.route(method: request.method, path: request.path) + " got " + text
        }
        guard let status, status > 0 else { return outcome == .success ? nil : told("no response") }
        guard outcome == .success else {
            let text: String =
                isWhole && !request.isGRPC ? InferenceResponse.excerpt((body ?? [])[...]) : ""
            return told(
                status < 400 ? "a broken response" : "\(status)" + (text.isEmpty ? "" : ": " + text)
            )
        }
        guard status == 200, let body,
            InferenceResponse.isKnown(method: request.method, path: request.path)
        else { return nil }
        return InferenceResponse(body, isWhole: isWhole).defect(at: request.path).map {
            told("200 with " + $0)
        }
    }

    private static func failure(of request: MessageHead, _ result: Subrequest.Result) -> String? {
        failure(
            of: request, result.outcome, result.status,
            result.isComplete ? result.response.bytes : nil,
            isWhole: result.response.isWhole)
    }

    private func shadow(
        _ request: FinishedRequest, _ kind: RequestKind, _ path: String, stableFailed: Bool,
        _ trial: Trial
    ) {
        guard let route, let expected = request.response, request.isResponseWhole,
            let body = request.body,
            let status = request.status, status != 101, !request.head.isOpaque,
            judge?.wantsShadow(route.balancer) == true,
            let choice = route.balancer.choose(
                port: request.port, of: trial.candidate, avoiding: forbidden(to: request))
        else { return }
        Subrequest(route, to: choice) { result in
            guard self.judge?.trial.id == trial.id else { return }
            let agrees: Bool =
                result.status == status
                && InferenceResponse(result.body).agrees(with: InferenceResponse(expected))
            let failure: String? = Self.failure(of: request.head, result)
            self.judge?.recordShadow(
                kind, route: path, isFailure: failure != nil, stableFailed: stableFailed,
                agrees: result.isComplete ? agrees : nil, microseconds: result.microseconds,
                sample: failure)
            self.proceed()
        }.send(request.head, body: body, port: request.port)
    }

    /// A copy of a request goes only where its client's NetworkPolicies would let the request go.
    private func forbidden(to request: FinishedRequest) -> [String] {
        guard let route else { return [] }
        return request.head.origin?.forbiddenReplicas(of: route.balancer.route, port: request.port)
            ?? []
    }

    /// Starts the replays that are due, and tells the route when the candidate is held or let go.
    private func proceed() {
        guard let route, let trial = judge?.trial else { return }
        while judge?.isReplayDue == true, let request = judge?.nextRequest {
            let (port, denied): (String, [String]) = (request.port, forbidden(to: request))
            let stable: [Replica] = route.balancer.route.replicas.filter {
                $0.revision == trial.stable
            }
            if !stable.isEmpty, stable.allSatisfy({ denied.contains($0.address) }) {
                judge?.skipReplay()
                continue
            }
            guard
                let choice = route.balancer.choose(port: port, of: trial.stable, avoiding: denied),
                let replay = judge?.nextReplay()
            else { break }
            // Where the candidate was too slow, the stable revision must be twice as fast.
            let wasSlow: Bool = request.outcome == .abandoned || request.outcome == .overdue
            Subrequest(route, to: choice) { result in
                guard self.judge?.trial.id == trial.id else { return }
                self.judge?.finish(
                    replay,
                    stableFailed: result.isConnected
                        ? Self.failure(of: request.head, result) != nil : nil)
                if result.isConnected { self.proceed() }
            }.send(
                request.head, body: request.body ?? [], port: port,
                headWithin: wasSlow ? .microseconds(Int64(request.microseconds / 2)) : nil)
        }
        let state: (isHolding: Bool, verdict: String?) = (judge?.holdsBack == true, judge?.verdict)
        guard state != told else { return }
        told = state
        route.reportSoon()
        route.resume()
    }
}

extension FinishedRequest {
    fileprivate var withoutResponse: FinishedRequest {
        var request: FinishedRequest = self
        request.response = nil
        return request
    }
}

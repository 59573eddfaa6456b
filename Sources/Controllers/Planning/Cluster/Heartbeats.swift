import ResourceModel

/// When nodes were last heard of, by the clock that planners are given. What nodes write into
/// their leases is by their own clocks, which may be wrong by minutes: that it has changed counts,
/// not what it says.
package struct Heartbeats: Sendable {
    /// The Lease that the leading controllers renew every two seconds, or twelve on a single server.
    package static let controllersLease: ObjectKey = ObjectKey("kube-system", "keelson-controllers")
    /// With its renewals missing for longer, no node's would have come through either.
    private static let gapSecondsMax: Int64 = 15

    private var times: [String: WallTime] = [:]
    /// When Nodes were deleted. Each deletion drops the entries that are older than ten minutes.
    private(set) var deletions: [String: WallTime] = [:]
    /// The first and the last of the renewals that were seen without such a gap.
    private var renewals: (first: WallTime, last: WallTime)?

    /// Nothing heard yet.
    package init() {}

    /// When a node was last heard of; nil if nobody has noted it.
    package subscript(node: String) -> WallTime? { times[node] }

    /// Since when a heartbeat would have been heard; nil if that is not known. Silence before it
    /// says nothing about a node.
    package func listeningSince(at now: WallTime) -> WallTime? {
        renewals.map { now.seconds(since: $0.last) > Self.gapSecondsMax ? now : $0.first }
    }

    /// Takes note of what a change says about a node; most say nothing. One that is seen for the
    /// first time counts as heard of: for how long it has been silent is not known.
    package mutating func note(_ change: ObjectCache.Change, at now: WallTime) {
        switch change {
        case .added(let object) where Self.isControllersLease(object),
            .changed(_, let object) where Self.isControllersLease(object):
            renewals = (listeningSince(at: now) ?? now, now)
        case .added(let object):
            if Self.concernsNode(object) { times[object.name] = now }
        case .changed(let old, let new):
            guard Self.concernsNode(new), let sign = Self.sign(in: new), sign != Self.sign(in: old)
            else { return }
            times[new.name] = now
        case .removed(let object):
            guard object.kind == .node else { return }
            times[object.name] = nil
            deletions = deletions.filter { now.seconds(since: $0.value) < 600 }
            deletions[object.name] = now
        case .stale: break
        }
    }

    /// Goes with the clock when it is set: that makes nobody silent for longer, or for less.
    package mutating func clockWasSet(bySeconds seconds: Int64) {
        times = times.mapValues { $0.adding(seconds: seconds) }
        deletions = deletions.mapValues { $0.adding(seconds: seconds) }
        renewals = renewals.map { ($0.first.adding(seconds: seconds), $0.last.adding(seconds: seconds)) }
    }

    private static func isControllersLease(_ object: Resource) -> Bool {
        object.kind == .leaseResource && object.key == controllersLease
    }

    private static func concernsNode(_ object: Resource) -> Bool {
        object.kind == .node
            || (object.kind == .leaseResource
                && object.namespace == NodeLifecyclePlanner.leaseNamespace)
    }

    /// What a node writes anew each time that it reports.
    private static func sign(in object: Resource) -> String? {
        object.kind == .node
            ? Conditions(object)["Ready"]["lastHeartbeatTime"].stringValue
            : object.json.value(at: "spec.renewTime").stringValue
    }
}

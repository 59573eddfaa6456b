internal import GatewayModel
internal import Planning
internal import ResourceModel

/// The Leases in which a node reports failing Ingress backends, and Ingresses that were deleted while in use.
struct BackendReports {
    /// By route.
    private var watches: [String: BackendWatch] = [:]
    /// The Services that have lost an Ingress.
    private var orphaned: Set<ObjectKey> = []
    /// What the Lease of each Service says of hosts.
    private var refusals: [ObjectKey: [HostRefusal]] = [:]
    private var unwritten: [Resource] = []
    private var lastLogged: WallTime?

    mutating func note(
        _ change: ObjectCache.Change, services: ObjectCache, on node: String, at now: WallTime
    ) {
        func backends(of ingress: Resource) -> [Resource] {
            NetworkingV1.Ingress(ingress.json).backendServices.compactMap {
                services[ObjectKey(ingress.namespace, $0)]
            }
        }
        switch change {
        // A controller deletes its own Ingress on purpose, as cert-manager does after a challenge.
        case .removed(let ingress) where ingress.controller == nil:
            for service in backends(of: ingress)
            where watches["\(service.namespace)/\(service.name)"]?.hasTraffic(at: now) == true {
                orphaned.insert(service.key)
                add(BackendFailure.lease(deleted: ingress, of: service, on: node))
            }
        case .added(let ingress):
            for service in backends(of: ingress) where orphaned.remove(service.key) != nil {
                add(BackendFailure.lease(deleted: nil, of: service, on: node))
            }
        default: break
        }
    }

    mutating func note(_ hosts: [RefusingHost], services: ObjectCache, on node: String) {
        var wanted: [ObjectKey: [HostRefusal]] = [:]
        for found in hosts {
            let own = ObjectKey(found.namespace, found.service)
            // The report is renewed every 20 seconds.
            let last: Int64 = found.lastSeconds - (found.lastSeconds - found.sinceSeconds) % 20
            let failure = BackendFailure(
                status: found.status, since: WallTime(seconds: found.sinceSeconds),
                lastFailure: WallTime(seconds: last),
                lastSuccess: WallTime(seconds: found.lastSuccessSeconds))
            wanted[services[own] == nil ? IngressContract.service : own, default: []].append(
                HostRefusal(host: found.host, namespace: found.namespace, failure: failure))
        }
        for key in Set(wanted.keys).union(refusals.keys) where wanted[key] != refusals[key] {
            if let service = services[key] {
                add(HostRefusal.lease(wanted[key] ?? [], of: service, on: node))
            }
        }
        refusals = wanted
    }

    mutating func due(
        _ reports: [String: RouteReport], _ configuration: GatewayConfiguration,
        services: ObjectCache, on node: String, at now: WallTime
    ) -> [Resource] {
        watches = watches.filter { configuration.routes[$0.key] != nil }
        orphaned = orphaned.filter { services[$0] != nil }
        for (key, report) in reports {
            guard let route = configuration.routes[key], route.policy == .emptyObject else {
                continue
            }
            watches[key, default: BackendWatch()].observe(
                report, replicas: route.replicas.map(\.address), at: now)
            guard let watch = watches[key], watch.needsPublishing,
                let service = services[ObjectKey(route.namespace, route.name)]
            else { continue }
            watches[key]?.published = watch.failure
            add(BackendFailure.lease(watch.failure, of: service, on: node))
        }
        unwritten.removeAll { services.object(uid: $0.owners.first?.uid ?? "") == nil }
        return unwritten
    }

    mutating func noteWritten(_ lease: Resource) { unwritten.removeAll { $0 == lease } }

    /// True at most twice a minute.
    mutating func shouldLogFailure(at now: WallTime) -> Bool {
        guard lastLogged.map({ now.seconds(since: $0) >= 30 }) ?? true else { return false }
        lastLogged = now
        return true
    }

    /// Replaces an earlier report of the same kind.
    private mutating func add(_ lease: Resource) {
        unwritten.removeAll {
            $0.key == lease.key
                && $0.metadata.annotations.entries.map(\.key)
                    == lease.metadata.annotations.entries.map(\.key)
        }
        unwritten.append(lease)
    }
}

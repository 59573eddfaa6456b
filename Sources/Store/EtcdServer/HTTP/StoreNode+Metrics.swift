internal import HostSystem
internal import Primitives
internal import ReplicatedStore
internal import StoreModel
internal import Transport
internal import Wire

/// The page for Prometheus, with etcd's names.
extension StoreNode {
    var metricsText: String {
        var page = MetricsPage()
        let status = member.status
        writeServer(&page, status)
        writeStore(&page, status)
        writeTimes(&page)
        writePeers(&page)
        writeCalls(&page)
        writeRequestDurations(&page)
        writeProcess(&page)
        writeActivity(&page)
        metrics.scrapes += 1
        return page.text + (backupTap.metrics?() ?? "")
    }

    /// The same for any thread; empty once the member has stopped.
    package func metricsPage() async -> String {
        await withCheckedContinuation { continuation in
            let isOpen: Bool = gate.enter { [self] in
                continuation.resume(returning: hasEnded ? "" : metricsText)
            }
            if !isOpen { continuation.resume(returning: "") }
        }
    }

    private func writeServer(_ page: inout MetricsPage, _ status: MemberStatus) {
        let hasLeader = member.leader == .zero ? 0 : 1
        page.gauge("etcd_server_has_leader", "Whether or not a leader exists.", hasLeader)
        page.gauge(
            "etcd_server_is_leader", "Whether or not this member is a leader.",
            member.isLeader ? 1 : 0)
        page.gauge(
            "etcd_server_is_learner", "Whether or not this member is a learner.",
            isLearner ? 1 : 0)
        page.counter(
            "etcd_server_leader_changes_seen_total", "The number of leader changes seen.",
            metrics.leaderChanges)
        page.gauge(
            "etcd_server_proposals_committed_total",
            "The total number of consensus proposals committed.", status.commitIndex.rawValue)
        page.gauge(
            "etcd_server_proposals_applied_total",
            "The total number of consensus proposals applied.", status.appliedIndex.rawValue)
        page.gauge(
            "etcd_server_proposals_pending", "The current number of pending proposals to commit.",
            member.waitingCount)
        page.counter(
            "etcd_server_proposals_failed_total", "Proposals that timed out or found no leader.",
            member.failedProposalCount)
        page.line(
            "etcd_server_id", "gauge", "This member's ID, in hexadecimal.",
            "{server_id=\"\(MemberRecord.hex(member.id.rawValue))\"}", "1")
        page.gauge(
            "etcd_server_quota_backend_bytes", "Current backend storage quota size in bytes.",
            settings.effectiveQuotaBytes)
        page.line(
            "etcd_server_version", "gauge", "Which version is running.",
            "{server_version=\"\(ServerVersion.etcd)\"}", "1")
        page.line(
            "etcd_cluster_version", "gauge", "Which version the cluster has.",
            "{cluster_version=\"3.6\"}", "1")
    }

    private func writeStore(_ page: inout MetricsPage, _ status: MemberStatus) {
        let watches = member.watchCounts
        page.gauge(
            "etcd_mvcc_db_total_size_in_bytes", "Total size of the underlying database in bytes.",
            status.allocatedBytes)
        page.gauge(
            "etcd_mvcc_db_total_size_in_use_in_bytes",
            "Total size of the underlying database logically in use in bytes.", status.inUseBytes)
        page.counter(
            "etcd_mvcc_put_total", "Total number of puts seen by this member.", metrics.puts)
        page.counter(
            "etcd_mvcc_delete_total", "Total number of deletes seen by this member.",
            metrics.deletes)
        page.counter(
            "etcd_mvcc_range_total", "Total number of ranges seen by this member.", metrics.ranges)
        page.counter(
            "etcd_mvcc_txn_total", "Total number of txns seen by this member.",
            metrics.transactions)
        page.gauge(
            "etcd_debugging_mvcc_keys_total", "Total number of keys.", member.keyCount)
        page.gauge(
            "etcd_debugging_mvcc_current_revision", "The current revision of store.",
            member.revision.rawValue)
        page.gauge(
            "etcd_debugging_mvcc_compact_revision", "The revision of the last compaction.",
            member.compactRevision.rawValue)
        page.gauge(
            "etcd_debugging_mvcc_watcher_total", "Total number of watchers.", watches.all)
        page.gauge(
            "etcd_debugging_mvcc_slow_watcher_total", "Total number of unsynced slow watchers.",
            watches.unsynced)
        page.gauge(
            "etcd_debugging_mvcc_watch_stream_total", "Total number of watch streams.",
            sinks.count)
    }

    private func writeTimes(_ page: inout MetricsPage) {
        page.histogram(
            "etcd_disk_backend_commit_duration_seconds",
            "The latency distributions of commit called by backend.", metrics.backendCommits)
        page.histogram(
            "etcd_disk_wal_fsync_duration_seconds",
            "The latency distributions of fsync called by WAL.", syncTimes.histogram)
        page.counter(
            "etcd_network_peer_sent_bytes_total", "The total number of bytes sent to peers.",
            links.sentBytes)
        page.counter(
            "etcd_network_peer_received_bytes_total",
            "The total number of bytes received from peers.", links.receivedBytes)
        page.gauge(
            "etcd_network_active_peers", "The current number of active peer connections.",
            links.connected.count)
    }

    private func writeProcess(_ page: inout MetricsPage) {
        let facts = ProcessFacts.read()
        page.gauge(
            "process_resident_memory_bytes", "Resident memory size in bytes.",
            facts.residentBytes)
        page.gauge(
            "process_virtual_memory_bytes", "Virtual memory size in bytes.", facts.virtualBytes)
        page.counter(
            "keelson_log_dropped_lines_total", "Log lines that could not be written in time.",
            LogQueue.droppedLines)
        page.gauge("os_fd_used", "Number of open file descriptors.", facts.openFiles)
        for name in ["os_fd_limit", "process_max_fds"] {
            page.gauge(name, "Limit of open file descriptors.", facts.openFilesMax)
        }
        page.gauge("process_open_fds", "Number of open file descriptors.", facts.openFiles)
        page.line(
            "process_cpu_seconds_total", "counter",
            "Total user and system CPU time spent in seconds.", "", "\(facts.cpuSeconds)")
    }

    private func writePeers(_ page: inout MetricsPage) {
        let peers: [(labels: String, link: PeerLink)] = links.links.map {
            ("To=\"\(links.hex($0.peer))\"", $0)
        }
        let failures: String = "etcd_network_peer_sent_failures_total"
        page.head(failures, "counter", "Messages that could not be sent to a peer.")
        for (labels, link) in peers { page.value(failures, "{\(labels)}", "\(link.sendFailures)") }
        let times: String = "etcd_network_peer_round_trip_time_seconds"
        page.head(times, "histogram", "TCP round-trip time to a peer.")
        for (labels, link) in peers { page.buckets(times, labels, link.roundTrips) }
    }

    private func writeRequestDurations(_ page: inout MetricsPage) {
        let name: String = "etcd_server_request_duration_seconds"
        page.head(name, "histogram", "Time from a request's arrival to its response, by type.")
        for route in router.routes {
            for (isSuccess, isReadOnly) in [(true, false), (false, false), (true, true), (false, true)] {
                let times: Histogram = route.durations(isSuccess: isSuccess, isReadOnly: isReadOnly)
                guard times.count > 0, let type = route.requestType(isReadOnly: isReadOnly) else { continue }
                page.buckets(name, "success=\"\(isSuccess)\",type=\"\(type)\"", times)
            }
        }
    }

    private func writeCalls(_ page: inout MetricsPage) {
        page.counter(
            "etcd_network_client_grpc_received_bytes_total", "Bytes of gRPC request messages.",
            router.receivedBytes)
        page.counter(
            "etcd_network_client_grpc_sent_bytes_total", "Bytes of gRPC response messages.",
            router.sentBytes)
        let routes: [GRPCRoute] = router.routes
        page.head("grpc_server_started_total", "counter", "RPCs started on the server.")
        for route in routes {
            page.value("grpc_server_started_total", "{\(route.labels)}", "\(route.started)")
        }
        page.head("grpc_server_handled_total", "counter", "RPCs completed, by status code.")
        for route in routes {
            for code in GRPCStatus.Code.allCases where route.handled(code) > 0 {
                page.value(
                    "grpc_server_handled_total",
                    "{grpc_code=\"\(code.goName)\",\(route.labels)}", "\(route.handled(code))")
            }
        }
        page.family(
            "grpc_server_msg_received_total", "Messages of requests.",
            routes.map { ($0.labels, "\($0.received)") })
        page.family(
            "grpc_server_msg_sent_total", "Messages of responses.",
            routes.map { ($0.labels, "\($0.sent)") })
        page.family(
            "etcd_server_client_requests_total", "RPCs started, by type.",
            ["stream", "unary"].map { type in
                let count: UInt64 = routes.filter { $0.labels.hasSuffix(type + "\"") }
                    .reduce(0) { $0 + $1.started }
                return ("client_api_version=\"unknown\",type=\"\(type)\"", "\(count)")
            })
        guard router.measuresLatency else { return }
        page.head("grpc_server_handling_seconds", "histogram", "Latency of RPCs.")
        for route in routes where route.started > 0 {
            page.buckets("grpc_server_handling_seconds", route.labels, route.latencies)
        }
    }
}

extension GRPCRoute {
    /// etcd's name for the requests of this method; nil for those that it does not time.
    fileprivate func requestType(isReadOnly: Bool) -> String? {
        switch name {
        case "Txn": isReadOnly ? "ReadonlyTxn" : name
        // A range that was refused before it was known to be one is left out, as in etcd.
        case "Range": isReadOnly ? name : nil
        case "Compact": "Compaction"
        case "Put", "DeleteRange", "LeaseGrant", "LeaseRevoke", "Alarm": name
        case _ where service == "etcdserverpb.Auth": name.hasPrefix("Auth") ? name : "Auth" + name
        default: nil
        }
    }

    fileprivate var labels: String {
        let type: String =
            switch name {
            case "LeaseKeepAlive": "bidi_stream"
            case "Watch": service == "etcdserverpb.Watch" ? "bidi_stream" : "server_stream"
            case "Snapshot", "Observe", "RangeStream": "server_stream"
            default: "unary"
            }
        return "grpc_method=\"\(name)\",grpc_service=\"\(service)\",grpc_type=\"\(type)\""
    }
}

extension GRPCStatus.Code {
    /// The name that gRPC's metrics have for it.
    var goName: String {
        switch self {
        case .ok: "OK"
        case .cancelled: "Canceled"
        default:
            "\(self)".prefix(1).uppercased() + "\(self)".dropFirst()
        }
    }
}

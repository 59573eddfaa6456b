internal import Environment
internal import EtcdAPI
internal import HostSystem
internal import Primitives
internal import Raft
internal import ReplicatedStore
internal import StoreModel
internal import Synchronization

/// etcd's series of leases, compactions, maintenance and health.
/// docs/reference/compatibility/etcd.md lists those that have no meaning here.
extension StoreNode {
    /// To be called at every tick.
    func measureTick(_ now: MonotonicInstant) {
        let period: Int64 = Int64(settings.heartbeatMilliseconds) * 1_000_000
        if let last = metrics.lastTick, now.nanoseconds(since: last) > 2 * period, member.isLeader,
            !links.links.isEmpty
        {
            metrics.lateHeartbeats += 1
        }
        metrics.lastTick = now
        var began: MonotonicInstant? = metrics.compaction?.began
        if let known = metrics.compaction, known.revision != member.compactRevision {
            began = began ?? now
        }
        if let start = began, !member.isCompacting {
            metrics.compactions.observe(nanoseconds: now.nanoseconds(since: start) * 1_000)
            metrics.lastCompactionSeconds = Int64(HostClock.unixSeconds)
            began = nil
        }
        metrics.compaction = (member.compactRevision, began)
    }

    func writeActivity(_ page: inout MetricsPage) {
        writeLeases(&page)
        writeHistory(&page)
        writeMaintenance(&page)
        writeRequests(&page)
    }

    private func writeLeases(_ page: inout MetricsPage) {
        let counts: MemberCounts = member.counts
        page.counter("etcd_debugging_lease_granted_total", "Granted leases.", counts.leasesGranted)
        page.counter(
            "etcd_debugging_lease_renewed_total", "Renewals seen as leader.", counts.leasesRenewed)
        page.counter(
            "etcd_debugging_lease_revoked_total", "Revoked and expired leases.",
            counts.leasesRevoked)
        page.counter(
            "etcd_debugging_server_lease_expired_total", "Expired leases.", counts.leasesExpired)
        page.histogram(
            "etcd_debugging_lease_ttl_total", "TTLs of granted leases, in seconds.",
            Histogram(
                bounds: (0..<MemberCounts.ttlBuckets).map { Double(1 << $0) },
                counts: counts.ttlCounts, sumSeconds: counts.ttlSumSeconds))
    }

    private func writeHistory(_ page: inout MetricsPage) {
        let prefix: String = "etcd_debugging_mvcc_"
        page.gauge(
            "etcd_debugging_auth_revision", "Revision of users and roles.", member.authRevision)
        page.counter(prefix + "events_total", "Events sent to watchers.", metrics.events)
        page.gauge(
            prefix + "total_put_size_in_bytes", "Keys and values put.", member.counts.putBytes)
        page.counter(
            prefix + "db_compaction_keys_total", "Records removed by compactions.",
            member.compactedRecordCount)
        page.gauge(
            prefix + "db_compaction_last", "End of the last compaction, since 1970; 0 for none.",
            metrics.lastCompactionSeconds)
        page.histogram(
            prefix + "db_compaction_total_duration_milliseconds", "Time of a compaction.",
            metrics.compactions)
        page.histogram(
            prefix + "db_compaction_pause_duration_milliseconds", "Time of a compaction's slice.",
            metrics.compactionPauses)
        page.gauge(
            "etcd_mvcc_db_open_read_transactions", "Large ranges and snapshots under way.",
            slicedRanges.count + quietWork.runningCount)
    }

    private func writeMaintenance(_ page: inout MetricsPage) {
        let (times, bytes): (Histogram, Int) = syncTimes.writes.withLock { $0 }
        page.histogram("etcd_disk_wal_write_duration_seconds", "Time of a write to the log.", times)
        page.gauge("etcd_disk_wal_write_bytes_total", "Bytes written to the log.", bytes)
        page.histogram(
            "etcd_disk_backend_defrag_duration_seconds", "Time of a defragmentation.",
            metrics.defragmentations)
        page.gauge(
            "etcd_disk_defrag_inflight", "Whether a defragmentation is under way.",
            min(1, metrics.runningDefragmentations))
        page.histogram(
            "etcd_disk_backend_snapshot_duration_seconds", "Time to send a snapshot to a client.",
            metrics.snapshots)
        page.histogram(
            "etcd_snap_db_save_total_duration_seconds", "Time to install the leader's snapshot.",
            metrics.snapshotInstalls)
        page.gauge(
            "etcd_server_snapshot_apply_in_progress_total", "Whether one is being installed.",
            member.isInstalling ? 1 : 0)
        page.histogram("etcd_mvcc_hash_duration_seconds", "Time of Hash.", metrics.hashes)
        page.histogram(
            "etcd_mvcc_hash_rev_duration_seconds", "Time of HashKV.", metrics.revisionHashes)
        page.family(
            "etcd_debugging_server_alarms", "Alarms that are raised.",
            member.alarms.map {
                ("alarm_type=\"\($0.kind.wireName)\",server_id=\"\(links.hex($0.member))\"", "1")
            })
        page.family(
            "etcd_network_known_peers", "The members that this one knows.",
            member.memberList.map {
                ("Local=\"\(links.hex(member.id))\",Remote=\"\(links.hex($0.id))\"", "1")
            })
        page.counter(
            "etcd_server_learner_promote_successes", "Promoted learners.", metrics.promotions)
    }

    private func writeRequests(_ page: inout MetricsPage) {
        let applies: String = "etcd_server_apply_duration_seconds"
        page.head(applies, "histogram", "Time of a step that applies a batch of entries.")
        page.buckets(applies, "op=\"Batch\",success=\"true\",version=\"v3\"", metrics.applies)
        page.counter(
            "etcd_server_slow_apply_total", "Such steps above 100 ms.", metrics.slowApplies)
        let ranges: String = "etcd_server_range_duration_seconds"
        page.head(ranges, "histogram", "Time to read a range, or the first slice of a large one.")
        page.buckets(ranges, "success=\"true\"", metrics.rangeTimes)
        page.counter(
            "etcd_server_slow_read_indexes_total", "Repeated requests for a read index.",
            member.counts.slowReadIndexes)
        page.counter(
            "etcd_server_read_indexes_failed_total", "Refused requests for a read index.",
            member.counts.failedReadIndexes)
        page.counter(
            "etcd_server_heartbeat_send_failures_total", "Heartbeats that left a period late.",
            metrics.lateHeartbeats)
        page.counter(
            "etcd_server_health_success", "Good responses of /health.", metrics.healthSuccesses)
        page.counter(
            "etcd_server_health_failures", "Bad responses of /health.", metrics.healthFailures)
        page.family(
            "promhttp_metric_handler_requests_total", "Earlier scrapes.",
            [("code=\"200\"", "\(metrics.scrapes)")])
    }
}

internal import BackupArchive
internal import BackupPlan
internal import EtcdServer
internal import FoundationEssentials
internal import Logging
internal import Objects
internal import Primitives
internal import ResourceModel
internal import Synchronization

/// Shows the report in the API: a ConfigMap in kube-system for `keelson status`, and Events about
/// it. The ConfigMap hangs on a lease, so that it disappears with a member that no longer reports.
final class StatusPublisher {
    private static let statusTTLSeconds: Int64 = 120
    private static let eventTTLSeconds: Int64 = 3_600
    /// A failure that repeats updates its Event this often at most.
    private static let eventMilliseconds: Int64 = 10_000

    private let service: BackupService
    private let source: BackupSource
    private let name: String
    private let uid: String = UUID().uuidString.lowercased()
    private let started: Int64 = BackupService.now
    private var lease: LeaseID = .zero
    private var renewed: ContinuousClock.Instant = .now
    private var published: JSON?
    private var events: [String: (uid: String, count: Int, milliseconds: Int64)] = [:]

    init(_ service: BackupService, _ source: BackupSource) {
        self.service = service
        self.source = source
        let member: String = SnapshotName.plain(service.member).lowercased()
        let words: [Substring] = member.prefix(100).split(separator: "_")
        name = (["keelson-backup"] + words).joined(separator: "-")
    }

    func run() {
        while service.sleep(milliseconds: 1_000) {
            do {
                try publish(service.report.withLock { $0 })
            } catch {
                service.log.debug(
                    "cannot publish the backup status", metadata: ["error": "\(error)"])
            }
        }
    }

    private func publish(_ report: BackupReport) throws {
        if lease != .zero, ContinuousClock.now - renewed > .seconds(Self.statusTTLSeconds / 4) {
            if try !source.renew(lease) { published = nil }
            renewed = .now
        }
        let status: JSON = status(report)
        if status != published {
            lease = try source.put(
                "/registry/core/configmaps/kube-system/\(name)", status.encoded, lease: lease,
                ttlSeconds: Self.statusTTLSeconds)
            published = status
        }
        for (reason, notice) in report.notices {
            let last: (uid: String, count: Int, milliseconds: Int64) =
                events[reason] ?? (UUID().uuidString.lowercased(), 0, 0)
            let now: Int64 = BackupService.now
            guard notice.count > last.count, abs(now - last.milliseconds) >= Self.eventMilliseconds
            else { continue }
            let title: String = "\(name).\(reason.lowercased()).\(String(started, radix: 16))"
            _ = try source.put(
                "/registry/core/events/kube-system/\(title)",
                event(title, last.uid, reason, notice).encoded, lease: .zero,
                ttlSeconds: Self.eventTTLSeconds)
            events[reason] = (last.uid, notice.count, now)
        }
    }

    /// Leaves out the archived revision: publishing it would make another one to archive.
    private func status(_ report: BackupReport) -> JSON {
        let isContinuous: Bool =
            service.writers == .leaderArchives
            ? report.archivedMilliseconds != nil : service.settings.isContinuous
        var data: StringMap = [
            "member": service.member, "location": service.settings.location,
            "mode": !report.isActive
                ? "standby" : isContinuous ? "continuous" : "scheduled",
        ]
        if report.isActive, let time = report.snapshotMilliseconds {
            data["lastSnapshotTime"] = Timestamp.text(seconds: time / 1_000)
            data["lastSnapshotRevision"] = "\(report.snapshotRevision)"
        }
        for job in BackupReport.Job.allCases {
            data[job.rawValue + "Error"] = report.problems[job]
        }
        return CoreV1.ConfigMap.with {
            $0.metadata = metadata(name, uid, started)
            $0.metadata.labels = [RestoreSelection.statusLabel: "true"]
            $0.data = data
        }.json
    }

    private func event(
        _ title: String, _ eventUID: String, _ reason: String, _ notice: BackupReport.Notice
    ) -> JSON {
        let object = CoreV1.ObjectReference.with {
            $0.apiVersion = "v1"
            $0.kind = "ConfigMap"
            $0.namespace = "kube-system"
            $0.name = name
            $0.uid = uid
        }
        var event = CoreV1.Event.with { $0.involvedObject = object }
        event.metadata = metadata(title, eventUID, notice.firstMilliseconds)
        event.reason = reason
        event.message = String(notice.message.prefix(1_000))
        event.type = notice.isWarning ? "Warning" : "Normal"
        event.count = notice.count
        event.firstTimestamp = Self.time(notice.firstMilliseconds)
        event.lastTimestamp = Self.time(notice.lastMilliseconds)
        event.source.component = "keelson-backup"
        return event.json
    }

    private func metadata(_ name: String, _ uid: String, _ milliseconds: Int64) -> MetaV1.ObjectMeta
    {
        MetaV1.ObjectMeta.with {
            $0.name = name
            $0.namespace = "kube-system"
            $0.uid = uid
            $0.creationTimestamp = Self.time(milliseconds)
        }
    }

    private static func time(_ milliseconds: Int64) -> WallTime {
        WallTime(seconds: milliseconds / 1_000)
    }
}

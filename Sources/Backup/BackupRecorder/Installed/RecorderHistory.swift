internal import APIServer
internal import BackupHistory
internal import BackupScheduling
internal import EtcdServer
internal import HostSystem
internal import Logging
internal import ObjectHistory
internal import Primitives
internal import ResourceModel

/// A recorder's view of its own archive. It is opened with the first request, so an idle recorder has no memory in it.
actor RecorderHistory {
    private let recorder: Recorder
    private let location: String
    private let log: Logger
    private var open: (cluster: String, archive: ArchivedHistory, api: RecordedHistory?)?

    init(_ recorder: Recorder, location: String, log: Logger) {
        (self.recorder, self.location, self.log) = (recorder, location, log)
    }

    /// Waits up to five seconds for the archive to have all that the recorder has seen.
    func archive() async throws -> (archive: ArchivedHistory, newest: DatedRevision) {
        guard let (status, seen) = recorder.progress else {
            throw APIFailure.serviceUnavailable("it is starting")
        }
        let archive: ArchivedHistory
        if let open, open.cluster == status.cluster {
            archive = open.archive
        } else {
            archive = try ArchivedHistory(
                location: location, cluster: status.cluster, keys: recorder.keys, log: log
            ) { value, _ in
                value
            } service: { [recorder] in
                recorder.backups
            }
            open = (status.cluster, archive, nil)
        }
        let deadline: ContinuousClock.Instant = .now + .seconds(5)
        while true {
            guard let newest = try await archive.state(atOrBefore: .revision(Revision(.max))) else {
                throw APIFailure.expired("the recording has no snapshot yet")
            }
            if newest.revision >= seen || .now > deadline { return (archive, newest) }
            try await Task.sleep(for: .milliseconds(250))
        }
    }

    func api() async throws -> (api: RecordedHistory, newest: DatedRevision) {
        let (archive, newest): (ArchivedHistory, DatedRevision) = try await archive()
        if let api = open?.api { return (api, newest) }
        let api = try await RecordedHistory(
            archive, surroundings: .ofMachine, version: ServerVersion.keelson, log: log)
        if open?.archive === archive { open?.api = api }
        return (api, newest)
    }
}

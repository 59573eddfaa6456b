internal import HostSystem
internal import Runtimes

/// OOM kills that containerd misses. On cgroup v2 it watches the container's cgroup, which may go
/// before the event is read. The pod's cgroup counts the kills of its children and outlives them.
extension CRIRuntime {
    /// Notes the pod's count before a container starts.
    func watchOOMKills(of id: String, in cgroup: String) {
        oomWatches[id] = Self.oomKills(in: cgroup).map { (cgroup, $0) }
    }

    /// Gives a container that SIGKILL ended its true reason. The verdict is kept in the pod's
    /// directory, since the cgroup goes when the pod is over.
    func correctOOMKill(_ record: inout ContainerRecord) {
        guard var exit = record.state.exit else { return }
        let watch: (cgroup: String, kills: Int)? = oomWatches.removeValue(forKey: record.id)
        guard exit.code == 137, exit.reason == .error,
            let uid = record.spec.labels[CRIRequests.uidLabel]
        else { return }
        let mark: String = "\(nodeDirectory)/pods/\(uid)/oom-killed.\(record.spec.name)"
        if let watch, Self.oomKills(in: watch.cgroup) ?? 0 > watch.kills {
            // The status needs the last two runs. Without the file the reason may become `Error` again.
            let earlier: String = String((HostFiles.text(mark) ?? "").suffix(record.id.count))
            try? HostFiles.replace(mark, with: Array((earlier + record.id).utf8))
        } else if HostFiles.text(mark)?.contains(record.id) != true {
            return
        }
        exit.reason = .outOfMemory
        record.state = .exited(exit)
    }

    /// Nil on cgroup v1.
    private static func oomKills(in cgroup: String) -> Int? {
        HostFiles.text("/sys/fs/cgroup\(cgroup)/memory.events")?
            .firstMatch(of: #/(?m)^oom_kill (\d+)$/#).flatMap { Int($0.1) }
    }
}

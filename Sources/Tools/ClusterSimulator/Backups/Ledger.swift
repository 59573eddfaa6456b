internal import Glibc
internal import HostSystem
internal import Primitives
internal import ResourceModel
internal import Runtimes

/// An application that commits rows to its volume, and the oracle of what it has committed. Each row has a number of
/// its own, so the last one names the whole state of the volume.
final class Ledger {
    /// The application has found other rows than it had left.
    struct Change {
        let from: Int
        let to: Int
    }

    static let claim: String = "data-app-0"
    /// It is written once, and may be deleted by mistake.
    static let photo: String = "photo"

    let namespace: String
    private(set) var state: Int = 0
    private(set) var writeCount: Int = 0
    /// Where it has written last.
    private(set) var place: (machine: Machine, directory: Descriptor)?
    /// While a command may replace its data: since when, and what has happened.
    private var watch: (sinceMilliseconds: Int64, changes: [Change])?
    /// The times at which the volume has had each state, or may have.
    private var spans: [(state: Int, from: Int64, until: Int64)] = [(0, 0, .max)]
    /// A container keeps the directory that it has started on, wherever that is moved.
    private var mounts: [String: Descriptor] = [:]
    private var lastRow: Int = 0
    private let story: Story

    init(in namespace: String, _ story: Story) { (self.namespace, self.story) = (namespace, story) }

    static var now: Int64 { Scheduler.shared.wallNanoseconds / 1_000_000 }

    var manifest: JSON {
        let container: JSON = [
            "name": "c", "image": "host", "command": ["ledger", .string(namespace)],
            "volumeMounts": [["name": "data", "mountPath": "/data"]],
        ]
        let claim: JSON = [
            "accessModes": ["ReadWriteOnce"], "resources": ["requests": ["storage": "1Mi"]],
        ]
        let pod: JSON = ["automountServiceAccountToken": false, "containers": [container]]
        let spec: JSON = [
            "selector": ["matchLabels": ["app": "app"]],
            "template": ["metadata": ["labels": ["app": "app"]], "spec": pod],
            "volumeClaimTemplates": [["metadata": ["name": "data"], "spec": claim]],
        ]
        return [
            "apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": ["name": "app"],
            "spec": spec,
        ]
    }

    func states(from start: Int64, until end: Int64) -> Set<Int> {
        Set(spans.filter { $0.from <= end && $0.until >= start }.map(\.state))
    }

    func expectChanges() { watch = (Self.now, []) }

    func takeChanges() -> [Change] { watch.take()?.changes ?? [] }

    func path(of file: String) -> String {
        "/proc/self/fd/\(place?.directory.number ?? -1)/\(file)"
    }

    /// Each of its running containers commits a row.
    func write(on machines: [Machine]) throws {
        for machine in machines where machine.isOn {
            for container in machine.runtime.records.containers
            where container.state.isRunning && container.spec.command == ["ledger", namespace]
                && !machine.runtime.isFrozen(container.id)
            {
                let source: String =
                    container.spec.mounts.first { $0.target == "/data" }?.source ?? ""
                let directory: Descriptor =
                    try mounts[container.id] ?? HostFiles.open(source, O_RDONLY | O_DIRECTORY)
                (mounts[container.id], place) = (directory, (machine, directory))
                try commit()
            }
        }
    }

    private func commit() throws {
        let rows: String = HostFiles.text(path(of: "rows")) ?? ""
        guard rows == HostFiles.text(path(of: "index")) ?? "" else {
            story.fail("torn", "the files of \(namespace) are of different moments")
        }
        let found: Int = rows.split(separator: " ").last.flatMap { Int($0) } ?? 0
        if found != state {
            story.tell("  \(namespace) finds row \(found) in place of \(state)")
            guard let since = watch?.sinceMilliseconds else {
                story.fail("data", "\(namespace) has lost rows, and no command has asked for that")
            }
            watch?.changes.append(Change(from: state, to: found))
            enter(found, since: since)
        }
        (lastRow, writeCount) = (lastRow + 1, writeCount + 1)
        for file in lastRow == 1 ? [Self.photo, "rows", "index"] : ["rows", "index"] {
            try HostFiles.write(Bytes("\(rows) \(lastRow)".utf8), at: path(of: file), mode: 0o600)
        }
        enter(lastRow, since: Self.now)
    }

    private func enter(_ next: Int, since: Int64) {
        spans[spans.count - 1].until = Self.now
        spans.append((next, since, .max))
        state = next
    }
}

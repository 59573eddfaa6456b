internal import ClusterAccess
internal import CommandSupport
internal import FoundationEssentials
internal import HostNetwork
internal import HostSystem
internal import MachineChecks
internal import Primitives
internal import ResourceModel
internal import Runtimes

/// The archive of `keelson doctor --bundle`. It takes only the files, commands and kinds that are
/// listed here, and all of them pass through a `CredentialRedactor` before they reach the disk.
final class SupportBundle {
    private static let logBytesMax: Int = 1 << 20
    private static let logs: [String] = [
        "server.log", "server.log.1", "node/containerd.log", "node/dns/log", "node/gateway/log",
    ]
    private static let commands: [String: [String]] = [
        "kernel": ["uname", "-a"], "os-release": ["cat", "/etc/os-release"],
        "modules": ["cat", "/proc/modules"], "cgroups": ["findmnt", "-t", "cgroup,cgroup2"],
        "memory": ["cat", "/proc/meminfo"], "disks": ["df", "-hl"], "clock": ["timedatectl"],
        "addresses": ["ip", "address"], "routes": ["ip", "route"],
        "nftables": ["nft", "list", "ruleset"],
        "iptables": ["iptables-save"], "containerd": ["containerd", "--version"],
        "runc": ["runc", "--version"],
        "journal": [
            "journalctl", "--no-pager", "--lines=5000", "--unit=keelson-server",
            "--unit=keelson-agent",
            "--unit=keelson-store",
        ],
    ]
    private static let kinds: [String] = [
        "nodes", "pods", "events", "services", "endpointslices", "deployments", "statefulsets",
        "daemonsets", "jobs", "persistentvolumes", "persistentvolumeclaims", "networkpolicies",
        "modeldeployments.models.keelson.dev",
    ]

    private let path: String
    /// Beside the archive, which shows early whether that can be written.
    private let draft: String
    private var scrubber: CredentialRedactor = CredentialRedactor()
    private var texts: [String: String] = [:]
    private var objects: [String: JSON] = [:]

    init(path: String) throws {
        self.path = path
        draft =
            URL(filePath: BytePath(path).directory).path + "/.keelson-doctor-" + UUID().uuidString
        guard !path.isEmpty, !HostFiles.isFolder(path), HostFiles.isFolder(BytePath(path).directory)
        else {
            throw CommandFailure(
                "--bundle \(GoText.quoted(path)) must name a file in a directory that exists")
        }
        do throws(HostFailure) {
            try HostFiles.makeFolder(draft)
        } catch {
            throw CommandFailure("cannot write \(path): \(error)")
        }
    }

    func collectMachine(dataDirectory: String?, kubeconfig: String?) {
        texts["version.txt"] = Self.output(of: ["env", LocalNode.program, "--version"])
        for (name, command) in Self.commands {
            texts["machine/\(name).txt"] = Self.output(of: command)
        }
        let configurations: [String] = [kubeconfig ?? Standard.variable("KUBECONFIG")].compactMap {
            $0
        }
        let usual: [String] =
            configurations.map { BytePath($0).directory } + [
                (Standard.variable("HOME") ?? "") + "/.keelson/server", "/var/lib/keelson/server",
                "/var/lib/keelson/agent", "default.keelson", "agent.keelson",
            ]
        let directories: Set<String> = Set(
            (dataDirectory.map { [$0] } ?? usual).compactMap(HostMounts.canonical))
        for (index, directory) in directories.sorted().filter({
            HostFiles.status($0 + "/server.lock") != nil
        }).enumerated() {
            collectLogs(in: directory, as: index == 0 ? "logs" : "logs-\(index + 1)")
        }
    }

    func collectLogs(in directory: String, as name: String) {
        for log in Self.logs where HostFiles.status("\(directory)/\(log)") != nil {
            let tail: String = Self.output(of: [
                "tail", "-c", "\(Self.logBytesMax)", "--", "\(directory)/\(log)",
            ])
            // Half a line may hold half a secret, which nothing would recognise.
            let isCut: Bool = tail.utf8.count >= Self.logBytesMax
            texts["\(name)/\(BytePath(log).components.joined(separator: "-"))"] =
                isCut ? String(tail.drop { !$0.isNewline }) : tail
        }
    }

    /// Secrets are read only to know what to remove from the rest.
    func collect(_ session: Session, as name: String) {
        for kind in Self.kinds + ["secrets"] {
            do {
                let items: [JSON] = try session.list(
                    session.directory.kind(named: kind), namespace: ""
                ).items
                for item in items { scrubber.hideValues(of: item) }
                if kind != "secrets" { objects["\(name)/\(kind).json"] = .array(items) }
            } catch {
                texts["\(name)/errors.txt", default: ""] += "\(kind): \(session.text(error))\n"
            }
        }
        // Other servers than Keelson's have no such route.
        objects["\(name)/status.json"] = try? session.client.json(
            ClusterClient.Request("GET", "/keelson/v1/status"))
    }

    func write(report: [String]) throws {
        texts["doctor.txt"] = report.joined(separator: "\n") + "\n"
        var files: [String: Bytes] = texts.mapValues { Bytes(scrubber.scrubbed(text: $0).utf8) }
        for (name, object) in objects {
            let lines: [String] = (object.arrayValue ?? [object]).map {
                scrubber.scrubbed($0).encodedText
            }
            files[name] = Bytes("[\n\(lines.joined(separator: ",\n"))\n]\n".utf8)
        }
        do {
            for (name, bytes) in files {
                let place: String = "\(draft)/keelson-doctor/\(name)"
                try HostFiles.makeFolder(BytePath(place).directory)
                try HostFiles.write(bytes, at: place, mode: 0o600)
            }
            try HostFiles.write([], at: draft + "/archive", mode: 0o600)
            try HostCommand.run(["tar", "-czf", draft + "/archive", "-C", draft, "keelson-doctor"])
            try HostFiles.rename(draft + "/archive", to: path)
        } catch {
            throw CommandFailure("cannot write \(path): \(error)")
        }
    }

    func discard() {
        // It holds nothing but scrubbed copies.
        try? HostFiles.removeTree(draft)
    }

    /// A command's failure is worth reporting too.
    private static func output(of command: [String]) -> String {
        do { return try HostCommand.run(command) } catch { return "\(error)\n" }
    }
}

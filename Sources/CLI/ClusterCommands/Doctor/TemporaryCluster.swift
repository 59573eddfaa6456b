internal import ArgumentParser
internal import CommandSupport
internal import Containerd
internal import FoundationEssentials
internal import HostNetwork
internal import HostSystem
internal import ResourceModel
internal import Runtimes

/// A cluster of `keelson up` that lasts for one trial, on a machine that has none.
enum TemporaryCluster {
    /// What `keelson down --purge` leaves on.
    private static let sysctls: [String] = [
        "/proc/sys/net/ipv4/ip_forward", "/proc/sys/net/bridge/bridge-nf-call-iptables",
    ]

    /// - Returns: the problems.
    static func tryContainer(collectingInto archive: SupportBundle?) -> [String] {
        let directory: String =
            (Standard.variable("TMPDIR") ?? "/var/tmp") + "/keelson-doctor-" + UUID().uuidString
        guard ImageFileSystem.obstacle(nodeDirectory: directory, settings: .init()) == nil else {
            return ["not tried: set TMPDIR to a directory on ext4, XFS, Btrfs or tmpfs"]
        }
        let data: [String] = ["--data-dir", directory + "/data"]
        let wereOff: [String] = sysctls.filter { HostFiles.text($0)?.hasPrefix("1") != true }
        var problems: [String]
        do {
            try HostFiles.makeFolder(directory)
            // Without the variables that configure a real server, such as KEELSON_TOKEN.
            try HostCommand.run(
                ["env", "-i", "PATH=\(Standard.variable("PATH") ?? "")", LocalNode.program, "up"]
                    + data
                    + ["--runtime", "containerd", "--api-listen", "127.0.0.1:0"])
            let session: Session = try ClusterOptions.parse([
                "--kubeconfig", directory + "/data/kubeconfig", "--request-timeout", "15s",
            ]).session()
            let node: JSON? = try Interruption.wait(.seconds(180)) {
                try Interruption.retrying {
                    try session.list(session.directory.kind(named: "nodes"), namespace: "").items
                        .first
                }
            }
            problems =
                node.map { ContainerSmokeTest(session, node: $0).run() } ?? [
                    "no node has registered"
                ]
            archive?.collect(session, as: "temporary-cluster")
        } catch {
            problems = ["\(error)"]
        }
        archive?.collectLogs(in: directory + "/data", as: "temporary-cluster")
        do {
            try HostCommand.run(["env", LocalNode.program, "down", "--purge"] + data)
            try HostFiles.removeTree(directory)
            for path in wereOff where HostFiles.status(path) != nil {
                try HostFiles.append("0", to: path)
            }
        } catch {
            problems.append("cannot remove the temporary cluster in \(directory): \(error)")
        }
        return problems
    }
}

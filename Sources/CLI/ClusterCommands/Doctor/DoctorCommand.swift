package import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import Containerd
internal import Diagnosis
internal import Glibc
internal import HostNetwork
internal import HostSystem
internal import MachineChecks
internal import Objects
internal import ProblemPlanning
internal import ResourceModel
internal import Runtimes
internal import Sync
internal import SyncPlanning

/// `keelson doctor`.
package struct DoctorCommand: ParsableCommand {
    package static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "doctor",
        abstract: "Check this machine, and start a container and reach it through a Service.",
        discussion: """
            On a machine that is not a node yet, it starts a temporary cluster and removes it again. \
            Exits with 1 if there is a problem.

            sudo keelson doctor --bundle report.tar.gz
            """)

    @Option(
        help: ArgumentHelp("Write logs and state for a bug report, as tar.gz.", valueName: "file"),
        completion: .file())
    var bundle: String?
    @Option(
        help: ArgumentHelp(
            "Data directory of the node, for its kubeconfig and logs (default: detected).",
            valueName: "dir"), completion: .directory)
    var dataDir: String?
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

    package func run() throws {
        let report: DoctorReport = DoctorReport()
        do {
            var options: ClusterOptions = cluster
            options.requestTimeout = cluster.requestTimeout ?? "15s"
            if let dataDir {
                guard HostFiles.isFolder(dataDir) else {
                    throw CommandFailure("--data-dir \(dataDir) is not a directory")
                }
                if options.kubeconfig == nil, HostFiles.status(dataDir + "/kubeconfig") != nil {
                    options.kubeconfig = dataDir + "/kubeconfig"
                }
            }
            let archive: SupportBundle? = try bundle.map(SupportBundle.init(path:))
            defer { archive?.discard() }
            InterruptFlag.catchSignals()
            try examine(options, report, archive)
            try archive?.write(report: report.lines)
            if let bundle { Standard.say("wrote \(bundle); read it before you share it") }
        } catch {
            Standard.complain(CommandFailure.text(error, place: ""))
            throw ExitCode(1)
        }
        guard report.finish() else { throw ExitCode(1) }
    }

    private func examine(
        _ options: ClusterOptions, _ report: DoctorReport, _ archive: SupportBundle?
    ) throws {
        let isNamed: Bool = options.server != nil || options.context != nil
        var session: Session?
        if try isNamed || !options.configuration().currentContext.isEmpty {
            session = try options.session()
        }
        var nodes: [JSON] = []
        var isReachable: Bool = true
        do {
            if let session { nodes = try settledNodes(session) }
        } catch {
            isReachable = false
            report.add(
                "cluster", ["API: \((session?.text(error) ?? "").trimmingPrefix("error: "))"])
        }
        let own: JSON? = LocalNode.find(among: nodes)
        let found: [MachineProblem] = checkMachine(own, session, report)
        if session != nil, isReachable {
            report.add(
                "cluster",
                clusterProblems(options, nodes, own: own, found: found) + missingPrograms(session))
        }
        let check: String = "container and Service"
        if let session, let own {
            report.add(check, ContainerSmokeTest(session, node: own).run())
        } else if LocalNode.hasPodNetwork {
            report.add(
                check,
                [
                    "not tried: this machine has a node, so it needs that cluster's API and an administrator's --kubeconfig"
                ])
        } else if Self.obstacle() != nil {
            report.add(check, ["not tried: see above"])
        } else {
            report.note("starting a temporary cluster, since this machine is not a node")
            report.add(check, TemporaryCluster.tryContainer(collectingInto: archive))
        }
        archive?.collectMachine(dataDirectory: dataDir, kubeconfig: options.kubeconfig)
        if let session, isReachable { archive?.collect(session, as: "cluster") }
    }

    /// A node that was just started gets a moment to register and become ready.
    private func settledNodes(_ session: Session) throws -> [JSON] {
        var nodes: [JSON] = []
        _ = try Interruption.wait(.seconds(20)) { () -> Bool? in
            nodes = try session.list(session.directory.kind(named: "nodes"), namespace: "").items
            guard let own = LocalNode.find(among: nodes) else { return nodes.isEmpty ? nil : true }
            return Readiness.hasCondition(own, "Ready", "True") ? true : nil
        }
        return nodes
    }

    /// - Returns: what it found that the node would report too.
    private func checkMachine(_ own: JSON?, _ session: Session?, _ report: DoctorReport)
        -> [MachineProblem]
    {
        let synchronized: String? = try? HostCommand.run([
            "timedatectl", "show", "--property=NTPSynchronized",
        ])
        if synchronized?.contains("=no") == true {
            report.note("the clock is not synchronized. \(ClockSkew.remedy)")
        }
        for note in MachineNotes.all() + SyncPrograms.shortcomings() { report.note(note) }
        if let own, !LocalNode.runsImages(own) {
            report.note(
                "this node uses the process runtime, which needs no modules or firewall rules")
            return []
        }
        guard geteuid() == 0 else {
            let remedy: String =
                "the checks of this machine need root: run keelson doctor with sudo"
            // A node checks itself, and its findings come with the cluster's.
            if own == nil { report.add("machine", [remedy]) } else { report.note(remedy) }
            return []
        }
        report.add("programs", [Self.obstacle()].compactMap { $0 })
        // A node that runs has passed this check, with the directory and drop-in files of its flags.
        if own == nil {
            let obstacle: String? = ImageFileSystem.obstacle(
                nodeDirectory: (dataDir ?? "/var/lib/keelson/server") + "/node",
                settings: ContainerdSettings())
            report.add("data directory", [obstacle].compactMap { $0 })
        }
        let (kernel, lacksVXLAN): ([MachineProblem], Bool) = Self.kernelProblems(isNode: own != nil)
        if lacksVXLAN { report.note(KernelInspection.problem(.vxlan).message) }
        report.add("kernel", kernel.map(\.message))
        let firewall: [MachineProblem] = FirewallInspection.problems()
        report.add("firewall", firewall.map(\.message))
        return kernel + firewall
    }

    /// VXLAN stands apart, since direct routes do without it.
    static func kernelProblems(isNode: Bool) -> (problems: [MachineProblem], lacksVXLAN: Bool) {
        let missing: [KernelModule] = KernelInspection.missing(of: KernelModule.allCases)
        var problems: [MachineProblem] = missing.filter { $0 != .vxlan }.map(
            KernelInspection.problem)
        if isNode {
            problems += KernelInspection.disabledFeatures().filter { !problems.contains($0) }
        }
        return (problems, missing.contains(.vxlan))
    }

    static func obstacle() -> String? {
        ContainerdHost.obstacle() ?? NodePackage.containerd.obstacle
            ?? PodNetworkHost.missingProgram()
    }

    /// The controller of the ManifestSets may have another PATH, or run on another machine.
    private func missingPrograms(_ session: Session?) -> [String] {
        // A stock Kubernetes may have no such kind, and a tenant may not list it.
        let sets: [JSON]? = try? session.map {
            try $0.list($0.directory.kind(named: "manifestsets"), namespace: "").items
        }
        return (sets ?? []).map { ManifestSet($0) }.flatMap { set in
            set.status.problems.filter { $0.message.contains(SyncPrograms.absence) }.map {
                "manifestset/\(set.name): \($0.message)"
            }
        }
    }

    /// Those of `keelson status` that are not about workloads or backups.
    private func clusterProblems(
        _ options: ClusterOptions, _ nodes: [JSON], own: JSON?, found: [MachineProblem]
    ) -> [String] {
        let servers: ServerReports = ServerReports(options)
        var snapshot = ClusterSnapshot(now: WallTime(seconds: Standard.nowSeconds))
        snapshot.lists["Node"] = nodes.map {
            var node = Resource($0)
            node.json["kind"] = "Node"
            return node
        }
        snapshot.reported = MachineFindings.all(in: snapshot)
        let told: [String] = found.map { "node/\(own?.objectName ?? ""): \($0.message)" }
        return servers.store.problems + servers.problems
            + DiagnosisReport(snapshot).findings.map(\.headline).filter { !told.contains($0) }
    }
}

/// The outcomes of the checks, printed as they come.
final class DoctorReport {
    private(set) var lines: [String] = []
    private var problemCount: Int = 0

    func add(_ check: String, _ problems: [String]) {
        problemCount += problems.count
        if problems.isEmpty { say("ok     ", Colour.green, check) }
        for problem in problems { say("problem", Colour.red, "\(check): \(problem)") }
    }

    func note(_ text: String) { say("note   ", Colour.yellow, text) }

    /// - Returns: whether all is well.
    func finish() -> Bool {
        let count: String = problemCount == 1 ? "1 problem" : "\(problemCount) problems"
        Standard.say(["", problemCount == 0 ? Colour.green("All is well.") : Colour.red(count)])
        return problemCount == 0
    }

    private func say(_ verdict: String, _ colour: (String) -> String, _ text: String) {
        lines.append("\(verdict)  \(text)")
        Standard.say("\(colour(verdict))  \(PlainText.line(text))")
    }
}

internal import CThawScript
internal import Glibc
package import HostSystem
internal import Primitives

/// Containers whose processes stand still: in the cgroup freezer, or by SIGSTOP where a container
/// has no cgroup. A shell that waits on a pipe thaws them if this process dies, and a journal
/// covers the death of both. Every call blocks.
package final class Freezer: Sendable {
    // SAFETY: the text is static, and ends with a zero.
    private static let thawing = unsafe String(cString: keelson_thaw_script())
    private static let timeoutMilliseconds: Int = 20_000

    private let journal: String
    private let watchdog: Int32
    private let pipe: Descriptor

    /// - Parameter journal: a file for this freezer alone. What a failed thaw has left in it is
    ///   thawed first.
    package init(_ containers: [ContainerRecord], journal: String) throws(HostFailure) {
        self.journal = journal
        try Self.replay(journal)
        try HostFiles.write([], at: journal, mode: 0o600)
        let ends: Pipe = try Pipe()
        let nothing: Descriptor = try HostFiles.open("/dev/null", O_WRONLY)
        watchdog = try Spawn(
            path: "/bin/sh", arguments: ["sh", "-c", Self.thawing, journal],
            standard: [ends.reader.number, nothing.number, nothing.number]
        ).start()
        pipe = ends.writer
        withExtendedLifetime((ends, nothing)) {}
        do {
            let groups: [Substring] = ProcessTable.all().flatMap {
                (HostFiles.text("/proc/\($0)/cgroup") ?? "").split(separator: "\n")
            }
            for container in containers { try freeze(container, groups) }
        } catch {
            try thaw()
            throw error
        }
    }

    /// To be called once.
    package func thaw() throws(HostFailure) {
        defer {
            kill(watchdog, SIGKILL)
            _ = Spawn.wait(for: watchdog)
        }
        try Self.thaw(journal: journal)
    }

    /// Thaws all that a journal names, and removes it.
    /// - Throws: the first failure. The journal then stays, for another attempt.
    package static func thaw(journal: String) throws(HostFailure) {
        try replay(journal)
        try HostFiles.remove(journal)
    }

    private static func replay(_ journal: String) throws(HostFailure) {
        guard HostFiles.status(journal) != nil else { return }
        let text: String = String(
            decoding: try HostFiles.read(journal, bytesMax: 16 << 20), as: UTF8.self)
        var failures: [HostFailure] = []
        for line in text.split(separator: "\n").reversed() {
            let step: [String] = line.split(separator: " ", maxSplits: 1).map(String.init)
            guard step.count == 2 else { continue }
            do throws(HostFailure) {
                if step[0] != "CONT" {
                    try HostFiles.append(step[0], to: step[1])
                } else if let process = Int32(step[1]), process > 1, kill(process, SIGCONT) != 0 {
                    throw HostFailure("send SIGCONT to process", step[1], errno)
                }
            } catch {
                // These mean that the container has ended.
                if ![ENOENT, ENODEV, ESRCH].contains(error.code) { failures.append(error) }
            }
        }
        if let failure = failures.first { throw failure }
    }

    private func note(_ value: String, _ target: String) throws(HostFailure) {
        let file: Descriptor = try HostFiles.open(journal, O_WRONLY | O_APPEND)
        try HostFiles.write(Bytes("\(value) \(target)\n".utf8), to: file.number, path: journal)
        withExtendedLifetime(file) {}
    }

    /// - Parameter groups: the lines of `/proc/PID/cgroup` of all processes.
    private func freeze(_ container: ContainerRecord, _ groups: [Substring]) throws(HostFailure) {
        let layout: CgroupLayout = .current
        if let mount = layout.controllerMounts["freezer"],
            let group = Self.group(of: container.id, controller: "freezer", among: groups)
        {
            let file: String = mount + group + "/freezer.state"
            try note("THAWED", file)
            try wait(file) { () throws(HostFailure) in
                try HostFiles.append("FROZEN", to: file)
                return HostFiles.text(file) == "FROZEN\n"
            }
        } else if let mount = layout.unifiedMount,
            let group = Self.group(of: container.id, controller: "", among: groups)
        {
            let file: String = mount + group + "/cgroup.freeze"
            try note("0", file)
            try HostFiles.append("1", to: file)
            try wait(file) {
                HostFiles.text(mount + group + "/cgroup.events")?.firstRange(of: "frozen 0") == nil
            }
        } else if case .running(let process, _) = container.state, process > 1 {
            try stop(process)
        } else {
            throw HostFailure("find the cgroup of container", container.id, ENOENT)
        }
    }

    /// Runtimes put a container's ID into the name of its cgroup, in which it may make others.
    static func group(of id: String, controller: String, among lines: [Substring]) -> String? {
        for line in lines where line.firstRange(of: id) != nil {
            let fields: [Substring] = line.split(
                separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
            guard fields.count == 3, fields[1] == controller else { continue }
            let levels: [String] = BytePath(fields[2]).components
            guard let own = levels.firstIndex(where: { $0.firstRange(of: id) != nil }) else {
                continue
            }
            return "/" + levels[...own].joined(separator: "/")
        }
        return nil
    }

    /// Stops a process, its session and its descendants, until none is left that could fork.
    private func stop(_ root: Int32) throws(HostFailure) {
        var signalled: Set<Int32> = []
        try wait("process \(root)") { () throws(HostFailure) in
            let families: [Int32: [ProcessFacts]] = ProcessTable.families()
            var all: Set<Int32> = []
            var pending: [Int32] = [root] + ProcessTable.session(root).map(\.identity.process)
            while let process = pending.popLast() {
                guard all.insert(process).inserted else { continue }
                pending += (families[process] ?? []).map(\.identity.process)
            }
            let fresh: Set<Int32> = all.subtracting(signalled)
            for process in fresh.sorted() {
                try note("CONT", "\(process)")
                kill(process, SIGSTOP)
            }
            signalled.formUnion(fresh)
            return fresh.isEmpty && all.allSatisfy(Self.standsStill)
        }
    }

    private static func standsStill(_ process: Int32) -> Bool {
        HostFiles.names(in: "/proc/\(process)/task").allSatisfy { thread in
            let status: String = HostFiles.text("/proc/\(process)/task/\(thread)/status") ?? ""
            // A parent waits in vfork, state D, for as long as its child is stopped.
            return ["R", "S"].allSatisfy { status.firstRange(of: "\nState:\t\($0)") == nil }
        }
    }

    private func wait(
        _ subject: String, until isDone: () throws(HostFailure) -> Bool
    ) throws(HostFailure) {
        for _ in 0..<Self.timeoutMilliseconds / 5 {
            if try isDone() { return }
            poll(nil, 0, 5)
        }
        throw HostFailure("freeze", subject, ETIMEDOUT)
    }
}

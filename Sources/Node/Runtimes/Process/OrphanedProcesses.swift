internal import Glibc
internal import HostSystem
internal import Primitives
internal import ResourceModel

/// Processes that outlive a server, found by their arguments when its data directory is gone.
package enum OrphanedProcesses {
    /// The arguments of a process; empty if it has exited.
    package static func arguments(of process: Int32) -> [String] {
        let bytes: Bytes = (try? HostFiles.read("/proc/\(process)/cmdline")) ?? []
        return bytes.split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
    }

    package static func children(of process: Int32) -> [Int32] {
        (ProcessTable.families()[process] ?? []).filter { !$0.isZombie }.map(\.identity.process)
    }

    /// The matching processes of our mount namespace. In another, an equal path is another file.
    package static func find(where matches: ([String]) -> Bool) -> [Int32] {
        let namespace: String? = HostFiles.link("/proc/self/ns/mnt")
        return ProcessTable.all().filter {
            matches(arguments(of: $0)) && HostFiles.link("/proc/\($0)/ns/mnt") == namespace
        }
    }

    /// Kills the process runtime's containers, the gateway and the DNS server of a node.
    /// - Parameter directories: the spellings of the node's directory.
    /// - Returns: how many of them were running.
    package static func endAll(ofNode directories: [String]) -> Int {
        let verbs: [String] = [ContainerShim.verb, ReleasedNames.gatewayVerb, "dns-server"]
        let found: [Int32] = find { words in
            words.count >= 3 && verbs.contains(words[1])
                && directories.contains { words[2].utf8.starts(with: ($0 + "/").utf8) }
        }
        let containers: [String] = found.map(arguments(of:))
            .filter { $0.count >= 3 && $0[1] == ContainerShim.verb }
            .map { ContainerFolder(path: $0[2]).id }
        end(found)
        guard !containers.isEmpty else { return found.count }
        var limits: ContainerLimits = ContainerLimits()
        (limits.memoryBytesMax, limits.cpuThousandthsMax, limits.processesMax) = (1, 1, 1)
        let cgroups: Cgroups = .probe()
        for id in containers { ContainerGroups(paths: cgroups.paths(of: id, limits)).remove() }
        return found.count
    }

    /// Kills processes and all their descendants, and waits a few seconds for them to exit.
    package static func end(_ roots: [Int32]) {
        guard !roots.isEmpty else { return }
        // A stopped shim still adopts orphans, so that none escapes, and records no exit.
        for root in roots { kill(root, SIGSTOP) }
        killUntilGone {
            let families: [Int32: [ProcessFacts]] = ProcessTable.families()
            var found: [Int32] = []
            var parents: [Int32] = roots
            while let parent = parents.popLast() {
                let children: [ProcessFacts] = families[parent] ?? []
                parents += children.map(\.identity.process)
                found += children.filter { !$0.isZombie }.map(\.identity.process)
            }
            return found
        }
        killUntilGone { roots.filter { ProcessTable.facts($0)?.isZombie == false } }
    }

    private static func killUntilGone(_ search: () -> [Int32]) {
        for _ in 0..<500 {
            let found: [Int32] = search()
            if found.isEmpty { return }
            for process in found { kill(process, SIGKILL) }
            poll(nil, 0, 10)
        }
    }
}

/// What runs containers: modelled on CRI, so that an engine behind a socket fits as well as
/// processes of this machine.
///
/// Contract: identifiers are the runtime's own. What was made stays known, over restarts of the
/// agent too, until it is removed. Every call may be repeated: stopping what has ended and
/// removing what is gone succeed. When a container ends no process of it is left. While an
/// engine is away every call throws `.unavailable`: an empty list always means that nothing is there.
package protocol ContainerRuntime: Sendable {
    /// What the runtime is and what it can do here.
    func status() async -> RuntimeStatus
    /// Nil for a runtime without images. One with images also has a pod network.
    var images: (any ImageStore)? { get }
    /// Uids of pods whose sandboxes, and identifiers of containers, that have changed:
    /// hints, the oldest of which are dropped when
    /// nobody reads, so that a reader lists everything now and then as well. For one reader.
    var changes: AsyncStream<String> { get }

    /// Takes what all pods together may use, where they have a common cgroup.
    func limitPods(to allocatable: CgroupLimits) async throws(RuntimeFailure)

    /// Makes a sandbox and answers its identifier.
    func makeSandbox(_ spec: SandboxSpec) async throws(RuntimeFailure) -> String
    /// Ends all containers of a sandbox at once; it takes no new ones.
    func stopSandbox(_ id: String) async throws(RuntimeFailure)
    /// Stops a sandbox and removes it with its containers.
    func removeSandbox(_ id: String) async throws(RuntimeFailure)
    /// The sandboxes of one pod, the oldest first.
    func sandboxes(ofPod uid: String) async throws(RuntimeFailure) -> [SandboxRecord]
    /// The file of a sandbox's network namespace; nil if it has the host's.
    func networkNamespace(of sandbox: String) async throws(RuntimeFailure) -> String?
    /// Nil if the runtime keeps no cgroup or network for it, or is away.
    func placement(of sandbox: String) async -> SandboxPlacement?
    /// Restores what other programs have taken from running sandboxes.
    /// - Returns: what it cannot restore, each with its remedy.
    func repairSandboxes() async -> [String]
    /// All sandboxes.
    func sandboxes() async throws(RuntimeFailure) -> [SandboxRecord]

    /// Makes a container in a sandbox and answers its identifier.
    func makeContainer(_ spec: ContainerSpec) async throws(RuntimeFailure) -> String
    /// Starts it; returns when its process runs.
    /// - Throws: `.start` if it cannot; the container is then one that has ended.
    func startContainer(_ id: String) async throws(RuntimeFailure)
    /// Asks it to end, and after the grace period makes it; returns when nothing of it runs. A
    /// later call may give it less time, never more, and does not ask again.
    func stopContainer(_ id: String, grace: Duration) async throws(RuntimeFailure)
    /// Gives a running container new limits, and its pod's cgroup those of the whole pod.
    func resize(_ id: String, to limits: CgroupLimits, in pod: SandboxSpec) async throws(RuntimeFailure)
    /// Removes one that does not run. Its log stays.
    func removeContainer(_ id: String) async throws(RuntimeFailure)
    /// All containers.
    func containers() async throws(RuntimeFailure) -> [ContainerRecord]
    /// All containers of a sandbox.
    func containers(in sandbox: String) async throws(RuntimeFailure) -> [ContainerRecord]
    /// One container.
    func container(_ id: String) async throws(RuntimeFailure) -> ContainerRecord
    /// Starts a process in a running container, with its environment and folder.
    func execute(_ spec: ExecSpec, in id: String) async throws(RuntimeFailure) -> any ExecStream
    /// The streams of a container's main process; nil if only its log can be followed.
    func attach(to id: String, withInput: Bool) async throws(RuntimeFailure) -> (any ExecStream)?
    /// Reads a container's log, giving it away in pieces; one that follows ends with the
    /// container.
    func readLog(
        of id: String, _ query: LogQuery, _ give: ([UInt8]) async throws -> Void) async throws
    /// What a running container uses.
    func stats(_ id: String) async throws(RuntimeFailure) -> ContainerStats
    /// The same for many, by identifier. Those that do not run are left out.
    func stats(of ids: [String]) async -> [String: ContainerStats]
}

extension ContainerRuntime {
    package func repairSandboxes() async -> [String] { [] }

    package func stats(of ids: [String]) async -> [String: ContainerStats] {
        var all: [String: ContainerStats] = [:]
        for id in ids { all[id] = try? await stats(id) }
        return all
    }
}

/// What a runtime is and can do.
package struct RuntimeStatus: Sendable, Equatable {
    /// Something that the machine may or may not allow.
    package struct Feature: Sendable, Equatable {
        /// As in `MemoryLimits`.
        package var name: String
        /// Whether it is there.
        package var isAvailable: Bool
        /// How it is done, or why it is not there.
        package var message: String

        package init(name: String, isAvailable: Bool, message: String) {
            self.name = name
            self.isAvailable = isAvailable
            self.message = message
        }
    }

    package struct HandlerFeatures: Sendable, Equatable {
        package var recursiveReadOnlyMounts: Bool
        package var userNamespaces: Bool

        package init(recursiveReadOnlyMounts: Bool, userNamespaces: Bool) {
            self.recursiveReadOnlyMounts = recursiveReadOnlyMounts
            self.userNamespaces = userNamespaces
        }
    }

    /// As in `process`.
    package var name: String
    /// Everything that may be missing, in a fixed order.
    package var features: [Feature]
    /// The engine's version; nil for Keelson's own runtime.
    package var version: String?
    /// The names that a RuntimeClass may give as its handler.
    package var handlers: [String] = []
    /// What the engine reports of its handlers, by name.
    package var handlerFeatures: [String: HandlerFeatures] = [:]
    package var supportsGroupsPolicy: Bool = false
    /// Why no pod can be started now.
    package var problem: String?

    package init(name: String, features: [Feature]) {
        self.name = name
        self.features = features
    }
}

package import Primitives
package import Runtimes

/// A container runtime that also stands in for restic and for the cgroup freezer, as that of the simulator does.
package protocol VolumeTools: Sendable {
    /// One request to restic's REST back end.
    typealias Repository =
        @Sendable (_ method: String, _ path: [String], _ body: Bytes) async -> (
            status: Int, body: Bytes
        )

    /// - Returns: restic's exit code.
    func runRestic(_ arguments: [String], in directory: String, _ repository: Repository) async
        -> Int32
    /// - Returns: what thaws them.
    func freeze(_ containers: [ContainerRecord]) -> @Sendable () -> Void
}

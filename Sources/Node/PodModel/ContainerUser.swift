internal import Objects

/// The identity with which a runtime has started a container's first process.
package struct ContainerUser: Sendable, Equatable {
    private let uid: Int64
    private let gid: Int64
    private let groups: [Int64]

    package init(uid: Int64, gid: Int64, groups: [Int64]) {
        self.uid = uid
        self.gid = gid
        self.groups = groups
    }

    var view: CoreV1.ContainerUser {
        let linux: CoreV1.LinuxContainerUser = .with {
            $0.uid = Int(uid)
            $0.gid = Int(gid)
            $0.supplementalGroups = groups.map { Int($0) }
        }
        return .with { $0.linux = linux }
    }
}

internal import Wire

/// What device plugins add to a container.
package struct DeviceGrant: Sendable, Equatable {
    package struct File: Sendable, Equatable {
        package var source: String
        package var target: String
        /// Of the letters `rwm`.
        package var permissions: String
    }

    package private(set) var variables: [String: String] = [:]
    package private(set) var mounts: [Mount] = []
    package private(set) var files: [File] = []
    package private(set) var annotations: [String: String] = [:]
    /// Container Device Interface names, which the engine resolves.
    package private(set) var cdiNames: [String] = []

    package init() {}

    /// Adds a raw block volume.
    package mutating func add(device source: String, at target: String, isReadOnly: Bool) {
        files.append(File(source: source, target: target, permissions: isReadOnly ? "r" : "mrw"))
    }

    /// Adds a `ContainerAllocateResponse`. Of two entries for one place the first stays.
    package mutating func add(response bytes: [UInt8]) throws {
        let response: ProtobufMessage<DevicePluginAPI.ContainerAllocateResponse> =
            try ProtobufMessage(decoding: ProtobufReader(bytes))
        variables.merge(response.envs) { first, _ in first }
        for mount in response.mounts
        where !mounts.contains(where: { $0.target == mount.containerPath }) {
            mounts.append(
                Mount(
                    source: mount.hostPath, target: mount.containerPath, isReadOnly: mount.readOnly)
            )
        }
        for file in response.devices
        where !files.contains(where: { $0.target == file.containerPath }) {
            files.append(
                File(
                    source: file.hostPath, target: file.containerPath, permissions: file.permissions
                ))
        }
        annotations.merge(response.annotations) { first, _ in first }
        cdiNames += response.cdiDevices.map { $0.name }
    }
}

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

    /// Adds a `ContainerAllocateResponse`. Of two entries for one place the first stays.
    package mutating func add(response bytes: [UInt8]) throws {
        let response: ProtobufFields = try ProtobufFields(ProtobufReader(bytes))
        variables.merge(response.map(1)) { first, _ in first }
        for mount in response.messages(2)
        where !mounts.contains(where: { $0.target == mount.text(1) }) {
            mounts.append(
                Mount(
                    source: mount.text(2), target: mount.text(1), isReadOnly: mount.number(3) != 0))
        }
        for file in response.messages(3)
        where !files.contains(where: { $0.target == file.text(1) }) {
            files.append(
                File(source: file.text(2), target: file.text(1), permissions: file.text(3)))
        }
        annotations.merge(response.map(4)) { first, _ in first }
        cdiNames += response.messages(5).map { $0.text(1) }
    }
}

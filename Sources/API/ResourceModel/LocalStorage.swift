/// Volumes that are folders of the nodes on which they are used: what the API server, controllers
/// and node agents must call alike.
package enum LocalStorage {
    /// Who makes such volumes, as storage classes name him.
    package static let provisioner = "keelson.dev/local-path"

    /// Holds a volume until its node has removed the folder.
    package static let finalizer = "keelson.dev/volume-folder"

    /// The annotation of a volume that is `new` until its node has made the directory, and `used`
    /// from then on. It is in the store, so it outlives the node's disk.
    package static let stateAnnotation = "keelson.dev/volume-state"

    /// Where a volume's folder is, below the folder of its node's agent: a store that is restored
    /// on another disk finds it as well.
    package static func path(ofVolume name: String) -> String { "volumes/" + name }
}

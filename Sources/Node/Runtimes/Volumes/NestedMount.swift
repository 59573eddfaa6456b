internal import HostSystem
internal import Primitives

/// A mount directly inside a ConfigMap, Secret, downward API or projected volume.
package struct NestedMount: Sendable {
    private let volume: ProjectedFolder
    private let components: [String]
    private let source: String

    /// - Parameter projected: the directories of the pod's volumes of those kinds.
    package static func all(among mounts: [Mount], projected: [String]) -> [NestedMount] {
        let places: [(source: String, path: [String])] = mounts.map {
            ($0.source, $0.targetComponents)
        }
        return places.compactMap { inner in
            let outer: (source: String, path: [String])? =
                places
                .filter { $0.path.count < inner.path.count && inner.path.starts(with: $0.path) }
                .max { $0.path.count < $1.path.count }
            guard let outer, projected.contains(outer.source) else { return nil }
            return NestedMount(
                volume: ProjectedFolder(outer.source),
                components: Array(inner.path.dropFirst(outer.path.count)), source: inner.source)
        }
    }

    /// It blocks while the inner volume's server hangs.
    package func makeMountPoint() throws(RuntimeFailure) {
        let isFile: Bool = HostFiles.status(source) != nil && !HostFiles.isFolder(source)
        try host { () throws(HostFailure) in try volume.makeMountPoint(components, isFile: isFile) }
    }
}

extension Mount {
    var targetComponents: [String] { BytePath(target).components.filter { $0 != "." } }
}

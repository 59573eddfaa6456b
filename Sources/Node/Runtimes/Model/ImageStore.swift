package import PodModel

/// An image on a node.
package struct ImageRecord: Sendable, Equatable {
    package var id: String
    package var tags: [String] = []
    package var digests: [String] = []
    package var sizeBytes: Int64 = 0
    /// Its USER, where that is a number.
    package var user: Int64?
    /// Its USER, where that is a name.
    package var userName: String = ""
    /// The engine needs it; it is never collected.
    package var isPinned: Bool = false

    package init(id: String) {
        self.id = id
    }

    /// Whether one of these IDs and digests is its own.
    package func isAmong(_ references: Set<String>) -> Bool {
        ([id] + digests).contains(where: references.contains)
    }
}

/// An image store that writes and reads archives.
package protocol ImageArchiver: Sendable {
    /// The images that no registry has, since they were imported.
    func importedImages() async throws(RuntimeFailure) -> [ImageRecord]
    func hasImage(named name: String) async throws(RuntimeFailure) -> Bool
    func export(_ names: [String], to path: String) async throws(RuntimeFailure)
    func importArchive(at path: String) async throws(RuntimeFailure)
    /// Changes with each import, and costs next to nothing.
    var importMark: Int64 { get }
}

/// The images of a node.
package protocol ImageStore: Sendable {
    /// The image of a name or ID; nil if it is not on the node.
    func image(_ name: String) async throws(RuntimeFailure) -> ImageRecord?
    func allImages(timeout: Duration) async throws(RuntimeFailure) -> [ImageRecord]
    func pull(_ name: String, credential: RegistryCredential?) async throws(RuntimeFailure)
}

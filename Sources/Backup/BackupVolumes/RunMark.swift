internal import Objects
internal import ResourceModel

/// Where a volume stands in a backup run. It is an annotation of the volume, from the moment at which a run asks
/// until the node has reported. It takes the place of no user's request.
enum RunMark: Equatable {
    case asked
    /// A backup has been under way since this second.
    case begun(seconds: Int64)

    static let key: String = "backup.keelson.dev/run"

    init?(on volume: PersistentVolume) {
        guard let text = volume.annotation(Self.key) else { return nil }
        self = Int64(text).map { .begun(seconds: $0) } ?? .asked
    }

    var text: String {
        if case .begun(let seconds) = self { "\(seconds)" } else { "asked" }
    }
}

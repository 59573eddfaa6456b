internal import HTTPClient
internal import ModelKinds
internal import ModelPlanning
internal import ModelSources
internal import Objects
internal import Primitives
package import ResourceModel

/// What a URI holds now. Nodes cache a version's files, so new content at the same URI needs a new version.
package enum SourceContent: Equatable, Sendable {
    /// It cannot change, or the controller follows it.
    case fixed
    case sha256(String)
    /// Of a branch of the hub.
    case commit(String)
    /// It may have changed, and only the nodes can read it.
    case unknown

    private static let hashedBytesMax: Int = 1 << 30

    /// Asks the source, if this machine can do that without the cluster's Secret.
    package init(of uri: String, hasSecret: Bool) throws {
        switch try ModelPlace(ModelVolume(uri: uri)) {
        case .inline, .registry, .upload: self = .fixed
        case .image: self = uri.contains("@") ? .fixed : .unknown
        case .hub(_, let revision)
        where revision.utf8.count == 40 && revision.allSatisfy(\.isHexDigit): self = .fixed
        case .hub(let repository, let revision):
            // The nodes may reach a hub that this machine does not.
            let listing: JSON? =
                hasSecret ? nil : try? ServeSource.listing(of: repository, at: revision)
            self = listing["sha"].stringValue.map(Self.commit) ?? .unknown
        case .web(let address): self = hasSecret ? .unknown : Self.download(address)
        case .file, .bucket, .claim, .googleBucket: self = .unknown
        }
    }

    /// Whether a Model, or a ModelDeployment with a URI of its own, has this content.
    /// - Parameter fetched: the sha256 of what nodes have downloaded for it; empty if that is not known.
    package func isHeld(by object: JSON, fetched: String) -> Bool {
        switch self {
        case .fixed: true
        case .sha256(let digest): digest == fetched
        case .commit(let commit):
            SourcePin(of: Resource(object))?.pinnedURI.hasSuffix(":" + commit) == true
        case .unknown: false
        }
    }

    private static func download(_ address: String) -> SourceContent {
        var request = HTTPRequest("GET", address, redirectsMax: 5)
        request.connectTimeout = .seconds(3)
        request.stallTimeout = .seconds(10)
        var digest = Digest()
        var (isWanted, sizeBytes): (Bool, Int) = (false, 0)
        do {
            try HTTPConnection().perform(request) { head in
                let stated: Int = head["content-length"].flatMap { Int($0) } ?? 0
                isWanted = head.status == 200 && stated <= hashedBytesMax
            } onPiece: { piece in
                digest.update(piece)
                sizeBytes += piece.count
                isWanted = isWanted && sizeBytes <= hashedBytesMax
                return isWanted
            }
        } catch {
            return .unknown
        }
        return isWanted ? .sha256(digest.text) : .unknown
    }
}

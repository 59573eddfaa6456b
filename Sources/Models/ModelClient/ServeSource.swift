internal import APIClient
internal import HTTPClient
internal import HostSystem
internal import ModelKinds
internal import ModelSources
internal import Primitives
internal import ResourceModel

/// What the SOURCE of `model serve` turns out to be.
package struct ServeSource {
    package var format: String
    /// Nil for a URI.
    package var local: LocalModel?

    package init(_ text: String, format given: String?, include: [String]) throws {
        guard HostFiles.status(text) != nil || !ModelVolume.isFetched(text) else {
            local = nil
            switch try ModelPlace(ModelVolume(uri: text)) {
            case .hub(let repository, let revision) where given == nil:
                let path: String = Self.escaped(repository)
                let commit: String = ObjectClient.escaped(revision)
                let listing: JSON? = try Self.listing(of: repository, at: revision)
                let all: [String] = (listing["siblings"].arrayValue ?? [])
                    .compactMap { $0["rfilename"].stringValue }
                format = try FormatDetection.format(
                    ofDirectory: try ModelFiles.select(all, by: include) { $0 }
                ) {
                    // A gated repository lists its files to all, and the token may be in the cluster alone.
                    $0 == "config.json"
                        ? try? Self.askHub(
                            "\(path)/resolve/\(commit)/config.json", about: repository) : nil
                }
            default:
                format =
                    try given ?? include.lazy.compactMap(FormatDetection.format(named:)).first
                    ?? FormatDetection.format(ofURI: text)
            }
            return
        }
        guard HostFiles.status(text) != nil || !text.contains("://") else {
            throw ModelFailure.invalid(
                "\(ModelVolume.redacted(text)) is not a file, and has none of the schemes "
                    + ModelVolume.schemes.joined(separator: ", "))
        }
        let model: LocalModel = try LocalModel(text, include: include)
        (local, format) = (model, try given ?? model.format())
    }

    /// The commit and the files of a revision on the hub.
    static func listing(of repository: String, at revision: String) throws -> JSON? {
        let body: Bytes = try askHub(
            "api/models/\(escaped(repository))/revision/\(ObjectClient.escaped(revision))",
            about: repository)
        // What is no JSON lists no files.
        return try? JSON(parsing: body)
    }

    private static func escaped(_ repository: String) -> String {
        BytePath(repository).components.map(ObjectClient.escaped).joined(separator: "/")
    }

    /// Asks the hub as its own client would, with this machine's HF_ENDPOINT and HF_TOKEN.
    private static func askHub(_ path: String, about repository: String) throws -> Bytes {
        let hub: String = Standard.variable("HF_ENDPOINT") ?? "https://huggingface.co"
        let request: HTTPRequest = HTTPRequest(
            "GET", "\(hub)/\(path)",
            headers: Standard.variable("HF_TOKEN").map { [.bearer($0)] } ?? [], redirectsMax: 5,
            timeout: .seconds(30))
        var (status, body): (Int, Bytes) = (0, [])
        var problem: String?
        do {
            try HTTPConnection().perform(request) {
                status = $0.status
            } onPiece: {
                body += $0
                return body.count < 64 << 20
            }
        } catch {
            problem = "\(error)"
        }
        guard status == 200 else {
            throw ModelFailure.invalid(
                "cannot list the files of \(repository): \(problem ?? ModelFailure.answer(status: status).description). "
                    + "Check its name, set HF_TOKEN, or give --format")
        }
        return body
    }
}

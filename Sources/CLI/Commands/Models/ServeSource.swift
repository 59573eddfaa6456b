internal import APIClient
internal import HTTPClient
internal import HostSystem
internal import ModelKinds
internal import ModelSources
internal import Primitives
internal import ResourceModel

/// What the SOURCE of `model serve` turns out to be.
struct ServeSource {
    let format: String
    /// Nil for a URI.
    let local: LocalModel?

    init(_ text: String, format given: String?, include: [String]) throws {
        guard HostFiles.status(text) != nil || !ModelVolume.isFetched(text) else {
            local = nil
            switch try ModelPlace(ModelVolume(uri: text)) {
            case .hub(let repository, let revision) where given == nil:
                let names: [String] = try ModelFiles.select(
                    try Self.files(of: repository, at: revision), by: include
                ) { $0 }
                format = try FormatDetection.format(ofDirectory: names) { _ in nil }
            default:
                format =
                    try given ?? include.lazy.compactMap(FormatDetection.format(named:)).first
                    ?? FormatDetection.format(ofURI: text)
            }
            return
        }
        guard HostFiles.status(text) != nil || !text.contains("://") else {
            throw CommandFailure(
                "\(ModelVolume.redacted(text)) is no file, and has none of the schemes "
                    + ModelVolume.schemes.joined(separator: ", "))
        }
        let model: LocalModel = try LocalModel(text, include: include)
        (local, format) = (model, try given ?? model.format())
    }

    /// Asks the hub as its own client would, with this machine's HF_ENDPOINT and HF_TOKEN.
    private static func files(of repository: String, at revision: String) throws -> [String] {
        let hub: String = Standard.variable("HF_ENDPOINT") ?? "https://huggingface.co"
        let path: String = BytePath(repository).components.map(ObjectClient.escaped).joined(
            separator: "/")
        let request: HTTPRequest = HTTPRequest(
            "GET", "\(hub)/api/models/\(path)/revision/\(ObjectClient.escaped(revision))",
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
        // What is no JSON lists no files.
        guard status == 200, let files = (try? JSON(parsing: body))["siblings"].arrayValue else {
            throw CommandFailure(
                "cannot list the files of \(repository): \(problem ?? ModelFailure.answer(status: status).description). "
                    + "Check its name, set HF_TOKEN, or give --format")
        }
        return files.compactMap { $0["rfilename"].stringValue }
    }
}

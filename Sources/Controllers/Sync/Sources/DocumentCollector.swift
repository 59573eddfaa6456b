internal import Manifests
internal import Objects
internal import Primitives
internal import ResourceModel
internal import SyncPlanning

/// Parses the texts of a commit, within the bounds of a source.
struct DocumentCollector {
    private(set) var documents: [SourceDocument] = []
    /// For the output of a chart, which Helm reads that way.
    var allowsRepeatedKeys: Bool = false
    private var bytes: Int = 0

    mutating func add(_ text: Bytes, name: String) throws(SyncFailure) {
        var limits = ManifestLimits()
        limits.bytesMax = SourceLimits.documentBytes
        limits.allowsRepeatedKeys = allowsRepeatedKeys
        for part in ManifestText.parts(of: text, leastBytes: 64 << 10) {
            let parsed: [Manifest]
            do throws(ManifestError) {
                parsed = try Manifest.documents(in: Bytes(text[part.range]), limits: limits)
            } catch {
                var located: ManifestError = error
                located.line += part.linesBefore
                throw .invalid("\(name): \(located)")
            }
            for document in parsed {
                try add(document.value, origin: "\(name):\(part.linesBefore + document.line)")
            }
        }
    }

    private mutating func add(_ value: JSON, origin: String) throws(SyncFailure) {
        if value[string: "kind"].hasSuffix("List"), let items = value["items"].arrayValue {
            for item in items { try add(item, origin: origin) }
            return
        }
        let document = SourceDocument(value, origin: origin)
        documents.append(document)
        bytes += document.bytes.count
        guard documents.count <= SourceLimits.objects, bytes <= SourceLimits.renderedBytes else {
            throw .invalid(
                "it renders more than \(SourceLimits.objects) objects or \(SourceLimits.renderedBytes >> 20) MiB"
            )
        }
    }
}

internal import Primitives
internal import ResourceModel

/// The parts of an object that `?fields=PATH,...` asks for. A path passes through lists, a name in
/// it may have dots, and what identifies the object is always kept.
package struct FieldProjection: Sendable, Hashable {
    private static let pathsMax: Int = 32
    private static let bytesMax: Int = 2_048
    private static let identity: String =
        "apiVersion,kind,metadata.name,metadata.namespace,metadata.uid,metadata.resourceVersion"
    private static let dot: UInt8 = UInt8(ascii: ".")

    private let text: String
    /// Each ends with a dot.
    private let paths: [ArraySlice<UInt8>]
    /// Whether it names the resource version, so that a watch shows every change.
    let followsVersion: Bool

    init(_ text: String) throws(APIFailure) {
        func paths(in text: String) -> [ArraySlice<UInt8>] {
            Bytes(text.utf8).split(separator: UInt8(ascii: ","), omittingEmptySubsequences: false)
                .map { $0 + [Self.dot] }
        }
        let given: [ArraySlice<UInt8>] = paths(in: text)
        guard text.utf8.count <= Self.bytesMax, given.count <= Self.pathsMax,
            !given.contains(where: {
                $0.first == Self.dot
                    || zip($0, $0.dropFirst()).contains { $0 == (Self.dot, Self.dot) }
            })
        else {
            throw .badRequest(
                "fields must be up to \(Self.pathsMax) paths of \(Self.bytesMax) bytes together, "
                    + "as in metadata.labels,status.podIP")
        }
        (self.text, self.paths) = (text, paths(in: Self.identity) + given)
        followsVersion = given.contains { $0.elementsEqual("metadata.resourceVersion.".utf8) }
    }

    package static func == (left: FieldProjection, right: FieldProjection) -> Bool {
        left.text == right.text
    }

    package func hash(into hasher: inout Hasher) { hasher.combine(text) }

    func applied(to object: Bytes) -> Bytes {
        StoredObject(object)?.parts(at: paths) ?? Bytes("{}".utf8)
    }
}

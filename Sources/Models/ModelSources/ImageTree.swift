internal import Primitives
internal import ResourceModel

/// The file system that a container gets from an image's layers, without the files' contents
/// (OCI image specification, "Image Layer Filesystem Changeset").
package struct ImageTree: Sendable {
    /// One entry of a layer's archive.
    package struct Entry: Sendable {
        package enum Kind: Sendable {
            case file
            case directory
            case symbolicLink(String)
            case hardLink(String)
            case device
        }

        let name: String
        let kind: Kind

        package init(_ name: String, _ kind: Kind) {
            self.name = name
            self.kind = kind
        }
    }

    /// The entry that has a file's content. Both numbers count from 0.
    package struct Origin: Sendable, Hashable {
        package let layer: Int
        package let entry: Int

        package init(layer: Int, entry: Int) {
            self.layer = layer
            self.entry = entry
        }
    }

    private enum Content {
        case file(Origin)
        case directory
        case link(String)
        case device
    }

    private struct Node {
        let content: Content
        let parent: Int
        let layer: Int
        /// Indexes of `nodes`, by name.
        var children: [Bytes: Int] = [:]
    }

    package static let entriesMax: Int = 10 * ModelFiles.countMax
    /// As in Linux.
    private static let linksMax: Int = 40
    private static let depthMax: Int = 64
    private static let root: Int = 0
    private static let whiteout: Bytes = Bytes(".wh.".utf8)
    private static let opaque: Bytes = Bytes(".wh..wh..opq".utf8)

    private var nodes: [Node] = [Node(content: .directory, parent: Self.root, layer: 0)]
    private var layer: Int = 0

    package init() {}

    /// Puts the next layer on top.
    package mutating func add(_ entries: [Entry]) throws(ModelFailure) {
        // Whiteouts hide only what lower layers have, wherever they stand in the archive.
        for entry in entries { hide(by: try Self.path(of: entry.name)) }
        for (index, entry) in entries.enumerated() {
            let path: [Bytes] = try Self.path(of: entry.name)
            guard let name = path.last else { continue }
            let parent: Int = try makeDirectories(path.dropLast())
            if name.starts(with: Self.whiteout) { continue }
            let new: Content = try content(of: entry, at: Origin(layer: layer, entry: index))
            if case .directory = new, let old = nodes[parent].children[name], isDirectory(old) {
                continue
            }
            _ = try insert(new, as: name, in: parent)
        }
        layer += 1
    }

    /// The files that a program finds below a directory when it follows all links, by their relative paths.
    /// - Throws: for a device, a link to nothing, and links that lead in a circle.
    package func files(in directory: String) throws(ModelFailure) -> [(
        name: String, origin: Origin
    )] {
        guard let top = find(Self.parts(of: directory), from: Self.root), isDirectory(top) else {
            return []
        }
        var found: [(name: String, origin: Origin)] = []
        var waiting: [(path: [Bytes], node: Int)] = [([], top)]
        var visits: Int = 0
        while let (path, node) = waiting.popLast() {
            visits += 1
            guard visits <= Self.entriesMax, found.count <= ModelFiles.countMax,
                path.count <= Self.depthMax
            else { throw .invalid("the image has too many files, or a loop of links") }
            let name = String(decoding: Bytes(path.joined(separator: [0x2F])), as: UTF8.self)
            switch nodes[node].content {
            case .file(let origin): found.append((name, origin))
            case .directory:
                waiting += nodes[node].children.map { (path + [$0.key], $0.value) }
            case .link:
                guard let target = find(Array(path.suffix(1)), from: nodes[node].parent) else {
                    throw .invalid("\(GoText.quoted(name)) in the image is a link to no file")
                }
                waiting.append((path, target))
            case .device: throw .invalid("\(GoText.quoted(name)) in the image is a device")
            }
        }
        return found.sorted { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) }
    }

    private static func parts(of path: String) -> [Bytes] {
        BytePath(path).components.filter { $0 != "." }.map { Bytes($0.utf8) }
    }

    private static func path(of name: String) throws(ModelFailure) -> [Bytes] {
        parts(of: try ModelFiles.relativePath(BytePath(name).components.joined(separator: "/")))
    }

    private func isDirectory(_ node: Int) -> Bool {
        if case .directory = nodes[node].content { return true }
        return false
    }

    private mutating func hide(by path: [Bytes]) {
        guard let name = path.last, name.starts(with: Self.whiteout) else { return }
        var parent: Int = Self.root
        for part in path.dropLast() {
            guard let child = nodes[parent].children[part] else { return }
            parent = child
        }
        if name == Self.opaque {
            nodes[parent].children = [:]
        } else {
            nodes[parent].children[Bytes(name.dropFirst(Self.whiteout.count))] = nil
        }
    }

    private func content(of entry: Entry, at origin: Origin) throws(ModelFailure) -> Content {
        switch entry.kind {
        case .file: return .file(origin)
        case .directory: return .directory
        case .symbolicLink(let target): return .link(target)
        case .device: return .device
        case .hardLink(let target):
            let path: [Bytes] = Self.parts(of: target)
            guard let name = path.last, let parent = find(path.dropLast(), from: Self.root),
                let node = nodes[parent].children[name], !isDirectory(node)
            else {
                throw .invalid("\(GoText.quoted(entry.name)) in the image is a link to no file")
            }
            return nodes[node].content
        }
    }

    /// As in overlayfs, a directory hides a link of a lower layer. One of its own layer is followed.
    private mutating func makeDirectories(_ path: [Bytes]) throws(ModelFailure) -> Int {
        var parent: Int = Self.root
        for name in path {
            var next: Int? = nodes[parent].children[name]
            if let child = next, nodes[child].layer == layer { next = find([name], from: parent) }
            if let next, isDirectory(next) {
                parent = next
            } else {
                parent = try insert(.directory, as: name, in: parent)
            }
        }
        return parent
    }

    private mutating func insert(_ content: Content, as name: Bytes, in parent: Int)
        throws(ModelFailure) -> Int
    {
        guard nodes.count <= Self.entriesMax else { throw .invalid("the image has too many files") }
        let index: Int = nodes.count
        nodes.append(Node(content: content, parent: parent, layer: layer))
        nodes[parent].children[name] = index
        return index
    }

    /// Follows links as the kernel does in a container: none leads out of the image.
    private func find(_ path: [Bytes], from start: Int) -> Int? {
        var node: Int = start
        var rest: [Bytes] = path.reversed()
        var links: Int = 0
        while let name = rest.popLast() {
            guard isDirectory(node) else { return nil }
            if name.elementsEqual("..".utf8) {
                node = nodes[node].parent
                continue
            }
            guard let child = nodes[node].children[name] else { return nil }
            guard case .link(let target) = nodes[child].content else {
                node = child
                continue
            }
            links += 1
            guard links <= Self.linksMax else { return nil }
            if BytePath(target).isAbsolute { node = Self.root }
            rest += Self.parts(of: target).reversed()
        }
        return node
    }
}

package import Objects
package import ResourceModel

/// An object as another one refers to it. It need not exist.
package struct ObjectID: Hashable, Comparable, Sendable, CustomStringConvertible {
    package let kind: String
    /// Empty for a cluster-scoped object.
    package let namespace: String
    package let name: String

    package init(_ kind: String, _ namespace: String, _ name: String) {
        self.kind = kind
        self.namespace = namespace
        self.name = name
    }

    package init(_ object: some ObjectView) {
        self.init(object.json[string: "kind"], object.namespace, object.name)
    }

    /// As in `deployment/web`.
    package var shortName: String { kind.lowercased() + "/" + name }
    package var description: String {
        namespace.isEmpty ? shortName : "\(shortName) in \(namespace)"
    }

    /// The arguments that name it in a shell. A reference can hold any text.
    package var arguments: String { shortName.shellQuoted + namespaceFlag }
    package var namespaceFlag: String { namespace.isEmpty ? "" : " -n " + namespace.shellQuoted }

    package var json: JSON {
        ["kind": .string(kind), "namespace": .string(namespace), "name": .string(name)]
    }

    /// Another object in the same namespace.
    func sibling(_ kind: String, _ name: String) -> ObjectID { ObjectID(kind, namespace, name) }

    package static func < (left: Self, right: Self) -> Bool {
        (left.namespace, left.kind, left.name) < (right.namespace, right.kind, right.name)
    }
}

extension String {
    /// The text as one word of a POSIX shell.
    package var shellQuoted: String {
        let isPlain: Bool = allSatisfy {
            $0.isASCII && ($0.isLetter || $0.isNumber || "-_=./:@+,".contains($0))
        }
        if isPlain, !isEmpty { return self }
        return "'" + unicodeScalars.map { $0 == "'" ? #"'\''"# : String($0) }.joined() + "'"
    }
}

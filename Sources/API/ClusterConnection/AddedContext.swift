internal import Primitives
package import ResourceModel

/// The extension that marks a context which `keelson up` added to the user's kubeconfig.
///
/// The context's cluster and user are copies of those in a data directory. On the server's machine the client
/// reads the originals instead, so that it follows a renewal, a rotation of the CA and a new address.
package struct AddedContext: Sendable, Equatable {
    /// The names of the entries that a server maintains in its own kubeconfig.
    package static let serverCluster: String = "keelson"
    package static let serverUser: String = "kubernetes-admin"
    private static let name: JSON = "keelson.dev/up"
    /// A further extension, of a context that `keelson up` has selected.
    package static let selectedMark: JSON = [
        "name": "keelson.dev/selected", "extension": ["by": "keelson up"],
    ]

    package let directory: String
    /// Tells the server's machine from one to which the file was copied.
    package let machine: String
    /// A checksum of the copies. Once the user edits them, they are used as they are.
    private let checksum: String

    package init(directory: String, machine: String, cluster: JSON, user: JSON) {
        (self.directory, self.machine) = (directory, machine)
        checksum = Self.checksum(cluster, user)
    }

    /// Nil for a context without the extension.
    package init?(of context: JSON?) {
        let fields: JSON? = context["extensions"].arrayValue?.first { $0["name"] == Self.name }[
            "extension"]
        guard let directory = fields["directory"].stringValue,
            let machine = fields["machine"].stringValue
        else {
            return nil
        }
        (self.directory, self.machine, checksum) = (
            directory, machine, fields["checksum"].stringValue ?? ""
        )
    }

    package static func wasSelected(_ context: JSON) -> Bool {
        (context["extensions"].arrayValue ?? []).contains { $0["name"] == selectedMark["name"] }
    }

    /// An item of a context's `extensions`.
    package var json: JSON {
        [
            "name": Self.name,
            "extension": [
                "checksum": .string(checksum), "directory": .string(directory),
                "machine": .string(machine),
            ],
        ]
    }

    package func isUnchanged(cluster: JSON?, user: JSON?) -> Bool {
        checksum == Self.checksum(cluster, user)
    }

    /// A checksum of the host name and the machine ID.
    package static func machine(_ readFile: (String) throws -> [UInt8]) -> String {
        // Not every system has a machine ID.
        text(
            of: ["/proc/sys/kernel/hostname", "/etc/machine-id"].flatMap {
                (try? readFile($0)) ?? []
            })
    }

    /// It leaves out the order of fields and the extensions, which kubectl may rewrite.
    private static func checksum(_ cluster: JSON?, _ user: JSON?) -> String {
        let fields: [String] = [cluster, user].flatMap { $0.objectValue?.members ?? [] }
            .filter { $0.name != "extensions" }.map { $0.name + "=" + $0.value.encodedText }
        return text(of: Bytes(fields.sorted().joined(separator: "\n").utf8))
    }

    /// FNV-1a. The prefix keeps YAML from reading it as a number.
    private static func text(of bytes: Bytes) -> String {
        let hash: UInt64 = bytes.reduce(0xCBF2_9CE4_8422_2325) {
            ($0 ^ UInt64($1)) &* 0x100_0000_01B3
        }
        return "fnv-" + String(hash, radix: 16)
    }
}

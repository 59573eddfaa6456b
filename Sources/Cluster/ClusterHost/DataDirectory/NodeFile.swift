internal import Certificates
internal import Containerd
internal import HostSystem
internal import Logging
internal import ResourceModel
internal import Runtimes

/// `node.json`: what a server's machine stays, whatever becomes of its host name and of its unit's
/// defaults (docs/internals/formats/registry.md). An agent has the same in `agent.json`.
package struct NodeFile: Equatable, Sendable {
    var name: String
    /// Nil until the server has been ready once.
    var usesContainerd: Bool?

    init(name: String, usesContainerd: Bool?) {
        self.name = name
        self.usesContainerd = usesContainerd
    }

    /// Nil if there is no file.
    init?(in directory: String) throws {
        guard let text = try PrivateFiles.read(directory + "/node.json") else { return nil }
        guard let json = try? JSON(parsing: Array(text.utf8)), json["version"] == 1,
            let name = json["name"].stringValue
        else { throw LifecycleError("\(directory)/node.json is damaged or of a newer version") }
        self.name = name
        usesContainerd = json["runtime"].stringValue.map { $0 == "containerd" }
    }

    /// A full disk must not keep the server down: the next start tries again.
    func save(in directory: String, _ log: Logger) {
        var json: JSON = ["version": 1, "name": .string(name)]
        json["runtime"] = usesContainerd.map { $0 ? "containerd" : "process" }
        do {
            guard try NodeFile(in: directory) != self else { return }
            try PrivateFiles.write([(directory + "/node.json", json.encodedText + "\n")])
        } catch {
            log.warning("failed to save the node's name", metadata: ["reason": "\(error)"])
        }
    }

    /// Whether a server of a version without this file has run in the directory.
    static func isPredated(in directory: String) -> Bool {
        PrivateFiles.exists(directory + "/kubeconfig")
            && !PrivateFiles.exists(directory + "/node.json")
    }

    /// Whether the server of a directory has run without containerd.
    package static func ranProcesses(in directory: String) throws -> Bool {
        guard isPredated(in: directory) else {
            return try NodeFile(in: directory)?.usesContainerd == false
        }
        return HostFiles.link(ContainerdHost.endpointLink(directory + "/node")) == nil
    }
}

import Foundation
import ResourceModel
import TestSupport

/// A gRPC server made from a peer's own .proto file, which `make tools` fetches.
final class ProtoPeer {
    static let script = BuiltPrograms.root + "/Tests/Node/ContainerTests/Support/proto_peer.py"

    let directory = NSTemporaryDirectory() + "keelson-proto-" + UUID().uuidString.prefix(8)
    var socket: String { directory + "/socket" }
    private let process: pid_t

    init(_ name: String) throws {
        try FileManager.default.createDirectory(
            atPath: directory, withIntermediateDirectories: true)
        process = try Shell.start(
            Self.command("serve", name) + [directory], output: directory + "/log")
        try until("the peer: \(Shell.read(directory + "/log"))") {
            FileManager.default.fileExists(atPath: directory + "/ready")
        }
    }

    deinit {
        kill(process, SIGKILL)
        Shell.wait(process)
        try? FileManager.default.removeItem(atPath: directory)
    }

    static func command(_ verb: String, _ name: String) -> [String] {
        let file = name == "csi" ? "csi.pb.go" : name + ".proto"
        return ["/usr/bin/python3", "-B", script, verb, "\(BuiltPrograms.tools)/\(file)"]
    }

    func respond(to method: String, with response: JSON) throws {
        try Data(response.encoded).write(to: URL(filePath: "\(directory)/\(method).json"))
    }

    /// The last request of a method, as the .proto file reads it. 64-bit numbers are strings.
    func request(_ method: String) throws -> JSON {
        let lines = Shell.read("\(directory)/\(method).requests").split(separator: "\n")
        guard let last = lines.last else { throw Failure(description: "\(method) was not called") }
        return try JSON(parsing: String(last))
    }
}

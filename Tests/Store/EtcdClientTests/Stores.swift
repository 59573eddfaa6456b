import EtcdClient
import Foundation
import Glibc
import Logging
import Primitives
import StoreModel
import Storage
import TestSupport
import Testing

@testable import EtcdServer

/// A folder for the time of `body`.
func withFolder(_ body: (String) async throws -> Void) async throws {
    let folder = FileManager.default.temporaryDirectory
        .appendingPathComponent("keelson-client-\(UUID().uuidString)")
    try FileManager.default.createDirectory(
        at: folder, withIntermediateDirectories: true,
        attributes: [.posixPermissions: 0o700])
    // Left to the system's own cleaning if it cannot be removed.
    defer { try? FileManager.default.removeItem(at: folder) }
    try await body(folder.path)
}

/// A member of a store in this process.
func makeNode(
    _ folder: String, _ change: (inout StoreSettings) -> Void = { _ in }
) -> StoreNode {
    var settings = StoreSettings.embedded(dataDirectory: folder, segmentBytes: 1 << 20)
    change(&settings)
    return StoreNode(settings: settings, disk: PosixDisk(), log: .quiet) {
        Issue.record("the node ended: \($0)")
    }
}

/// Starts a member on ports that another one had until now. A process that some test starts at that
/// moment has what listened, too, until its exec.
func startAgain(_ make: () -> StoreNode) async throws -> StoreNode {
    for _ in 0..<1_200 {
        let node = make()
        // What is wrong for longer is told below.
        if (try? await node.start()) != nil { return node }
        try await Task.sleep(for: .milliseconds(50))
    }
    let node = make()
    try await node.start()
    return node
}

/// A client of members on this machine, for the time of `body`. It is patient: the machine may be
/// busy with other things.
func withClient(
    _ ports: [Int], _ change: (inout RemoteSettings) -> Void = { _ in },
    _ body: (RemoteClient) async throws -> Void
) async throws {
    var settings = RemoteSettings(
        endpoints: try ports.map { try EtcdEndpoint("127.0.0.1:\($0)") })
    settings.callTimeout = .seconds(60)
    change(&settings)
    let client = RemoteClient(settings)
    do {
        try await body(client)
    } catch {
        Issue.record(error)
    }
    await client.close()
}

/// etcd itself, from the machine's packages.
enum Etcd {
    static let path = "/usr/bin/etcd"

    static var isInstalled: Bool { FileManager.default.isExecutableFile(atPath: path) }

    /// Runs one member, once it serves, for the time of `body`, which is given its client port.
    static func run(_ folder: String, _ body: (Int) async throws -> Void) async throws {
        let ports = try freePorts(2)
        let urls = ports.map { "http://127.0.0.1:\($0)" }
        let process = Process()
        process.executableURL = URL(fileURLWithPath: path)
        process.arguments = [
            "--data-dir", folder + "/etcd", "--listen-client-urls", urls[0],
            "--advertise-client-urls", urls[0], "--listen-peer-urls", urls[1],
            "--initial-advertise-peer-urls", urls[1], "--initial-cluster", "default=\(urls[1])",
            "--log-level", "fatal", "--logger", "zap",
            // It refuses what a busy disk has not written in seven seconds.
            "--unsafe-no-fsync",
        ]
        process.standardError = FileHandle.nullDevice
        process.standardOutput = FileHandle.nullDevice
        try process.run()
        defer {
            process.terminate()
            process.waitUntilExit()
        }
        try await untilItServes(ports[0])
        try await body(ports[0])
    }

    private static func untilItServes(_ port: Int) async throws {
        let client = RemoteClient(
            RemoteSettings(endpoints: [try EtcdEndpoint("127.0.0.1:\(port)")]))
        // Other processes may keep the processor for themselves: a minute and more.
        for _ in 0..<1000 {
            // It does not listen yet.
            if (try? await client.members()) != nil { break }
            poll(nil, 0, 50)
        }
        await client.close()
    }
}

/// Ports that nobody listens on at the moment, below those that the kernel gives to clients: a
/// store that comes back must find its own free.
func freePorts(_ count: Int) throws -> [Int] {
    try (0..<count).map { _ in try TestPorts.free() }
}

extension Logger {
    /// Says nothing.
    static var quiet: Logger {
        Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
    }
}

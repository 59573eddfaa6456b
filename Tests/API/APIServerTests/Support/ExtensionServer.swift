import Certificates
import Foundation
import ResourceModel
import Testing

@testable import APIServer

/// extension_server.py, with a certificate for 127.0.0.1 and for the Service `default/hooks`.
final class ExtensionServer {
    /// All that the script prints.
    let ports: [Int64]
    var port: Int64 { ports[0] }
    let caBundle: JSON
    private let process = Process()
    private let input = Pipe()
    private let directory = FileManager.default.temporaryDirectory
        .appending(path: "hooks-\(UUID().uuidString)")

    /// - Parameter clientCA: demands a client certificate that it has signed.
    init(script: String = "extension_server.py", clientCA: String? = nil) throws {
        let validity: ClosedRange<Int64> = 0...4_000_000_000
        let authority = try CertificateAuthority(commonName: "hooks", serial: 1, validity: validity)
        let identity = try authority.issue(
            to: CertificateSubject(commonName: "server"),
            for: .server(names: ["hooks.default.svc"], addresses: [[127, 0, 0, 1]]), serial: 2,
            validity: validity)
        caBundle = .string(Base64.encode(authority.identity.certificate.utf8))
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
        var arguments = [
            URL(filePath: #filePath).deletingLastPathComponent().path + "/" + script
        ]
        for (index, text) in [identity.certificate, identity.key, clientCA].compactMap(\.self)
            .enumerated()
        {
            arguments.append(directory.path + "/\(index).pem")
            try text.write(toFile: arguments[index + 1], atomically: false, encoding: .utf8)
        }
        let output = Pipe()
        process.executableURL = URL(filePath: "/usr/bin/python3")
        process.arguments = arguments
        process.standardInput = input
        process.standardOutput = output
        try process.run()
        var line = Data()
        while line.last != 10, let byte = try output.fileHandleForReading.read(upToCount: 1),
            !byte.isEmpty
        {
            line += byte
        }
        let printed = String(decoding: line.dropLast(), as: UTF8.self).split(separator: " ")
            .compactMap { Int64($0) }
        try #require(!printed.isEmpty)
        ports = printed
    }

    /// Also keeps it alive until then.
    func stop() {
        kill(process.processIdentifier, SIGKILL)
        try? FileManager.default.removeItem(at: directory)
    }

    func config(_ action: String) -> JSON {
        ["url": .string("https://127.0.0.1:\(port)/\(action)"), "caBundle": caBundle]
    }

    /// The requests of all reviews so far.
    func reviews(_ server: TestServer) async throws -> [JSON] {
        try await server.parts.service.webhooks
            .post(["request": [:]], to: config("reviews"), timeoutSeconds: 120).arrayValue ?? []
    }

    /// Makes it the endpoint of the Service `default/hooks`.
    func expose(on server: TestServer) async throws {
        try await server.create(
            "/api/v1/namespaces/default/services", "hooks", ["spec": ["ports": [["port": 443]]]])
        try await server.create(
            "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices", "hooks",
            [
                "metadata": ["labels": ["kubernetes.io/service-name": "hooks"]],
                "addressType": "IPv4",
                "ports": [["port": .integer(port)]], "endpoints": [["addresses": ["127.0.0.1"]]],
            ])
    }
}

extension TestServer {
    func post(_ collection: String, _ name: String, _ fields: JSON = [:]) async throws -> TestAnswer
    {
        var object = fields
        object["metadata", default: [:]]["name"] = .string(name)
        return try await send("POST", collection, object)
    }

    @discardableResult
    func create(_ collection: String, _ name: String, _ fields: JSON = [:]) async throws -> JSON {
        let answer = try await post(collection, name, fields)
        try #require(answer.status == 201, "\(answer.text)")
        return answer.json
    }

    func merge(_ target: String, _ patch: JSON) async throws -> TestAnswer {
        try await send("PATCH", target, patch, type: "application/merge-patch+json")
    }

    /// Reads an object until it is as wanted; the suite's time limit ends the wait.
    @discardableResult
    func poll(_ target: String, until isWanted: (JSON) -> Bool) async throws -> JSON {
        while true {
            let json = try await send("GET", target).json
            if isWanted(json) { return json }
            try await Task.sleep(for: .milliseconds(50))
        }
    }
}

import Foundation
import HTTPClient
import ObjectStorage

/// The service of `s3.py`, with one bucket named `bucket`. It lives as long as this object.
package final class MockS3Server: Sendable {
    private let process = Process()
    private let input = Pipe()
    package let endpoint: String

    package init() throws {
        let script = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "s3.py")
        let output = Pipe()
        process.executableURL = URL(filePath: "/usr/bin/python3")
        process.arguments = ["-B", script.path()]
        process.standardInput = input
        process.standardOutput = output
        try process.run()
        let port = String(decoding: output.fileHandleForReading.availableData, as: UTF8.self)
        endpoint = "http://127.0.0.1:" + port.trimmingCharacters(in: .whitespacesAndNewlines)
    }

    deinit {
        if process.isRunning { kill(process.processIdentifier, SIGKILL) }
    }

    package var variables: [String: String] {
        [
            "AWS_ENDPOINT_URL": endpoint, "AWS_ACCESS_KEY_ID": "test",
            "AWS_SECRET_ACCESS_KEY": "secret",
        ]
    }

    package var configuration: S3Configuration {
        var configuration = S3Configuration(
            endpoint: endpoint,
            credentials: S3Credentials(accessKeyID: "test", secretAccessKey: "secret"))
        configuration.backoff = .milliseconds(1)
        return configuration
    }

    /// Queues one fault for each of the next requests; returns the number of open uploads.
    @discardableResult
    package func inject(_ faults: [String]) throws -> Int? {
        try post("faults", "\(faults)")
    }

    /// How often it has given a role credentials.
    package func grants() throws -> Int? { try post("grants", "") }

    package func setDown(_ isDown: Bool) throws {
        _ = try post(isDown ? "down" : "up", "")
    }

    private func post(_ name: String, _ body: String) throws -> Int? {
        let request = HTTPRequest("POST", "\(endpoint)/_\(name)", body: Array(body.utf8))
        return Int(String(decoding: try HTTPConnection().answer(to: request).body, as: UTF8.self))
    }
}

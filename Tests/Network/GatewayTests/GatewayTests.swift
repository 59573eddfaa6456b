import Foundation
import TestSupport
import TestThreads
import Testing

/// The gateway process between stock clients and small servers; the cases are in gateway.py.
@Suite(.serialized, .ownThreads) struct GatewayTests {
    @Test(arguments: [
        "Splitting", "Streaming", "Failures", "Framing", "OpenAI", "Lifecycle", "Ingress",
        "Semantics", "Policies", "Limits",
    ])
    func `the gateway passes a group of cases`(_ group: String) throws {
        let process = Process()
        let output = Pipe()
        process.executableURL = URL(filePath: "/usr/bin/python3")
        process.arguments = [
            "-B", BuiltPrograms.root + "/Tests/Network/GatewayTests/Support/gateway.py", group,
        ]
        process.environment = ["KEELSON": BuiltPrograms.keelson, "PATH": "/usr/bin:/bin"]
        (process.standardOutput, process.standardError) = (output, output)
        try process.run()
        let text = String(
            decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
        process.waitUntilExit()
        #expect(process.terminationStatus == 0 && !text.contains("Ran 0 tests"), "\(text)")
    }
}

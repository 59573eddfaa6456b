import Foundation
import Glibc
import TestSupport
import TestThreads
import Testing

@testable import EndToEndSupport

private let weed = BuiltPrograms.tools + "/seaweedfs/bin/weed"

/// Backups against SeaweedFS, which checks signatures and part sizes.
@Suite(
    .ownThreads,
    .enabled(if: FileManager.default.isExecutableFile(atPath: weed), "needs `make tools`"))
final class FullSeaweedTests {
    private let scratch: Scratch
    private let server: ChildProcess
    private let variables: [String: String]

    init() throws {
        let scratch = try Scratch()
        self.scratch = scratch
        try """
        {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
          "credentials": [{"accessKey": "test", "secretKey": "secret"}]}]}
        """.write(toFile: scratch.path + "/s3.json", atomically: true, encoding: .utf8)
        var flags = [
            "-dir=\(scratch.path)", "-ip=127.0.0.1", "-ip.bind=127.0.0.1",
            "-master.telemetry=false", "-master.volumeSizeLimitMB=64", "-volume.max=50", "-s3",
            "-s3.port.iceberg=0", "-s3.config=\(scratch.path)/s3.json",
            "-s3.localSocket=\(scratch.path)/s3.sock", "-filer.localSocket=\(scratch.path)/f.sock",
        ]
        var port = 0
        for part in ["master", "volume", "filer", "s3"] {
            port = try Ports.free()
            flags += ["-\(part).port=\(port)", "-\(part).port.grpc=\(try Ports.free())"]
        }
        server = try ChildProcess([weed, "server"] + flags, voice: .file(scratch.path + "/log"))
        let endpoint = "http://127.0.0.1:\(port)"
        variables = [
            "AWS_ENDPOINT_URL": endpoint, "AWS_ACCESS_KEY_ID": "test",
            "AWS_SECRET_ACCESS_KEY": "secret",
        ]
        try eventually("a bucket") {
            let empty = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"
            return try ChildProcess.run([
                "/usr/bin/curl", "-sf", "-X", "PUT", "--aws-sigv4", "aws:amz:us-east-1:s3", "-u",
                "test:secret", "-H", "x-amz-content-sha256: " + empty, endpoint + "/bucket",
            ]).exitCode == 0 ? true : nil
        }
    }

    @Test func `a cluster comes back from the bucket alone`() throws {
        let site = try BackupSite(members: 3, variables)
        let lost = try site.disaster(outage: 60, waitsForArchive: false) {
            server.signal($0 ? SIGSTOP : SIGCONT)
        }
        print("the restored cluster lacks the last \(lost) s of writes")
        #expect(lost <= 5)
        let refused = try site.sh("AWS_SECRET_ACCESS_KEY=no keelson snapshot list $B 2>&1 || true")
        #expect(refused.contains("SignatureDoesNotMatch"))
        // Enough for a multipart upload.
        try site.sh(
            "for n in $(seq 20); do head -c 1000000 /dev/urandom | $ETCDCTL put big$n; done")
        try site.saveListAndPrune()
    }

    @Test func `a hundred revisions equal a model, and damaged segments are named`() throws {
        try checkRestorePoints(100, variables)
    }
}

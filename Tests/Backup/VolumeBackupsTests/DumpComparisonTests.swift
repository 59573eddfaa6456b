import Foundation
import HostSystem
import Testing
import VolumeProtocol

@testable import VolumeData

/// The archives are those of the installed restic.
@Suite(.enabled(if: RepositoryCheck.isAvailable, "needs restic"))
struct DumpComparisonTests {
    private static let files = """
        mkdir -p volume/d/empty && cd volume && head -c 200000 /dev/urandom > d/big && : > d/none
        echo a > "d/$(printf 'n%.0s' $(seq 200))" && echo b > "$(printf 'caf\\351')" && ln -s d/big link
        long=$(printf 'p%.0s' $(seq 90)) && mkdir -p $long/$long && echo c > $long/$long/f && echo d > dd
        """

    private func sh(_ script: String, in directory: String) throws {
        let process = try Process.run(
            URL(filePath: "/bin/sh"), arguments: ["-ec", "cd \(directory); \(script)"])
        process.waitUntilExit()
        try #require(process.terminationStatus == 0, "\(script)")
    }

    @Test func `only files with all their data count as restored`() async throws {
        let root = NSTemporaryDirectory() + "keelson-dump-" + UUID().uuidString
        try HostFiles.makeFolder(root)
        defer { try? FileManager.default.removeItem(atPath: root) }
        try sh(Self.files, in: root)
        let repository = ["RESTIC_REPOSITORY=\(root)/repository", "RESTIC_PASSWORD=p"]
        for (arguments, output) in [
            (["init"], "/dev/null"), (["backup", "volume"], "/dev/null"),
            (["dump", "latest", "/volume"], root + "/dump"),
        ] {
            let ended = try await ResticProcess(output: .file(output)).run(
                ["--quiet", "--no-cache"] + arguments, environment: repository, in: root)
            try #require(ended.code == 0, "\(ended.output)")
        }
        let changes = [
            ("true", "volume", true),
            ("chmod 700 d/big d; touch -d 2001-01-01 d/big", "volume", true),
            (
                "printf changed | dd of=d/big bs=1 seek=199990 conv=notrunc status=none", "volume",
                false
            ),
            (": > d/big; truncate -s 200000 d/big", "volume", false),
            ("echo >> d/none", "volume", false), ("rm d/nnn*", "volume", false),
            ("rm caf*", "volume", false), ("echo x | tee ppp*/ppp*/f > /dev/null", "volume", false),
            ("rmdir d/empty", "volume", false), ("rm link", "volume", false),
            ("mv d/big moved; ln -s ../moved d/big", "volume", false),
            ("rm dd link", "volume/d", true), ("rm d/big", "volume/d/big", false),
            ("truncate -s -1024 ../../dump", "volume", false),
        ]
        for (change, scope, isWhole) in changes {
            try sh(
                "rm -rf copy; mkdir copy; cp -a volume copy; cd copy/volume; \(change)", in: root)
            let result = Result {
                try DumpComparison(root: root + "/copy", scope: scope).run(
                    reading: try HostFiles.open(root + "/dump", O_RDONLY))
            }
            #expect(((try? result.get()) != nil) == isWhole, "\(change): \(result)")
        }
    }
}

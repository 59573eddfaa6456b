import Foundation
import Primitives
import Storage
import StoreModel
import TestSupport
import TestThreads
import Testing

/// `keelson snapshot` as a user meets it: wrong invocations, and what is printed.
@Suite(.ownThreads) struct `The snapshot commands` {
    let folder = TestFolder()

    init() throws {
        var source = try TestSource()
        try source.put("/registry/core/configmaps/default/a", #"{"data":{"x":"1"}}"#)
        try source.put("/registry/apps/deployments/shop/web", #"{"spec":{"replicas":2}}"#)
        try source.put("other", "x")
        try source.save(folder / "good")
        try source.save(folder / "image", withSum: false)
        try source.put("/registry/core/configmaps/default/a", #"{"data":{"x":"2"}}"#)
        try source.save(folder / "later")
        let bytes = try Data(contentsOf: URL(fileURLWithPath: folder / "good"))
        try bytes.dropLast(40).write(to: URL(fileURLWithPath: folder / "cut"))
        var flipped = bytes
        flipped[100] ^= 1
        try flipped.write(to: URL(fileURLWithPath: folder / "flipped"))
        try Data("hello".utf8).write(to: URL(fileURLWithPath: folder / "text"))
        try FileManager.default.createDirectory(
            atPath: folder / "full/sub", withIntermediateDirectories: true)
    }

    /// Runs a command in the folder.
    /// - Parameter onOutput: done once it has said something, the first byte of which is lost.
    private func keelson(
        _ words: [String], onOutput: (() throws -> Void)? = nil
    ) throws -> (code: Int32, output: String, error: String) {
        let process = Process()
        let (output, complaint) = (Pipe(), Pipe())
        process.executableURL = URL(fileURLWithPath: BuiltPrograms.keelson)
        process.arguments = ["snapshot"] + words
        process.environment = ["TZ": "UTC"]
        process.currentDirectoryURL = URL(fileURLWithPath: folder.path)
        process.standardOutput = output
        process.standardError = complaint
        try process.run()
        if let onOutput {
            _ = try output.fileHandleForReading.read(upToCount: 1)
            try onOutput()
        }
        let texts = [output, complaint].map {
            String(decoding: $0.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
        }
        process.waitUntilExit()
        return (process.terminationStatus, texts[0], texts[1])
    }

    /// The words, and what the one error says.
    private static let mistakes: [(words: String, error: String)] = [
        ("save", "Missing expected argument '<file>'"),
        ("save good", "good exists already: --force replaces it"),
        ("save --force full", "cannot replace full: not a regular file"),
        ("save nowhere/new", "the directory nowhere does not exist"),
        ("save new --endpoints nowhere.invalid:99 --dial-timeout 1s", "context deadline exceeded"),
        ("save new --endpoints http://a:b", "http://a:b"),
        ("save new --cert missing", "--cert and --key must be set together"),
        ("save new --cacert missing", "open missing"),
        ("status", "Missing expected argument '<file>'"),
        ("status missing", "missing does not exist"),
        ("status full", "no backups found in full"),
        ("status text", "text is damaged at offset 5: the file ends 11 bytes early"),
        ("status cut", "cut is damaged at offset"),
        ("status flipped", "flipped is damaged at offset"),
        ("status good -w fields", "unsupported output format \"fields\""),
        ("status good -w odd", "unsupported output format \"odd\""),
        ("verify", "Missing expected argument '<files> ...'"),
        ("verify flipped", "chunk 0 fails its hash"),
        ("verify good cut", "cut is damaged at offset"),
        ("list missing", "missing does not exist"),
        ("list good", "good: open directory: Not a directory"),
        ("prune .", "give --backup-keep, --backup-max-age or both"),
        ("prune . --keep 0", "--backup-keep must be 1 or more"),
        ("prune . --backup-keep many", "The value 'many' is invalid for '--backup-keep <backup-keep>'"),
        ("prune . --max-age 5", "--backup-max-age \"5\" is not a duration"),
        ("prune . --max-age=-1d", "--backup-max-age \"-1d\" is not a duration"),
        ("diff good", "Missing expected argument '<new>'"),
        ("diff good missing", "missing does not exist"),
        ("diff flipped good", "flipped is damaged at offset"),
        ("restore", "Missing expected argument '<file>'"),
        ("restore missing --data-dir d", "missing does not exist"),
        ("restore flipped --data-dir d", "flipped is damaged at offset"),
        ("restore cut --data-dir d", "cut"),
        ("restore image --data-dir d", "no trailing checksum"),
        ("restore text --data-dir d", "text"),
        ("restore good --data-dir full", "data-dir \"full\" not empty"),
        ("restore good --data-dir good", "data-dir \"good\" exists and is not a directory"),
        ("restore good --data-dir d --bump-revision=-1", "--bump-revision must not be negative"),
        (
            "restore good --data-dir d --bump-revision 0 --mark-compacted",
            "--mark-compacted needs --bump-revision above 0"
        ),
        ("restore good --data-dir d --bump-revision 9223372036854775807", "revisionTooLarge"),
        ("restore good --data-dir d --name x --initial-cluster y=http://a:1", "\"x\""),
        ("restore good --data-dir d --initial-cluster http://a:1", "initial-cluster"),
        (
            "restore good --data-dir d --initial-cluster default=http://a:1",
            "--initial-advertise-peer-urls"
        ),
        ("restore good --data-dir d --initial-advertise-peer-urls nonsense", "nonsense"),
        ("apply good", "name objects, or give --namespace or --all"),
        ("apply good --all -n x", "--all cannot be combined"),
        ("apply good configmaps", "\"configmaps\" is not KIND/NAME"),
        ("apply good a/b/c", "\"a/b/c\" is not KIND/NAME"),
        ("apply flipped --all", "flipped is damaged at offset"),
        ("apply good configmaps/b", "good has no configmaps/b"),
        ("apply good configmaps/a -n shop", "good has no configmaps/a in namespace shop"),
        ("apply good --all --to-namespace x", "--to-namespace needs --namespace"),
        ("apply good -n a --to-namespace X_", "expected a DNS label"),
        ("restore good --data-dir d --to-revision 3", "good is a single snapshot"),
        ("restore . --data-dir d --to-revision 3", "no scheduled backups found in ."),
        ("restore . --to-revision 3 --to-time 1m", "not both"),
        ("restore . --to-time yesterday", "invalid --to-time \"yesterday\""),
        ("restore . --to-time 2999-01-01T00:00:00Z", "is in the future"),
        ("verify good --encryption-key-file /dev/urandom", "is not an encryption key"),
        ("verify good --encryption-key-file text", "text is not an encryption key"),
        ("verify good --encryption-key-file missing", "cannot read the encryption key file"),
        ("save new --compression gzip", "expected zstd or none"),
        ("list s3://", "expected s3://BUCKET/KEY"),
        ("log . -o yaml", "expected text or json"),
        ("drill flipped", "flipped is damaged at offset"),
        ("status good --frob", "Unknown option '--frob'"),
    ]

    @Test func `each mistake is told by one error and changes nothing`() async throws {
        let before = folder.content
        for (words, error) in Self.mistakes {
            // Other tests wait for this thread, which is blocked until a command has ended.
            await Task.yield()
            let answer = try keelson(words.split(separator: " ").map(String.init))
            #expect(answer.code != 0, "\(words)")
            #expect(answer.error.contains(error), "\(words): \(answer.error)")
            // The verbs that etcdctl has begin their errors as it does.
            let start = ["save", "restore", "status"].contains(where: words.hasPrefix) ? "Error: " : "error: "
            #expect(answer.error.components(separatedBy: start).count == 2, "\(answer.error)")
        }
        #expect(folder.content == before)
    }

    @Test func `a mistyped verb is answered with the one that may be meant`() throws {
        let answer = try keelson(["sav", "x"])
        #expect(answer.code == 1)
        #expect(answer.error.hasPrefix(#"error: unknown command "sav" for "keelson snapshot""#))
        #expect(answer.error.hasSuffix("Did you mean this?\n\tsave\n"))
    }

    @Test func `status and diff print what is there`() throws {
        let simple = try keelson(["status", "good"])
        let lines = simple.output.split(separator: "\n").map(String.init)
        #expect(simple.code == 0 && lines.count == 4)
        #expect(lines[0].wholeMatch(of: #/[0-9a-f]{6,8}, 4, 3, \d\.\d kB/#) != nil, "\(lines[0])")
        #expect(lines[1...] == ["(other keys) 1", "configmaps 1", "deployments.apps 1"])
        let table = try keelson(["status", "good", "-w", "table"]).output
        #expect(table.contains("|   HASH") && table.contains("| deployments.apps |       1 |"))
        let json = try keelson(["status", "good", "-w", "json"]).output
        #expect(json.contains(#""revision":4,"compactRevision":0,"totalKey":3,"#))
        #expect(json.contains(#""objects":{"(other keys)":1,"configmaps":1,"#))
        let diff = try keelson(["diff", "good", "later"])
        #expect(diff.code == 1)
        #expect(diff.output == "~ configmaps default/a\n    .data.x: \"1\" -> \"2\"\n")
        #expect(try keelson(["diff", "good", "later", "-n", "shop"]).code == 0)
        #expect(try keelson(["diff", "good", "image"]).output.isEmpty)
    }

    // Only the plural was understood.
    @Test func `apply knows custom kinds by all their names`() throws {
        var source = try TestSource()
        for (group, short) in [("a.org", "bt"), ("b.org", "ship")] {
            try source.put(
                "/registry/apiextensions.k8s.io/customresourcedefinitions/boats.\(group)",
                #"{"spec":{"group":"\#(group)","names":{"plural":"boats","singular":"boat","#
                    + #""kind":"Vessel","shortNames":["\#(short)"]}}}"#)
        }
        try source.save(folder / "boats")
        for (kind, error) in [
            ("bt", "has no boats.a.org/x"), ("boat.b.org", "has no boats.b.org/x"),
            ("Vessel.a.org", "has no boats.a.org/x"), ("boats", "has no boats/x"),
            ("bt.b.org", "has no bt.b.org/x"), ("boat", "boat may be boats.a.org or boats.b.org"),
        ] {
            let answer = try keelson(["apply", "boats", kind + "/x"])
            #expect(answer.error.contains(error), "\(kind): \(answer.error)")
        }
    }

    // It called a backup good that was cut there, and which restore refuses.
    @Test func `verify tells of a sum that is not there`() throws {
        let lines = try keelson(["verify", "good", "image"]).output.split(separator: "\n")
        #expect(lines.map { $0.contains("without a trailing checksum") } == [false, true])
    }

    // It ended with 1, as if all differences had been told.
    @Test func `a disk that fails while backups are compared is no difference`() throws {
        var source = try TestSource()
        let name = String(repeating: "k", count: 100)
        for number in 1_000..<5_000 { try source.put("\(name)\(number)", "value") }
        try source.save(folder / "many")
        let answer = try keelson(["diff", "good", "many"]) {
            // It waits with most of its lines: a pipe holds only some.
            let file = try PosixDisk().open(folder / "many", .existing)
            try file.truncate(to: 100)
            file.close()
        }
        #expect(answer.code == 2)
        #expect(answer.error.contains("the file became shorter"), "\(answer.error)")
    }

    private func touch(_ name: String, _ time: String) throws {
        let touch = try Process.run(
            URL(fileURLWithPath: "/usr/bin/touch"), arguments: ["-d", time, folder / name])
        touch.waitUntilExit()
    }

    // `cp` without `-p` made the oldest backup the newest, and the real newest went.
    @Test func `a copy is as old as the backup that a server named`() throws {
        let names = [1, 2].map { "default-2026-01-0\($0)T03-00-00Z.snapshot" }
        for name in names {
            try FileManager.default.copyItem(
                atPath: folder / "good", toPath: folder / "full/\(name)")
        }
        try touch("full/" + names[0], "2026-01-05T00:00:00Z")
        try touch("full/" + names[1], "2026-01-02T03:00:01Z")
        let list = try keelson(["list", "full"]).output.split(separator: "\n")
        #expect(list.map { String($0.prefix { $0 != "," }) } == [names[1], names[0]])
        #expect(list.last?.contains("2026-01-01T03:00:00Z") == true)
        #expect(try keelson(["prune", "full", "--keep", "1"]).output == "removed \(names[0])\n")
    }

    @Test func `prune keeps what it should and says what it removes`() throws {
        for (name, seconds) in [("good", 100), ("later", 200), ("image", 300), ("flipped", 50)] {
            try touch(name, "@\(seconds)")
        }
        try FileManager.default.removeItem(atPath: folder / "cut")
        let list = try keelson(["list", "."]).output.split(separator: "\n").map(String.init)
        #expect(list.map { $0.prefix { $0 != "," } } == ["image", "later", "good", "flipped"])
        #expect(list[3].contains("chunk 0 fails its hash"))
        let dry = try keelson(["prune", ".", "--keep", "2", "--dry-run"])
        #expect(dry.output == "would remove good\nwould remove flipped (damaged)\n")
        #expect(FileManager.default.fileExists(atPath: folder / "good"))
        let real = try keelson(["prune", ".", "--keep", "2"])
        #expect(real.code == 0 && real.output == "removed good\nremoved flipped (damaged)\n")
        // All are ancient, and yet one stays.
        #expect(try keelson(["prune", ".", "--max-age", "1d"]).output == "removed later\n")
        #expect(FileManager.default.fileExists(atPath: folder / "image"))
        #expect(FileManager.default.fileExists(atPath: folder / "text"))
    }

    @Test func `an image without a sum is restored where that is asked for`() throws {
        let answer = try keelson(["restore", "image", "--data-dir", "d", "--skip-hash-check"])
        #expect(answer.code == 0, "\(answer.error)")
        #expect(answer.output.hasPrefix("restored image to d: 3 keys, revision 1000000004,"))
        let again = try keelson(["restore", "image", "--data-dir", "d", "--skip-hash-check"])
        #expect(again.code == 1 && again.error.contains("not empty"))
    }
}

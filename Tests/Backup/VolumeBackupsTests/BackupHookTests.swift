import Objects
import ResourceModel
import Testing
import VolumeProtocol

@Suite struct BackupHookTests {
    private func pod(_ annotations: JSON) -> Pod {
        let volumes: JSON = [
            ["name": "a", "persistentVolumeClaim": ["claimName": "one"]],
            ["name": "b", "ephemeral": [:]], ["name": "c", "emptyDir": [:]],
        ]
        return Pod(
            [
                "metadata": ["name": "db", "annotations": annotations],
                "spec": ["containers": [["name": "first"]], "volumes": volumes],
                "status": ["phase": "Running"],
            ] as JSON)
    }

    @Test func `a hook of Velero has its defaults and no shell`() throws {
        let old = pod(["hook.backup.velero.io/command": "/bin/flush now"])
        let hook = try #require(try BackupHook(.pre, of: old))
        #expect(
            (hook.command, hook.container, hook.timeout, hook.isOptional) == (
                ["/bin/flush now"], "first", .seconds(30), false
            ))
        #expect(try BackupHook(.post, of: old) == nil)
    }

    @Test func `its options are read, and a wrong one is named`() throws {
        var notes: JSON = [
            "post.hook.backup.velero.io/command": #"["a", "b"]"#,
            "post.hook.backup.velero.io/container": "side",
            "post.hook.backup.velero.io/timeout": "1m30s",
            "post.hook.backup.velero.io/on-error": "Continue",
        ]
        let hook = try #require(try BackupHook(.post, of: pod(notes)))
        #expect(
            (hook.command, hook.container, hook.timeout, hook.isOptional) == (
                ["a", "b"], "side", .seconds(90), true
            ))
        notes["post.hook.backup.velero.io/on-error"] = "ignore"
        #expect(
            throws: VolumeError(
                #"pod db: invalid post.hook.backup.velero.io/on-error "ignore": expected Fail or Continue"#
            )
        ) { try BackupHook(.post, of: pod(notes)) }
    }

    @Test func `a bare number is seconds, and on-error has any case`() throws {
        let notes: JSON = [
            "pre.hook.backup.velero.io/command": "sync", "pre.hook.backup.velero.io/timeout": "300",
            "pre.hook.backup.velero.io/on-error": "continue",
        ]
        let hook = try #require(try BackupHook(.pre, of: pod(notes)))
        #expect((hook.timeout, hook.isOptional) == (.seconds(300), true))
    }

    @Test func `a broken array is not taken for the name of a program`() {
        let error = #expect(throws: VolumeError.self) {
            try BackupHook(.pre, of: pod(["pre.hook.backup.velero.io/command": #"["sh","#]))
        }
        #expect(error?.description.hasSuffix("expected a JSON array of strings") == true)
    }

    @Test func `a command of ours replaces both of Velero`() throws {
        let both = pod([
            "backup.keelson.dev/pre-command": "sync", "post.hook.backup.velero.io/command": "thaw",
        ])
        #expect(try BackupHook(.pre, of: both)?.command == ["sh", "-c", "sync"])
        #expect(try BackupHook(.post, of: both) == nil)
    }

    @Test func `excluded volumes lead to their claims`() {
        #expect(
            pod(["backup.velero.io/backup-volumes-excludes": "a, b,c,d"]).excludedClaims == [
                "one", "db-b",
            ])
    }

    @Test func `a frame is taken only when it is whole`() throws {
        var (buffer, bodies) = ([UInt8](), [[UInt8]]())
        for byte in WorkerFrame(.init(id: 1), body: [10, 0, 10]).encoded
            + WorkerFrame(.init()).encoded
        {
            buffer.append(byte)
            if let frame = try WorkerFrame(taking: &buffer) { bodies.append(frame.body) }
        }
        #expect(bodies == [[10, 0, 10], []])
        buffer = Array("{\"length\":-1}\n".utf8)
        #expect(throws: VolumeError.self) { try WorkerFrame(taking: &buffer) }
    }
}

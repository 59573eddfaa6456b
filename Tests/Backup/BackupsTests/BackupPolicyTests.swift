import BackupArchive
import BackupScheduling
import EtcdServer
import Kinds
import Primitives
import ResourceModel
import Testing

@Suite struct BackupPolicyTests {
    /// What a store has, and servers that start on it.
    private struct Cluster {
        var policy: JSON?
        var secret: JSON?
        var record: JSON?
        var isNew = false
        /// Of the server that started last.
        var writers: BackupWriters?

        /// - Returns: the server's location, and the flags that the policy overrides.
        @discardableResult
        mutating func start(
            _ member: String, _ flags: String, default path: String = "", key: UInt8? = nil
        )
            throws -> (location: String, overridden: [String])
        {
            guard
                case .run(var settings) = try StoreFlags.parse(
                    flags.split(separator: " ").map(String.init))
            else { throw ArchiveError.failed("no flags") }
            if settings.backups.location.isEmpty { settings.backups.location = path }
            let keys = try key.map {
                try BackupKeys(parsing: Bytes(repeating: $0, count: 32), path: "")
            }
            var seed = try PolicySeed(
                settings.backups, given: settings.givenFlags, keys: keys ?? BackupKeys(),
                member: member)
            seed.isNewCluster = isNew
            let overridden = seed.merge(into: &policy, &secret, &record, nowSeconds: 0)
            writers = policy.map { seed.writers(under: BackupPolicy($0), record: record) }
            return (
                policy.map { seed.location(under: BackupPolicy($0), record: record) } ?? "",
                overridden
            )
        }
    }

    @Test func `flags come back from the policy as they were given, and pass its validation`()
        throws
    {
        let flags =
            "--backup-dir=/b --backup-interval=90s --backup-keep=3 --backup-max-age=2d --backup-keep-daily=4"
            + " --backup-keep-weekly=5 --backup-keep-monthly=6 --backup-continuous"
            + " --backup-segment-interval=250ms --backup-compression=none"
        var cluster = Cluster()
        try cluster.start("a", flags, key: 1)
        let policy = try #require(cluster.policy)
        guard
            case .run(let given) = try StoreFlags.parse(
                flags.split(separator: " ").map(String.init))
        else { throw ArchiveError.failed("no flags") }
        #expect(BackupPolicy(policy).settings == given.backups)
        #expect(KindDefinition.backupPolicy.strategy.validate(policy, nil).isEmpty)
        let keys = try ResolvedBackupPolicy(BackupPolicy(policy), secret: cluster.secret).keys
        #expect(keys == (try BackupKeys(parsing: Bytes(repeating: 1, count: 32), path: "")))
    }

    @Test(
        arguments: [
            ("", true, 1 << 30, .everyMember), ("--backup-dir=/b", true, 1 << 30, .leaderArchives),
            ("--backup-dir=/b --backup-continuous", true, nil, .leaderArchives),
            ("--backup-continuous=false", false, nil, .everyMember),
        ] as [(String, Bool, Int?, BackupWriters)])
    func `a new cluster has a bounded continuous backup unless a flag decides`(
        flags: String, isContinuous: Bool, bytesMax: Int?, writers: BackupWriters
    ) throws {
        var cluster = Cluster(isNew: true)
        try cluster.start("a", flags, default: "/a")
        let policy = try #require(cluster.policy)
        #expect(BackupPolicy(policy).settings.isContinuous == isContinuous)
        #expect(BackupPolicy(policy).settings.archiveBytesMax == bytesMax)
        #expect(cluster.writers == writers)
        #expect(KindDefinition.backupPolicy.strategy.validate(policy, nil).isEmpty)
    }

    @Test func `an existing policy does not become continuous`() throws {
        var cluster = Cluster(policy: ["spec": ["location": "/a"]])
        try cluster.start("a", "", default: "/a")
        #expect(cluster.policy["spec"] == ["location": "/a"])
    }

    @Test func `only a flag that is new or has changed overwrites the policy`() throws {
        var cluster = Cluster()
        #expect(try cluster.start("a", "--backup-interval=5m").location == "")
        try cluster.start("a", "--backup-dir=/b --backup-keep=3", key: 1)
        cluster.policy["spec"]["retention"]["count"] = 8
        let before = (cluster.policy, cluster.secret)
        for member in ["a", "b"] {
            let started = try cluster.start(member, "--backup-dir=/b --backup-keep=3", key: 1)
            #expect(started.overridden == ["retention.count"])
        }
        try cluster.start("a", "", default: "/default")
        #expect((cluster.policy, cluster.secret) == before)
        try cluster.start("b", "--backup-dir=/b --backup-keep=4", key: 2)
        #expect(cluster.policy["spec"]["retention"]["count"] == 4 && cluster.secret != before.1)
    }

    @Test func `servers keep their own directories until the policy is given another`() throws {
        var cluster = Cluster()
        #expect(try cluster.start("a", "", default: "/a").location == "/a")
        #expect(try cluster.start("b", "", default: "/b").location == "/b")
        #expect(try cluster.start("c", "--backup-dir=/c").location == "/c")
        #expect(try cluster.start("d", "--backup-dir=/d").location == "/d")
        #expect(try cluster.start("c", "--backup-dir=/c").location == "/c")
        #expect(try cluster.start("a", "", default: "/a").location == "/d")
        cluster.policy["spec"]["location"] = "/applied"
        #expect(try cluster.start("c", "--backup-dir=/c") == ("/applied", ["location"]))
    }

    @Test(
        arguments: [
            (["interval": "1h"], "00:30:00", "01:39:00", false),
            (["interval": "1h"], "00:30:00", "01:41:00", true),
            (["interval": "2s"], "00:30:00", "00:30:21", false),
            (["interval": "2s"], "00:30:00", "00:30:23", true),
            (["schedule": "0 3 * * *"], "00:30:00", "03:09:00", false),
            (["schedule": "0 3 * * *"], "00:30:00", "03:11:00", true),
            ([:], nil, "00:09:00", false), ([:], nil, "00:11:00", true),
        ] as [(JSON, String?, String, Bool)])
    func `a late backup is a problem`(spec: JSON, last: String?, now: String, isLate: Bool) throws {
        var object: JSON = [
            "metadata": ["creationTimestamp": "2026-01-01T00:00:00Z"], "spec": spec,
        ]
        if let last { object["status"] = ["lastSnapshotTime": .string("2026-01-01T\(last)Z")] }
        let time = try #require(ArchiveTime.milliseconds("2026-01-01T\(now)Z"))
        let problems = BackupPolicy(object).problems(nowMilliseconds: time)
        #expect(problems.map(\.reason) == (isLate ? [.overdue] : []))
    }

    @Test(
        arguments: [
            ["location": "relative"], ["location": "https://user:password@host/b"],
            ["location": "s3://a", "secretName": "s"],
            ["interval": "0s"], ["interval": "soon"], ["interval": "4294967295d"],
            ["interval": "5"],
            ["schedule": "0 0 30 2 *"], ["schedule": "@daily", "interval": "1h"],
            ["retention": ["count": 0]], ["volumes": ["keepDeleted": "-1h"]], ["secretName": "a/b"],
        ] as [JSON])
    func `a wrong field is refused`(fields: JSON) {
        var spec = fields
        spec["location"] = spec["location"] ?? "/b"
        let object: JSON = ["metadata": ["name": "default"], "spec": spec]
        #expect(KindDefinition.backupPolicy.strategy.validate(object, nil).count == 1)
    }

    @Test func `a new bucket needs a Secret or the annotation, and a stored one can be edited`() {
        func policy(_ spec: JSON, encryption: String? = nil) -> JSON {
            var object: JSON = ["metadata": ["name": "default"], "spec": spec]
            if let encryption {
                object["metadata"]["annotations"] = [
                    "backup.keelson.dev/encryption": .string(encryption)
                ]
            }
            return object
        }
        func isValid(_ object: JSON, after old: JSON? = nil) -> Bool {
            KindDefinition.backupPolicy.strategy.validate(object, old).isEmpty
        }
        let plain = policy(["location": "s3://bucket"])
        let keyed = policy(["location": "s3://bucket", "secretName": "s"])
        #expect(!isValid(plain) && !isValid(plain, after: keyed))
        #expect(!isValid(policy(["location": "gs://other"]), after: plain))
        #expect(!isValid(policy(["location": "s3://bucket"], encryption: "required")))
        #expect(isValid(keyed) && isValid(policy(["location": "s3://bucket"], encryption: "none")))
        #expect(isValid(policy(["location": "s3://bucket", "interval": "5m"]), after: plain))
    }

    @Test func `the flag for plain files reaches the policy`() throws {
        var cluster = Cluster(isNew: true)
        for (value, allows) in [("none", true), ("required", false)] {
            let started = try cluster.start("a", "--backup-dir=/b --backup-encryption=\(value)")
            #expect(started.overridden == [])
            #expect(BackupPolicy(try #require(cluster.policy)).settings.allowsPlainFiles == allows)
        }
    }

    @Test func `a misspelt key of the Secret does not turn encryption off`() {
        let policy = BackupPolicy(["spec": ["location": "/b", "secretName": "s"]])
        #expect(throws: ArchiveError.self) {
            try ResolvedBackupPolicy(policy, secret: ["data": ["encryptionkey": "YQ=="]])
        }
    }
}

import Foundation
import Glibc
import MockS3
import TestThreads
import Testing

@testable import EndToEndSupport

/// Backups in a bucket, as an operator meets them.
@Suite(.ownThreads) struct BucketTests {
    @Test func `a deleted namespace is found in the log and comes back`() throws {
        let bucket = try MockS3Server()
        let site = try BackupSite(members: 1, bucket.variables)
        try site.sh(
            """
            keelson create namespace shop
            keelson -n shop create configmap prices --from-literal=tea=3
            keelson -n shop create secret generic card --from-literal=pin=4711
            """)
        let time = try site.sh("sleep 0.01; date -u +%Y-%m-%dT%H:%M:%S.%NZ; sleep 0.01").trimmed
        try site.sh("keelson -n shop patch configmap prices -p '{\"data\":{\"tea\":\"9\"}}'")
        try site.sh("keelson -n shop delete secret card")
        let log = try eventually("the deletion in the log") {
            let log = try site.sh("keelson snapshot log $B $K -n shop --since \(time)")
            return log.contains("delete") ? log : nil
        }
        #expect(
            log.split(separator: "\n").map {
                $0.split(separator: " ").dropFirst(2).joined(separator: " ")
            }
                == ["update configmaps shop/prices", "delete secrets shop/card"])
        let json = try site.sh("keelson snapshot log $B $K cm/prices -o json")
        #expect(json.contains(#""action":"create","key":"/registry/core/configmaps/shop/prices""#))
        let gone = try site.sh("keelson snapshot log $B $K --from-revision 1 2>&1 || echo exit $?")
        #expect(gone.contains("error: revisions 1 to ") && gone.hasSuffix("exit 3\n"), "\(gone)")

        let diff = try site.sh("keelson snapshot diff $B $K --to-time \(time) -n shop || true")
        #expect(
            diff == "~ configmaps shop/prices\n    .data.tea: \"3\" -> \"9\"\n- secrets shop/card\n"
        )
        let apply = "keelson snapshot apply $B $K --to-time \(time) -n shop"
        #expect(
            try site.sh(apply + " --to-namespace copy").contains("Objects: 3 created, 0 changed"))
        #expect(try site.sh(apply + " --to-namespace copy").contains("0 changed, 3 unchanged"))
        #expect(try site.sh(apply).contains("Objects: 1 created, 1 changed"))
        let tea = "get configmap prices -o 'jsonpath={.data.tea}'"
        #expect(try site.sh("keelson -n shop \(tea); keelson -n copy \(tea)") == "33")

        #expect(try site.sh("keelson snapshot drill $B $K").hasPrefix("drill passed: revision "))
        #expect(try site.sh("keelson snapshot verify $B $K").contains("can be restored to"))
        let refusals = try site.sh(
            """
            head -c 32 /dev/urandom > other
            keelson snapshot restore $B --data-dir never 2>&1 || true
            keelson snapshot restore $B --data-dir never --encryption-key-file other 2>&1 || true
            test ! -e never
            """)
        #expect(
            refusals.contains("is encrypted: give its key") && refusals.contains("wrong encryption")
        )
        try site.saveListAndPrune()
    }

    @Test func `a bucket that is away shows in status, Events and metrics`() throws {
        let bucket = try MockS3Server()
        let site = try BackupSite(members: 1, bucket.variables)
        func status(_ pattern: Regex<Substring>) throws {
            try eventually("a status") {
                try site.sh("keelson status || true").contains(pattern) ? true : nil
            }
        }
        try status(#/m0 +continuous +s3://bucket/site +\d+\w+ ago/#)
        try bucket.setDown(true)
        try site.sh("keelson create configmap a")
        try status(#/backup of member m0: segment failed: s3://bucket/site/segments/.*SlowDown/#)
        try eventually("an Event") {
            try site.sh("keelson -n kube-system get events").contains("BackupFailed") ? true : nil
        }
        let metrics = try site.sh("curl -s $ETCDCTL_ENDPOINTS/metrics")
        #expect(metrics.contains(#/keelson_backup_failures_total\{kind="segment"\} [1-9]/#))
        try bucket.setDown(false)
        try eventually("recovery") {
            try site.sh("keelson status || true").contains("backup of member") ? nil : true
        }
    }

    @Test func `three members lose leaders, the bucket and all disks`() throws {
        let bucket = try MockS3Server()
        let site = try BackupSite(members: 3, bucket.variables)
        let lost = try site.disaster(outage: 1, waitsForArchive: true, setDown: bucket.setDown)
        #expect(lost == 0)
    }

    @Test func `restored revisions equal a model, and damaged segments are named`() throws {
        let bucket = try MockS3Server()
        try withExtendedLifetime(bucket) { try checkRestorePoints(5, bucket.variables) }
    }
}

/// Runs Python/restore_points.py against a bucket.
func checkRestorePoints(_ count: Int, _ bucket: [String: String]) throws {
    let scratch = try Scratch()
    let script = Programs.root + "/Tests/Backup/BackupEndToEndTests/Python/restore_points.py"
    let python = try ChildProcess(
        [
            "/usr/bin/env", "-C", scratch.path, "python3", "-B", script, Programs.keelson,
            "\(count)",
        ],
        variables: bucket.merging(["HOME": scratch.path, "TMPDIR": scratch.path]) { $1 })
    let answer = try python.finish(within: .seconds(1_800))
    #expect(answer.output == "\(count) revisions equal the model\n", "\(answer.errors)")
}

extension String {
    fileprivate var trimmed: String { trimmingCharacters(in: .whitespacesAndNewlines) }
}

/// API servers with continuous, encrypted backups, and a shell in which `$B` is the location and
/// `$K` the key's flag.
final class BackupSite {
    private let scratch: Scratch
    private var variables: [String: String]
    private let stores: [String]
    private let peers: [String]
    private let apiPorts: [Int]
    private var servers: [ChildProcess?]

    init(members: Int, _ bucket: [String: String]) throws {
        scratch = try Scratch()
        stores = try (0..<members).map { _ in "http://127.0.0.1:\(try Ports.free())" }
        peers = try (0..<members).map { _ in "http://127.0.0.1:\(try Ports.free())" }
        apiPorts = try (0..<members).map { _ in try Ports.free() }
        servers = stores.map { _ in nil }
        variables = bucket.merging([
            "HOME": scratch.path, "TMPDIR": scratch.path, "B": "s3://bucket/site",
            "K": "--encryption-key-file=\(scratch.path)/key",
            "KUBECONFIG": scratch.path + "/m0/kubeconfig", "ETCDCTL_ENDPOINTS": stores[0],
            "ETCDCTL_DIAL_TIMEOUT": "30s", "ETCDCTL_COMMAND_TIMEOUT": "60s", "ETCDCTL_API": "3",
            "ETCDCTL": Programs.etcdctls.last!.path,
        ]) { $1 }
        try sh("openssl rand -base64 32 > key")
        try startAll()
        try eventually("the first snapshot") {
            try sh("keelson snapshot list $B").contains("good") ? true : nil
        }
    }

    /// The standard output of commands, all of which must succeed.
    @discardableResult
    func sh(_ commands: String) throws -> String {
        let prelude = "set -e; cd; keelson() { '\(Programs.keelson)' \"$@\"; }\n"
        let answer = try ChildProcess.run(
            ["/bin/sh", "-c", prelude + commands], variables: variables)
        guard answer.exitCode == 0 else {
            throw TooLate(description: "\(commands): \(answer.output)\(answer.errors)")
        }
        return answer.output
    }

    func saveListAndPrune() throws {
        let said = try sh(
            """
            keelson snapshot save 's3://bucket/by hand/a+1' $K
            keelson snapshot save 's3://bucket/by hand/a+1' $K 2>&1 || true
            keelson snapshot save 's3://bucket/by hand/plain' 2>&1 || true
            sleep 1
            keelson snapshot save 's3://bucket/by hand/' --compression none --encryption none
            keelson snapshot verify 's3://bucket/by hand/a+1' $K
            keelson snapshot restore 's3://bucket/by hand' --data-dir by-hand
            keelson snapshot prune 's3://bucket/by hand' --keep 1
            keelson snapshot list 's3://bucket/by hand' | wc -l
            """)
        #expect(said.contains("a+1 exists already") && said.contains("a+1: good ("), "\(said)")
        #expect(said.contains("need an encryption key"), "\(said)")
        #expect(said.hasSuffix("removed a+1\n1\n"), "\(said)")
    }

    /// Under load, kills the leader twice, takes the bucket away, wipes every disk and restores.
    /// - Returns: how many seconds of acknowledged writes, at the end, are gone.
    func disaster(
        outage seconds: UInt32, waitsForArchive: Bool, setDown: (Bool) throws -> Void
    ) throws -> Double {
        try sh("keelson create configmap early; cp m0/kubeconfig old-kubeconfig")
        let writer = try ChildProcess(
            ["/bin/sh", "-c", Self.load],
            variables: variables.merging([
                "ETCDCTL_ENDPOINTS": stores.joined(separator: ","), "ETCDCTL_COMMAND_TIMEOUT": "3s",
            ]) { $1 }, voice: .file(scratch.path + "/acked"))
        func acked() -> [(key: Substring, time: Double)] {
            scratch.text("acked").split(separator: "\n").map { $0.split(separator: " ") }
                .compactMap { words in Double(words.last ?? "").map { (words[0], $0) } }
        }
        func waitForWrites() throws {
            let count = acked().count
            try eventually("writes") { acked().count > count + 10 ? true : nil }
        }
        func waitForArchive() throws {
            let key = try #require(acked().last).key
            try eventually("the archive") {
                try sh("keelson snapshot log $B $K --since 2m").contains("key \(key)\n")
                    ? true : nil
            }
        }
        for round in 0..<2 {
            try waitForWrites()
            // The second leader dies with changes that it could not store.
            if round == 1 {
                try setDown(true)
                try waitForWrites()
            }
            let leader = try eventually("a leader") {
                try stores.firstIndex {
                    try sh("curl -s \($0)/metrics").contains("\netcd_server_is_leader 1")
                }
            }
            servers[leader] = nil
            try waitForWrites()
            try start(leader)
        }
        sleep(seconds)
        try waitForWrites()
        try setDown(false)
        try waitForArchive()
        try waitForWrites()
        if waitsForArchive {
            writer.end()
            try waitForArchive()
        }
        servers = servers.map { _ in nil }
        writer.end()

        #expect(
            try sh("keelson snapshot verify $B $K").components(separatedBy: "can be").count == 2)
        try sh("rm -r m0 m1 m2")
        for index in stores.indices {
            try sh(
                "keelson snapshot restore $B $K --data-dir m\(index) --name m\(index)"
                    + " --initial-cluster \(initial) --initial-advertise-peer-urls \(peers[index])")
        }
        try startAll()
        let early = try sh("keelson --kubeconfig old-kubeconfig get configmap early -o name")
        #expect(early == "configmap/early\n")
        let kept = Set(try sh("$ETCDCTL get --prefix load/ --keys-only").split(separator: "\n"))
        let writes = acked()
        guard let first = writes.firstIndex(where: { !kept.contains($0.key) }) else { return 0 }
        #expect(writes[first...].allSatisfy { !kept.contains($0.key) }, "only the end is lost")
        return writes[writes.count - 1].time - writes[first].time + 0.001
    }

    private var initial: String {
        peers.enumerated().map { "m\($0.offset)=\($0.element)" }.joined(separator: ",")
    }

    private func start(_ index: Int) throws {
        let flags = """
            server --roles store,api --name m\(index) --data-dir \(scratch.path)/m\(index)
            --api-listen 127.0.0.1:\(apiPorts[index]) --initial-cluster \(initial)
            --listen-client-urls \(stores[index]) --advertise-client-urls \(stores[index])
            --listen-peer-urls \(peers[index]) --initial-advertise-peer-urls \(peers[index])
            --election-timeout 3000
            --backup-dir s3://bucket/site --backup-continuous --encryption-key-file \(scratch.path)/key
            """
        servers[index] = try ChildProcess(
            [Programs.keelson] + flags.split(whereSeparator: \.isWhitespace).map(String.init),
            variables: variables, voice: .file(scratch.path + "/m\(index).log"))
    }

    private func startAll() throws {
        for index in stores.indices { try start(index) }
        for index in stores.indices {
            try eventually("server \(index)") {
                try sh("keelson --kubeconfig m\(index)/kubeconfig get namespace default")
            }
        }
    }

    /// Puts keys through whichever member answers, and prints those that were acknowledged.
    private static let load = """
        n=0
        while :; do
            n=$((n + 1))
            if $ETCDCTL put load/$n v > /dev/null 2>&1; then echo load/$n $(date +%s.%N); fi
        done
        """
}

import BackupArchive
import Environment
import Primitives
import Testing

@testable import BackupCatalog
@testable import Storage

/// Which backups of a folder stay.
@Suite struct `A folder of backups` {
    typealias Entry = BackupFolder.Entry

    private static let onFault: @Sendable (BackendError) -> Never = { fatalError("\($0)") }

    /// Entries an hour apart, the newest first, at 100 hours: `g` good, `d` damaged, `l` of a later
    /// version.
    private func entries(_ states: String) -> [Entry] {
        states.enumerated().map { place, state in
            let problem: SnapshotError =
                state == "d"
                ? .damaged(path: "", offset: 0, reason: "")
                : .unknownVersion(path: "", offset: 0, version: 9)
            return Entry(
                name: "\(place)", state: state == "g" ? .success(0) : .failure(problem),
                writtenSeconds: Int64(100 - place) * 3_600)
        }
    }

    private func removed(
        _ states: String, count: Int? = nil, hours: Int64? = nil, now: Int64 = 100
    ) -> String {
        BackupFolder.surplus(
            entries(states), .init(count: count, ageSecondsMax: hours.map { $0 * 3_600 }),
            nowSeconds: now * 3_600
        ).map(\.name).joined()
    }

    @Test func `so many good ones are kept, and damaged ones are not counted`() {
        #expect(removed("ggggg", count: 2) == "234")
        #expect(removed("gdgdg", count: 2) == "134")
        #expect(removed("dggg", count: 1) == "23")
        #expect(removed("g", count: 1) == "")
        #expect(removed("ggg", count: 5) == "")
    }

    @Test func `old ones go, but never the newest good one`() {
        #expect(removed("gggg", hours: 1) == "23")
        #expect(removed("ggggg", count: 4, hours: 2) == "34")
    }

    // Each new one went as soon as it was made, until the clock had come to where it had been.
    @Test func `what was made while a clock was ahead goes first`() {
        #expect(removed("ggggg", count: 2, now: 97) == "401")
        #expect(removed("ggggg", count: 4, now: 97) == "1")
        #expect(removed("ggggg", count: 2, now: 99) == "234", "clocks are never quite equal")
        #expect(removed("ggggg", count: 2, now: 0) == "234", "this machine's clock is wrong")
    }

    // What was newer than the newest good one stayed for ever, however old and damaged.
    @Test func `damaged ones go by age like others, also without a good one`() {
        #expect(removed("ddgg", hours: 0) == "13")
        #expect(removed("dddgdg", hours: 1) == "245")
        #expect(removed("ddd", count: 1, hours: 0) == "12")
        #expect(removed("ddd", count: 1) == "", "they are not old, and there is no good one")
        #expect(removed("lll", count: 1, hours: 0) == "", "a later version may read them")
        #expect(removed("lgl", hours: 0) == "2")
        // All are too old, as where backups have failed for long.
        #expect(removed("ddd", hours: -1) == "12", "the newest may be all that is left")
        #expect(removed("ddg", hours: -1) == "01")
    }

    @Test func `every choice leaves the newest good one, and what is newer unless it is too old`() {
        for number in 0..<64 {
            let states = String(
                (0..<6).map { number >> $0 & 1 == 1 ? Character("g") : "d" })
            guard let first = states.firstIndex(of: "g") else { continue }
            let newest = states.distance(from: states.startIndex, to: first)
            for (count, hours) in [(1, nil), (nil, 0), (2, 1)] as [(Int?, Int64?)] {
                let gone = removed(states, count: count, hours: hours).compactMap { Int("\($0)") }
                let ageMax: Int = hours.map { Int($0) } ?? .max
                #expect(
                    gone.allSatisfy { $0 > newest || ($0 < newest && $0 > ageMax) }, "\(states)")
            }
        }
    }

    // A server that removed one of its own at that moment made `snapshot list` and `prune` fail.
    @Test func `a backup that goes while others are looked at is passed over`() throws {
        let folder = TestFolder()
        let disk = PosixDisk()
        var source = try TestSource()
        try source.put("a", "b")
        for name in ["a", "b"] { try source.save(folder / name) }
        let backups = BackupFolder(
            folder.path, disk: disk, onFault: Self.onFault,
            writtenSeconds: { path in
                // If it stays, it is found below.
                if path.hasSuffix("/a") { try? disk.remove(path) }
                return 1
            })
        #expect(try backups.entries().map(\.name) == ["b"])
    }

    // By name, `prune --keep 1` removed "after" and kept "before".
    @Test func `of backups of one second the one with the newest state comes first`() throws {
        let folder = TestFolder()
        var source = try TestSource()
        for name in ["before", "middle", "after"] {
            try source.put(name, "x")
            try source.save(folder / name)
        }
        let backups = BackupFolder(folder.path, disk: PosixDisk(), onFault: Self.onFault) { _ in 1 }
        #expect(try backups.entries().map(\.name) == ["after", "middle", "before"])
    }

    @Test func `only files that begin as backups do are looked at, and each is verified`() throws {
        let folder = TestFolder()
        let disk = PosixDisk()
        var source = try TestSource()
        try source.put("a", "b")
        for name in ["a", "b", "c.part"] { try source.save(folder / name) }
        let file = try disk.open(folder / "b", .existing)
        try file.truncate(to: 100)
        try disk.open(folder / "notes", .new).close()
        try disk.createDirectory(folder / "folder")
        let backups = BackupFolder(
            folder.path, disk: disk, onFault: Self.onFault,
            writtenSeconds: { path in
                PosixDisk.writtenSeconds(of: path).map { _ in path.hasSuffix("/a") ? 1 : 2 }
            })
        let found = try backups.entries()
        #expect(found.map(\.name) == ["b", "a"])
        #expect(found.map(\.isGood) == [false, true])
        try DirectoryStore(folder.path).remove(["b"])
        #expect(try backups.entries().map(\.name) == ["a"])
        try DirectoryStore(folder.path).remove(["b"])
        #expect(throws: DiskError.self) {
            try BackupFolder(folder / "none", disk: disk, onFault: Self.onFault) { _ in 0 }
                .entries()
        }
    }
}

extension BackupFolder {
    fileprivate init(
        _ path: String, disk: any Disk, onFault: @escaping @Sendable (BackendError) -> Never,
        writtenSeconds: @escaping (String) -> Int64?
    ) {
        self.init(
            DirectoryStore(path, disk: disk, writtenSeconds: writtenSeconds), onFault: onFault)
    }
}

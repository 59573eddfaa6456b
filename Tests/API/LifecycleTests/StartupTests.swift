import ClusterRecords
import Testing

@Suite struct StartupTests {
    typealias Directory = Startup.Directory

    static let alone = Directory(hasStore: true)
    static let member = Directory(hasStore: true, hasMembership: true)
    static let wiped = Directory(hasMembership: true)
    static let restored = Directory(hasStore: true, hasMembership: true, restore: ("a", true))
    static let cutShort = Directory(hasStore: true, restore: ("a", false))

    static let table: [(Directory, Startup.JoinTarget?, String?, Startup)] = [
        (Directory(), nil, nil, .found),
        (Directory(), .server, nil, .join),
        (Directory(), nil, "a", .restore),
        (Directory(isOfAgent: true), nil, "a", .refuse(.agentDirectory)),
        (alone, nil, nil, .resume(.absent)),
        (alone, .server, nil, .refuse(.otherCluster)),
        (alone, .successor, nil, .rejoin),
        (alone, nil, "a", .restore),
        (member, nil, nil, .resume(.absent)),
        (member, .server, nil, .resume(.absent)),
        (member, .successor, nil, .rejoin),
        (member, .successor, "a", .restore),
        (wiped, nil, nil, .refuse(.missingStore)),
        (wiped, .server, nil, .join),
        (wiped, nil, "a", .restore),
        (restored, nil, nil, .resume(.forget)),
        (restored, nil, "a", .resume(.ignoreFlag)),
        (restored, .server, "a", .resume(.ignoreFlag)),
        (restored, nil, "b", .restore),
        (restored, .successor, nil, .rejoin),
        (restored, .successor, "a", .refuse(.supersededRestore)),
        (cutShort, nil, nil, .finishRestore),
        (cutShort, .server, "a", .finishRestore),
        (cutShort, .successor, nil, .finishRestore),
        (cutShort, nil, "b", .restore),
    ]

    @Test(arguments: table.indices)
    func `a directory and the flags decide what a start does`(_ row: Int) {
        let (directory, join, restore, expected) = Self.table[row]
        #expect(Startup(directory, join: join, restore: restore) == expected)
    }

    @Test func `a rehearsal replaces no store and shares no CA`() {
        func start(_ directory: Startup.Directory) -> Startup {
            Startup(directory, join: nil, restore: "a", isRehearsal: true)
        }
        #expect(start(.init()) == .restore)
        #expect(start(.init(hasStore: true)) == .refuse(.usedDirectory))
        #expect(start(.init(hasCA: true)) == .refuse(.usedDirectory))
        #expect(
            start(.init(hasStore: true, hasCA: true, restore: ("a", true))) == .resume(.ignoreFlag))
    }
}

/// The bounds of a source, which docs/guides/SYNC.md states.
enum SourceLimits {
    static let repositoryBytes: Int = 256 << 20
    static let files: Int = 50_000
    static let renderedBytes: Int = 64 << 20
    static let documentBytes: Int = 8 << 20
    static let objects: Int = 20_000
    static let downloads: Int = 200
    static let programMemoryBytes: Int = 1 << 30
    static let lookupTime: Duration = .seconds(30)
    static let fetchTime: Duration = .seconds(120)
    static let dependencyTime: Duration = .seconds(300)
    static let renderTime: Duration = .seconds(60)
}

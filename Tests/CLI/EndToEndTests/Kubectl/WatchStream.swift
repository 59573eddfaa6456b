import ResourceModel

@testable import EndToEndSupport

/// A watch as clients see it: an event a line.
final class WatchStream {
    /// What they look at first in an event.
    struct Event: Equatable, CustomStringConvertible {
        var type: String
        var name: String
        var version: Int64

        /// Without the version, which tests do not know.
        var description: String { "\(type) \(name)" }
    }

    private let process: ChildProcess

    /// Opens a watch by curl.
    init(_ plane: ControlPlane, _ path: String, _ options: String...) throws {
        process = try plane.open(path, options)
    }

    /// Waits for so many events. Bookmarks that tell of progress come by the clock, and so any
    /// number of them: they are left out.
    func events(_ count: Int) throws -> [JSON] {
        let text = try process.listen(for: "\(count) events") {
            Self.lines($0).count { !Self.tellsOfProgress($0) } >= count
        }
        return try Self.lines(text).filter { !Self.tellsOfProgress($0) }
            .map { try JSON(parsing: String($0)) }
    }

    /// Waits until the server ends the watch, or dies.
    func rest() throws -> [JSON] { try Self.parse(try process.finish().output) }

    /// Waits for an event about an object of this name.
    func events(until name: String) throws -> [JSON] {
        let text = try process.listen(for: name) { said in
            Self.lines(said).contains { $0.contains("\"name\":\"\(name)\"") }
        }
        return try Self.parse(text)
    }

    private static func parse(_ text: String) throws -> [JSON] {
        try lines(text).map { try JSON(parsing: String($0)) }
    }

    /// A line that is not whole is no event.
    private static func lines(_ text: String) -> [Substring] {
        text.prefix(upTo: text.lastIndex(of: "\n") ?? text.startIndex).split(separator: "\n")
    }

    private static func tellsOfProgress(_ line: Substring) -> Bool {
        line.contains("\"type\":\"BOOKMARK\"") && !line.contains("initial-events-end")
    }

    static func summary(_ event: JSON) -> Event {
        let metadata = event["object"]["metadata"]
        return Event(
            type: event["type"].stringValue ?? "", name: metadata["name"].stringValue ?? "",
            version: Int64(metadata["resourceVersion"].stringValue ?? "") ?? 0)
    }
}

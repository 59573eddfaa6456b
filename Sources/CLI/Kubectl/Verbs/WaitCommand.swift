internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import Diagnosis
internal import HostSystem
internal import Printing
internal import ResourceModel

/// `keelson wait`.
package struct WaitCommand: ClusterCommand {
    static let configuration = CommandConfiguration(
        commandName: "wait", abstract: "Wait for a condition on objects.",
        discussion: """
            keelson wait pod/web --for=condition=Ready --timeout=60s
            keelson wait deployment/web --for=jsonpath='{.status.readyReplicas}'=2
            """)
    @Argument(
        help: "TYPE NAME… or TYPE/NAME….",
        completion: Completion.resources(behind: 1))
    var resources: [String] = []
    @OptionGroup var targets: TargetOptions
    @Option(
        name: .customLong("for"),
        help: "condition=NAME[=STATUS], jsonpath=PATH[=VALUE], create or delete; may be repeated.")
    var goals: [String] = []
    @Option(help: "Timeout; 0 checks once, and a negative value waits a week.")
    var timeout = "30s"
    @OptionGroup(title: "Connection") var cluster: ClusterOptions

    package init() {}

    func run(_ session: Session) throws {
        let given = try (goals.isEmpty ? [""] : goals).map { try Goal($0) }
        let goals = given.filter { $0 == .created } + given.filter { $0 != .created }
        // What is waited for first uses up the time of what comes later, as in kubectl.
        let waiting = Waiting(
            session, timeout: timeout.hasPrefix("-")
                ? nil : try ShortDuration.parse(timeout, flag: "timeout") ?? .zero)
        var places = try targets.places(resources, session)
        while places.isEmpty, goals[0] == .created {
            guard !waiting.isOver else {
                throw CommandFailure("timed out waiting for the condition")
            }
            Standard.pause(.milliseconds(250))
            places = try targets.places(resources, session)
        }
        // That all are gone is what was waited for.
        guard !places.isEmpty || goals == [.deleted] else {
            throw CommandFailure("no matching resources found")
        }
        for place in places {
            session.attempt {
                let line = LiveLine(isSaidOnPipes: false)
                defer { line.end() }
                for goal in goals { try wait(for: place, goal, waiting, line, session) }
                line.end("\(place.printed) condition met")
            }
        }
    }

    private func wait(
        for place: ObjectPlace, _ goal: Goal, _ waiting: Waiting, _ line: LiveLine,
        _ session: Session
    ) throws {
        let mayBeMissing = goal == .deleted || goal == .created
        if !mayBeMissing { _ = try session.get(place) }
        let isMet = try waiting.follow(place) { object in
            if object == nil, !mayBeMissing {
                throw CommandFailure(
                    "\(place.kind.printedResource) \(GoText.quoted(place.name)) was deleted")
            }
            if goal.isMet(by: object) { return true }
            switch object.map({ Readiness.progress(place.kind.naming($0)) }) {
            case _ where goal == .deleted: line.show("Waiting for \(place.printed) to be deleted...")
            case .waiting(let text): line.show(text)
            default: line.show("Waiting for \(place.printed)...")
            }
            return false
        }
        guard isMet else {
            throw CommandFailure.timedOut(place)
        }
    }
}

/// What is to hold.
private enum Goal: Equatable {
    case created
    case deleted
    case condition(String, status: String)
    case path(JSONPath, value: String?)

    init(_ text: String) throws {
        switch text.lowercased() {
        case "create": self = .created
        case "delete": self = .deleted
        case "":
            throw CommandFailure("--for is required: condition=…, jsonpath=…, create or delete")
        default:
            if text.lowercased().hasPrefix("condition=") {
                let parts = text.split(separator: "=", omittingEmptySubsequences: false)
                self = .condition(
                    String(parts[1]), status: parts.count > 2 ? String(parts[2]) : "true")
            } else if text.hasPrefix("jsonpath=") {
                self = try Self.path(String(text.dropFirst("jsonpath=".count)))
            } else {
                throw CommandFailure("unrecognized condition: \(GoText.quoted(text))")
            }
        }
    }

    private static func path(_ text: String) throws -> Goal {
        // Within brackets are filters, which compare as well.
        var depth = 0
        let equals = text.firstIndex { character in
            if character == "[" { depth += 1 }
            if character == "]" { depth -= 1 }
            return character == "=" && depth == 0
        }
        let path = String(text[..<(equals ?? text.endIndex)])
        guard path.hasPrefix("{") == path.hasSuffix("}") else {
            throw CommandFailure("jsonpath wait format must be --for=jsonpath='{.path}'=value")
        }
        guard let equals else { return .path(try JSONPath(relaxed: path), value: nil) }
        var value = text[equals...].dropFirst()
        while let first = value.first, "'\"".contains(first) { value.removeFirst() }
        while let last = value.last, "'\"".contains(last) { value.removeLast() }
        guard !value.isEmpty else {
            throw CommandFailure("jsonpath wait has to have a value after equal sign")
        }
        return .path(try JSONPath(relaxed: path), value: String(value))
    }

    func isMet(by object: JSON?) -> Bool {
        guard let object else { return self == .deleted }
        switch self {
        case .created: return true
        case .deleted: return false
        case .condition(let type, let status):
            return Readiness.hasCondition(object, type, status)
        case .path(let path, let value):
            let found = path.values(in: object)
            guard let first = found.first, found.count == 1 else { return false }
            return value.map { first.goText == $0 } ?? true
        }
    }
}

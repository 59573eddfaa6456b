internal import ClusterAccess
package import Diagnosis
internal import Kinds
internal import ModelKinds
internal import Objects
package import ResourceModel

extension Readiness {
    package static func progress(_ object: JSON) -> Progress {
        progress(object, readiness: BuiltInKinds.traits(of: object).readiness)
    }

    /// Waits until an object is as it is to be.
    /// - Parameter isSaid: whether how far it is may be said.
    package static func wait(for place: ObjectPlace, _ waiting: Waiting, isSaid: Bool) throws {
        let line = isSaid ? LiveLine(isSaidOnPipes: true) : nil
        defer { line?.end() }
        var problem: String?
        let isReady = try waiting.follow(place) { object in
            guard let object else { throw CommandFailure("\(place.printed) has been deleted") }
            switch progress(place.kind.naming(object)) {
            case .none: return true
            case .done(let text):
                line?.end(text)
                return true
            case .waiting(let text):
                line?.show(text)
                return false
            case .failed(let why):
                problem = why
                return true
            }
        }
        if let problem { throw CommandFailure(problem) }
        guard isReady else {
            throw CommandFailure.timedOut(place)
        }
    }
}

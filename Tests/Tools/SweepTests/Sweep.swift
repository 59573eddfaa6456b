import Kinds
import Primitives
import ResourceModel

@testable import APIServer

/// The cases: objects with extreme values in them.
struct Sweep {
    struct Case {
        /// A place, and the number of one of its extreme values.
        typealias Edit = (place: Place, choice: Int)

        let object: JSON
        let resource: ServedResource
        let edits: [Edit]
        /// Label or annotation keys that all get the value of the one edit.
        var keys: [String] = []

        func value(of edit: Edit) -> JSON {
            Extremes.values(of: edit.place.schema, present: edit.place.value(in: object))[
                edit.choice]
        }

        var description: String {
            let settings = edits.map { edit in
                let text = value(of: edit).encodedText
                let shown =
                    text.utf8.count > 60 ? "\(text.prefix(30))... (\(text.utf8.count) bytes)" : text
                return "\(edit.place.path)\(keys.isEmpty ? "" : ".*") = \(shown)"
            }
            return
                "\(resource.kind.kind) \(object["metadata"]["name"].stringValue ?? ""): \(settings.joined(separator: ", "))"
        }
    }

    let world: World
    private(set) var cases: [Case] = []

    /// - Parameter isWhole: every value in every place. Otherwise a field gets its values only where its
    ///   type first occurs: all if it is numeric, else one. The seed picks that, and a few of the rest.
    init(seed: UInt64, isWhole: Bool) throws {
        world = try World()
        var random = SplitMix64(seed: seed)
        var seen: Set<String> = []
        let keys = try World.keysInSources()
        let generated = world.generated
        for object in world.samples + world.bare + generated {
            guard let resource = world.resource(of: object) else { continue }
            let isGenerated = generated.contains(object)
            var present: [Place] = []
            for place in Self.places(of: object, resource) {
                let value = place.value(in: object)
                if isGenerated, value == nil { continue }
                if place.isNumeric, value != nil { present.append(place) }
                // A number that a sample sets is one that its controller reads.
                let isFirst = seen.insert(place.declaration).inserted
                let getsAll =
                    isWhole
                    || place.isNumeric && (isFirst || value != nil && place.steps.count <= 3)
                let count = Self.choices(place.schema)
                let chosen = isFirst || random.chance(0.02) ? random.below(count) : nil
                for choice in 0..<count where getsAll || choice == chosen {
                    cases.append(Case(object: object, resource: resource, edits: [(place, choice)]))
                }
            }
            if !present.isEmpty {
                cases.append(
                    Case(object: object, resource: resource, edits: present.map { ($0, 0) }))
                for _ in 0..<(isWhole ? 50 : 1) {
                    let edits = present.shuffled(using: &random).prefix(6).map {
                        ($0, random.chance(0.6) ? 0 : random.below(Self.choices($0.schema)))
                    }
                    cases.append(Case(object: object, resource: resource, edits: edits))
                }
            }
            for field in ["annotations", "labels"] {
                let place = Place(
                    steps: [.field("metadata"), .field(field)], schema: .string(StringRules()))
                // The long one would be refused in so many keys.
                for choice in Extremes.texts.indices where choice != 1 && (isWhole || choice == 2) {
                    let some =
                        isWhole || field == "labels"
                        ? keys.filter { _ in random.chance(0.7) } : keys
                    cases.append(
                        Case(
                            object: object, resource: resource, edits: [(place, choice)], keys: some
                        ))
                }
            }
        }
    }

    private static func choices(_ schema: Schema) -> Int {
        switch schema {
        case .array, .map: 2
        default: Extremes.values(of: schema, present: nil).count
        }
    }

    private static func places(of object: JSON, _ resource: ServedResource) -> [Place] {
        let table = BuiltInKinds.schemaTable
        let own = Place(schema: .object(resource.kind.schema), declaration: resource.kind.kind)
            .all(present: object, table)
            .filter {
                !["apiVersion", "kind"].contains($0.path) && !$0.path.hasPrefix("metadata.")
            }
        let annotations = object["metadata"]["annotations"]
        return own
            + Place(
                steps: [.field("metadata"), .field("annotations")], schema: Place.anything,
                declaration: resource.kind.kind
            ).all(present: annotations ?? [:], table)
    }

    /// The object with those of the case's values that admission accepts; nil if it accepts none.
    func admitted(_ test: Case) -> JSON? {
        var result: JSON?
        for edit in test.edits {
            let (before, value) = (result ?? test.object, test.value(of: edit))
            func outcome(_ value: JSON) -> (object: JSON, errors: Set<String>)? {
                var given = before
                if test.keys.isEmpty {
                    given = edit.place.setting(value, in: before)
                } else {
                    var map = edit.place.value(in: before) ?? [:]
                    for key in test.keys { map[key] = value }
                    given = edit.place.setting(map, in: before)
                }
                return Self.admit(
                    given, test.resource, isStatus: edit.place.path.hasPrefix("status"))
            }
            guard let (object, errors) = outcome(value) else { continue }
            // A field may need siblings that no sample has. Errors that an ordinary value gets too
            // therefore do not count, and the sweep covers more than admission accepts.
            if errors.isEmpty
                || errors.isSubset(of: outcome(Extremes.ordinary(edit.place.schema))?.errors ?? [])
            {
                result = object
            }
        }
        return result
    }

    /// The object as it would be stored, and the errors without their indices; nil if it cannot be decoded.
    private static func admit(_ given: JSON, _ resource: ServedResource, isStatus: Bool) -> (
        object: JSON, errors: Set<String>
    )? {
        guard var object = try? resource.rules.decode(given, .ignore).object else { return nil }
        let status = object["status"]
        do {
            object = try ObjectAdmission.admitted(
                object, old: isStatus ? object : nil, resource, isStatus ? .status : .main)
            if !isStatus { object["status"] = status }
            return (object, [])
        } catch {
            ObjectAdmission.setDefaults(&object, resource)
            let causes = error.details?.causes ?? []
            return (object, Set(causes.map { $0.field.filter { !$0.isNumber } + $0.message }))
        }
    }
}

extension JSON {
    /// How deep a text may nest its values, as JSON or as YAML. It leaves room above the deepest object
    /// that the API accepts, for its `managedFields` and for the lists, events and reviews that hold it.
    package static let readableDepthMax: Int = 200

    /// Whether lists and objects are nested more than `levels` deep. A scalar has no level.
    package func isNested(deeperThan levels: Int) -> Bool {
        switch self {
        case .array(let items):
            levels <= 0 || items.contains { $0.isNested(deeperThan: levels - 1) }
        case .object(let object):
            levels <= 0 || object.members.contains { $0.value.isNested(deeperThan: levels - 1) }
        default: false
        }
    }
}

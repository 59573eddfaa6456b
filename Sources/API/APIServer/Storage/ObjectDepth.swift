internal import ResourceModel

/// The limit on nesting, checked on an object as it is stored, so that all that is accepted can be read.
enum ObjectDepth {
    /// A CRD needs two levels for each of its schema's 64.
    static let levelsMax: Int = 150
    /// `managedFields` repeats the object's fields, a few levels further down.
    private static let managedLevelsMax: Int = levelsMax + 10

    static func check(_ object: JSON) throws(APIFailure) {
        guard object.isNested(deeperThan: levelsMax) else { return }
        var fields: JSON = object
        fields["metadata"]["managedFields"] = nil
        if fields.isNested(deeperThan: levelsMax) || object.isNested(deeperThan: managedLevelsMax) {
            throw .badRequest("the object's values are nested deeper than \(levelsMax) levels")
        }
    }
}

internal import CEL
internal import Objects
package import ResourceModel

/// The CEL selectors of a DeviceClass. They are compiled to refuse mistakes, and never evaluated.
package enum DeviceSelectors {
    private static let device: CELType = .object(
        ObjectType(
            "kubernetes.DRADevice",
            [
                "driver": .string, "allowMultipleAllocations": .bool,
                "attributes": .map(.string, .map(.string, .dyn)),
                "capacity": .map(.string, .map(.string, .dyn)),
            ]))

    package static func problems(ofClass object: JSON?) -> [FieldError] {
        var errors: [FieldError] = []
        for (index, selector) in ResourceV1.DeviceClass(object ?? .null).spec.selectors.enumerated()
        {
            // Only selectors have these two functions, so the compiler does not know them.
            guard let source = selector.cel?.expression, !source.contains("cel.bind("),
                !source.contains(".includes(")
            else { continue }
            errors += AdmissionExpression(source, ["device": device], results: [.bool, .dyn])
                .problems(at: "spec.selectors[\(index)].cel.expression")
        }
        return errors
    }
}

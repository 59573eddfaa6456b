internal import ResourceModel

/// Adapts a revision that returns by an undo or a fallback. No replica is asked, so nothing can refuse or delay it.
extension ModelsV1alpha1.ModelContract {
    private typealias Entry = ModelsV1alpha1.ModelInput

    /// This revision's contract, in the order of inputs, outputs and classes that the present clients know.
    /// If it needs inputs that they do not send, it keeps its own.
    /// - Parameter schema: the revision's. A model without column names cannot be reordered.
    package func adapted(to present: Self, schema: ModelsV1alpha1.ModelSchema) -> Self {
        var result: Self = self
        let hasNames: Bool = [layout, present.layout, schema.layout].allSatisfy {
            $0.isEmpty || $0 == "Records"
        }
        let canServe: Bool = inputs.allSatisfy { own in
            present.inputs.entry(for: own).map { own.takesValues(of: $0) } ?? own.optional
        }
        if hasNames, canServe, !inputs.isEmpty, !present.inputs.isEmpty {
            let sent: [Entry] = present.inputs.map { input in
                var entry: Entry = inputs.entry(for: input) ?? input
                entry.name = input.name
                if inputs.entry(for: input) == nil { entry.optional = true }
                return entry
            }
            result.inputs = sent + inputs.filter { present.inputs.entry(for: $0) == nil }
        }
        guard !outputs.isEmpty else { return result }
        let known: [Entry] = present.outputs.compactMap { output in
            guard var entry = outputs.entry(for: output) else { return nil }
            if !entry.categories.isEmpty, entry.classes == output.classes {
                entry.categories = output.categories
            }
            return entry
        }
        result.outputs = known + outputs.filter { present.outputs.entry(for: $0) == nil }
        return result
    }

    /// What no longer works for the clients of an earlier contract.
    package func breaches(of earlier: Self) -> [String] {
        var found: [String] = []
        for input in inputs where !earlier.inputs.isEmpty {
            let sent: Entry? = earlier.inputs.entry(for: input)
            if !input.optional, sent?.optional != false {
                found.append("it needs the input \(input.name)")
            } else if let sent, !input.takesValues(of: sent) {
                found.append("the input \(input.name) has another type")
            }
        }
        for output in earlier.outputs where !output.optional && !outputs.isEmpty {
            guard let given = outputs.entry(for: output) else {
                found.append("it lacks the output \(output.name)")
                continue
            }
            if !given.takesValues(of: output) || given.isScore && output.isLabel
                || given.isLabel && output.isScore
            {
                found.append("the output \(output.name) has another type")
            } else if !given.classes.isEmpty, !output.classes.isEmpty,
                given.classes != output.classes
            {
                found.append("the output \(output.name) has other classes")
            }
        }
        return found
    }
}

extension ModelsV1alpha1.ModelInput {
    /// LightGBM replaces the spaces in the names of its columns.
    fileprivate var key: ExactText { name.replacing(" ", with: "_").exact }
    fileprivate var classes: Set<ExactText> { Set(categories.map { $0.exact }) }
    fileprivate var isLabel: Bool { type == "integer" || !categories.isEmpty }
    fileprivate var isScore: Bool { dtype == "float64" }

    /// What a client writes; nil if that may be a number or a string.
    private var jsonType: String? {
        switch type {
        case "number", "integer", "boolean": "number"
        case "string", "datetime": "string"
        default: nil
        }
    }

    fileprivate func takesValues(of other: Self) -> Bool {
        (jsonType == nil || other.jsonType == nil || jsonType == other.jsonType)
            && zip(shape, other.shape).allSatisfy { $0 == $1 || $0 == -1 || $1 == -1 }
    }
}

extension [ModelsV1alpha1.ModelInput] {
    fileprivate func entry(for other: ModelsV1alpha1.ModelInput) -> ModelsV1alpha1.ModelInput? {
        first { $0.name.exact == other.name.exact } ?? first { $0.key == other.key }
    }
}

extension Toleration {
    /// An empty effect matches every effect, and an empty key every key.
    public func tolerates(_ taint: Taint) -> Bool {
        if let effect, effect != taint.effect { return false }
        guard key.isEmpty || key == taint.key else { return false }
        return self.operator == "Exists" || value == taint.value
    }
}

import Objects
import ResourceModel

extension ResourceAmounts {
    var names: [String] { amounts.keys.sorted() }

    func text(of name: String) -> String { (self[name] ?? .zero).description }

    /// An amount and how many hundredths it is of another.
    /// - Parameter isGuarded: whether parts of nothing are nothing; else they are what becomes of
    ///   a number that is none.
    func share(_ name: String, of total: ResourceAmounts, isGuarded: Bool = true) -> String {
        let whole = Double(total.units(of: name))
        let part = Double(units(of: name)) / whole * 100
        let percent = isGuarded && whole == 0 ? 0 : part.wholeAsInGo
        return "\(text(of: name)) (\(percent)%)"
    }
}

extension Double {
    /// The number without what is behind the point; what is none, or too large, becomes what Go
    /// makes of it.
    var wholeAsInGo: Int64 { Int64(exactly: rounded(.towardZero)) ?? .min }
}

extension Quantity {
    /// Nothing.
    static let zero = Quantity(billionths: 0)
}

public import Testing

extension Trait where Self == ConditionTrait {
    /// For a suite with a row of its own in Tests/suites.txt, in a module that `swift test` runs.
    public static var heavy: Self {
        #if SWIFT_TEST
        let isWanted = false
        #else
        let isWanted = true
        #endif
        return .enabled(
            if: isWanted,
            "swift test runs only the quick tests: make test, make test-integration and make test-full run the rest"
        )
    }
}

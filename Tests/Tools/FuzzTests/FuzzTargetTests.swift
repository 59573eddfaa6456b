import Primitives
import Testing

@testable import fuzz

/// The targets of `make fuzz`, without libFuzzer.
@Suite struct FuzzTargetTests {
    @Test(arguments: FuzzTarget.allCases)
    func `a target accepts its seeds, and survives their mutations`(_ target: FuzzTarget) {
        var random = SplitMix64(seed: 1)
        for seed in target.seeds {
            #expect(target.run(seed), "\(String(decoding: seed, as: UTF8.self))")
            for _ in 0..<100 {
                var input = seed
                input[random.below(input.count)] = seed[random.below(seed.count)]
                input[random.below(input.count)] ^= 1 << random.below(8)
                target.run(
                    random.chance(0.2) ? Bytes(input.prefix(random.below(input.count))) : input)
            }
        }
    }
}

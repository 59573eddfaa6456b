import Testing

@testable import VolumeData

/// The scenarios of volume backups show that restic opens such a repository.
struct NewRepositoryTests {
    /// restic has chosen the first. The second is x^53 + x^6 + x^2 + x + 1, and the last (x^2 + x + 1)(x^51 + x + 1).
    @Test(
        arguments: [
            (0x21_D2A9_7643_CA61, true), (0x20_0000_0000_0047, true), (0x20_0000_0000_0001, false),
            (0x38_0000_0000_0009, false),
        ] as [(UInt64, Bool)])
    func `only an irreducible polynomial cuts chunks`(polynomial: UInt64, isIrreducible: Bool) {
        #expect(NewRepository.isIrreducible(polynomial) == isIrreducible)
    }
}

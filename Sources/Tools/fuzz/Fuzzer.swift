internal import Foundation
internal import Primitives

/// `fuzz TARGET CORPUS [LIBFUZZER-FLAGS]`, as `make fuzz` builds and runs it.
///
/// SAFETY: `LLVMFuzzerRunDriver` has this signature in libFuzzer's FuzzerInterface.h. It lends each
/// input for the call, and may keep the arguments, which are never freed.
@main
enum Fuzzer {
    private typealias Argument = UnsafeMutablePointer<CChar>?
    private typealias Callback = @convention(c) (UnsafePointer<UInt8>?, Int) -> CInt
    private typealias Driver =
        @convention(c) (
            UnsafeMutablePointer<CInt>, UnsafeMutablePointer<UnsafeMutablePointer<Argument>>,
            Callback
        ) -> CInt

    fileprivate static let target: FuzzTarget? = CommandLine.arguments.dropFirst().first
        .flatMap(FuzzTarget.init)

    static func main() throws {
        var words: [String] = CommandLine.arguments
        guard let target, words.count >= 3, let symbol = unsafe dlsym(nil, "LLVMFuzzerRunDriver")
        else {
            let names: String = FuzzTarget.allCases.map(\.rawValue).joined(separator: "|")
            print("usage: make fuzz [TARGETS=\(names)] [FUZZ_SECONDS=600]")
            exit(2)
        }
        words.remove(at: 1)
        // A file in place of the corpus is an input to repeat.
        if (try? FileManager.default.contentsOfDirectory(atPath: words[1])) != nil {
            for (index, seed) in target.seeds.enumerated() {
                try Data(seed).write(to: URL(filePath: "\(words[1])/seed-\(index)"))
            }
        }
        var count: CInt = CInt(words.count)
        var arguments: UnsafeMutablePointer<Argument> = .allocate(capacity: words.count + 1)
        for (index, word) in words.enumerated() { unsafe arguments[index] = strdup(word) }
        unsafe arguments[words.count] = nil
        let driver: Driver = unsafe unsafeBitCast(symbol, to: Driver.self)
        exit(unsafe driver(&count, &arguments, testOneInput))
    }
}

/// libFuzzer's own `main` is linked too, and needs this name.
@_cdecl("LLVMFuzzerTestOneInput")
package func testOneInput(_ start: UnsafePointer<UInt8>?, _ count: Int) -> CInt {
    Fuzzer.target?.run(unsafe Bytes(UnsafeBufferPointer(start: start, count: count)))
    return 0
}

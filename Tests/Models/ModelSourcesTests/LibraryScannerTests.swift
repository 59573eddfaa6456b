import ModelKinds
import ModelSources
import Testing

@Suite struct LibraryScannerTests {
    /// Each character is a byte.
    private static let samples: [(String, String)] = [
        ("\u{8C}\u{10}_sklearn_version\u{94}\u{8C}\u{6}1.3.12\u{94}ub.", "scikit-learn==1.3.12"),
        ("_sklearn_versionqXX\u{5}\0\0\01.3.2q1ub.", "scikit-learn==1.3.2"),
        ("_sklearn_versionr1\u{1}\0\0X\u{5}\0\0\01.3.2r", "scikit-learn==1.3.2"),
        (
            "_sklearn_version\u{94}\u{95}9\0\0\0\0\0\0\0\u{8C}\u{8}1.6.dev0",
            "scikit-learn==1.6.dev0"
        ),
        (
            "DecisionTreeClassifier\nV_sklearn_version\np31\nV0.24.2\np32",
            "scikit-learn==0.24.2 tree-classifier"
        ),
        (
            #"{"learner":{"feature_names":["version"],"gradient_booster":{}},"version":[3,2,10]}"#,
            "xgboost==3.2.10"
        ),
        (
            "{\"gradient_booster\": {},\r\n \"version\": [\r\n  3,\r\n  1,\r\n  0\r\n ]}",
            "xgboost==3.1.0"
        ),
        (
            "gradient_booster{}L\0\0\0\0\0\0\0\u{7}version[#L\0\0\0\0\0\0\0\u{3}i\u{3}i\u{2}i\0}",
            "xgboost==3.2.0"
        ),
        ("flavors: {}\nmlflow_version: '2.22.0'\r\n", "mlflow==2.22.0"),
        (#"{"version":[3,2,0]}"#, ""), ("_sklearn_version\u{94}\u{8C}\u{4}1\u{1B}[m", ""),
    ]

    private func scan(_ pieces: ArraySlice<UInt8>...) -> ModelLibraries {
        var scanner = LibraryScanner()
        for piece in pieces { scanner.take(piece) }
        return scanner.found
    }

    @Test(arguments: samples)
    func `a version is found wherever the file is split, and damage gives no trap`(
        text: String, expected: String
    ) {
        let bytes = text.unicodeScalars.map { UInt8($0.value) }
        for cut in bytes.indices {
            #expect(scan(bytes[..<cut], bytes[cut...]).description == expected)
            #expect(
                [[:], ModelLibraries(expected).versions].contains(scan(bytes[..<cut]).versions))
            var damaged = bytes
            damaged[cut] ^= 1 << (cut % 8)
            #expect(scan(damaged[...]).description.utf8.allSatisfy { (0x20..<0x7F).contains($0) })
        }
    }
}

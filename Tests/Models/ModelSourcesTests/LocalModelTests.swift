import ModelKinds
import ModelSources
import Primitives
import ResourceModel
import Testing

@Suite struct LocalModelTests {
    private func outcome(_ body: () throws -> String) -> String {
        do { return try body() } catch { return "\(error)" }
    }

    @Test(arguments: [
        ("a.bin", "GGUF\u{3}", "gguf"), ("a", "\u{8}\u{9}\u{12}\u{8}skl2onnx", "onnx"),
        ("a.txt", "tree\nversion=v4", "lightgbm"), ("a.json", "{\"learner\":{", "xgboost"),
        ("a.pkl", "\u{80}\u{4}sklearn.pipeline xgboost.sklearn", "xgboost"),
        ("a", "\u{80}\u{5}sklearn.svm", "sklearn"), ("a.joblib", "x^", "sklearn"),
        ("a.pkl", "\u{80}\u{2}ctorch._utils", "PyTorch"), ("a.pt", "PK a/data.pkl", "PyTorch"),
        ("a.gguf", "version https://git-lfs.github.com", "git lfs pull"),
        ("a.onnx", "<html>", "does not begin like"),
        ("a.safetensors", "12345678{", "its directory"),
        ("a", "CBM1", "catboost"), ("a.skops", "PK schema.json", "sklearn"),
        ("a.pt", "PK a/data.pkl a/constants.pkl", "torchscript"),
        ("a", "", "--format"),
    ])
    func `a file's header gives its format`(name: String, head: String, expected: String) {
        let bytes = head.unicodeScalars.map { UInt8($0.value) }
        let found = outcome { try FormatDetection.format(ofFile: name, head: bytes) }
        #expect(found == expected || found.contains(" ") && found.contains(expected), "\(found)")
    }

    @Test(arguments: [
        ("MLmodel model.pkl", "mlflow"),
        ("config.json model.safetensors onnx/a.onnx", "huggingface"),
        ("a-00001-of-00002.gguf a-00002-of-00002.gguf mmproj.gguf", "gguf"),
        ("config.json onnx/a.onnx onnx/a.onnx_data", "onnx"),
        ("q4.gguf q8.gguf", "it has 2 models"), ("README.md", "found no MLmodel"),
    ])
    func `a directory's names give its format`(names: String, start: String) {
        let found = outcome {
            try FormatDetection.format(ofDirectory: names.split(separator: " ").map(String.init)) {
                _ in nil
            }
        }
        #expect(found.hasPrefix(start), "\(found)")
    }

    @Test(arguments: [
        ("out/Iris_v2.joblib", "iris-v2"), ("fraud.tar.gz", "fraud"), ("models:/churn/3", "churn"),
        ("models:/churn@champion", "churn"), ("hf://Qwen/Qwen3-0.6B:main", "qwen3-0-6b"),
        ("https://a/b.onnx?key=secret", "b"), ("dir/", "dir"), (".", nil),
    ])
    func `a source gives a name`(source: String, name: String?) {
        #expect(FormatDetection.name(for: source) == name)
    }

    @Test func `a tar header holds a size above 8 GiB`() {
        #expect(
            Array(TarFormat.header("a", sizeBytes: 1 << 33)[124..<136]) == [
                0x80, 0, 0, 0, 0, 0, 0, 2, 0, 0, 0, 0,
            ])
        #expect(TarFormat.header(String(repeating: "a", count: 512), sizeBytes: 0).count == 2_048)
    }

    @Test func `an example has one row, and a bounded size`() {
        func example(_ shape: JSON) -> String? {
            ExampleRequest(
                metadata: ["inputs": [["name": "x", "datatype": "FP32", "shape": shape]]],
                model: "m")?.body
        }
        #expect(
            example([-1, 2])
                == #"{"inputs":[{"name":"x","shape":[1,2],"datatype":"FP32","data":[1,1]}]}"#)
        #expect(example([.integer(.max), .integer(.max)]) == nil)
    }
}

@Suite struct UploadUpkeepTests {
    private let digest = String(repeating: "a", count: 64)

    private func upload(_ phase: JSON) throws -> ModelUpload {
        try #require(
            ModelUpload([
                "metadata": ["name": "m"], "status": ["upload": phase],
                "spec": ["uri": "upload://m/f", "sha256": .string(digest), "sizeBytes": 1],
            ]))
    }

    @Test func `a copy is backed up only if the server that received it has not`() throws {
        var upkeep = UploadMaintenance()
        let model = try upload("Stored")
        func plan(_ seconds: Int, has: Bool = true, at location: String = "a") -> [UploadMaintenance
            .Job]
        {
            upkeep.plan(
                [model], stored: has ? [digest] : [], location: location, now: .seconds(seconds))
        }
        #expect(plan(0, has: false) == [.copy(model)])
        #expect(plan(1, has: false) == [])
        upkeep.finish(.copy(model), problem: nil, isFromPeer: true, now: .seconds(2))
        #expect(plan(3) == [])
        #expect(plan(400) == [.backUp(model)])
        upkeep.finish(.backUp(model), problem: "away", now: .seconds(400))
        #expect(plan(401) == [])
        #expect(plan(440) == [.backUp(model)])
        upkeep.finish(.backUp(model), problem: nil, now: .seconds(440))
        #expect(plan(441) == [.markBackedUp(model)])
        upkeep.finish(.markBackedUp(model), problem: nil, now: .seconds(441))
        #expect(plan(442, at: "b") == [.backUp(model)])
    }

    @Test func `a file goes only when no list has named it for a while`() throws {
        var upkeep = UploadMaintenance()
        func plan(_ seconds: Int, _ uploads: [ModelUpload] = []) -> [UploadMaintenance.Job] {
            upkeep.plan(uploads, stored: [digest], location: nil, now: .seconds(seconds))
        }
        #expect(plan(0) == [])
        #expect(plan(40, [try upload(.null)]) == [])
        #expect(plan(50) == [])
        upkeep.noteArrival(of: digest)
        #expect(plan(90) == [])
        #expect(plan(130) == [.remove(digest: digest)])
    }
}

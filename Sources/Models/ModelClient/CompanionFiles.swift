internal import HostSystem
internal import ModelRouting
internal import ModelSources
internal import ModelStorage
internal import ObjectStorage
internal import Primitives

/// The files beside a model's file that it needs: requirements, the modules that a pickle names, an ONNX file's
/// external data, and what a predict.py imports or opens.
package struct CompanionFiles {
    private static let known: [String] = [
        "requirements.txt", "pyproject.toml", "uv.lock", ".python-version", "categories.json",
        "wheels",
    ]
    private static let overlapBytes: Int = 256

    package let directory: String
    /// Relative to the directory, with the model's own file first.
    package private(set) var names: [String]
    private let siblings: [String]
    /// By module name: its file or directory.
    private var modules: [String: String] = [:]

    package init(of path: String, format: String) throws {
        directory = BytePath(path).parent.map { $0.isEmpty ? "/" : $0 } ?? "."
        names = [BytePath(path).name]
        siblings = HostFiles.names(in: directory).sorted()
        for name in siblings
        where name.hasSuffix(".py")
            || HostFiles.names(in: directory + "/" + name).contains(where: { $0.hasSuffix(".py") })
        {
            modules[name.hasSuffix(".py") ? String(name.dropLast(3)) : name] = name
        }
        for name in Self.known where siblings.contains(name) { try add(name, only: ".whl") }
        if format == "onnx" {
            for name in Self.externalData(of: path) {
                guard BytePath(name).isLocal, HostFiles.status(directory + "/" + name) != nil else {
                    throw ModelFailure.invalid(
                        "\(path) keeps its weights in \(name), which is not beside it")
                }
                try add(name)
            }
        }
        var index: Int = 0
        while index < names.count {
            let name: String = names[index]
            if name.hasSuffix(".py") || name.contains("requirements") {
                try follow(text: name, opensFiles: format == "python")
            } else if format != "onnx", !modules.isEmpty, !Self.known.contains(name),
                !name.hasSuffix(".whl")
            {
                for module in pickledModules(in: name) { try add(module, only: ".py") }
            }
            index += 1
        }
    }

    /// - Parameter suffix: of the files that are taken from a directory.
    private mutating func add(_ name: String, only suffix: String = "") throws {
        var found: [String] = [name]
        if HostFiles.isFolder(directory + "/" + name) {
            found = []
            try LocalModel.list(directory, name + "/", into: &found)
            found.removeAll { !$0.hasSuffix(suffix) }
        }
        names += Set(found).subtracting(names).sorted()
    }

    private mutating func follow(text name: String, opensFiles: Bool) throws {
        let text: String = SettingsText.decode(try HostFiles.read(directory + "/" + name))
        for line in text.split(whereSeparator: \.isNewline) {
            let words: [Substring] = line.prefix { $0 != "#" }.split {
                $0.isWhitespace || $0 == ","
            }
            if words.first == "import" || words.first == "from" {
                for word in words.dropFirst().prefix(words[0] == "from" ? 1 : .max) {
                    if let module = modules[String(word.prefix { $0 != "." })] {
                        try add(module, only: ".py")
                    }
                }
            } else if let last = words.last.map({ String($0.trimmingPrefix("./")) }),
                !name.hasSuffix(".py"),
                words[0].hasPrefix("-") || last.hasSuffix(".whl"), last != ".",
                BytePath(last).isLocal,
                HostFiles.status(directory + "/" + last) != nil
            {
                try add(last)
            }
        }
        guard opensFiles, name.hasSuffix(".py") else { return }
        let literals = Set(text.split { "\"'/".contains($0) })
        for sibling in siblings where sibling.first != "." && literals.contains(sibling[...]) {
            try add(sibling)
        }
    }

    /// A pickle has a module's name as a string of its own. Another string that equals it adds a needless file.
    private func pickledModules(in name: String) -> [String] {
        var found: Set<String> = []
        Self.scan(directory + "/" + name, for: Array(modules.keys)) { module, before, after in
            let isWhole: Bool =
                Int(before) == module.utf8.count && after.first == 0x94
                || [0, UInt8(ascii: "c")].contains(before)
                    && [0x0A, 0x71, 0x72].contains(after.first)
            let isPackage: Bool =
                modules[module] == module && after.first == UInt8(ascii: ".")
                && before != UInt8(ascii: ".")
            if isWhole || isPackage { found.insert(modules[module] ?? "") }
        }
        return found.sorted()
    }

    /// The values of the entries `location` in its tensors' `external_data`.
    private static func externalData(of path: String) -> [String] {
        var found: Set<String> = []
        scan(path, for: ["\n\u{8}location\u{12}"]) { _, before, after in
            // The entry has nothing but its key and its value, unlike an input that is named `location`.
            guard let count = after.first.map(Int.init), Int(before) == count + 12,
                after.count > count,
                after.dropFirst().prefix(count).allSatisfy({ $0 >= 0x20 })
            else { return }
            found.insert(String(decoding: after.dropFirst().prefix(count), as: UTF8.self))
        }
        return found.sorted()
    }

    /// Calls `match` with each text that it finds, the byte before it and the bytes after it.
    private static func scan(
        _ path: String, for texts: [String], match: (String, UInt8, ArraySlice<UInt8>) -> Void
    ) {
        var window: Bytes = []
        // The model server reports a damaged file.
        try? ModelInspection.read(path, isTrusted: true) { piece in
            window = Bytes(window.suffix(overlapBytes)) + piece
            for text in texts {
                var rest: ArraySlice<UInt8> = window.dropFirst()
                while let place = rest.search(Bytes(text.utf8)) {
                    rest = rest[place.upperBound...]
                    match(text, window[place.lowerBound - 1], rest)
                }
            }
        }
    }
}

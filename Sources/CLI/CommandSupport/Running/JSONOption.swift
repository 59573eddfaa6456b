internal import ArgumentParser
internal import HostSystem
package import ResourceModel

/// `-o json`, for a command whose other output is text.
package struct JSONOption: ParsableArguments {
    @Option(name: [.customShort("o", allowingJoined: true), .long], help: "Output format: json.")
    var output: String?

    package init() {}

    package var isJSON: Bool { output != nil }

    package func validate() throws {
        guard let output, ClusterOptions.plain(output) != "json" else { return }
        throw ValidationError("invalid --output \(GoText.quoted(output)): expected json")
    }

    package func print(_ document: JSON) throws {
        Standard.write(try ObjectOutput("json").checkedText(of: document, nil))
    }
}

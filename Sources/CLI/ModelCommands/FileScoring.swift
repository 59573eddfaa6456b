internal import APIClient
internal import ArgumentParser
internal import ClusterAccess
internal import CommandSupport
internal import Glibc
internal import HostSystem
internal import ModelClient
internal import ModelKinds
internal import Primitives
internal import ResourceModel

/// `model call --file`: sends a file in batches, and writes each row's answer beside its ID columns.
struct FileScoring: ParsableArguments {
    /// How long a batch is repeated while the model is rate-limited or has no replica.
    private static let retryTime: Duration = .seconds(120)

    @Option(
        name: .shortAndLong,
        help: "CSV, JSON Lines or Parquet file to score, or - for standard input.",
        completion: .file())
    var file: String?
    @Option(
        name: .shortAndLong,
        help: ArgumentHelp(
            "Write the answers to this .csv or .jsonl file (default: standard output).",
            valueName: "file"), completion: .file())
    var output: String?
    @Option(
        help: ArgumentHelp(
            "Column to keep beside the answers; can be repeated (default: those that the model does not take).",
            valueName: "column"))
    var keep: [String] = []
    @Option(
        help: ArgumentHelp(
            "How to read a CSV column whose type the model leaves open, as in zip=string; can be repeated.",
            valueName: "column=type"))
    var type: [String] = []
    @Option(help: "Encoding of the file, such as windows-1252 (default: UTF-8 or UTF-16).")
    var charset: String?
    @Flag(help: "The CSV file has no header, and its columns are in the contract's order.")
    var noHeader: Bool = false
    @Flag(help: "Add the probability of each class.") var probabilities: Bool = false

    func validate() throws {
        let hasOptions: Bool =
            output != nil || charset != nil || !keep.isEmpty || !type.isEmpty || noHeader
            || probabilities
        guard file != nil || !hasOptions else {
            throw ValidationError(
                "--output, --keep, --type, --charset, --no-header and --probabilities need --file")
        }
        guard output == nil || outputFormat != nil else {
            throw ValidationError("--output must name a .csv or .jsonl file")
        }
        guard charset?.utf8.allSatisfy({ (0x21...0x7E).contains($0) }) != false else {
            throw ValidationError("--charset must be the name of an encoding")
        }
    }

    private var outputFormat: RowFile.Format? {
        [.csv, .jsonl].first { output?.lowercased().hasSuffix("." + $0.rawValue) == true }
    }

    /// - Parameter revision: the one that answers all rows, even if a rollout begins meanwhile.
    func run(
        _ path: String, on served: ServedModel, model: String, revision: String?, timeout: Duration?
    ) throws {
        let rows = try RowFile(path, hasHeader: !noHeader, charset: charset)
        guard rows.format == .csv || type.isEmpty && !noHeader,
            rows.format != .parquet || charset == nil
        else {
            throw CommandFailure(
                "--type and --no-header apply only to CSV, and --charset only to text")
        }
        let route: String = try "/v2/models/\(model)/score?" + query(for: rows.format)
        let ask: (Bytes, Int) throws -> Bytes = { body, first in
            try send(body, as: rows.format, to: route + "&first=\(first)", served, revision)
        }
        guard let output else {
            // A model must not steer the terminal.
            return try score(rows, ask, timeout: timeout) {
                Standard.write(
                    Standard.isTerminal ? $0.map { $0 == 0x0A ? $0 : max($0, 0x20) } : $0)
            }
        }
        if let old = HostFiles.status(output), let input = HostFiles.status(path),
            (old.st_dev, old.st_ino) == (input.st_dev, input.st_ino)
        {
            throw CommandFailure("--output would overwrite \(path): name another file")
        }
        // The file gets its name once it has every answer.
        let draft: String = output + ".part"
        let target: Descriptor = try HostFiles.open(
            draft, O_WRONLY | O_CREAT | O_TRUNC, mode: 0o666)
        // The error that stopped the scoring matters more than a draft that stays.
        defer { try? HostFiles.remove(draft) }
        try score(rows, ask, timeout: timeout) {
            try HostFiles.write($0, to: target.number, path: draft)
        }
        try HostFiles.rename(draft, to: output)
    }

    private func query(for format: RowFile.Format) throws -> String {
        let written: RowFile.Format = outputFormat ?? (format == .jsonl ? .jsonl : .csv)
        var items: [String] = ["output=" + written.rawValue, "probabilities=\(probabilities)"]
        items += keep.map { "keep=" + ObjectClient.escaped($0) }
        for input in try type.map(ModelsV1alpha1.ModelInput.init(flag:)) {
            guard input.type != "datetime" else {
                throw CommandFailure(
                    "--type cannot make a column a datetime here: give that type to `keelson model serve`"
                )
            }
            items.append("type=" + ObjectClient.escaped(input.name + "=" + input.type))
        }
        return items.joined(separator: "&")
    }

    private func score(
        _ rows: RowFile, _ ask: (Bytes, Int) throws -> Bytes, timeout: Duration?,
        write: (Bytes) throws -> Void
    ) throws {
        var progress = ScoringProgress(isShown: output != nil || !Standard.isTerminal)
        defer { progress.clear() }
        var size = BatchSize(timeout: timeout)
        var count: Int = 0
        var first: ServingV1.ScoredBatch?
        while let body = try rows.next(bytes: size.bytes) {
            let start: ContinuousClock.Instant = .now
            let response: Bytes = try ask(body, count)
            // The message covers what is no JSON.
            guard let end = response.firstIndex(of: 0x0A),
                let batch = try? ServingV1.ScoredBatch(JSON(parsing: Bytes(response[..<end])))
            else { throw CommandFailure("the model's server did not respond with scored rows") }
            guard batch.rows > 0 else { continue }
            if first == nil {
                first = batch
                try write(Bytes(batch.header.utf8))
            }
            guard batch.version == first?.version else {
                throw CommandFailure(
                    "another version took over after row \(count): run the command again")
            }
            guard batch.header == first?.header else {
                throw CommandFailure(
                    "the answers after row \(count) have other columns than those before: use --output FILE.jsonl"
                )
            }
            try write(Bytes(response[(end + 1)...]))
            count += batch.rows
            progress.show(rows: count, percent: rows.percent)
            size.record(elapsed: start.duration(to: .now), responseBytes: response.count)
        }
        guard count > 0 else { throw CommandFailure("\(file ?? "") has no rows") }
        progress.clear()
        Standard.complain("Scored \(count) \(count == 1 ? "row" : "rows").")
    }

    private func send(
        _ body: Bytes, as format: RowFile.Format, to route: String, _ served: ServedModel,
        _ revision: String?
    ) throws -> Bytes {
        var mediaType: String =
            switch format {
            case .csv: "text/csv; header=" + (noHeader ? "absent" : "present")
            case .jsonl: "application/jsonl"
            case .parquet: "application/octet-stream"
            }
        if let charset { mediaType += "; charset=" + charset }
        let deadline: ContinuousClock.Instant = .now + Self.retryTime
        while true {
            var response: Bytes = []
            do {
                try served.send(route, body: body, mediaType: mediaType, revision: revision) {
                    response += $0
                }
                return response
            } catch let failure as APIFailure
                where [429, 502, 503].contains(failure.code) && ContinuousClock.now < deadline
            {
                Standard.pause(.seconds(1))
            } catch let failure as APIFailure where [404, 405].contains(failure.code) {
                throw CommandFailure(
                    "this model's server cannot score files, which needs a built-in Python runtime. "
                        + "If an earlier release of Keelson started it, run: keelson rollout restart modeldeployment/"
                        + served.place.name)
            } catch let failure as APIFailure where failure.reason == .unknown {
                throw CommandFailure("\(file ?? "") got status \(failure.code): \(failure.message)")
            }
        }
    }
}

/// Goes to standard error: in place on a terminal, and otherwise as a line every five seconds.
private struct ScoringProgress {
    let isShown: Bool
    var lastLine: ContinuousClock.Instant = .now

    mutating func show(rows: Int, percent: Int?) {
        guard isShown else { return }
        let text: String = "Scoring: \(rows) rows" + (percent.map { " (\($0)%)" } ?? "")
        if StandardStream.error.isTerminal {
            StandardStream.error.offer("\r\u{1B}[K" + text)
        } else if lastLine.duration(to: .now) > .seconds(5) {
            lastLine = .now
            Standard.complain(text)
        }
    }

    func clear() {
        if isShown, StandardStream.error.isTerminal { StandardStream.error.offer("\r\u{1B}[K") }
    }
}

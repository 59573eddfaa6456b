internal import HostSystem
internal import Synchronization

/// A progress bar on a terminal; nothing elsewhere.
final class ProgressLine: Sendable {
    private let title: String
    private let isShown: Bool
    private let countsBytes: Bool
    private let shownTenths: Mutex<Int> = Mutex(-1)

    init(_ title: String, countsBytes: Bool = true) {
        self.countsBytes = countsBytes
        self.title = title
        isShown = StandardStream.error.isTerminal
    }

    func show(_ progress: (done: Int, all: Int)) {
        guard isShown, progress.all > 0 else { return }
        let tenths: Int = progress.done * 1_000 / progress.all
        let isNew: Bool = shownTenths.withLock { shown in
            defer { shown = tenths }
            return shown != tenths
        }
        guard isNew else { return }
        let bar: String = String(repeating: "#", count: tenths / 50)
        let rest: String = String(repeating: ".", count: max(0, 20 - tenths / 50))
        let sizes: String = [progress.done, progress.all]
            .map { countsBytes ? sizeText(Int64($0)) : "\($0)" }.joined(separator: " of ")
        say("\r\u{1B}[K\(title) [\(bar)\(rest)] \(tenths / 10) % (\(sizes))")
    }

    /// Erases the line.
    func end() {
        if isShown { say("\r\u{1B}[K") }
    }

    private func say(_ text: String) {
        StandardStream.error.offer(text)
    }
}

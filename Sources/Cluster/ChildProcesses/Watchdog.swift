internal import CJournal
internal import Glibc
internal import HostSystem

/// Watches one child process from outside, by its journal and /proc: for too much memory, for work
/// that does not end, and after its death for the work to blame.
///
/// SAFETY: the journal is mapped from `init` to `deinit`, and the C functions fill buffers of the
/// size that they are declared with.
@safe final class Watchdog {
    /// Processor time, so that neither a busy machine nor a slow disk counts against an object.
    static let jobSecondsMax: Int = 5

    private struct Job {
        let thread: Int32
        let number: UInt64
        /// Its thread's processor time when the job was first seen.
        let ticks: Int
        var usedTicks: Int = 0
    }

    /// For the child.
    let descriptor: Descriptor
    private let journal: OpaquePointer
    private let start: ContinuousClock.Instant = .now
    /// By slot.
    private var jobs: [Int32: Job] = [:]
    /// Changes whenever the child takes up work.
    private(set) var progress: UInt64 = 0

    var hasJobs: Bool { !jobs.isEmpty }

    init() throws(HostFailure) {
        var number: Int32 = -1
        guard let made = unsafe keelson_journal_make(&number) else {
            throw HostFailure("memfd_create", "", errno)
        }
        unsafe journal = made
        descriptor = Descriptor(number)
    }

    deinit { unsafe keelson_journal_free(journal) }

    /// - Returns: why the process must end, and the thread to blame, if any.
    func inspect(_ process: Int32, _ allowance: inout ChildMemoryLimit) -> (
        reason: String, thread: Int32?
    )? {
        var current: [Int32: Job] = [:]
        progress = 0
        for slot in 0..<KEELSON_JOURNAL_SLOTS {
            var number: UInt64 = 0
            let thread: Int32 = unsafe keelson_journal_thread(journal, slot, &number)
            progress &+= number
            guard thread != 0, let ticks = Self.ticks(of: thread, in: process) else { continue }
            var job: Job = Job(thread: thread, number: number, ticks: ticks)
            if let known = jobs[slot], known.number == number, known.thread == thread {
                job = known
            }
            job.usedTicks = ticks - job.ticks
            current[slot] = job
        }
        jobs = current
        // Work that has just begun has not taken the memory.
        let longest: Job? = jobs.values.filter { $0.usedTicks > 0 }.max {
            $0.usedTicks < $1.usedTicks
        }
        if let reason = allowance.objection(
            toUsing: Self.memoryBytes(of: process), at: .now - start, isOnOneObject: longest != nil)
        {
            return (reason, longest?.thread)
        }
        guard let longest, longest.usedTicks > Self.jobSecondsMax * sysconf(Int32(_SC_CLK_TCK))
        else {
            return nil
        }
        return ("no result after \(Self.jobSecondsMax) s of processor time", longest.thread)
    }

    /// The subjects of the work that a dead process is likely to have died of.
    /// - Parameter wasKilled: by SIGKILL, which says nothing about work that had just begun.
    func culprits(wasKilled: Bool) -> [String] {
        let crashed: Int32 = unsafe keelson_journal_crashed_thread(journal)
        return (0..<KEELSON_JOURNAL_SLOTS).compactMap { slot in
            var number: UInt64 = 0
            let thread: Int32 = unsafe keelson_journal_thread(journal, slot, &number)
            let isOld: Bool = jobs[slot].map { $0.number == number && $0.usedTicks > 0 } ?? false
            // A stack overflow leaves no room to record its thread.
            guard thread != 0, crashed == 0 ? isOld || !wasKilled : thread == crashed else {
                return nil
            }
            return unsafe Self.text { unsafe keelson_journal_subject(journal, slot, $0) }
        }
    }

    /// The function in which a dead process got its signal, without its types; empty if unknown.
    var place: String {
        let name: String = unsafe Self.text { unsafe keelson_journal_place(journal, $0) }
        let plain: String = name.replacing(#/\((\w+) in _[0-9A-F]+\)/#) { $0.output.1 }
        return plain.firstMatch(of: #/([A-Z]\w*(?:\.\w+)+)(?:\(|<[^>]*>\(| :)/#).map {
            String($0.output.1)
        }
            ?? String(plain.prefix(200))
    }

    private static func text(_ fill: (UnsafeMutablePointer<CChar>) -> Void) -> String {
        var buffer: [CChar] = [CChar](repeating: 0, count: Int(KEELSON_JOURNAL_TEXT))
        unsafe fill(&buffer)
        return String(
            decoding: buffer.prefix { $0 != 0 }.map(UInt8.init(truncatingIfNeeded:)), as: UTF8.self)
    }

    /// Resident, and not backed by a file.
    private static func memoryBytes(of process: Int32) -> Int64 {
        let pages: [Int64] = (HostFiles.text("/proc/\(process)/statm", bytesMax: 256) ?? "")
            .split(separator: " ").compactMap { Int64($0) }
        return pages.count > 2 ? (pages[1] - pages[2]) * Int64(sysconf(Int32(_SC_PAGESIZE))) : 0
    }

    /// In user and in kernel mode.
    private static func ticks(of thread: Int32, in process: Int32) -> Int? {
        let line: String? = HostFiles.text("/proc/\(process)/task/\(thread)/stat", bytesMax: 4_096)
        let fields: [Substring] = line?.split(separator: ")").last?.split(separator: " ") ?? []
        return fields.count > 12 ? (Int(fields[11]) ?? 0) + (Int(fields[12]) ?? 0) : nil
    }
}

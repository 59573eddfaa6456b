internal import Dispatch
internal import Glibc

/// The user's terminal while somebody else has it: it hands on every key as it is, and a signal
/// sets it right before it ends the process.
///
/// SAFETY: what is passed to the kernel are locals that outlive the call.
final class Terminal {
    private var usual = termios()
    /// Readable when a signal has come.
    let signals: Int32
    private static let number = STDIN_FILENO

    /// Nil if standard input is no terminal. Blocks the signals in this thread and those that it
    /// starts later.
    init?() {
        guard unsafe tcgetattr(Self.number, &usual) == 0 else { return nil }
        var ends: [Int32] = [0, 0]
        guard unsafe pipe(&ends) == 0 else { return nil }
        signals = ends[0]
        let writer = ends[1]
        var set = sigset_t()
        unsafe sigemptyset(&set)
        for signal in [SIGWINCH, SIGINT, SIGTERM, SIGHUP] { unsafe sigaddset(&set, signal) }
        unsafe pthread_sigmask(SIG_BLOCK, &set, nil)
        let awaited = set
        DispatchQueue(label: "keelson.signals").async {
            var set = awaited
            var number: Int32 = 0
            while unsafe sigwait(&set, &number) == 0 {
                var byte = UInt8(number)
                _ = unsafe write(writer, &byte, 1)
            }
        }
    }

    /// Its size; nil if it has none.
    var size: (columns: Int, rows: Int)? {
        var size = winsize()
        guard unsafe ioctl(Self.number, UInt(TIOCGWINSZ), &size) == 0, size.ws_col > 0 else {
            return nil
        }
        return (Int(size.ws_col), Int(size.ws_row))
    }

    func makeRaw() {
        var raw = usual
        unsafe cfmakeraw(&raw)
        unsafe tcsetattr(Self.number, TCSADRAIN, &raw)
    }

    func restore() {
        unsafe tcsetattr(Self.number, TCSADRAIN, &usual)
    }

    /// Takes a signal that has come; answers whether it tells of another size. Any other ends the
    /// process.
    func takeSignal() -> Bool {
        var number: UInt8 = 0
        guard unsafe read(signals, &number, 1) == 1 else { return false }
        if Int32(number) == SIGWINCH { return true }
        restore()
        exit(128 + Int32(number))
    }
}

internal import Glibc

/// Waits for the input and the connection of a remote command.
///
/// SAFETY: the kernel is given only locals that outlive the call.
package enum Descriptors {
    /// Makes an end of standard input if there is none: else the first connection would take its
    /// number.
    package static func holdInput() {
        if fcntl(STDIN_FILENO, F_GETFD) < 0 { _ = unsafe open("/dev/null", O_RDONLY) }
    }

    /// Waits until the other side has said something or has room, or there is input or a signal.
    /// - Parameter isFull: whether room is waited for.
    package static func wait(
        _ remote: Int32, isFull: Bool, input: Int32?, signals: Int32?, milliseconds: Int32 = -1
    ) -> (hasInput: Bool, hasSignal: Bool) {
        // The kernel passes over negative numbers.
        var list = [
            pollfd(fd: remote, events: Int16(POLLIN | (isFull ? POLLOUT : 0)), revents: 0),
            pollfd(fd: input ?? -1, events: Int16(POLLIN), revents: 0),
            pollfd(fd: signals ?? -1, events: Int16(POLLIN), revents: 0),
        ]
        guard unsafe poll(&list, nfds_t(list.count), milliseconds) > 0 else {
            return (false, false)
        }
        return (list[1].revents != 0, list[2].revents != 0)
    }

    /// Some of an input; nothing at its end.
    package static func read(_ input: Int32) -> [UInt8] {
        unsafe [UInt8](unsafeUninitializedCapacity: 32 << 10) { buffer, count in
            count = unsafe max(0, Glibc.read(input, buffer.baseAddress, buffer.count))
        }
    }
}

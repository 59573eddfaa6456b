internal import Glibc

/// What all calls of the operating system here share.
///
/// SAFETY: the C library's text for an errno is copied before anything else runs.
package enum HostCalls {
    /// Makes a call until no signal interrupts it.
    @discardableResult
    package static func check<Number: SignedInteger>(
        _ operation: String, _ path: String, _ call: () -> Number
    ) throws(HostFailure) -> Number {
        while true {
            let result = call()
            if result >= 0 { return result }
            let code = errno
            if code != EINTR { throw HostFailure(operation, path, code) }
        }
    }

    /// An errno in words, with a small letter.
    package static func words(_ code: Int32) -> String {
        let text = unsafe String(cString: strerror(code))
        return text.prefix(1).lowercased() + text.dropFirst()
    }
}

/// A descriptor that is closed with this object.
package final class Descriptor: Sendable {
    /// Its number.
    package let number: Int32

    package init(_ number: Int32) {
        self.number = number
    }

    deinit { close(number) }
}

/// A refusal of the operating system.
package struct HostFailure: Error, Equatable, Sendable, CustomStringConvertible {
    /// What was tried, as in `open`.
    package var operation: String
    /// The file or folder concerned; empty where there is none.
    package var path: String
    /// The errno value.
    package var code: Int32

    /// A refusal with its errno.
    package init(_ operation: String, _ path: String, _ code: Int32) {
        self.operation = operation
        self.path = path
        self.code = code
    }

    /// As Go says it: `open /a/b: no such file or directory`.
    package var description: String {
        let words = HostCalls.words(code)
        return path.isEmpty ? "\(operation): \(words)" : "\(operation) \(path): \(words)"
    }
}

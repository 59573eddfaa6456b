import Foundation
import TestSupport

struct Failure: Error, CustomStringConvertible {
    let description: String
}

/// Runs programs for tests that have a thread of their own.
enum Shell {
    struct Result {
        var code: Int32
        /// Both outputs, without the last line break.
        var text: String
    }

    /// Starts a program with both outputs appended to a file.
    static func start(_ words: [String], input: String = "/dev/null", output: String) throws
        -> pid_t
    {
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        posix_spawn_file_actions_addopen(&actions, 0, input, O_RDONLY, 0)
        posix_spawn_file_actions_addopen(&actions, 1, output, O_WRONLY | O_CREAT | O_APPEND, 0o600)
        posix_spawn_file_actions_adddup2(&actions, 1, 2)
        Spawning.closeOtherDescriptors(&actions)
        // Threads of dispatch block all signals, which a child would inherit.
        var attributes = posix_spawnattr_t()
        posix_spawnattr_init(&attributes)
        defer { posix_spawnattr_destroy(&attributes) }
        var none = sigset_t()
        posix_spawnattr_setsigmask(&attributes, &none)
        posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGMASK))
        let path = (ProcessInfo.processInfo.environment["PATH"] ?? "") + ":/usr/sbin:/sbin"
        let arguments = words.map { strdup($0) } + [nil]
        let settings: [String] = ["PATH=\(path)", "HOME=/nonexistent"]
        let environment = settings.map { strdup($0) } + [nil]
        defer { for text in arguments + environment { free(text) } }
        var child: pid_t = 0
        let error = posix_spawnp(&child, words[0], &actions, &attributes, arguments, environment)
        guard error == 0 else {
            throw Failure(description: "cannot start \(words[0]): errno \(error)")
        }
        return child
    }

    /// Runs a program to its end, for three minutes at most.
    static func attempt(_ words: [String], input: String = "") throws -> Result {
        let file = NSTemporaryDirectory() + "keelson-run-" + UUID().uuidString
        defer { for path in [file, file + ".in"] { unlink(path) } }
        try input.write(toFile: file + ".in", atomically: false, encoding: .utf8)
        let code = wait(try start(["timeout", "180"] + words, input: file + ".in", output: file))
        var text = read(file)
        if text.utf8.last == 0x0A { text.removeLast() }
        return Result(code: code, text: text)
    }

    /// The output of a program that must succeed.
    @discardableResult
    static func run(_ words: [String], input: String = "") throws -> String {
        let result = try attempt(words, input: input)
        guard result.code == 0 else {
            throw Failure(
                description: "\(words.joined(separator: " ")): \(result.code): \(result.text)")
        }
        return result.text
    }

    @discardableResult
    static func wait(_ child: pid_t) -> Int32 {
        var status: Int32 = 0
        while waitpid(child, &status, 0) < 0, errno == EINTR {}
        return status & 0x7F == 0 ? status >> 8 & 0xFF : 128 + status & 0x7F
    }

    static func read(_ path: String) -> String {
        let data = try? FileHandle(forReadingAtPath: path)?.readToEnd()
        return String(decoding: data ?? Data(), as: UTF8.self)
    }
}

/// Asks until there is an answer, for two minutes.
@discardableResult
func eventually<T>(_ what: @autoclosure () -> String, _ answer: () throws -> T?) throws -> T {
    let deadline = ContinuousClock.now + .seconds(120)
    while ContinuousClock.now < deadline {
        if let value = try answer() { return value }
        usleep(300_000)
    }
    throw Failure(description: "timed out waiting for \(what())")
}

func until(_ what: @autoclosure () -> String, _ holds: () throws -> Bool) throws {
    try eventually(what()) { try holds() ? true : nil }
}

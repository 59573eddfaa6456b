import Foundation
import Testing

/// A release, and the directory of the files that it wrote.
enum Released: String, CaseIterable {
    case first = "495e27a"
    case second = "959ea89"
    case third = "a6afa5f"
    case fourth = "7364003"
    case fifth = "5a81f3e4"
    case sixth = "cbfe913c"
    case seventh = "4a1a3ae6"
    case eighth = "99854a74"

    func path(_ name: String) -> String {
        Programs.root + "/Tests/CLI/EndToEndTests/Released/\(rawValue)/" + name
    }

    func unpack(_ names: String..., into scratch: Scratch) throws {
        for name in names {
            let answer = try ChildProcess.run([
                "/usr/bin/tar", "--extract", "--no-same-owner", "--same-permissions",
                "--file", path(name + ".tar.xz"), "--directory", scratch.path,
            ])
            try #require(answer.exitCode == 0, "\(answer.errors)")
        }
    }
}

internal import Primitives
internal import ResourceModel

/// The image of the process that holds a pod's namespaces, built here so that it needs no
/// registry. Its program ignores SIGCHLD, so that the kernel reaps orphans for it, and exits on
/// SIGTERM or SIGINT.
package enum PauseImage {
    package static let name: String = "localhost/keelson/pause:1"

    #if arch(arm64)
    static let architecture: JSON = "arm64"
    private static let machine: Int = 183
    private static let code: Bytes = [
        // rt_sigaction(SIGCHLD, {SIG_IGN}, NULL, 8)
        0xD280_0020, 0xA9BF_7FFF, 0xA9BF_7FE0, 0xD280_0220, 0x9100_03E1, 0xD280_0002, 0xD280_0103,
        0xD280_10C8, 0xD400_0001,
        // rt_sigprocmask(SIG_BLOCK, {SIGINT, SIGTERM}, NULL, 8)
        0xD288_0040, 0xF900_03E0, 0xD280_0000, 0xD280_10E8, 0xD400_0001,
        // while (rt_sigtimedwait(set, NULL, NULL, 8) < 0) {}
        0x9100_03E0, 0xD280_0001, 0xD280_1128, 0xD400_0001, 0xB7FF_FF80,
        // exit(0)
        0xD280_0000, 0xD280_0BA8, 0xD400_0001,
    ].flatMap { (word: Int) in little(word, 4) }
    #else
    static let architecture: JSON = "amd64"
    private static let machine: Int = 62
    private static let code: Bytes = [
        // rt_sigaction(SIGCHLD, {SIG_IGN}, NULL, 8)
        0x6A, 0x00, 0x6A, 0x00, 0x6A, 0x00, 0x6A, 0x01, 0x6A, 0x11, 0x5F, 0x48, 0x89, 0xE6,
        0x31, 0xD2, 0x6A, 0x08, 0x41, 0x5A, 0x6A, 0x0D, 0x58, 0x0F, 0x05,
        // rt_sigprocmask(SIG_BLOCK, {SIGINT, SIGTERM}, NULL, 8)
        0x68, 0x02, 0x40, 0x00, 0x00, 0x31, 0xFF, 0x48, 0x89, 0xE6, 0x6A, 0x0E, 0x58, 0x0F, 0x05,
        // while (rt_sigtimedwait(set, NULL, NULL, 8) < 0) {}
        0x48, 0x89, 0xE7, 0x31, 0xF6, 0xB8, 0x80, 0x00, 0x00, 0x00, 0x0F, 0x05, 0x85, 0xC0,
        0x78, 0xF0,
        // exit(0)
        0x31, 0xFF, 0x6A, 0x3C, 0x58, 0x0F, 0x05,
    ]
    #endif

    /// A static ELF executable: header, one segment, code.
    package static var program: [UInt8] {
        let (base, start): (Int, Int) = (0x40_0000, 64 + 56)
        let size: Int = start + code.count
        let header: [(value: Int, width: Int)] = [
            (2, 2), (machine, 2), (1, 4), (base + start, 8), (64, 8), (0, 8), (0, 4), (64, 2),
            (56, 2), (1, 2), (0, 2), (0, 2), (0, 2),
        ]
        let segment: [(value: Int, width: Int)] = [
            (1, 4), (5, 4), (0, 8), (base, 8), (base, 8), (size, 8), (size, 8), (0x1_0000, 8),
        ]
        let identity: Bytes = [0x7F, 0x45, 0x4C, 0x46, 2, 1, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0]
        return identity + (header + segment).flatMap { little($0.value, $0.width) } + code
    }

    /// As `docker save` writes it.
    static var archive: Bytes {
        let layer: Bytes = tar([("pause", program)])
        var digest: Digest = Digest()
        digest.update(layer)
        let configuration: JSON = [
            "architecture": architecture, "os": "linux",
            "config": ["Entrypoint": ["/pause"], "User": "65535:65535"],
            "rootfs": ["type": "layers", "diff_ids": [.string("sha256:" + digest.text)]],
        ]
        let manifest: JSON = [
            ["Config": "config.json", "RepoTags": [.string(name)], "Layers": ["layer.tar"]]
        ]
        return tar([
            ("layer.tar", layer), ("config.json", configuration.encoded),
            ("manifest.json", manifest.encoded),
        ])
    }

    private static func little(_ value: Int, _ width: Int) -> Bytes {
        (0..<width).map { UInt8(truncatingIfNeeded: value >> (8 * $0)) }
    }

    /// Executable regular files with short names, in the oldest tar format.
    private static func tar(_ files: [(name: String, bytes: Bytes)]) -> Bytes {
        var archive: Bytes = []
        for (name, bytes) in files {
            var header: Bytes = Bytes(repeating: 0, count: 512)
            func put(_ text: String, at offset: Int) {
                header.replaceSubrange(offset..<offset + text.utf8.count, with: text.utf8)
            }
            put(name, at: 0)
            put("755", at: 100)
            put(String(bytes.count, radix: 8), at: 124)
            put("        0", at: 148)
            put(String(header.reduce(0) { $0 + Int($1) }, radix: 8) + "\0", at: 148)
            archive += header + bytes + Bytes(repeating: 0, count: -bytes.count & 511)
        }
        return archive + Bytes(repeating: 0, count: 1_024)
    }
}

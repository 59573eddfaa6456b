import Environment
import Primitives
import Storage
import Testing

@testable import BackupArchive

extension BackupKeys {
    static func test(_ bytes: UInt8...) -> BackupKeys {
        let lines = bytes.map { Base64.encode(Bytes(repeating: $0, count: 32)) + "\n" }
        return try! BackupKeys(parsing: Bytes(lines.joined().utf8), path: "key")
    }
}

@Suite struct PackTests {
    let text = Bytes(String(repeating: "top secret ", count: 40).utf8)

    private func pack(_ plain: Bytes, _ keys: BackupKeys, compresses: Bool = true) throws -> Bytes {
        var packed: Bytes = []
        var writer = PackWriter(keys: keys, compresses: compresses) { packed += $0 }
        try writer.write(plain)
        try writer.finish()
        return packed
    }

    private func unpack(_ packed: Bytes, _ keys: BackupKeys, piece: Int = 50_000) throws -> Bytes {
        var plain: Bytes = []
        var reader = PackReader(path: "f", keys: keys) { plain += $0 }
        for start in stride(from: 0, to: packed.count, by: piece) {
            try reader.write(Bytes(packed[start..<min(packed.count, start + piece)]))
        }
        try reader.finish()
        return plain
    }

    @Test(arguments: [0, 1, 1 << 20, (2 << 20) + 1], [false, true])
    func `any size comes back`(size: Int, compresses: Bool) throws {
        let plain = Bytes(repeating: 7, count: size)
        for keys in [BackupKeys(), .test(1)] {
            let packed = try pack(plain, keys, compresses: compresses)
            #expect(try unpack(packed, keys) == plain)
            #expect((packed.count < size) == (compresses && size > 1))
        }
    }

    @Test func `a missing key, a wrong key and an older key are told apart`() throws {
        let packed = try pack(text, .test(1), compresses: false)
        #expect(!packed.contains(Bytes("secret".utf8)))
        #expect(throws: ArchiveError.missingKey(path: "f")) { try unpack(packed, BackupKeys()) }
        #expect(throws: ArchiveError.wrongKey(path: "f")) { try unpack(packed, .test(2)) }
        #expect(try unpack(packed, .test(2, 1), piece: 1) == text)
    }

    @Test(arguments: [BackupKeys(), .test(1)])
    func `every changed byte and every cut is damage`(keys: BackupKeys) throws {
        let packed = try pack(text, keys)
        for offset in packed.indices {
            var changed = packed
            changed[offset] ^= 0x10
            #expect(PackHeader.isPack(changed))
            for bytes in [changed, Bytes(packed[..<offset]), packed + [0]] {
                let error = #expect(throws: SnapshotError.self) { try unpack(bytes, keys) }
                if case .damaged = error {} else { Issue.record("\(offset): not damage") }
            }
        }
    }

    @Test func `a change with matching checksums fails authentication`() throws {
        var packed = try pack(text, .test(1))
        let header = try PackHeader(packed, path: "f")
        packed[PackHeader.size + PackHeader.frameHeadBytes] ^= 1
        var writer = ByteWriter()
        writer.write(header.checksum(frame: 0, packed, in: PackHeader.size..<packed.count - 4))
        packed.replaceSubrange((packed.count - 4)..., with: writer.bytes)
        let error = #expect(throws: SnapshotError.self) { try unpack(packed, .test(1)) }
        #expect(error?.description == "f is damaged at offset 68: frame 0 was altered")
        let file = try open(packed, .test(1))
        #expect(throws: DiskError.self) { try file.read(at: 0, count: 1) }
        #expect(file.failure as? SnapshotError == error)
    }

    private func open(_ packed: Bytes, _ keys: BackupKeys) throws -> PackFile {
        let stored = try ScratchFile(calling: "f")
        try stored.append(packed)
        return try PackFile(stored, path: "f", keys: keys)
    }

    @Test func `a pack reads as its content, across frames and backwards`() throws {
        var plain = Bytes(repeating: 0, count: (3 << 20) + 5)
        for offset in stride(from: 0, to: plain.count, by: 997) {
            plain[offset] = UInt8(offset % 251)
        }
        let packed = try pack(plain, .test(1))
        let file = try open(packed, .test(1))
        #expect(file.size() == plain.count)
        for (offset, count) in [(0, 9), (5, 1 << 20), (3 << 20, 99), (7, 5_000), (4 << 20, 1)] {
            let expected = Bytes(plain.dropFirst(offset).prefix(count))
            #expect(try file.read(at: offset, count: count) == expected, "\(offset)")
        }
        #expect(throws: ArchiveError.wrongKey(path: "f")) { try open(packed, .test(2)) }
        #expect(throws: SnapshotError.self) { try open(packed.dropLast(), .test(1)) }
    }

    @Test func `a key file is raw, base64 or hex`() throws {
        let key = Bytes(repeating: 0xAB, count: 32)
        let hex = String(repeating: "aB", count: 32)
        let wide: Bytes = [0xFF, 0xFE] + "\(hex)\r\n".utf8.flatMap { [$0, 0] }
        let commented = Bytes("\u{FEFF}# new\r\n\(hex)\r\n".utf8)
        for file in [key, wide, commented, Bytes(Base64.encode(key).utf8)] {
            #expect(try BackupKeys(parsing: file, path: "k").all == [key])
        }
        for text in ["", "password\n", "\(hex)\nshort\n", Base64.encode([1, 2, 3])] {
            #expect(throws: ArchiveError.self) {
                try BackupKeys(parsing: Bytes(text.utf8), path: "k")
            }
        }
    }
}

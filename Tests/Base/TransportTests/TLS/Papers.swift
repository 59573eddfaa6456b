import Certificates
import Foundation

@testable import Transport

/// Certificates good and bad, in files that vanish with this object.
final class Papers {
    private static let always: CertificateAuthority.Validity = 1_600_000_000...4_000_000_000
    private static let onceUponATime: CertificateAuthority.Validity = 1_000_000_000...1_100_000_000

    private let folder = FileManager.default.temporaryDirectory
        .appendingPathComponent("keelson-tls-\(UUID().uuidString)")

    /// Two authorities, `ca` and `other`, and what they have signed.
    init() throws {
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        let server = CertificateAuthority.Purpose.server(
            names: ["localhost"], addresses: [[127, 0, 0, 1]])
        let ca = try makeAuthority("ca")
        let other = try makeAuthority("other")
        try issue("server", server, by: ca)
        try issue("server-without-name", .server(names: [], addresses: [[127, 0, 0, 1]]), by: ca)
        try issue("server-expired", server, by: ca, Self.onceUponATime)
        try issue("client", .client, by: ca)
        try issue("client-expired", .client, by: ca, Self.onceUponATime)
        try issue("client-of-other", .client, by: other)
    }

    deinit {
        // The folder is in the system's temporary one.
        try? FileManager.default.removeItem(at: folder)
    }

    /// The path of a certificate.
    func path(_ name: String) -> String { folder.appendingPathComponent(name + ".crt").path }

    /// The files of a certificate and its key.
    subscript(_ name: String) -> TLSContext.Identity {
        TLSContext.Identity(
            certificate: path(name), key: folder.appendingPathComponent(name + ".key").path)
    }

    /// Writes a file; answers its path.
    func write(_ name: String, _ text: String) throws -> String {
        let file = folder.appendingPathComponent(name)
        try Data(text.utf8).write(to: file)
        return file.path
    }

    private func makeAuthority(_ name: String) throws -> CertificateAuthority {
        let authority = try CertificateAuthority(
            commonName: name, serial: 1, validity: Self.always)
        try write(name, authority.identity)
        return authority
    }

    private func issue(
        _ name: String, _ purpose: CertificateAuthority.Purpose, by authority: CertificateAuthority,
        _ validity: CertificateAuthority.Validity = always
    ) throws {
        try write(
            name,
            authority.issue(
                to: CertificateSubject(commonName: name), for: purpose, serial: 2,
                validity: validity))
    }

    private func write(_ name: String, _ identity: CertificateAuthority.Identity) throws {
        _ = try write(name + ".crt", identity.certificate)
        _ = try write(name + ".key", identity.key)
    }
}

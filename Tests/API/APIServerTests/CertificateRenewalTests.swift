import Certificates
import Foundation
import Logging
import Synchronization
import Testing

@testable import APIServer
@testable import MembershipAPI

@Suite struct CertificateRenewalTests {
    private final class Calendar: Sendable {
        let seconds = Mutex<Int64>(1_800_000_000)
    }

    @Test func `a running server renews its certificate and its kubeconfig`() async throws {
        let root = NSTemporaryDirectory() + "keelson-renewal-" + UUID().uuidString
        defer { try? FileManager.default.removeItem(atPath: root) }
        let calendar = Calendar()
        let certificates = try ServerCertificates(
            ServerIdentity(root: root), names: ["localhost"], addresses: [],
            now: { calendar.seconds.withLock { $0 } },
            log: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
        await certificates.renewIfDue()
        try await certificates.writeKubeconfig(serverURL: "https://localhost:6443")
        func files() throws -> [String] {
            try ["pki/apiserver.crt", "kubeconfig", "pki/ca.crt"].map {
                try PrivateFiles.read("\(root)/\($0)") ?? ""
            }
        }
        func after(days: Int64) async throws -> [String] {
            calendar.seconds.withLock { $0 += days * 86_400 }
            await certificates.renewIfDue()
            return try files()
        }
        let first = try files()
        #expect(try await after(days: 100) == first)

        // A failed write changes no file, is reported, and is tried again.
        let obstacle = root + "/kubeconfig.part"
        try FileManager.default.createDirectory(atPath: obstacle, withIntermediateDirectories: true)
        #expect(try await after(days: 30) == first)
        #expect(await certificates.failure?.contains("kubeconfig.part") == true)
        try FileManager.default.removeItem(atPath: obstacle)

        let renewed = try await after(days: 0)
        #expect(CertificateAuthority.expiry(of: renewed[0]) == 1_800_000_000 + 495 * 86_400)
        #expect(renewed[1] != first[1] && renewed[2] == first[2])
        #expect(await certificates.failure == nil)
    }

    @Test(arguments: [86_400, 2_300_000_000] as [Int64])
    func `what a wrong clock has issued lasts until it is renewed`(wrong: Int64) throws {
        let right: Int64 = 1_800_000_000
        let authority = try CertificateAuthority(commonName: "ca", now: wrong)
        let issued = try authority.issue(
            to: CertificateSubject(commonName: "a"), for: .client, now: wrong)
        #expect(!CertificateAuthority.needsRenewal(issued.certificate, now: wrong))
        #expect(CertificateAuthority.needsRenewal(issued.certificate, now: right))
        for pem in [issued.certificate, authority.identity.certificate] {
            #expect(CertificateAuthority.expiry(of: pem) > right + CertificateAuthority.leafSeconds)
        }
    }

    @Test func `the previous CA is trusted until its rotation is finished`() throws {
        let first = AuthorityRecord(try CertificateAuthority(commonName: "ca", now: 1_800_000_000))
        var record = try AuthorityRecord(stored: try first.rotated(now: 1_800_000_001).encoded)
        #expect(record.trusted.contains(first.trusted) && record.chain.count == 1)
        record.isRotating = false
        #expect(
            try AuthorityRecord(stored: record.encoded).trusted
                == record.authority.identity.certificate)
        for second in 2..<9 { record = try record.rotated(now: 1_800_000_000 + Int64(second)) }
        #expect(record.chain.count == 4 && record.retired.count == 4)
    }
}

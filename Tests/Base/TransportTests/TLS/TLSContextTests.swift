import Testing

@testable import Transport

/// What TLS makes of files.
@Suite struct TLSContextTests {
    /// A key with the password `secret`.
    private static let encryptedKey = """
        -----BEGIN ENCRYPTED PRIVATE KEY-----
        MIHsMFcGCSqGSIb3DQEFDTBKMCkGCSqGSIb3DQEFDDAcBAinUuEU3fMWOQICCAAw
        DAYIKoZIhvcNAgkFADAdBglghkgBZQMEAQIEEIuFcvefHDQkhlv/MXEiQ5AEgZD6
        ap+dNvf68yGj7AOFzZOOES95QVBGAcCkZ5nFlsJM3RzUrV/Xx+AlwYw4i/tVEjzJ
        a37I8RipeQmZmfBRf6GWYQFcIaj9MZT1YPgXw0R6rZsyp1ggpjFsRkdUm54dHmMF
        BY9Qoz92/C2JX8Rv/6hXli7zZMXsR6MXDh/LCCKv2cDbcJc2zMsBAll1WOGFtfM=
        -----END ENCRYPTED PRIVATE KEY-----

        """

    @Test func `says which file is of no use and why`() throws {
        let papers = try Papers()
        defer { withExtendedLifetime(papers) {} }
        let (server, client) = (papers["server"], papers["client"])
        let secret = try papers.write("secret.key", Self.encryptedKey)
        let text = try papers.write("text", "no certificate")
        let none = papers.path("none")
        for (certificate, key, authorities, problem) in [
            (none, server.key, nil, "\(none) cannot be read: No such file or directory"),
            (text, server.key, nil, "\(text) holds no certificate in PEM form"),
            (server.key, server.key, nil, "\(server.key) holds no certificate in PEM form"),
            (server.certificate, text, nil, "\(text) holds no key in PEM form"),
            (server.certificate, secret, nil, "\(secret) is encrypted; passphrases are not supported"),
            (
                server.certificate, client.key, nil,
                "\(client.key) does not match the certificate \(server.certificate)"
            ),
            (server.certificate, server.key, text, "\(text) holds no certificate in PEM form"),
        ] as [(String, String, String?, String)] {
            let error = #expect(throws: TLSFileError.self) {
                try TLSContext(
                    server: TLSContext.Identity(certificate: certificate, key: key),
                    authorities: authorities)
            }
            #expect(error?.description == problem)
        }
    }
}

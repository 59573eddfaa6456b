package import Primitives

/// Whom a certificate speaks of, as far as authentication asks: Kubernetes takes the common name
/// for the user and each organization for a group.
package struct CertificateSubject: Sendable, Equatable {
    /// CN; the last one if there are several.
    package var commonName: String
    /// Each O, in order.
    package var organizations: [String]

    private static let commonNameType: Bytes = [0x55, 0x04, 0x03]
    private static let organizationType: Bytes = [0x55, 0x04, 0x0A]

    /// Names a subject.
    package init(commonName: String, organizations: [String] = []) {
        self.commonName = commonName
        self.organizations = organizations
    }

    /// Reads the subject of a certificate in DER, whose signature was verified elsewhere.
    /// - Throws: `.malformed`.
    package init(certificate: Bytes) throws(CertificateError) {
        var fields = try Self.validityAndSubject(of: certificate)
        _ = try fields.next()
        try self.init(name: fields.next(DER.Tag.sequence).inside)
    }

    /// Reads the inside of an X.501 Name.
    init(name: DERReader) throws(CertificateError) {
        var names: DERReader = name
        self.init(commonName: "")
        while !names.isAtEnd {
            var parts = try names.next(DER.Tag.set).inside
            while !parts.isAtEnd { try read(part: parts.next(DER.Tag.sequence).inside) }
        }
    }

    /// The last second at which a certificate in DER is valid, since 1970; nil if it does not say
    /// so as it should.
    /// - Throws: `.malformed`.
    package static func end(of certificate: Bytes) throws(CertificateError) -> Int64? {
        var fields = try validityAndSubject(of: certificate)
        var times = try fields.next(DER.Tag.sequence).inside
        _ = try times.next()
        return try times.next().seconds
    }

    /// The first second at which it is valid.
    static func start(of certificate: Bytes) throws(CertificateError) -> Int64? {
        var fields: DERReader = try validityAndSubject(of: certificate)
        var times: DERReader = try fields.next(DER.Tag.sequence).inside
        return try times.next().seconds
    }

    /// A reader that has come to the validity, behind which the subject is.
    private static func validityAndSubject(
        of certificate: Bytes
    ) throws(CertificateError) -> DERReader {
        var outer = DERReader(certificate[...])
        var signed = try outer.next(DER.Tag.sequence).inside
        var fields = try signed.next(DER.Tag.sequence).inside
        // version [0], serial number, algorithm, issuer, validity, subject (RFC 5280 §4.1)
        if try fields.next().tag == DER.Tag.context(0) { _ = try fields.next() }
        for _ in 0..<2 { _ = try fields.next() }
        return fields
    }

    private mutating func read(part: DERReader) throws(CertificateError) {
        var part = part
        let type = Bytes(try part.next(DER.Tag.objectIdentifier).content)
        let text = String(decoding: try part.next().content, as: UTF8.self)
        switch type {
        case Self.commonNameType: commonName = text
        case Self.organizationType: organizations.append(text)
        default: break
        }
    }
}

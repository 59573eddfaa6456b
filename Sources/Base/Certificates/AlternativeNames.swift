package import Primitives

/// The subject alternative names of a certificate (RFC 5280 §4.2.1.6).
package struct AlternativeNames: Sendable, Equatable {
    /// DNS names, which may begin with `*.`.
    package var names: [String] = []
    /// IP addresses of 4 or 16 bytes.
    package var addresses: [Bytes] = []

    /// Reads them from a certificate in DER.
    /// - Throws: `.malformed`.
    package init(certificate: Bytes) throws(CertificateError) {
        var outer: DERReader = DERReader(certificate[...])
        var signed: DERReader = try outer.next(DER.Tag.sequence).inside
        var fields: DERReader = try signed.next(DER.Tag.sequence).inside
        while !fields.isAtEnd {
            guard case let field = try fields.next(), field.tag == DER.Tag.context(3) else {
                continue
            }
            var wrapper: DERReader = field.inside
            var list: DERReader = try wrapper.next(DER.Tag.sequence).inside
            while !list.isAtEnd { try read(list.next(DER.Tag.sequence).inside) }
        }
    }

    private mutating func read(_ anExtension: DERReader) throws(CertificateError) {
        var parts: DERReader = anExtension
        guard try parts.next(DER.Tag.objectIdentifier).content == [0x55, 0x1D, 0x11] else { return }
        // The value comes last, behind an optional `critical`.
        var value: DERReader = try parts.next().inside
        if !parts.isAtEnd { value = try parts.next().inside }
        var list: DERReader = try value.next(DER.Tag.sequence).inside
        while !list.isAtEnd {
            switch try list.next() {
            case let name where name.tag == DER.Tag.implicit(2):
                names.append(String(decoding: name.content, as: UTF8.self))
            case let address where address.tag == DER.Tag.implicit(7):
                addresses.append(Bytes(address.content))
            default: continue
            }
        }
    }
}

internal import CCrypto
internal import Primitives

/// A PKCS #10 request (RFC 2986) whose signature has been verified.
///
/// SAFETY: libcrypto reads the bytes during the call that lends them, and its request is freed
/// before `init` returns.
package struct SigningRequest: Sendable {
    package private(set) var subject: CertificateSubject = CertificateSubject(commonName: "")
    /// How many DNS names and IP addresses it asks for, and how many names of other types.
    package private(set) var hostNames: Int = 0
    package private(set) var otherNames: Int = 0
    /// In DER: the Name, the SubjectPublicKeyInfo, and the GeneralNames if there are any.
    let name: Bytes
    let publicKey: Bytes
    private(set) var alternativeNames: Bytes?

    private static let label: String = "CERTIFICATE REQUEST"
    private static let extensionRequest: Bytes = [0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 1, 9, 14]
    private static let ecdsaWithSHA256: Bytes = [0x2A, 0x86, 0x48, 0xCE, 0x3D, 4, 3, 2]

    package init(pem text: String) throws(CertificateError) {
        let bytes: Bytes = try PEM.bytes(Self.label, in: text)
        guard CryptoLibrary.isReady else { throw .malformed }
        let request: OpaquePointer? = unsafe bytes.withUnsafeBufferPointer { buffer in
            var next: UnsafePointer<UInt8>? = buffer.baseAddress
            return unsafe d2i_X509_REQ(nil, &next, buffer.count)
        }
        defer {
            unsafe X509_REQ_free(request)
            CryptoErrors.clear()
        }
        guard unsafe request != nil, let key = unsafe X509_REQ_get0_pubkey(request) else {
            throw .unusable("malformed certificate request")
        }
        guard unsafe X509_REQ_verify(request, key) == 1 else {
            throw .unusable("the signature of the certificate request is invalid")
        }
        var outer: DERReader = DERReader(bytes[...])
        var signed: DERReader = try outer.next(DER.Tag.sequence).inside
        var fields: DERReader = try signed.next(DER.Tag.sequence).inside
        _ = try fields.next(DER.Tag.integer)
        let names: DERReader.Value = try fields.next(DER.Tag.sequence)
        name = DER.sequence(Bytes(names.content))
        publicKey = DER.sequence(Bytes(try fields.next(DER.Tag.sequence).content))
        subject = try CertificateSubject(name: names.inside)
        if !fields.isAtEnd { try readAttributes(fields.next().inside) }
    }

    /// A request for a new key, and that key, both in PEM.
    package static func make(for subject: CertificateSubject) throws(CertificateError)
        -> (request: String, key: String)
    {
        let key: SigningKey = try SigningKey()
        let parts: [(UInt8, String)] =
            subject.organizations.map { (0x0A, $0) } + [(0x03, subject.commonName)]
        let name: Bytes = parts.flatMap { type, text in
            DER.value(
                DER.Tag.set,
                DER.sequence(
                    DER.value(DER.Tag.objectIdentifier, [0x55, 0x04, type]),
                    DER.value(DER.Tag.utf8String, Bytes(text.utf8))))
        }
        let body: Bytes = DER.sequence(
            DER.integer([0]), DER.sequence(name), try key.publicInformation,
            DER.value(DER.Tag.context(0), []))
        let request: Bytes = DER.sequence(
            body, DER.sequence(DER.value(DER.Tag.objectIdentifier, ecdsaWithSHA256)),
            DER.value(DER.Tag.bitString, [0] + (try key.signature(of: body))))
        return (PEM.text(label, request), try key.pem)
    }

    /// Of the extensions that it asks for, only the alternative names are taken.
    private mutating func readAttributes(_ list: DERReader) throws(CertificateError) {
        var attributes: DERReader = list
        while !attributes.isAtEnd {
            var attribute: DERReader = try attributes.next(DER.Tag.sequence).inside
            guard try attribute.next().content.elementsEqual(Self.extensionRequest) else {
                continue
            }
            var values: DERReader = try attribute.next(DER.Tag.set).inside
            var extensions: DERReader = try values.next(DER.Tag.sequence).inside
            while !extensions.isAtEnd {
                var parts: DERReader = try extensions.next(DER.Tag.sequence).inside
                guard try parts.next().content == [0x55, 0x1D, 0x11] else { continue }
                guard alternativeNames == nil else { throw .malformed }
                // The value comes last, behind an optional `critical`.
                var value: DERReader = try parts.next().inside
                if !parts.isAtEnd { value = try parts.next().inside }
                try readNames(value.next(DER.Tag.sequence))
            }
        }
    }

    private mutating func readNames(_ list: DERReader.Value) throws(CertificateError) {
        var names: DERReader = list.inside
        while !names.isAtEnd {
            let isHost: Bool = [DER.Tag.implicit(2), DER.Tag.implicit(7)].contains(
                try names.next().tag)
            if isHost { hostNames += 1 } else { otherNames += 1 }
        }
        if hostNames + otherNames > 0 { alternativeNames = DER.sequence(Bytes(list.content)) }
    }
}

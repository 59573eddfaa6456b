internal import HTTPClient
package import Primitives

/// Streams an object to S3, holding one part in memory. The object appears only when `finish`
/// succeeds: an interrupted upload is never listed.
package final class S3Upload {
    /// S3 takes at most 10,000 parts of 5 MiB to 5 GiB.
    private static let partsMax: Int = 10_000

    private let client: S3Client
    private let location: S3Location
    /// The same for all parts but the last, as Cloudflare R2 requires.
    private let partBytes: Int
    private var buffer: Bytes = []
    private var uploadID: String?
    private var etags: [String] = []
    private var size: Int = 0

    package init(_ client: S3Client, _ location: S3Location, partBytes: Int = 8 << 20) {
        self.client = client
        self.location = location
        self.partBytes = partBytes
    }

    package func write(_ bytes: Bytes) throws(S3Error) {
        buffer += bytes
        size += bytes.count
        while buffer.count >= partBytes {
            try upload(Bytes(buffer[..<partBytes]))
            buffer.removeFirst(partBytes)
        }
    }

    package func finish() throws(S3Error) {
        guard let uploadID else { return try client.put(location, buffer) }
        if !buffer.isEmpty { try upload(buffer) }
        let parts: String = etags.enumerated().map { index, etag in
            "<Part><PartNumber>\(index + 1)</PartNumber>"
                + "<ETag>\(XMLFragment.escaped(etag))</ETag></Part>"
        }.joined()
        let body: Bytes = Bytes("<CompleteMultipartUpload>\(parts)</CompleteMultipartUpload>".utf8)
        do throws(S3Error) {
            let response: Bytes = try client.send(
                "POST", location, ["uploadId": uploadID], body: body
            ).body
            if XMLFragment(response[...]).elements("CompleteMultipartUploadResult").isEmpty {
                throw .malformed("the upload was not confirmed")
            }
        } catch {
            // An earlier attempt may have succeeded and lost its response.
            guard error.isNotFound, try client.head(location)?.size == size else { throw error }
        }
        self.uploadID = nil
    }

    /// Frees the parts that were uploaded, if the service can be reached.
    package func abort() {
        guard let uploadID else { return }
        self.uploadID = nil
        // Leftover parts cost space only; a bucket's lifecycle rule removes them.
        _ = try? client.send("DELETE", location, ["uploadId": uploadID])
    }

    private func upload(_ part: Bytes) throws(S3Error) {
        guard etags.count < Self.partsMax else {
            throw .configuration("\(location) needs more than \(Self.partsMax) parts")
        }
        if uploadID == nil {
            let response: Bytes = try client.send("POST", location, ["uploads": ""], body: []).body
            uploadID = XMLFragment(response[...])["UploadId"]
        }
        guard let uploadID else { throw .malformed("no UploadId") }
        let query: [String: String] = ["partNumber": "\(etags.count + 1)", "uploadId": uploadID]
        guard let etag = try client.send("PUT", location, query, body: part).head["etag"] else {
            throw .malformed("a part has no ETag")
        }
        etags.append(etag)
    }
}

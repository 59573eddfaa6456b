import HTTPClient
import MockS3
import Primitives
import TestThreads
import Testing

@testable import ObjectStorage

@Suite(.ownThreads) struct S3ClientTests {
    let server: MockS3Server
    let client: S3Client
    let object = S3Location(bucket: "bucket", key: "object")
    let data = Bytes((0..<50_000).map { UInt8($0 % 251) })

    init() throws {
        server = try MockS3Server()
        client = S3Client(server.configuration)
    }

    private func read(_ location: S3Location, from: Int = 0, count: Int? = nil) throws -> Bytes {
        var bytes: Bytes = []
        try client.get(location, from: from, count: count) {
            bytes += $0
            return true
        }
        return bytes
    }

    @Test func `awkward keys are signed, listed over pages, read and deleted`() throws {
        let keys = ["a b", "a+b", "a%2Fb", "a&<b>", "a//b", "a/../b", "ü=?#", "~*()"]
            .map { "p q/" + $0 }
        for key in keys { try client.put(S3Location(bucket: "bucket", key: key), Bytes(key.utf8)) }
        #expect(try client.list(bucket: "bucket", prefix: "p q/").map(\.key) == keys.sorted())
        #expect(try client.list(bucket: "bucket", prefix: "p q/", isRecursive: false).count == 6)
        #expect(try client.list(bucket: "bucket", prefix: "", after: "p q/b").count == 2)
        for key in keys {
            let location = S3Location(bucket: "bucket", key: key)
            #expect(try read(location) == Bytes(key.utf8))
            try client.delete(location)
            #expect(try client.head(location) == nil)
        }
    }

    @Test func `a cut download resumes and delivers each byte once`() throws {
        try client.put(object, data)
        try server.inject(["cut", "503", "cut", "cut", "cut", "cut", "cut"])
        #expect(try read(object) == data)
        try server.inject(["cut"])
        #expect(try read(object, from: 10, count: 1_000) == Bytes(data[10..<1_010]))
        #expect(try read(object, from: data.count).isEmpty)
    }

    @Test func `retries are bounded, and a refusal is not retried`() throws {
        try server.inject(Array(repeating: "503", count: 5))
        #expect(throws: S3Error.response(status: 503, code: "SlowDown", message: "mock")) {
            try client.put(object, data)
        }
        var wrong = server.configuration
        wrong.credentials?.secretAccessKey = "wrong"
        try server.inject(["", "503"])
        let error = #expect(throws: S3Error.self) { try S3Client(wrong).put(object, data) }
        #expect(error?.description == "SignatureDoesNotMatch: mock: HTTP 403")
    }

    @Test func `a multipart upload appears whole or not at all`() throws {
        let upload = S3Upload(client, object, partBytes: 10_000)
        try server.inject(["", "503", "garbled", "lost"])
        try upload.write(data)
        #expect(try client.head(object) == nil)
        try server.inject(["late", "lost"])
        try upload.finish()
        #expect(try read(object) == data)

        let aborted = S3Upload(client, S3Location(bucket: "bucket", key: "x"), partBytes: 10_000)
        try aborted.write(data)
        aborted.abort()
        #expect(try server.inject([]) == 0)
        #expect(try client.list(bucket: "bucket", prefix: "").map(\.key) == ["object"])
    }
}

@Suite struct S3ConfigurationTests {
    private func resolve(
        _ variables: [String: String], _ files: [String: String] = [:]
    ) throws -> S3Configuration {
        try S3Configuration.resolve(
            variables: { variables[$0] }, file: { files[$0].map { Bytes($0.utf8) } })
    }

    // The worked example of a ranged GET in S3's API reference.
    @Test func `the signature matches the published example`() {
        let signature = Signature(
            credentials: S3Credentials(
                accessKeyID: "id", secretAccessKey: "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY"),
            region: "us-east-1", unixSeconds: 1_369_353_600)
        let headers = signature.sign(
            "GET", path: "/test.txt", query: "",
            headers: [
                HTTPHeader("range", "bytes=0-9"),
                HTTPHeader("host", "examplebucket.s3.amazonaws.com"),
            ], payloadHash: Signature.hash([]))
        let expected = "f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41"
        #expect(headers.last?.value.hasSuffix(expected) == true)
    }

    @Test func `variables win over the credentials file, and that over the config file`() throws {
        let files = [
            "/h/.aws/credentials":
                "# c\r\n[x]\r\naws_access_key_id = a # old\r\naws_secret_access_key='b='\r\n",
            "/h/.aws/config":
                "[profile  x]\naws_access_key_id=no\ns3 =\n  addressing_style = path\nregion=r\n",
        ]
        var variables = ["HOME": "/h", "AWS_PROFILE": "x"]
        let profile = try resolve(variables, files)
        #expect(profile.credentials == S3Credentials(accessKeyID: "a", secretAccessKey: "b="))
        #expect(profile.region == "r" && profile.usesPathStyle == true)
        variables["AWS_ACCESS_KEY_ID"] = "c"
        #expect(throws: S3Error.self) { try resolve(variables, files) }
        variables["AWS_SECRET_ACCESS_KEY"] = "d\n"
        #expect(try resolve(variables, files).credentials?.secretAccessKey == "d")
        #expect(throws: S3Error.self) { try resolve(["HOME": "/h", "AWS_PROFILE": "y"], files) }
        #expect(try resolve([:]).credentials == nil)
    }

    @Test func `a bucket is a virtual host only where TLS allows it`() throws {
        let aws = S3Configuration(region: "eu-west-1")
        let plain = try aws.address(of: S3Location(parsing: "s3://abc/k y"))
        #expect(plain == ("https", "abc.s3.eu-west-1.amazonaws.com", "/k%20y"))
        let dotted = try aws.address(of: S3Location(parsing: "s3://a.b/k"))
        #expect(dotted == ("https", "s3.eu-west-1.amazonaws.com", "/a.b/k"))
        for text in ["s3://", "s3:///k", "s3://a@b/k", "s3://host:9000/k"] {
            #expect(throws: S3Error.self) { try S3Location(parsing: text) }
        }
    }
}

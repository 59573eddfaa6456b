import Foundation
import MockS3
import TestThreads
import Testing

@testable import ObjectStorage

/// Every endpoint here is the mock's.
@Suite(.ownThreads) struct S3RoleTests {
    private let server: MockS3Server
    private let file = FileManager.default.temporaryDirectory.path + "/token-\(UUID().uuidString)"

    init() throws { server = try MockS3Server() }

    private func put(_ variables: [String: String], assumesRoles: Bool = true) throws {
        let all = variables.merging([
            "AWS_ENDPOINT_URL": server.endpoint, "AWS_ENDPOINT_URL_STS": server.endpoint + "/sts",
            "AWS_EC2_METADATA_SERVICE_ENDPOINT": server.endpoint,
        ]) { $1 }
        let configuration = try S3Configuration.resolve(
            assumesRoles: assumesRoles, variables: { all[$0] })
        try S3Client(configuration).put(S3Location(bucket: "bucket", key: "a"), [1])
    }

    @Test(arguments: [true, false])
    func `credentials are kept, and renewed with the present token`(isWebIdentity: Bool) throws {
        defer { try? FileManager.default.removeItem(atPath: file) }
        let variables =
            isWebIdentity
            ? ["AWS_WEB_IDENTITY_TOKEN_FILE": file, "AWS_ROLE_ARN": "arn:aws:iam::1:role/backups"]
            : [
                "AWS_CONTAINER_CREDENTIALS_FULL_URI": server.endpoint + "/container",
                "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": file,
            ]
        func use(_ token: String) throws -> Int? {
            try Data("\(token)\n".utf8).write(to: URL(filePath: file))
            try put(variables)
            return try server.grants()
        }
        let refusal = #expect(throws: S3Error.self) { try use("wrong") }
        #expect(refusal?.description.hasSuffix("InvalidIdentityToken: HTTP 403") == true)
        // Those that are about to expire serve on while the renewal fails.
        #expect(try ["250", "wrong", "3600", "3600"].map(use) == [1, 1, 2, 2])
    }

    @Test func `the metadata service is asked only by choice, and never for a tenant`() throws {
        let choice = ["AWS_EC2_METADATA_DISABLED": "false"]
        #expect(throws: S3Error.self) { try put([:]) }
        #expect(throws: S3Error.self) { try put(choice, assumesRoles: false) }
        #expect(try server.grants() == 0)
        try put(choice)
        #expect(try server.grants() == 1)
    }

    /// These only read the variables, and send nothing.
    @Test func `variables choose the endpoints that AWS's SDKs allow`() throws {
        func role(_ variables: [String: String]) throws -> S3Role? {
            try S3Role({ variables[$0] }, region: "us-east-1")
        }
        for url in ["https://example.test/a", "http://127.0.0.2:80/a", "http://[::1]/a"] {
            #expect(try role(["AWS_CONTAINER_CREDENTIALS_FULL_URI": url]) != nil)
        }
        for url in ["http://example.test/a", "http://127.0.0.1.example.test/", "file:///a"] {
            #expect(throws: S3Error.self) { try role(["AWS_CONTAINER_CREDENTIALS_FULL_URI": url]) }
        }
        var variables = ["AWS_EC2_METADATA_DISABLED": "false"]
        variables["AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE"] = "IPv6"
        #expect(try role(variables) == .instance(endpoint: "http://[fd00:ec2::254]"))
        variables["AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE"] = "both"
        #expect(throws: S3Error.self) { try role(variables) }
    }

    @Test func `all parts of a long upload are of one size`() throws {
        let client = S3Client(server.configuration)
        let location = S3Location(bucket: "bucket", key: "long")
        let upload = S3Upload(client, location, partBytes: 1)
        for _ in 0..<2_010 { try upload.write([7]) }
        try upload.finish()
        #expect(try client.head(location)?.size == 2_010)
    }
}

package import Primitives
package import StoreModel
package import Wire

/// The fields of a message that has few and is rare, by number: etcd's auth messages.
package struct WireFields {
    private var numbers: [Int: UInt64] = [:]
    private var runs: [Int: [Bytes]] = [:]

    /// Reads a message.
    package init(decoding message: ProtobufReader) throws(ProtobufError) {
        var reader: ProtobufReader = message
        while let field = try reader.nextField() {
            switch reader.type {
            case .varint: numbers[field] = try reader.uint64()
            case .counted: runs[field, default: []].append(try reader.readBytes())
            default: try reader.skip()
            }
        }
    }

    /// A string or bytes field; empty if it is missing.
    package subscript(field: Int) -> Bytes { runs[field]?.last ?? [] }

    package func number(_ field: Int) -> UInt64 { numbers[field] ?? 0 }

    /// All values of a repeated string, bytes or message field.
    package func all(_ field: Int) -> [Bytes] { runs[field] ?? [] }

    /// A message field; nil if it is missing.
    package func message(_ field: Int) throws(ProtobufError) -> WireFields? {
        guard let bytes = runs[field]?.last else { return nil }
        return try WireFields(decoding: ProtobufReader(bytes))
    }
}

extension KeyPermission {
    /// Reads authpb.Permission; nil for a kind that does not exist.
    package init?(_ fields: WireFields) {
        guard let kind = UInt8(exactly: fields.number(1)).flatMap(Kind.init(rawValue:)) else {
            return nil
        }
        self.init(kind, KeyRange(key: fields[2], end: fields[3]))
    }

    /// Writes authpb.Permission as a field.
    package func encode(_ field: Int, into writer: inout ProtobufWriter) {
        writer.message(field) { writer in
            writer.write(1, UInt64(kind.rawValue))
            writer.write(2, range.key)
            writer.write(3, range.end)
        }
    }
}

extension AuthError {
    /// What a client is told; clients match code and text.
    package var status: GRPCStatus {
        let (code, text): (GRPCStatus.Code, String) =
            switch self {
            case .userEmpty: (.invalidArgument, "user name is empty")
            case .roleEmpty: (.invalidArgument, "role name is empty")
            case .invalidToken: (.unauthenticated, "invalid auth token")
            case .permissionDenied: (.permissionDenied, "permission denied")
            case .authenticationFailed:
                (.invalidArgument, "authentication failed, invalid user ID or password")
            case .passwordOfUserWithoutOne:
                (.unknown, "authentication failed, password was given for no password user")
            case .notEnabled: (.failedPrecondition, "authentication is not enabled")
            case .rootUserMissing: (.failedPrecondition, "root user does not exist")
            case .rootRoleMissing: (.failedPrecondition, "root user does not have root role")
            case .userExists: (.failedPrecondition, "user name already exists")
            case .userNotFound: (.failedPrecondition, "user name not found")
            case .roleExists: (.failedPrecondition, "role name already exists")
            case .roleNotFound: (.failedPrecondition, "role name not found")
            case .roleNotGranted: (.failedPrecondition, "role is not granted to the user")
            case .permissionNotGranted:
                (.failedPrecondition, "permission is not granted to the role")
            case .permissionNotGiven: (.invalidArgument, "permission not given")
            case .invalidManagement: (.invalidArgument, "invalid auth management")
            }
        return GRPCStatus(code, (code == .unknown ? "auth: " : "etcdserver: ") + text)
    }
}

package import Primitives

/// A saved value that is still encrypted at rest.
package enum EncryptedValue {
    /// Why a value cannot be read, with the remedy; nil unless it is encrypted.
    package static func obstacle(to value: Bytes) -> String? {
        guard value.starts(with: "k8s:enc:".utf8) else { return nil }
        return value.starts(with: "k8s:enc:kms:".utf8)
            ? "encrypted by a KMS plugin, which Keelson cannot use: record the cluster with keelson backup run"
            : "encrypted at rest: give --encryption-provider-config with its key"
    }
}

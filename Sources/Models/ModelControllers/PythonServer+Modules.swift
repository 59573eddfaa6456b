internal import CPythonServer
package import ModelKinds
internal import Primitives
internal import Transport

extension PythonServer {
    /// The server's source, by module name. To leave a ConfigMap room for the example, all are in gzip
    /// and Base64, except the one that unpacks them.
    @Sendable package static func modules() -> [String: String] {
        var all: [String: String] = [:]
        // SAFETY: the table is static, and its strings end with a zero.
        while let module = unsafe keelson_python_module_at(all.count)?.pointee {
            let name = unsafe String(cString: module.name)
            let text = unsafe String(cString: module.text)
            let packed: Bytes? = name == "__init__" ? nil : GZIP.packed(Bytes(text.utf8))
            all[name] = packed.map { Base64.encode($0) } ?? text
        }
        return all
    }
}

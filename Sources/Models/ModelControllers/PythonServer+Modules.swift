internal import CPythonServer
package import ModelKinds

extension PythonServer {
    /// The server's source, by module name.
    package static var modules: [String: String] {
        var all: [String: String] = [:]
        // SAFETY: the table is static, and its strings end with a zero.
        while let module = unsafe keelson_python_module_at(all.count)?.pointee {
            let name = unsafe String(cString: module.name)
            all[name] = unsafe String(cString: module.text)
        }
        return all
    }
}

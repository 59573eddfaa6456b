internal import CEL
internal import CustomResources
internal import HostSystem
internal import Primitives
internal import ResourceModel
internal import Synchronization

/// The schema of a custom resource. Its rules are compiled at the first write, so that a server
/// with many CRDs starts no slower.
final class CompiledSchema: Sendable {
    private let source: JSON
    private let compiled: Mutex<CustomSchema?> = Mutex(nil)

    init(_ source: JSON) { self.source = source }

    var schema: CustomSchema {
        compiled.withLock { compiled in
            let schema: CustomSchema = compiled ?? CustomSchema(source, host: .system)
            compiled = schema
            return schema
        }
    }
}

extension HostFunctions {
    static var system: HostFunctions {
        var host: HostFunctions = HostFunctions()
        host.zoneOffset = { ZoneDatabase.zone(named: $0)?.period(at: $1).offset }
        return host
    }
}

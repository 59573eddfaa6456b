/// Flags that a command has beside etcd's, in etcd's forms: `--f v` and `--f=v`.
enum OwnFlags {
    /// A flag without its value.
    struct MissingValue: Error, CustomStringConvertible {
        var flag: String
        var description: String { "flag needs an argument: --\(flag)" }
    }

    /// Takes the flags of these names out; the last of several wins.
    static func take(
        _ names: [String], from arguments: [String]
    ) throws(MissingValue) -> (values: [String: String], rest: [String]) {
        var values: [String: String] = [:]
        var rest: [String] = []
        var remaining = arguments[...]
        while let argument = remaining.popFirst() {
            guard argument.hasPrefix("-") else {
                rest.append(argument)
                continue
            }
            let text = argument.drop { $0 == "-" }
            let name = String(text.prefix { $0 != "=" })
            guard names.contains(name) else {
                rest.append(argument)
                continue
            }
            if name.count < text.count {
                values[name] = String(text.dropFirst(name.count + 1))
            } else if let value = remaining.popFirst() {
                values[name] = value
            } else {
                throw MissingValue(flag: name)
            }
        }
        return (values, rest)
    }

    /// The names of the flags that are given, as arguments or as etcd's variables.
    static func names(
        _ arguments: [String], _ environment: [String: String]
    ) -> Set<String> {
        let flags = arguments.filter { $0.hasPrefix("-") }.map { argument in
            String(argument.drop { $0 == "-" }.prefix { $0 != "=" })
        }
        // An empty one says nothing, as for `StoreFlags`.
        let given = environment.filter { $0.key.hasPrefix("ETCD_") && !$0.value.isEmpty }
        let variables = given.keys.map { name in
            name.dropFirst("ETCD_".count).lowercased().replacing("_", with: "-")
        }
        return Set(flags + variables)
    }
}

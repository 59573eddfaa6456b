// What `ContainerRuntime` asks for and only an engine has.
extension ProcessRuntime {
    package nonisolated var images: (any ImageStore)? { nil }

    package func sandboxes(ofPod uid: String) -> [SandboxRecord] {
        knownSandboxes.values.filter { $0.spec.uid == uid }.sorted { $0.createdAt < $1.createdAt }
    }

    package func networkNamespace(of sandbox: String) -> String? { nil }

    package func execute(_ spec: ExecSpec, in id: String) throws(RuntimeFailure) -> any ExecStream {
        try exec(spec, in: id)
    }

    package func attach(to id: String, withInput: Bool) -> (any ExecStream)? { nil }

    /// Whether a container is one of this runtime.
    package func has(_ id: String) -> Bool { entries[id] != nil }
}

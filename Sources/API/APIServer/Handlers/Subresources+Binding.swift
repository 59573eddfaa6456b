internal import Kinds
internal import Objects
internal import Primitives
internal import ResourceModel

/// `pods/binding` and `bindings`, by which a scheduler assigns a pod to a node.
extension Subresources {
    func bind(_ call: ResourceCall) async throws(APIFailure) -> Answer {
        let options: WriteOptions = try WriteOptions(call.request, type: "CreateOptions")
        let binding: JSON = try decoder.body(of: call.request).json
        let name: String = Resource(binding).name
        guard call.address.name ?? name == name else {
            throw .badRequest("name in URL does not match name in Binding object")
        }
        let node: String = try Self.target(of: binding, name)
        guard let pods = registry.contents.stored(GroupName("pods", group: "")),
            call.address.namespace != nil
        else { throw .pageNotFound }
        let key: Bytes = pods.keys.key(namespace: call.address.namespace, name: name)
        let nodeKey: Bytes = RegistryKeys(group: "", resource: "nodes", isNamespaced: false).key(
            namespace: nil, name: node)
        for _ in 0..<ObjectStore.attemptsMax {
            let found: [VersionedObject?] = try await store.objects([key, nodeKey])
            guard let stored = found[0] else { throw .notFound(pods.kind, name) }
            var pod: JSON = try pods.kind.parsed(stored)
            if let obstacle = Self.obstacle(to: binding, pod, name) {
                throw .conflict(GroupName("pods/binding", group: ""), name, obstacle)
            }
            if options.isDryRun { return Self.created }
            pod[as: Pod.self].spec.nodeName = node
            for (key, value) in Resource(binding).metadata.annotations.entries {
                pod[as: Pod.self].metadata.annotations[key] = value
            }
            if pods.release.minor >= 35 {
                if !Pod(pod).status.nominatedNodeName.isEmpty {
                    pod[as: Pod.self].status[optional: \.nominatedNodeName] = nil
                }
                TopologyLabels.copy(from: found[1], to: &pod)
            }
            setCondition(["type": "PodScheduled", "status": "True"], of: &pod)
            if case .done = try await call.store.write(
                VersionedObject(pod), to: key, expecting: stored.revision)
            {
                return Self.created
            }
        }
        throw .modified(pods.kind, name)
    }

    private static func target(of binding: JSON, _ name: String) throws(APIFailure) -> String {
        let target = CoreV1.ObjectReference(binding["target"] ?? .null)
        let kind: String = target.kind
        let node: String = target.name
        var errors: [FieldError] = []
        if !kind.isEmpty, kind != "Node" {
            errors.append(.notSupported("target.kind", .string(kind), ["Node", "<empty>"]))
        }
        if node.isEmpty {
            errors.append(.required("target.name"))
        } else {
            errors += NameRule.dns1123Subdomain.problems(node).map {
                .invalid("target.name", .string(node), $0)
            }
        }
        guard errors.isEmpty else { throw .invalid(GroupName("Binding", group: ""), name, errors) }
        return node
    }

    private static func obstacle(to binding: JSON, _ pod: JSON, _ name: String) -> String? {
        for (field, wanted, actual) in [
            ("uid", Resource(binding).uid, Pod(pod).uid),
            ("resourceVersion", Resource(binding).resourceVersion, Pod(pod).resourceVersion),
        ] {
            if wanted != "", wanted != actual {
                return "the binding's \(field) is not that of pod \(name)"
            }
        }
        if Pod(pod).isTerminating {
            return "pod \(name) is being deleted, cannot be assigned to a host"
        }
        if let node = Pod(pod).nodeName {
            return "pod \(name) is already assigned to node \(GoText.quoted(node))"
        }
        let isGated: Bool = !Pod(pod).spec.schedulingGates.isEmpty
        return isGated ? "pod \(name) has non-empty .spec.schedulingGates" : nil
    }

    /// Replaces the condition of its type in a status.
    func setCondition(_ given: JSON, of object: inout JSON) {
        var condition: JSON = given
        condition[as: MetaV1.Condition.self].lastTransitionTime = WallTime(
            seconds: surroundings.now())
        var conditions: Conditions = Conditions(of: object)
        conditions.put(condition)
        object["status"]["conditions"] = conditions.json
    }

    /// The response to a creation that stores no object of its own.
    static var created: Answer {
        var status: JSON = APIFailure.success()
        status[as: MetaV1.Status.self].code = 201
        return Answer(status: 201, body: status.encoded + [UInt8(ascii: "\n")])
    }
}

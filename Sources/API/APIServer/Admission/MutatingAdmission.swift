internal import AdmissionControl
internal import Kinds
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// The stage that changes an object before it is validated.
struct MutatingAdmission: Sendable {
    let external: AdmissionHooks
    let added: KindExtension
    let admitsServiceAccounts: Bool
    let builtInIngressClass: @Sendable () -> String?

    /// The default IngressClass; LimitRange defaults, ServiceAccount, tolerations, priority, RuntimeClass, then mutating policies and webhooks.
    func mutated(
        _ sent: JSON, old: JSON?, _ call: ResourceCall, isDryRun: Bool
    ) async throws(APIFailure) -> JSON {
        let isNewIngress: Bool =
            old == nil && call.kind.kind == "Ingress" && !call.resource.isCustom
        let given: JSON = isNewIngress ? try await withDefaultClass(sent, call) : sent
        if call.kind.kind == "Ingress", !call.resource.isCustom, call.address.subresource == nil {
            try await warnOfMissingClass(of: given, old: old, call)
        }
        let mutators: [AdmissionState.Mutator] = external.hooks(for: call).mutating
        let isPod: Bool = call.isOfPods && call.address.subresource == nil
        guard isPod || !mutators.isEmpty else { return given }
        var object: JSON = given
        if let namespace = call.address.namespace, Resource(object).namespace.isEmpty {
            object[as: Resource.self].metadata.namespace = namespace
        }
        let ranges: [JSON] =
            isPod && old == nil
            ? external.admission.objects(.limitRanges, in: call.address.namespace ?? "") : []
        var request: AdmissionRequest = try await external.request(
            old == nil ? .create : .update, call, object, old: old, isDryRun: isDryRun)
        if isPod { try await mutatePod(&request, LimitRanges(ranges), call) }
        let before: JSON? = request.object
        try await external.mutate(&request, by: mutators, call)
        guard request.object != before else {
            return call.isOfScale ? given : request.object ?? given
        }
        if call.isOfScale, let paths = call.kind.scale {
            let replicas: Int = AutoscalingV1.Scale(request.object ?? .null).spec.replicas
            object.setValue(.integer(Int64(replicas)), at: paths.specReplicas)
            return object
        }
        // Containers that a webhook has added get their defaults too.
        if isPod { try await mutatePod(&request, LimitRanges(ranges), call) }
        object = request.object ?? given
        // A webhook cannot give a new object a status either.
        return old == nil ? ObjectAdmission.defaulted(new: object, call.resource) : object
    }

    /// Charts often name `nginx` or `traefik`. No controller would serve such an Ingress, or say so.
    private func warnOfMissingClass(of ingress: JSON, old: JSON?, _ call: ResourceCall)
        async throws(APIFailure)
    {
        func className(_ object: JSON) -> String? {
            let view = NetworkingV1.Ingress(object)
            return view.spec.ingressClassName
                ?? view.metadata.annotations["kubernetes.io/ingress.class"]
        }
        guard let builtIn = builtInIngressClass(), let name = className(ingress), name != builtIn,
            name != old.flatMap(className)
        else { return }
        let keys = RegistryKeys(
            group: "networking.k8s.io", resource: "ingressclasses", isNamespaced: false)
        guard try await call.store.object(keys.key(namespace: nil, name: name)) == nil else {
            return
        }
        call.warnings.add([
            "The IngressClass \(GoText.quoted(name)) does not exist, so nothing serves this Ingress. For the built-in Ingress, use the class \(builtIn)"
        ])
    }

    /// Of several default classes the newest counts.
    private func withDefaultClass(_ ingress: JSON, _ call: ResourceCall) async throws(APIFailure)
        -> JSON
    {
        var result = NetworkingV1.Ingress(ingress)
        guard result.spec.json.objectValue != nil, result.spec.ingressClassName == nil,
            result.metadata.annotations["kubernetes.io/ingress.class"] == nil
        else { return ingress }
        var newest: (created: Int64, name: String?) = (.min, nil)
        var fallback: String? = builtInIngressClass()
        try await call.store.forEachObject(
            RegistryKeys(
                group: "networking.k8s.io", resource: "ingressclasses", isNamespaced: false)
        ) { found in
            let metadata = MetaV1.ObjectMeta(
                StoredObject(found.value)?.value(at: "metadata") ?? .null)
            // Once the class exists, its annotation decides.
            if metadata.name == fallback { fallback = nil }
            let created: Int64 = metadata.creationTimestamp?.seconds ?? .min
            if metadata.annotations["ingressclass.kubernetes.io/is-default-class"] == "true",
                created > newest.created
            {
                newest = (created, metadata.name)
            }
        }
        result.spec.ingressClassName = newest.name ?? fallback
        return result.json
    }

    private func mutatePod(
        _ request: inout AdmissionRequest, _ ranges: LimitRanges, _ call: ResourceCall
    ) async throws(APIFailure) {
        guard var pod = request.object else { return }
        ranges.setDefaults(in: &pod)
        // Here and not in its template, whose change would restart the pods that run.
        if request.oldObject == nil, added.isGeneratedPod(pod) {
            PodSecurity("enforce", namespace: request.namespaceObject).setDefaults(in: &pod)
        }
        if request.oldObject == nil, !Pod(pod).spec.nodeName.isEmpty,
            call.resource.release.minor >= 35
        {
            let nodes = RegistryKeys(group: "", resource: "nodes", isNamespaced: false)
            TopologyLabels.copy(
                from: try await call.store.object(
                    nodes.key(namespace: nil, name: Pod(pod).spec.nodeName)), to: &pod)
        }
        request.object = pod
        try await completePod(&request, call)
        try PodPriority.admit(&request, classes: external.admission.objects(.priorityClasses))
        try PodRuntimeClass.admit(&request, classes: external.admission.objects(.runtimeClasses))
    }

    private func completePod(_ request: inout AdmissionRequest, _ call: ResourceCall)
        async throws(APIFailure)
    {
        var spec: PodSpec = Pod(request.object ?? .null).spec
        guard spec.json.objectValue != nil else { return }
        let name: String = PodAdmissionDefaults.accountName(in: spec)
        if let old = request.oldObject.map({ Pod($0).spec }), !old.isAbsent {
            var account: CoreV1.ServiceAccount?
            if spec.imagePullSecrets.map(\.json) != old.imagePullSecrets.map(\.json) {
                account = try await serviceAccount(name, in: request.namespace, call)
            }
            PodAdmissionDefaults.restore(in: &spec, from: old, account: account)
            request.object?[as: Pod.self].spec = spec
            return
        }
        let metadata: MetaV1.ObjectMeta = Resource(request.object ?? .null).metadata
        // A kubelet's static pod has no credentials.
        if admitsServiceAccounts, metadata.annotations["kubernetes.io/config.mirror"] == nil {
            var account: CoreV1.ServiceAccount? = try await serviceAccount(
                name, in: request.namespace, call)
            // A controller is about to create it, with no settings.
            if account == nil, name == "default" { account = CoreV1.ServiceAccount(.emptyObject) }
            if account == nil { try missingAccount(name, request, call) }
            PodAdmissionDefaults.add(
                account: account, volumeName: Self.volumeName(metadata), to: &spec)
        }
        PodAdmissionDefaults.addTolerations(to: &spec)
        request.object?[as: Pod.self].spec = spec
    }

    /// A controller tries again, so it is refused as in Kubernetes. A pod of a manifest may come
    /// before its account, or in a dry run with it.
    private func missingAccount(_ name: String, _ request: AdmissionRequest, _ call: ResourceCall)
        throws(APIFailure)
    {
        let problem: String = "serviceaccount \(GoText.quoted(name)) not found"
        guard Pod(request.object ?? .null).spec.automountServiceAccountToken == nil else { return }
        if Resource(request.object ?? .null).controller != nil {
            throw request.forbidden(
                "error looking up service account \(request.namespace)/\(name): \(problem)")
        }
        call.warnings.add([
            "\(problem): on a Keelson node the pod waits for it; on a kubelet it gets no token"
        ])
    }

    private func serviceAccount(_ name: String, in namespace: String, _ call: ResourceCall)
        async throws(APIFailure)
        -> CoreV1.ServiceAccount?
    {
        if let known = external.admission.object(.serviceAccounts, named: name, in: namespace) {
            return CoreV1.ServiceAccount(known)
        }
        // Another server may have created it just now.
        let stored: VersionedObject? = try await call.store.object(
            AdmissionState.Source.serviceAccounts.keys.key(namespace: namespace, name: name))
        return stored.flatMap { try? CoreV1.ServiceAccount(JSON(parsing: $0.bytes)) }
    }

    /// Derived from the pod's name, where Kubernetes draws it at random: a pod that is created
    /// again, or in a dry run, then shows no difference.
    private static func volumeName(_ metadata: MetaV1.ObjectMeta) -> String {
        let name: String = metadata.name.isEmpty ? metadata.generateName : metadata.name
        let hash: UInt64 = name.utf8.reduce(0xCBF2_9CE4_8422_2325) {
            ($0 ^ UInt64($1)) &* 0x100_0000_01B3
        }
        return GeneratedName.name(TokenVolume.namePrefix, random: hash)
    }
}

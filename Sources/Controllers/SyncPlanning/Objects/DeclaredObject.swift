package import Objects
package import Primitives
package import ResourceModel

/// A document that a source has yielded. It stays encoded, which takes a fraction of the memory.
package struct SourceDocument: Sendable {
    /// As in `deploy/web.yaml:12`.
    package let origin: String
    package let bytes: Bytes

    package init(_ json: JSON, origin: String) {
        self.origin = origin
        bytes = json.encoded
    }

    /// The bytes were encoded from a value, so they parse.
    package var json: JSON { (try? JSON(parsing: bytes)) ?? .null }
}

/// An object as a set applies it.
package struct DeclaredObject: Sendable {
    /// That of the Namespaces and CRDs, which hooks and all other waves may need.
    static let firstWave: Int = .min

    package let id: MemberID
    package let kind: MemberKind
    package let document: SourceDocument
    package let wave: Int
    /// The values of a Secret that its chart has generated.
    var generatedPaths: [String] = []
    /// A Job that has run for a Ready commit, and that a failed commit has replaced since.
    package internal(set) var hasRun: Bool = false

    init(_ json: JSON, kind: MemberKind, origin: String, generatedPaths: [String] = []) {
        id = MemberID(json)
        self.kind = kind
        self.generatedPaths = generatedPaths
        document = SourceDocument(json, origin: origin)
        let isOfChart: Bool = Resource(json).annotation(ChartRelease.nameAnnotation) != nil
        wave =
            id.isNamespace || id.isDefinition && !isOfChart
            ? Self.firstWave : Directives(json).wave ?? 0
    }

    /// Whether it may be gone once it has run, so that its absence is no drift.
    package var expires: Bool {
        id.isJob && (hasRun || Job(document.json).spec.ttlSecondsAfterFinished != nil)
    }

    /// That of a built-in workload.
    package var podSpec: PodSpec? {
        kind.podSpecPath.map { PodSpec(document.json.value(at: $0) ?? .null) }
    }
}

extension PodSpec {
    /// The ConfigMaps, Secrets and claims that it uses.
    /// - Parameter includesOptional: whether those count without which it starts too.
    package func references(in namespace: String, includesOptional: Bool = true) -> Set<MemberID> {
        var found: Set<MemberID> = []
        func add(_ kind: String, _ name: String?, _ source: JSON?) {
            guard let name, includesOptional || source["optional"] != true else { return }
            found.insert(MemberID(kind, namespace, name))
        }
        for volume in volumes {
            add("ConfigMap", volume.configMap?.name, volume.configMap?.json)
            add("Secret", volume.secret?.secretName, volume.secret?.json)
            add("PersistentVolumeClaim", volume.persistentVolumeClaim?.claimName, nil)
            for source in volume.projected?.sources ?? [] {
                add("ConfigMap", source.configMap?.name, source.configMap?.json)
                add("Secret", source.secret?.name, source.secret?.json)
            }
        }
        for container in initContainers + containers {
            for source in container.envFrom {
                add("ConfigMap", source.configMapRef?.name, source.configMapRef?.json)
                add("Secret", source.secretRef?.name, source.secretRef?.json)
            }
            for source in container.env.compactMap(\.valueFrom) {
                add("ConfigMap", source.configMapKeyRef?.name, source.configMapKeyRef?.json)
                add("Secret", source.secretKeyRef?.name, source.secretKeyRef?.json)
            }
        }
        return found
    }
}

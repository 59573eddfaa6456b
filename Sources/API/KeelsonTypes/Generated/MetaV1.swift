// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

public import KeelsonObjectModel
public import ResourceModel

public enum MetaV1 {
    public struct Condition: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The aspect, in CamelCase.
        @_alwaysEmitIntoClient public var type: String { get { json[string: "type"] } set { json[string: "type"] = newValue } }
        /// True, False or Unknown.
        @_alwaysEmitIntoClient public var status: String { get { json[string: "status"] } set { json[string: "status"] = newValue } }
        /// The metadata.generation that this status describes.
        @_alwaysEmitIntoClient public var observedGeneration: Int { get { json[int: "observedGeneration"] } set { json[int: "observedGeneration"] = newValue } }
        /// When the status last changed.
        @_alwaysEmitIntoClient public var lastTransitionTime: WallTime? { get { json[time: "lastTransitionTime"] } set { json[time: "lastTransitionTime"] = newValue } }
        /// A short, machine-readable cause in CamelCase.
        @_alwaysEmitIntoClient public var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        /// A human-readable explanation.
        @_alwaysEmitIntoClient public var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
    }

    public struct DeleteOptions: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The grace period in seconds.
        @_alwaysEmitIntoClient public var gracePeriodSeconds: Seconds? { get { json[secondsOrNil: "gracePeriodSeconds"] } set { json[secondsOrNil: "gracePeriodSeconds"] = newValue } }
        /// Preconditions of the deletion.
        @_alwaysEmitIntoClient public var preconditions: MetaV1.Preconditions { get { json[view: "preconditions"] } set { json[view: "preconditions"] = newValue } }
        /// Older form of `propagationPolicy`.
        @_alwaysEmitIntoClient public var orphanDependents: Bool? { get { json[boolOrNil: "orphanDependents"] } set { json[boolOrNil: "orphanDependents"] = newValue } }
        /// Garbage collection of dependents.
        @_alwaysEmitIntoClient public var propagationPolicy: String? { get { json[stringOrNil: "propagationPolicy"] } set { json[stringOrNil: "propagationPolicy"] = newValue } }
        /// Validates without persisting.
        @_alwaysEmitIntoClient public var dryRun: [String] { get { json[strings: "dryRun"] } set { json[strings: "dryRun"] = newValue } }
        /// Whether an object that cannot be read is deleted.
        @_alwaysEmitIntoClient public var ignoreStoreReadErrorWithClusterBreakingPotential: Bool? { get { json[boolOrNil: "ignoreStoreReadErrorWithClusterBreakingPotential"] } set { json[boolOrNil: "ignoreStoreReadErrorWithClusterBreakingPotential"] = newValue } }
    }

    public struct FieldSelectorRequirement: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The field.
        @_alwaysEmitIntoClient public var key: String { get { json[string: "key"] } set { json[string: "key"] = newValue } }
        /// The operator.
        @_alwaysEmitIntoClient public var `operator`: String { get { json[string: "operator"] } set { json[string: "operator"] = newValue } }
        /// The values.
        @_alwaysEmitIntoClient public var values: [String] { get { json[strings: "values"] } set { json[strings: "values"] = newValue } }
    }

    public struct GroupResource: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        @_alwaysEmitIntoClient public var group: String { get { json[string: "group"] } set { json[string: "group"] = newValue } }
        @_alwaysEmitIntoClient public var resource: String { get { json[string: "resource"] } set { json[string: "resource"] = newValue } }
    }

    public struct LabelSelector: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Labels that must have exactly these values.
        @_alwaysEmitIntoClient public var matchLabels: StringMap { get { json[view: "matchLabels"] } set { json[view: "matchLabels"] = newValue } }
        /// Further requirements on labels.
        @_alwaysEmitIntoClient public var matchExpressions: [MetaV1.LabelSelectorRequirement] { get { json[views: "matchExpressions"] } set { json[views: "matchExpressions"] = newValue } }
    }

    public struct LabelSelectorRequirement: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The label key.
        @_alwaysEmitIntoClient public var key: String { get { json[string: "key"] } set { json[string: "key"] = newValue } }
        /// In, NotIn, Exists or DoesNotExist. For nodes also Gt and Lt.
        @_alwaysEmitIntoClient public var `operator`: String { get { json[string: "operator"] } set { json[string: "operator"] = newValue } }
        /// The values to compare with. Empty for Exists and DoesNotExist.
        @_alwaysEmitIntoClient public var values: [String] { get { json[strings: "values"] } set { json[strings: "values"] = newValue } }
    }

    public struct ListMeta: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// No longer used.
        @_alwaysEmitIntoClient public var selfLink: String { get { json[string: "selfLink"] } set { json[string: "selfLink"] = newValue } }
        /// The store's revision at which the list was read.
        @_alwaysEmitIntoClient public var resourceVersion: String { get { json[string: "resourceVersion"] } set { json[string: "resourceVersion"] = newValue } }
        /// The token of the next page; empty on the last.
        @_alwaysEmitIntoClient public var `continue`: String { get { json[string: "continue"] } set { json[string: "continue"] = newValue } }
        /// How many items follow this page, where that is known.
        @_alwaysEmitIntoClient public var remainingItemCount: Int? { get { json[intOrNil: "remainingItemCount"] } set { json[intOrNil: "remainingItemCount"] = newValue } }
    }

    public struct ManagedFieldsEntry: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The name of the field manager.
        @_alwaysEmitIntoClient public var manager: String { get { json[string: "manager"] } set { json[string: "manager"] = newValue } }
        /// Apply or Update.
        @_alwaysEmitIntoClient public var operation: String { get { json[string: "operation"] } set { json[string: "operation"] = newValue } }
        /// The API group and version.
        @_alwaysEmitIntoClient public var apiVersion: String { get { json[string: "apiVersion"] } set { json[string: "apiVersion"] = newValue } }
        /// When the manager last changed its fields.
        @_alwaysEmitIntoClient public var time: WallTime? { get { json[time: "time"] } set { json[time: "time"] = newValue } }
        /// Always FieldsV1.
        @_alwaysEmitIntoClient public var fieldsType: String { get { json[string: "fieldsType"] } set { json[string: "fieldsType"] = newValue } }
        /// The set of fields.
        @_alwaysEmitIntoClient public var fieldsV1: JSON? { get { json["fieldsV1"] } set { json["fieldsV1"] = newValue } }
        /// The subresource that was written.
        @_alwaysEmitIntoClient public var subresource: String { get { json[string: "subresource"] } set { json[string: "subresource"] = newValue } }
    }

    public struct ObjectMeta: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Unique among objects of the kind in the namespace. Cannot be changed.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// A prefix from which the server generates the name if none is given.
        @_alwaysEmitIntoClient public var generateName: String { get { json[string: "generateName"] } set { json[string: "generateName"] = newValue } }
        /// The namespace of the object. Empty for cluster-scoped kinds.
        @_alwaysEmitIntoClient public var namespace: String { get { json[string: "namespace"] } set { json[string: "namespace"] = newValue } }
        /// No longer set.
        @_alwaysEmitIntoClient public var selfLink: String { get { json[string: "selfLink"] } set { json[string: "selfLink"] = newValue } }
        /// Set by the server. Distinguishes objects that had the same name.
        @_alwaysEmitIntoClient public var uid: String { get { json[string: "uid"] } set { json[string: "uid"] = newValue } }
        /// Opaque version for optimistic concurrency and watches.
        @_alwaysEmitIntoClient public var resourceVersion: String { get { json[string: "resourceVersion"] } set { json[string: "resourceVersion"] = newValue } }
        /// Incremented by the server when the desired state changes.
        @_alwaysEmitIntoClient public var generation: Int { get { json[int: "generation"] } set { json[int: "generation"] = newValue } }
        /// CreationTimestamp is a timestamp that the server sets when it first stores the object.
        @_alwaysEmitIntoClient public var creationTimestamp: WallTime? { get { json[time: "creationTimestamp"] } set { json[time: "creationTimestamp"] = newValue } }
        /// Set when deletion is requested. The object stays until its finalizers are removed.
        @_alwaysEmitIntoClient public var deletionTimestamp: WallTime? { get { json[time: "deletionTimestamp"] } set { json[time: "deletionTimestamp"] = newValue } }
        /// Seconds that the object is given to terminate.
        @_alwaysEmitIntoClient public var deletionGracePeriodSeconds: Seconds? { get { json[secondsOrNil: "deletionGracePeriodSeconds"] } set { json[secondsOrNil: "deletionGracePeriodSeconds"] = newValue } }
        /// Key-value pairs that selectors match.
        @_alwaysEmitIntoClient public var labels: StringMap { get { json[view: "labels"] } set { json[view: "labels"] = newValue } }
        /// Key-value pairs for tools. Selectors do not match them.
        @_alwaysEmitIntoClient public var annotations: StringMap { get { json[view: "annotations"] } set { json[view: "annotations"] = newValue } }
        /// The owners. The object is garbage-collected when all of them are gone.
        @_alwaysEmitIntoClient public var ownerReferences: [MetaV1.OwnerReference] { get { json[views: "ownerReferences"] } set { json[views: "ownerReferences"] = newValue } }
        /// Must be empty before the object is removed.
        @_alwaysEmitIntoClient public var finalizers: [String] { get { json[strings: "finalizers"] } set { json[strings: "finalizers"] = newValue } }
        /// Which field manager owns which fields, for server-side apply.
        @_alwaysEmitIntoClient public var managedFields: [MetaV1.ManagedFieldsEntry] { get { json[views: "managedFields"] } set { json[views: "managedFields"] = newValue } }
    }

    public struct OwnerReference: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The API group and version.
        @_alwaysEmitIntoClient public var apiVersion: String { get { json[string: "apiVersion"] } set { json[string: "apiVersion"] = newValue } }
        /// The kind of the object.
        @_alwaysEmitIntoClient public var kind: String { get { json[string: "kind"] } set { json[string: "kind"] = newValue } }
        /// The name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// The UID of the object.
        @_alwaysEmitIntoClient public var uid: String { get { json[string: "uid"] } set { json[string: "uid"] = newValue } }
        /// Whether this owner is the managing controller.
        @_alwaysEmitIntoClient public var controller: Bool? { get { json[boolOrNil: "controller"] } set { json[boolOrNil: "controller"] = newValue } }
        /// Whether foreground deletion of the owner waits for this object.
        @_alwaysEmitIntoClient public var blockOwnerDeletion: Bool? { get { json[boolOrNil: "blockOwnerDeletion"] } set { json[boolOrNil: "blockOwnerDeletion"] = newValue } }
    }

    public struct Preconditions: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// Its uid.
        @_alwaysEmitIntoClient public var uid: String? { get { json[stringOrNil: "uid"] } set { json[stringOrNil: "uid"] = newValue } }
        /// Its resourceVersion.
        @_alwaysEmitIntoClient public var resourceVersion: String? { get { json[stringOrNil: "resourceVersion"] } set { json[stringOrNil: "resourceVersion"] = newValue } }
    }

    public struct Status: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// List metadata.
        @_alwaysEmitIntoClient public var metadata: MetaV1.ListMeta { get { json[view: "metadata"] } set { json[view: "metadata"] = newValue } }
        /// Success or Failure.
        @_alwaysEmitIntoClient public var status: String { get { json[string: "status"] } set { json[string: "status"] = newValue } }
        /// A human-readable description.
        @_alwaysEmitIntoClient public var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
        /// A machine-readable cause.
        @_alwaysEmitIntoClient public var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        /// The affected object and the causes.
        @_alwaysEmitIntoClient public var details: MetaV1.StatusDetails { get { json[view: "details"] } set { json[view: "details"] = newValue } }
        /// The HTTP status.
        @_alwaysEmitIntoClient public var code: Int { get { json[int: "code"] } set { json[int: "code"] = newValue } }
    }

    public struct StatusCause: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// A machine-readable cause.
        @_alwaysEmitIntoClient public var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        /// A human-readable description.
        @_alwaysEmitIntoClient public var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
        /// The field.
        @_alwaysEmitIntoClient public var field: String { get { json[string: "field"] } set { json[string: "field"] = newValue } }
    }

    public struct StatusDetails: JSONView {
        public var json: JSON
        @inlinable public init(_ json: JSON) { self.json = json }
        /// The object's name.
        @_alwaysEmitIntoClient public var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// Its API group.
        @_alwaysEmitIntoClient public var group: String { get { json[string: "group"] } set { json[string: "group"] = newValue } }
        /// Its kind.
        @_alwaysEmitIntoClient public var kind: String { get { json[string: "kind"] } set { json[string: "kind"] = newValue } }
        /// Its uid.
        @_alwaysEmitIntoClient public var uid: String { get { json[string: "uid"] } set { json[string: "uid"] = newValue } }
        /// The causes.
        @_alwaysEmitIntoClient public var causes: [MetaV1.StatusCause] { get { json[views: "causes"] } set { json[views: "causes"] = newValue } }
        /// Seconds before a retry.
        @_alwaysEmitIntoClient public var retryAfterSeconds: Seconds { get { json[seconds: "retryAfterSeconds"] } set { json[seconds: "retryAfterSeconds"] = newValue } }
    }
}

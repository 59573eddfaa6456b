package import Primitives
package import ResourceModel
internal import StoreModel

/// One step of putting objects back.
package struct RestoreStep: Sendable, Equatable {
    /// What is done with the object.
    package enum Action: Sendable, Equatable {
        case create
        case change([FieldChange])
        /// It is there as it was.
        case none
        /// Others make it anew, or it says what was then and is not now.
        case skip
        /// It went back before its owners in an earlier step, and is given them now.
        case tie
    }

    /// The object.
    package var name: ObjectName
    /// What is done.
    package var action: Action
    /// The version that the plan saw; zero for none.
    package var modRevision: Revision
    /// What is written; for a tie, the uid and the owners of its metadata.
    package var value: Bytes
    /// How long an object that is made stays before it goes by itself, in seconds; nil for ever.
    package var ttlSeconds: Int64?
    /// The address that a service gets with it; nil if it has it already, or none.
    package var newAddress: String?
    /// The same for node ports.
    package var newPorts: [Int64] = []
    /// How the restored object will differ from the backup, as the plan shows it.
    package var note: String?
    package var caveats: [String] = []
    /// Whether the present object is deleted first.
    package var replaces: Bool = false
    package var expectation: RestoreRecord.Expectation?
    /// All its owners, if it is written without some that are not back yet.
    package var awaitedOwners: [JSON] = []
    /// A retained volume that must forget its earlier claim before this one is created.
    package var releasedVolume: ObjectName?
    /// Merge patches for what an API does not take with the object, in order.
    package var patches: [Patch] = []
    /// The revision that a StatefulSet in a rollout is to give the pods below its partition.
    package var outgoingRevision: String?
    /// What the last two change in the status of an object that exists.
    var statusChanges: [String] = []

    package struct Patch: Sendable, Equatable {
        package var subresource: String = ""
        package let body: JSON
        /// What it means for the user if the patch is refused.
        package let failure: String
    }

    package init(
        name: ObjectName, action: Action, modRevision: Revision, value: Bytes, note: String? = nil
    ) {
        (self.name, self.action, self.modRevision) = (name, action, modRevision)
        (self.value, self.note) = (value, note)
    }

    /// Objects are the same if no field is worth printing: the order of fields, which a tie changes,
    /// and `managedFields` do not count. What is not JSON is compared byte by byte.
    package static func action(from present: Bytes, to value: Bytes, _ name: ObjectName)
        -> RestoreStep.Action
    {
        let fields = BackupDifference.fields(present, value, of: name)
        // Not being JSON is an answer, not an error.
        let areObjects = [present, value].allSatisfy { (try? JSON(parsing: $0)) != nil }
        return present == value || (areObjects && fields.isEmpty) ? .none : .change(fields)
    }
}

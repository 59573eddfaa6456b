// Generated from Sources/Tools/Generate/Schemas by `make views`. Do not edit.
// swift-format-ignore-file

internal import KeelsonObjectModel
package import ResourceModel

package enum ExternalKinds {
    /// A snapshot of a claim.
    package struct VolumeSnapshot: JSONView, ObjectView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(spec: VolumeSnapshotSpec? = nil, status: VolumeSnapshotStatus? = nil) {
            json = .emptyObject
            if let spec { self.spec = spec }
            if let status { self.status = status }
        }
        package var spec: VolumeSnapshotSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        package var status: VolumeSnapshotStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    /// What to take a snapshot of.
    package struct VolumeSnapshotSpec: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(volumeSnapshotClassName: String? = nil, source: VolumeSnapshotSource? = nil) {
            json = .emptyObject
            if let volumeSnapshotClassName { self.volumeSnapshotClassName = volumeSnapshotClassName }
            if let source { self.source = source }
        }
        package var volumeSnapshotClassName: String { get { json[string: "volumeSnapshotClassName"] } set { json[string: "volumeSnapshotClassName"] = newValue } }
        package var source: VolumeSnapshotSource { get { json[view: "source"] } set { json[view: "source"] = newValue } }
    }

    /// The claim of a snapshot.
    package struct VolumeSnapshotSource: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(persistentVolumeClaimName: String? = nil) {
            json = .emptyObject
            if let persistentVolumeClaimName { self.persistentVolumeClaimName = persistentVolumeClaimName }
        }
        package var persistentVolumeClaimName: String { get { json[string: "persistentVolumeClaimName"] } set { json[string: "persistentVolumeClaimName"] = newValue } }
    }

    /// The progress of a snapshot.
    package struct VolumeSnapshotStatus: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(creationTime: String? = nil, readyToUse: Bool? = nil, restoreSize: JSON? = nil, error: VolumeSnapshotError? = nil) {
            json = .emptyObject
            if let creationTime { self.creationTime = creationTime }
            if let readyToUse { self.readyToUse = readyToUse }
            if let restoreSize { self.restoreSize = restoreSize }
            if let error { self.error = error }
        }
        package var creationTime: String? { get { json[stringOrNil: "creationTime"] } set { json[stringOrNil: "creationTime"] = newValue } }
        package var readyToUse: Bool { get { json[bool: "readyToUse"] } set { json[bool: "readyToUse"] = newValue } }
        package var restoreSize: JSON? { get { json["restoreSize"] } set { json["restoreSize"] = newValue } }
        package var error: VolumeSnapshotError { get { json[view: "error"] } set { json[view: "error"] = newValue } }
    }

    /// The driver's last error.
    package struct VolumeSnapshotError: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(message: String? = nil) {
            json = .emptyObject
            if let message { self.message = message }
        }
        package var message: String? { get { json[stringOrNil: "message"] } set { json[stringOrNil: "message"] = newValue } }
    }

    /// The settings of a driver's snapshots.
    package struct VolumeSnapshotClass: JSONView, ObjectView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(driver: String? = nil) {
            json = .emptyObject
            if let driver { self.driver = driver }
        }
        package var driver: String { get { json[string: "driver"] } set { json[string: "driver"] = newValue } }
    }

    /// The storage behind a snapshot.
    package struct VolumeSnapshotContent: JSONView, ObjectView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(spec: VolumeSnapshotContentSpec? = nil) {
            json = .emptyObject
            if let spec { self.spec = spec }
        }
        package var spec: VolumeSnapshotContentSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
    }

    /// Binds the storage to its snapshot.
    package struct VolumeSnapshotContentSpec: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(deletionPolicy: String? = nil, volumeSnapshotRef: VolumeSnapshotReference? = nil) {
            json = .emptyObject
            if let deletionPolicy { self.deletionPolicy = deletionPolicy }
            if let volumeSnapshotRef { self.volumeSnapshotRef = volumeSnapshotRef }
        }
        package var deletionPolicy: String { get { json[string: "deletionPolicy"] } set { json[string: "deletionPolicy"] = newValue } }
        package var volumeSnapshotRef: VolumeSnapshotReference { get { json[view: "volumeSnapshotRef"] } set { json[view: "volumeSnapshotRef"] = newValue } }
    }

    /// Names a snapshot.
    package struct VolumeSnapshotReference: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(namespace: String? = nil, name: String? = nil, uid: String? = nil) {
            json = .emptyObject
            if let namespace { self.namespace = namespace }
            if let name { self.name = name }
            if let uid { self.uid = uid }
        }
        package var namespace: String? { get { json[stringOrNil: "namespace"] } set { json[stringOrNil: "namespace"] = newValue } }
        package var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        package var uid: String { get { json[string: "uid"] } set { json[string: "uid"] = newValue } }
    }

    /// What a node uses.
    package struct NodeMetrics: JSONView, ObjectView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(usage: JSON? = nil) {
            json = .emptyObject
            if let usage { self.usage = usage }
        }
        package var usage: JSON? { get { json["usage"] } set { json["usage"] = newValue } }
    }

    /// What a pod's containers use.
    package struct PodMetrics: JSONView, ObjectView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(containers: [ContainerMetrics]? = nil) {
            json = .emptyObject
            if let containers { self.containers = containers }
        }
        package var containers: [ContainerMetrics] { get { json[views: "containers"] } set { json[views: "containers"] = newValue } }
    }

    /// What a container uses.
    package struct ContainerMetrics: JSONView, Equatable {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package init(name: String? = nil, usage: JSON? = nil) {
            json = .emptyObject
            if let name { self.name = name }
            if let usage { self.usage = usage }
        }
        package var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        package var usage: JSON? { get { json["usage"] } set { json["usage"] = newValue } }
    }
}

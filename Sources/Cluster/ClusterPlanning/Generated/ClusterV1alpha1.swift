// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

package import KeelsonObjectModel
package import ResourceModel

package enum ClusterV1alpha1 {
    package struct ClusterSettings: JSONView, BuiltInKind {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package static var groupVersionKind: GroupVersionKind { GroupVersionKind("keelson.dev/v1alpha1", "ClusterSettings") }
        /// The settings.
        package var spec: ClusterV1alpha1.ClusterSettingsSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// Where the settings came from.
        package var status: ClusterV1alpha1.ClusterSettingsStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    package struct ClusterSettingsSpec: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// How pod traffic travels between nodes.
        package var podRouting: String { get { json[string: "podRouting"] } set { json[string: "podRouting"] = newValue } }
        /// The ranges of the pod network.
        package var network: ClusterV1alpha1.NetworkRanges { get { json[view: "network"] } set { json[view: "network"] = newValue } }
        /// The jwt and anonymous of an AuthenticationConfiguration, and signingAlgorithms.
        package var authentication: JSON? { get { json["authentication"] } set { json["authentication"] = newValue } }
        /// The names of the keys that every server must have.
        package var encryptionKeys: [String] { get { json[strings: "encryptionKeys"] } set { json[strings: "encryptionKeys"] = newValue } }
        /// By registry, the URLs that all nodes try first.
        package var registryMirrors: JSON? { get { json["registryMirrors"] } set { json["registryMirrors"] = newValue } }
        /// Where problems are sent.
        package var notifications: ClusterV1alpha1.Notifications { get { json[view: "notifications"] } set { json[view: "notifications"] = newValue } }
        /// The built-in parts that are turned off.
        package var disable: [String] { get { json[strings: "disable"] } set { json[strings: "disable"] = newValue } }
        /// Additions to the cluster's DNS.
        package var dns: ClusterV1alpha1.DNSSettings { get { json[view: "dns"] } set { json[view: "dns"] = newValue } }
        /// Settings of the built-in Ingress.
        package var ingress: ClusterV1alpha1.IngressSettings { get { json[view: "ingress"] } set { json[view: "ingress"] = newValue } }
        /// Settings of the built-in load balancer.
        package var loadBalancer: ClusterV1alpha1.LoadBalancerSettings { get { json[view: "loadBalancer"] } set { json[view: "loadBalancer"] = newValue } }
        /// Planned maintenance.
        package var silences: [ClusterV1alpha1.Silence] { get { json[views: "silences"] } set { json[views: "silences"] = newValue } }
    }

    package struct ClusterSettingsStatus: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// The last value that the annotation of kube-system also had.
        package var podRouting: String { get { json[string: "podRouting"] } set { json[string: "podRouting"] = newValue } }
        /// What each server's flags last asked for.
        package var seeds: [ClusterV1alpha1.Seed] { get { json[views: "seeds"] } set { json[views: "seeds"] = newValue } }
    }

    package struct ClusterUpgrade: JSONView, BuiltInKind {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package static var groupVersionKind: GroupVersionKind { GroupVersionKind("keelson.dev/v1alpha1", "ClusterUpgrade") }
        /// The release, and how it is installed.
        package var spec: ClusterV1alpha1.ClusterUpgradeSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        package var status: ClusterV1alpha1.ClusterUpgradeStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    package struct ClusterUpgradeSpec: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// One for each architecture and format. keelson upgrade sends them.
        package var files: [ClusterV1alpha1.ReleaseFile] { get { json[views: "files"] } set { json[views: "files"] = newValue } }
        /// How many agents restart at once; a fifth of them if unset.
        package var batchSize: Int { get { json[int: "batchSize"] } set { json[int: "batchSize"] = newValue } }
        /// After this a machine that is not back reverts itself; 5m if unset.
        package var timeout: String { get { json[string: "timeout"] } set { json[string: "timeout"] = newValue } }
        /// Starts without a backup.
        package var skipBackup: Bool { get { json[bool: "skipBackup"] } set { json[bool: "skipBackup"] = newValue } }
        /// Waits only for the store, not for other new problems.
        package var ignoreStatus: Bool { get { json[bool: "ignoreStatus"] } set { json[bool: "ignoreStatus"] = newValue } }
        /// A change tries again after a failure.
        package var attempt: Int { get { json[int: "attempt"] } set { json[int: "attempt"] = newValue } }
        /// Returns all machines to the release that they had.
        package var rollBack: Bool { get { json[bool: "rollBack"] } set { json[bool: "rollBack"] = newValue } }
        /// Deletes that release, and allows new storage formats.
        package var confirmed: Bool { get { json[bool: "confirmed"] } set { json[bool: "confirmed"] = newValue } }
    }

    package struct ClusterUpgradeStatus: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Checking, Upgrading, Upgraded, Confirmed, Failed, RollingBack or RolledBack.
        package var phase: String { get { json[string: "phase"] } set { json[string: "phase"] = newValue } }
        /// What it waits for, or why it has stopped.
        package var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
        /// The attempt that this is about.
        package var attempt: Int { get { json[int: "attempt"] } set { json[int: "attempt"] = newValue } }
        /// The name of the backup that was taken first.
        package var backup: String { get { json[string: "backup"] } set { json[string: "backup"] = newValue } }
        /// What keelson status found before the first restart.
        package var knownProblems: [String] { get { json[strings: "knownProblems"] } set { json[strings: "knownProblems"] = newValue } }
        /// The servers, and then the agents.
        package var machines: [ClusterV1alpha1.MachineStatus] { get { json[views: "machines"] } set { json[views: "machines"] = newValue } }
        /// The machines or the problem that it waits for.
        package var waitingFor: String { get { json[string: "waitingFor"] } set { json[string: "waitingFor"] = newValue } }
        /// Since when it waits for that.
        package var waitingSince: WallTime? { get { json[time: "waitingSince"] } set { json[time: "waitingSince"] = newValue } }
        /// Whether it is unlikely to go on without help.
        package var held: Bool { get { json[bool: "held"] } set { json[bool: "held"] = newValue } }
        /// Why it has gone back by itself.
        package var rollBackCause: String { get { json[string: "rollBackCause"] } set { json[string: "rollBackCause"] = newValue } }
        /// The first machine with a node, which must run a test pod.
        package var canary: String { get { json[string: "canary"] } set { json[string: "canary"] = newValue } }
        /// Pending, Passed, or why the test was skipped.
        package var canaryResult: String { get { json[string: "canaryResult"] } set { json[string: "canaryResult"] = newValue } }
    }

    package struct DNSHost: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// A name, or *.DOMAIN for all names below a domain.
        package var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// Its IPv4 addresses.
        package var addresses: [String] { get { json[strings: "addresses"] } set { json[strings: "addresses"] = newValue } }
        /// The name that it stands for, in place of addresses.
        package var cname: String { get { json[string: "cname"] } set { json[string: "cname"] = newValue } }
    }

    package struct DNSResolver: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// The domain, or a dot for all names.
        package var domain: String { get { json[string: "domain"] } set { json[string: "domain"] = newValue } }
        /// IPv4 addresses, each with an optional port.
        package var servers: [String] { get { json[strings: "servers"] } set { json[strings: "servers"] = newValue } }
    }

    package struct DNSSettings: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Names that the cluster answers itself.
        package var records: [ClusterV1alpha1.DNSHost] { get { json[views: "records"] } set { json[views: "records"] = newValue } }
        /// Domains with DNS servers of their own.
        package var resolvers: [ClusterV1alpha1.DNSResolver] { get { json[views: "resolvers"] } set { json[views: "resolvers"] = newValue } }
    }

    package struct IngressSettings: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Addresses or ranges whose X-Forwarded headers are trusted.
        package var trustedProxies: [String] { get { json[strings: "trustedProxies"] } set { json[strings: "trustedProxies"] = newValue } }
    }

    package struct LoadBalancerSettings: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Ranges of a machine's further addresses on which the Ingress and LoadBalancers answer.
        package var addresses: [String] { get { json[strings: "addresses"] } set { json[strings: "addresses"] = newValue } }
    }

    package struct MachineStatus: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Its node, or else its store member.
        package var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// What it runs.
        package var version: String { get { json[string: "version"] } set { json[string: "version"] = newValue } }
        /// What it has reported.
        package var state: String { get { json[string: "state"] } set { json[string: "state"] = newValue } }
        /// What it is asked to do.
        package var action: String { get { json[string: "action"] } set { json[string: "action"] = newValue } }
        /// Why it does not go on.
        package var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
        /// The SHA-256 of the binary that it runs.
        package var digest: String { get { json[string: "digest"] } set { json[string: "digest"] = newValue } }
        /// When its last restart ended.
        package var restartTime: WallTime? { get { json[time: "restartTime"] } set { json[time: "restartTime"] = newValue } }
    }

    package struct NetworkRanges: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// The range of pods.
        package var clusterCIDR: String { get { json[string: "clusterCIDR"] } set { json[string: "clusterCIDR"] = newValue } }
        /// The range of Services.
        package var serviceCIDR: String { get { json[string: "serviceCIDR"] } set { json[string: "serviceCIDR"] = newValue } }
        /// The prefix length of each node's subnet.
        package var nodeCIDRMaskSize: Int { get { json[int: "nodeCIDRMaskSize"] } set { json[int: "nodeCIDRMaskSize"] = newValue } }
    }

    package struct Notifications: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// A Secret in kube-system with the keys url, heartbeatURL or both.
        package var secretName: String { get { json[string: "secretName"] } set { json[string: "secretName"] = newValue } }
        /// The form of the messages.
        package var format: String { get { json[string: "format"] } set { json[string: "format"] = newValue } }
        /// Adds a failing container's last lines to the messages.
        package var includeLogs: Bool { get { json[bool: "includeLogs"] } set { json[bool: "includeLogs"] = newValue } }
        /// Names this cluster in the messages.
        package var clusterName: String { get { json[string: "clusterName"] } set { json[string: "clusterName"] = newValue } }
    }

    package struct Problem: JSONView, BuiltInKind {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package static var groupVersionKind: GroupVersionKind { GroupVersionKind("keelson.dev/v1alpha1", "Problem") }
        /// What an administrator asks for.
        package var spec: ClusterV1alpha1.ProblemSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// What the controller has found.
        package var status: ClusterV1alpha1.ProblemStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    package struct ProblemObject: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Its kind.
        package var kind: String { get { json[string: "kind"] } set { json[string: "kind"] = newValue } }
        /// Empty if it is cluster-scoped.
        package var namespace: String { get { json[string: "namespace"] } set { json[string: "namespace"] = newValue } }
        /// Its name.
        package var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
    }

    package struct ProblemSpec: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Sends no message about it, for good.
        package var silenced: Bool { get { json[bool: "silenced"] } set { json[bool: "silenced"] = newValue } }
        /// Sends no message about it before this time.
        package var silencedUntil: WallTime? { get { json[time: "silencedUntil"] } set { json[time: "silencedUntil"] = newValue } }
        /// Asks for a test message.
        package var test: Bool { get { json[bool: "test"] } set { json[bool: "test"] = newValue } }
        /// Ends the outage of a host that is meant to be gone.
        package var dismissedAt: WallTime? { get { json[time: "dismissedAt"] } set { json[time: "dismissedAt"] = newValue } }
    }

    package struct ProblemStatus: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// What is broken or missing.
        package var object: ClusterV1alpha1.ProblemObject { get { json[view: "object"] } set { json[view: "object"] = newValue } }
        /// A word for programs, such as OOMKilled.
        package var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        /// The highest severity that it has had.
        package var severity: String { get { json[string: "severity"] } set { json[string: "severity"] = newValue } }
        /// One line for people.
        package var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
        /// When it was first seen.
        package var startTime: WallTime? { get { json[time: "startTime"] } set { json[time: "startTime"] = newValue } }
        /// When it was last seen; absent while it is open.
        package var endTime: WallTime? { get { json[time: "endTime"] } set { json[time: "endTime"] = newValue } }
        /// How often it has returned shortly after its end.
        package var recurrences: Int { get { json[int: "recurrences"] } set { json[int: "recurrences"] = newValue } }
        /// The objects that need the broken one.
        package var affects: [String] { get { json[strings: "affects"] } set { json[strings: "affects"] = newValue } }
        /// Further observations.
        package var evidence: [String] { get { json[strings: "evidence"] } set { json[strings: "evidence"] = newValue } }
        /// The last lines of a failing container.
        package var log: [String] { get { json[strings: "log"] } set { json[strings: "log"] = newValue } }
        /// The changes since the last good state.
        package var changes: [String] { get { json[strings: "changes"] } set { json[strings: "changes"] = newValue } }
        /// The command line that takes those changes back.
        package var undo: String { get { json[string: "undo"] } set { json[string: "undo"] = newValue } }
        /// The ManifestSet that declares the object.
        package var manifestSet: String { get { json[string: "manifestSet"] } set { json[string: "manifestSet"] = newValue } }
        /// What the receiver has been told.
        package var notification: String { get { json[string: "notification"] } set { json[string: "notification"] = newValue } }
        /// The hosts of the Ingresses that it affects.
        package var hosts: [String] { get { json[strings: "hosts"] } set { json[strings: "hosts"] = newValue } }
        /// The finding that explains the outage of a host.
        package var cause: String { get { json[string: "cause"] } set { json[string: "cause"] = newValue } }
        /// The kind, namespace, name and reason of that finding.
        package var causeKey: String { get { json[string: "causeKey"] } set { json[string: "causeKey"] = newValue } }
        /// How often a message has told of a new cause.
        package var updates: Int { get { json[int: "updates"] } set { json[int: "updates"] = newValue } }
        /// Whether the host's requests have stopped before any succeeded.
        package var awaitsSuccess: Bool { get { json[bool: "awaitsSuccess"] } set { json[bool: "awaitsSuccess"] = newValue } }
    }

    package struct ReleaseFile: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// As in amd64.
        package var architecture: String { get { json[string: "architecture"] } set { json[string: "architecture"] = newValue } }
        /// Each machine takes the one that it was installed from.
        package var format: String { get { json[string: "format"] } set { json[string: "format"] = newValue } }
        /// The digest, which each machine verifies.
        package var sha256: String { get { json[string: "sha256"] } set { json[string: "sha256"] = newValue } }
        /// The size.
        package var sizeBytes: Int { get { json[int: "sizeBytes"] } set { json[int: "sizeBytes"] = newValue } }
    }

    package struct Seed: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// The server's name.
        package var server: String { get { json[string: "server"] } set { json[string: "server"] = newValue } }
        /// The field of the spec.
        package var field: String { get { json[string: "field"] } set { json[string: "field"] = newValue } }
        /// The value that the flags stand for.
        package var value: JSON? { get { json["value"] } set { json["value"] = newValue } }
    }

    package struct Silence: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// The object's kind. A Namespace stands for all that is in it.
        package var kind: String { get { json[string: "kind"] } set { json[string: "kind"] = newValue } }
        /// Empty if the object is cluster-scoped.
        package var namespace: String { get { json[string: "namespace"] } set { json[string: "namespace"] = newValue } }
        /// The object's name.
        package var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// The end of the silence.
        package var until: WallTime? { get { json[time: "until"] } set { json[time: "until"] = newValue } }
    }
}

// Generated from the schemas by `make views`. Do not edit.
// swift-format-ignore-file

internal import KeelsonObjectModel
package import ResourceModel

package enum SyncV1alpha1 {
    package struct AccountReference: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Its namespace.
        package var namespace: String { get { json[string: "namespace"] } set { json[string: "namespace"] = newValue } }
        /// Its name.
        package var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
    }

    package struct Difference: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// As in deployment/web in shop.
        package var object: String { get { json[string: "object"] } set { json[string: "object"] = newValue } }
        /// The field; unset for a missing object.
        package var path: String { get { json[string: "path"] } set { json[string: "path"] = newValue } }
        /// The value in the cluster.
        package var live: String { get { json[string: "live"] } set { json[string: "live"] = newValue } }
        /// The value that the manifest gives.
        package var declared: String { get { json[string: "declared"] } set { json[string: "declared"] = newValue } }
        /// Who made the change, if the cluster keeps history.
        package var user: String { get { json[string: "user"] } set { json[string: "user"] = newValue } }
        /// The field manager that made it.
        package var manager: String { get { json[string: "manager"] } set { json[string: "manager"] = newValue } }
        /// When it was made.
        package var time: String { get { json[string: "time"] } set { json[string: "time"] = newValue } }
    }

    package struct GitSource: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// An https, ssh, http or git URL, or USER@HOST:PATH.
        package var url: String { get { json[string: "url"] } set { json[string: "url"] = newValue } }
        /// The repository's default branch if unset.
        package var branch: String { get { json[string: "branch"] } set { json[string: "branch"] = newValue } }
        /// A tag.
        package var tag: String { get { json[string: "tag"] } set { json[string: "tag"] = newValue } }
        /// A full commit hash.
        package var commit: String { get { json[string: "commit"] } set { json[string: "commit"] = newValue } }
        /// Secret in kube-system with the credentials.
        package var secretName: String { get { json[string: "secretName"] } set { json[string: "secretName"] = newValue } }
    }

    package struct HelmOptions: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// The set's name if unset.
        package var releaseName: String { get { json[string: "releaseName"] } set { json[string: "releaseName"] = newValue } }
        /// Paths from the root of the source.
        package var valuesFiles: [String] { get { json[strings: "valuesFiles"] } set { json[strings: "valuesFiles"] = newValue } }
        /// Override those of the files.
        package var values: JSON? { get { json["values"] } set { json["values"] = newValue } }
        /// A chart of the repository, or an oci:// URL. The set's source then holds only values.
        package var chart: String { get { json[string: "chart"] } set { json[string: "chart"] = newValue } }
        /// The URL of a chart repository.
        package var repository: String { get { json[string: "repository"] } set { json[string: "repository"] = newValue } }
        /// The chart's version or a range; the newest if unset.
        package var version: String { get { json[string: "version"] } set { json[string: "version"] = newValue } }
        /// Secret in kube-system with the login for the repository or registry.
        package var secretName: String { get { json[string: "secretName"] } set { json[string: "secretName"] = newValue } }
    }

    package struct IgnoreRule: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// All kinds if unset.
        package var kind: String { get { json[string: "kind"] } set { json[string: "kind"] = newValue } }
        /// All names if unset.
        package var name: String { get { json[string: "name"] } set { json[string: "name"] = newValue } }
        /// Paths as keelson drift prints them.
        package var fields: [String] { get { json[strings: "fields"] } set { json[strings: "fields"] = newValue } }
    }

    package struct ManifestSet: JSONView, BuiltInKind {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        package static var groupVersionKind: GroupVersionKind { GroupVersionKind("keelson.dev/v1alpha1", "ManifestSet") }
        /// The settings.
        package var spec: SyncV1alpha1.ManifestSetSpec { get { json[view: "spec"] } set { json[view: "spec"] = newValue } }
        /// The observed state.
        package var status: SyncV1alpha1.ManifestSetStatus { get { json[view: "status"] } set { json[view: "status"] = newValue } }
    }

    package struct ManifestSetSpec: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// A git repository.
        package var git: SyncV1alpha1.GitSource { get { json[view: "git"] } set { json[view: "git"] = newValue } }
        /// Follows the servers' --manifests directory instead.
        package var manifestsDirectory: Bool { get { json[bool: "manifestsDirectory"] } set { json[bool: "manifestsDirectory"] = newValue } }
        /// The directory or file within the source; its root if unset.
        package var path: String { get { json[string: "path"] } set { json[string: "path"] = newValue } }
        /// For objects that name none; default if unset.
        package var namespace: String { get { json[string: "namespace"] } set { json[string: "namespace"] = newValue } }
        /// Objects are written with its rights. Required for git.
        package var serviceAccount: SyncV1alpha1.AccountReference { get { json[view: "serviceAccount"] } set { json[view: "serviceAccount"] = newValue } }
        /// How charts are rendered.
        package var helm: SyncV1alpha1.HelmOptions { get { json[view: "helm"] } set { json[view: "helm"] = newValue } }
        /// Secret in kube-system whose values are age keys.
        package var sopsSecretName: String { get { json[string: "sopsSecretName"] } set { json[string: "sopsSecretName"] = newValue } }
        /// Time between looks at the source; 1m if unset.
        package var interval: String { get { json[string: "interval"] } set { json[string: "interval"] = newValue } }
        /// How long a commit may take to become Ready; 5m if unset.
        package var timeout: String { get { json[string: "timeout"] } set { json[string: "timeout"] = newValue } }
        /// How long its pods must stay ready; 10s if unset.
        package var minReady: String { get { json[string: "minReady"] } set { json[string: "minReady"] = newValue } }
        /// What happens to drift; Correct if unset.
        package var drift: String { get { json[string: "drift"] } set { json[string: "drift"] = newValue } }
        /// Fields that may differ from the manifests.
        package var ignore: [SyncV1alpha1.IgnoreRule] { get { json[views: "ignore"] } set { json[views: "ignore"] = newValue } }
        /// Which removed objects are deleted; KeepData if unset.
        package var prune: String { get { json[string: "prune"] } set { json[string: "prune"] = newValue } }
        /// Whether a bad commit goes back; UnlessJobRan if unset.
        package var rollback: String { get { json[string: "rollback"] } set { json[string: "rollback"] = newValue } }
        /// Stops fetching and writing.
        package var suspend: Bool { get { json[bool: "suspend"] } set { json[bool: "suspend"] = newValue } }
        /// Further hosts from which the source may name charts, bases and submodules.
        package var allowedHosts: [String] { get { json[strings: "allowedHosts"] } set { json[strings: "allowedHosts"] = newValue } }
        /// Changes to the manifests, in the fields of a Flux Kustomization.
        package var overlay: JSON? { get { json["overlay"] } set { json["overlay"] = newValue } }
        /// Sets that must be Ready with a commit before this one applies it.
        package var dependsOn: [String] { get { json[strings: "dependsOn"] } set { json[strings: "dependsOn"] = newValue } }
        /// Further namespaces whose claims are the set's data.
        package var dataNamespaces: [String] { get { json[strings: "dataNamespaces"] } set { json[strings: "dataNamespaces"] = newValue } }
    }

    package struct ManifestSetStatus: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// The generation that this status is about.
        package var observedGeneration: Int { get { json[int: "observedGeneration"] } set { json[int: "observedGeneration"] = newValue } }
        /// The last keelson.dev/trigger annotation that was acted on.
        package var observedTrigger: String { get { json[string: "observedTrigger"] } set { json[string: "observedTrigger"] = newValue } }
        /// Ready.
        package var conditions: [MetaV1.Condition] { get { json[views: "conditions"] } set { json[views: "conditions"] = newValue } }
        /// The commit that is enforced.
        package var commit: String { get { json[string: "commit"] } set { json[string: "commit"] = newValue } }
        /// The number of the revision that is enforced.
        package var current: Int { get { json[int: "current"] } set { json[int: "current"] = newValue } }
        /// Whether that revision has been written.
        package var applied: Bool { get { json[bool: "applied"] } set { json[bool: "applied"] = newValue } }
        /// The number of the revision that a rollback returns to.
        package var lastReady: Int { get { json[int: "lastReady"] } set { json[int: "lastReady"] = newValue } }
        /// Recent revisions, the newest first.
        package var history: [SyncV1alpha1.Revision] { get { json[views: "history"] } set { json[views: "history"] = newValue } }
        /// Differences that exist now.
        package var drift: [SyncV1alpha1.Difference] { get { json[views: "drift"] } set { json[views: "drift"] = newValue } }
        /// Recent differences that were corrected.
        package var corrections: [SyncV1alpha1.Difference] { get { json[views: "corrections"] } set { json[views: "corrections"] = newValue } }
        /// What needs attention.
        package var problems: [SyncV1alpha1.Problem] { get { json[views: "problems"] } set { json[views: "problems"] = newValue } }
        /// What was left out on purpose.
        package var warnings: [String] { get { json[strings: "warnings"] } set { json[strings: "warnings"] = newValue } }
        /// The objects of recent prunes, the newest first.
        package var restorePoints: [SyncV1alpha1.RestorePoint] { get { json[views: "restorePoints"] } set { json[views: "restorePoints"] = newValue } }
        /// What the newest commit adopts, overwrites, replaces, deletes and does not honour.
        package var plan: [String] { get { json[strings: "plan"] } set { json[strings: "plan"] = newValue } }
    }

    package struct Problem: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// One word for scripts.
        package var reason: String { get { json[string: "reason"] } set { json[string: "reason"] = newValue } }
        /// The cause and the remedy.
        package var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
    }

    package struct RestorePoint: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Counts the prunes.
        package var number: Int { get { json[int: "number"] } set { json[int: "number"] = newValue } }
        /// When it was saved.
        package var time: String { get { json[string: "time"] } set { json[string: "time"] = newValue } }
        /// The commit that does not declare them.
        package var commit: String { get { json[string: "commit"] } set { json[string: "commit"] = newValue } }
        /// How many objects it holds.
        package var objects: Int { get { json[int: "objects"] } set { json[int: "objects"] = newValue } }
    }

    package struct Revision: JSONView {
        package var json: JSON
        package init(_ json: JSON) { self.json = json }
        /// Counts the attempts.
        package var number: Int { get { json[int: "number"] } set { json[int: "number"] = newValue } }
        /// The commit's hash, or the digest of the directory.
        package var commit: String { get { json[string: "commit"] } set { json[string: "commit"] = newValue } }
        /// The first line of the commit's message.
        package var subject: String { get { json[string: "subject"] } set { json[string: "subject"] = newValue } }
        /// A digest of the fields of the spec that rendering reads.
        package var settings: String { get { json[string: "settings"] } set { json[string: "settings"] = newValue } }
        /// When the attempt began.
        package var time: String { get { json[string: "time"] } set { json[string: "time"] = newValue } }
        /// Progressing, Ready, Invalid, RolledBack, Failed or Superseded.
        package var phase: String { get { json[string: "phase"] } set { json[string: "phase"] = newValue } }
        /// Why it is not Ready.
        package var message: String { get { json[string: "message"] } set { json[string: "message"] = newValue } }
        /// How many objects it declares.
        package var objects: Int { get { json[int: "objects"] } set { json[int: "objects"] = newValue } }
        /// A Job that was started since the last Ready revision.
        package var job: String { get { json[string: "job"] } set { json[string: "job"] = newValue } }
        /// A changed pod that could write to a claim since the last Ready revision.
        package var writer: String { get { json[string: "writer"] } set { json[string: "writer"] = newValue } }
        /// A digest of its charts, values and other manifests.
        package var inputs: String { get { json[string: "inputs"] } set { json[string: "inputs"] = newValue } }
        /// A digest of the rendered objects.
        package var digest: String { get { json[string: "digest"] } set { json[string: "digest"] = newValue } }
        /// How many of its hooks and waves are complete.
        package var steps: Int { get { json[int: "steps"] } set { json[int: "steps"] = newValue } }
        /// A Job of it that has failed.
        package var failedJob: String { get { json[string: "failedJob"] } set { json[string: "failedJob"] = newValue } }
        /// The backup from before the first write since the last Ready revision.
        package var backup: String { get { json[string: "backup"] } set { json[string: "backup"] = newValue } }
    }
}

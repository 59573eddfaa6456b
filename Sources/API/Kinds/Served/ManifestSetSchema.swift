internal import ResourceModel

/// The fields of a ManifestSet.
enum ManifestSetSchema {
    private static let prefix: String = "dev.keelson.sync.v1alpha1."

    static let root: ObjectSchema = .resource(
        prefix + "ManifestSet", "Keeps the cluster equal to a source of manifests.",
        [
            Field(2, "spec", .object(manifestSetSpec), "The settings.", isRequired: true),
            Field(3, "status", .object(manifestSetStatus), "The observed state."),
        ])

    private static let manifestSetSpec = ObjectSchema(
        prefix + "ManifestSetSpec", "A source of manifests, and how the cluster follows it.",
        [
            Field(1, "git", .object(gitSource), "A git repository."),
            Field(
                2, "manifestsDirectory", .boolean,
                "Follows the servers' --manifests directory instead."),
            Field(3, "path", .text, "The directory or file within the source; its root if unset."),
            Field(4, "namespace", .text, "For objects that name none; default if unset."),
            Field(
                5, "serviceAccount", .object(accountReference),
                "Objects are written with its rights. Required for git."),
            Field(6, "helm", .object(helmOptions), "How charts are rendered."),
            Field(7, "sopsSecretName", .text, "Secret in kube-system whose values are age keys."),
            Field(8, "interval", .text, "Time between looks at the source; 1m if unset."),
            Field(9, "timeout", .text, "How long a commit may take to become Ready; 5m if unset."),
            Field(10, "minReady", .text, "How long its pods must stay ready; 10s if unset."),
            Field(
                11, "drift", .oneOf("Correct", "Report"), "What happens to drift; Correct if unset."
            ),
            Field(
                12, "ignore", .list(.object(ignoreRule)),
                "Fields that may differ from the manifests."),
            Field(
                13, "prune", .oneOf("All", "KeepData", "Never"),
                "Which removed objects are deleted; KeepData if unset."),
            Field(
                14, "rollback", .oneOf("Always", "Never", "UnlessJobRan"),
                "Whether a bad commit goes back; UnlessJobRan if unset."),
            Field(15, "suspend", .boolean, "Stops fetching and writing."),
            Field(
                16, "allowedHosts", .list(.text),
                "Further hosts from which the source may name charts, bases and submodules."),
            Field(
                17, "overlay", .any(preservesUnknown: true),
                "Changes to the manifests, in the fields of a Flux Kustomization."),
            Field(
                18, "dependsOn", .list(.text),
                "Sets that must be Ready with a commit before this one applies it."),
            Field(
                19, "dataNamespaces", .list(.text),
                "Further namespaces whose claims are the set's data."),
        ])

    private static let gitSource = ObjectSchema(
        prefix + "GitSource", "A repository, and at most one of branch, tag and commit.",
        [
            Field(1, "url", .text, "An https, ssh, http or git URL, or USER@HOST:PATH."),
            Field(2, "branch", .text, "The repository's default branch if unset."),
            Field(3, "tag", .text, "A tag."),
            Field(4, "commit", .text, "A full commit hash."),
            Field(5, "secretName", .text, "Secret in kube-system with the credentials."),
        ])

    private static let accountReference = ObjectSchema(
        prefix + "AccountReference", "A service account.",
        [
            Field(1, "namespace", .text, "Its namespace."),
            Field(2, "name", .text, "Its name."),
        ])

    private static let helmOptions = ObjectSchema(
        prefix + "HelmOptions", "A chart and its values.",
        [
            Field(1, "releaseName", .text, "The set's name if unset."),
            Field(2, "valuesFiles", .list(.text), "Paths from the root of the source."),
            Field(3, "values", .any(preservesUnknown: true), "Override those of the files."),
            Field(
                4, "chart", .text,
                "A chart of the repository, or an oci:// URL. The set's source then holds only values."
            ),
            Field(5, "repository", .text, "The URL of a chart repository."),
            Field(6, "version", .text, "The chart's version or a range; the newest if unset."),
            Field(
                7, "secretName", .text,
                "Secret in kube-system with the login for the repository or registry."),
        ])

    private static let ignoreRule = ObjectSchema(
        prefix + "IgnoreRule", "Fields that keep their values in the cluster.",
        [
            Field(1, "kind", .text, "All kinds if unset."),
            Field(2, "name", .text, "All names if unset."),
            Field(3, "fields", .list(.text), "Paths as keelson drift prints them."),
        ])

    private static let manifestSetStatus = ObjectSchema(
        prefix + "ManifestSetStatus",
        "The controller's record, from which it resumes after a restart.",
        [
            Field(1, "observedGeneration", .int64, "The generation that this status is about."),
            Field(
                2, "observedTrigger", .text,
                "The last keelson.dev/trigger annotation that was acted on."),
            Field(
                3, "conditions", .list(.object(.condition), keys: ["type"], mergeKey: "type"),
                "Ready."),
            Field(4, "commit", .text, "The commit that is enforced."),
            Field(5, "current", .int64, "The number of the revision that is enforced."),
            Field(6, "applied", .boolean, "Whether that revision has been written."),
            Field(7, "lastReady", .int64, "The number of the revision that a rollback returns to."),
            Field(8, "history", .list(.object(revision)), "Recent revisions, the newest first."),
            Field(9, "drift", .list(.object(difference)), "Differences that exist now."),
            Field(
                10, "corrections", .list(.object(difference)),
                "Recent differences that were corrected."),
            Field(11, "problems", .list(.object(problem)), "What needs attention."),
            Field(12, "warnings", .list(.text), "What was left out on purpose."),
            Field(
                13, "restorePoints", .list(.object(restorePoint)),
                "The objects of recent prunes, the newest first."),
            Field(
                14, "plan", .list(.text),
                "What the newest commit adopts, overwrites, replaces, deletes and does not honour."),
        ])

    private static let revision = ObjectSchema(
        prefix + "Revision", "An attempt to apply a commit.",
        [
            Field(1, "number", .int64, "Counts the attempts."),
            Field(2, "commit", .text, "The commit's hash, or the digest of the directory."),
            Field(3, "subject", .text, "The first line of the commit's message."),
            Field(4, "settings", .text, "A digest of the fields of the spec that rendering reads."),
            Field(5, "time", .text, "When the attempt began."),
            Field(
                6, "phase", .text, "Progressing, Ready, Invalid, RolledBack, Failed or Superseded."),
            Field(7, "message", .text, "Why it is not Ready."),
            Field(8, "objects", .int64, "How many objects it declares."),
            Field(9, "job", .text, "A Job that was started since the last Ready revision."),
            Field(
                10, "writer", .text,
                "A changed pod that could write to a claim since the last Ready revision."),
            Field(11, "inputs", .text, "A digest of its charts, values and other manifests."),
            Field(12, "digest", .text, "A digest of the rendered objects."),
            Field(13, "steps", .int64, "How many of its hooks and waves are complete."),
            Field(14, "failedJob", .text, "A Job of it that has failed."),
            Field(
                15, "backup", .text,
                "The backup from before the first write since the last Ready revision."),
        ])

    private static let difference = ObjectSchema(
        prefix + "Difference", "A field or an object that differs from its manifest.",
        [
            Field(1, "object", .text, "As in deployment/web in shop."),
            Field(2, "path", .text, "The field; unset for a missing object."),
            Field(3, "live", .text, "The value in the cluster."),
            Field(4, "declared", .text, "The value that the manifest gives."),
            Field(5, "user", .text, "Who made the change, if the cluster keeps history."),
            Field(6, "manager", .text, "The field manager that made it."),
            Field(7, "time", .text, "When it was made."),
        ])

    private static let problem = ObjectSchema(
        prefix + "Problem", "Something that keeps the cluster from following the source.",
        [
            Field(1, "reason", .text, "One word for scripts."),
            Field(2, "message", .text, "The cause and the remedy."),
        ])

    private static let restorePoint = ObjectSchema(
        prefix + "RestorePoint", "Objects as they were before a prune.",
        [
            Field(1, "number", .int64, "Counts the prunes."),
            Field(2, "time", .text, "When it was saved."),
            Field(3, "commit", .text, "The commit that does not declare them."),
            Field(4, "objects", .int64, "How many objects it holds."),
        ])
}

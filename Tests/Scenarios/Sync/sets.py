"""What a set does about drift, pruning and bad commits, through the command line. --stock runs it on Kubernetes."""

import json
import sys

from cases import Site, run_cases, says
from world import SETS, Cluster, claim, job, path, template, thing, until, workload

cluster = Cluster("main", is_stock="--stock" in sys.argv)
SETTINGS = thing("ConfigMap", "settings", data={"colour": "blue"})
USER = "" if cluster.is_stock else "by alice "


def image(site, kind="Deployment"):
    return site.get(kind, "web")["spec"]["template"]["spec"]["containers"][0]["image"]


def drift_is_reported_and_then_corrected(site):
    site.commit(SETTINGS, thing("Secret", "login", stringData={"word": "hunter2"}))
    site.add("--drift=Report")
    site.k("patch", "configmap/settings", "-p", '{"data": {"extra": "x"}}')
    site.k("patch", "secret/login", "-p", '{"stringData": {"word": "other"}}')
    site.shows(rf'Drifted.*data.extra: "x" instead of nothing \({USER}with kubectl-patch at .*data.word: "\*\*\*')
    says(rf"Manifest sets.*{site.name} +Drifted.*manifestset/{site.name}: the cluster differs", cluster.k("status", "--brief", code=1))
    assert "extra" in site.get("ConfigMap", "settings")["data"]
    site.add()
    assert site.get("ConfigMap", "settings")["data"] == SETTINGS["data"]
    site.k("delete", "configmap/settings", "--wait=false")
    site.shows(rf"Corrected.*configmap/settings in \S+ deleted \({USER}at")


def autoscalers_controllers_and_ignored_fields_are_left_alone(site):
    site.commit(workload("web"), SETTINGS)
    site.add("--ignore=ConfigMap:data.colour")
    cluster.create(thing("HorizontalPodAutoscaler", "web", spec={
        "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}, "minReplicas": 2, "maxReplicas": 2}), site.name)
    until("the autoscaler", lambda: site.get("Deployment", "web")["spec"]["replicas"] == 2, pause=0.5)
    cluster.patch(path("ConfigMap", site.name, "settings"), {"data": {"ca": "injected"}}, "injector")
    site.k("patch", "configmap/settings", "-p", '{"data": {"colour": "red"}}')
    says("no drift", site.k("drift", "-f", "-", text=json.dumps(workload("web"))))
    says("autoscaler", site.k("plan", "-f", "-", text=json.dumps(workload("web"))))
    site.push(workload("web", "app:2"), {**SETTINGS, "data": {"colour": "blue", "size": "1"}})
    assert site.get("ConfigMap", "settings")["data"] == {"colour": "red", "ca": "injected", "size": "1"}
    assert (site.get("Deployment", "web")["spec"]["replicas"], image(site)) == (2, "app:2")
    site.k("delete", "hpa/web")
    site.k("sync", "trigger", site.name)
    assert site.get("Deployment", "web")["spec"]["replicas"] == 1


def defaults_of_an_earlier_commit_do_not_stay(site):
    first = workload("web", "app:latest")
    first["spec"]["template"]["spec"]["serviceAccountName"] = "default"
    site.commit(first)
    site.add()
    site.push(workload("web"))
    spec = site.get("Deployment", "web")["spec"]["template"]["spec"]
    assert (spec.get("serviceAccountName"), spec["containers"][0]["imagePullPolicy"]) == (None, "IfNotPresent"), spec


def there_is_no_fight(site):
    site.commit(SETTINGS)
    site.add()
    other = Site(cluster, site.name + "-rival")
    other.commit(thing("ConfigMap", "settings", {"namespace": site.name}))
    says(f"belongs to manifestset/{site.name}\\.", other.add("--cluster-admin", code=1))
    for _ in range(4):
        until("the correction", lambda: site.get("ConfigMap", "settings")["data"]["colour"] == "blue")
        cluster.patch(path("ConfigMap", site.name, "settings"), {"data": {"colour": "green"}}, "painter")
    site.shows("Contested.*with painter")
    assert site.get("ConfigMap", "settings")["data"]["colour"] == "green"
    site.k("sync", "remove", site.name)
    other.k("sync", "trigger", other.name)


def pruning_keeps_data_and_can_be_undone(site):
    inner = site.name + "-inner"
    kept = [thing("ConfigMap", "helm", {"annotations": {"helm.sh/resource-policy": "keep"}}),
            thing("ConfigMap", "flux", {"annotations": {"kustomize.toolkit.fluxcd.io/prune": "disabled"}})]
    site.commit(SETTINGS, *kept, workload("web"), thing("Namespace", inner), claim("data", namespace=inner))
    site.add("--cluster-admin")
    says(f"claim/data in {inner} is not pruned: it holds data.*namespace/{inner} is not pruned: persistentvolumeclaim/data", site.push(SETTINGS))
    assert not site.get("Deployment", "web")
    site.k("apply", "-f", "-", text=site.k("sync", "pruned", site.name))
    site.add("--cluster-admin", "--prune=All")
    until("the namespace to go", lambda: not cluster.get(path("Namespace", "", inner)), pause=0.5)
    assert site.get("ConfigMap", "helm") and site.get("ConfigMap", "flux") and site.get("Deployment", "web")


def apply_keeps_owners_and_the_parent_of_its_applyset(site):
    def prune(*objects):
        return site.k("apply", "-f", "-", "--prune", "--applyset=site", text="\n".join(map(json.dumps, objects)))
    prune(thing("Namespace", site.name), thing("ConfigMap", "owner"), SETTINGS)
    owner = {"apiVersion": "v1", "kind": "ConfigMap", "name": "owner", "uid": site.get("ConfigMap", "owner")["metadata"]["uid"]}
    cluster.patch(path("ConfigMap", site.name, "settings"), {"metadata": {"ownerReferences": [owner]}})
    says("configmap/owner is not pruned: configmap/settings", prune(thing("Namespace", site.name), SETTINGS))
    cluster.create(claim("data", ownerReferences=[owner]), site.name)
    cluster.patch(path("ConfigMap", site.name, "settings"), {"metadata": {"ownerReferences": None}})
    says("configmap/owner is not pruned: persistentvolumeclaim/data", prune(thing("Namespace", site.name), SETTINGS))
    says(f"namespace/{site.name} is not pruned: secret/site", prune(thing("Namespace", site.name + "-other")))


def a_commit_is_validated_with_its_own_namespaces_and_kinds(site):
    inner = {"namespace": site.name + "-inner"}
    schema = {"type": "object", "properties": {"length": {"type": "integer", "maximum": 9}, "sails": {"type": "integer", "default": 1}}}
    frame = [thing("Namespace", inner["namespace"]), thing("CustomResourceDefinition", "boats.example.org", spec={
        "group": "example.org", "scope": "Namespaced", "names": {"kind": "Boat", "plural": "boats"},
        "versions": [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": schema}}]})]
    site.commit(*frame, thing("Boat", "one", inner, length=10))
    says("forbidden.*--cluster-admin", site.add(code=1))
    says("Boat-one.yaml:1: .*less than or equal to 9", site.add("--cluster-admin", code=1))
    says("Service-web.yaml:1: .*between 1 and 65535", site.push(*frame, thing("Service", "web", inner, spec={"ports": [{"port": 70000}]}), code=1))
    assert not cluster.get(path("Namespace", "", inner["namespace"]))
    site.push(*frame, thing("Boat", "one", inner, length=3))
    cluster.patch(path("Boat", inner["namespace"], "one"), {"sails": 2})
    site.shows("Corrected.*sails: 2 instead of 1")
    says("boats.example.org is not pruned: boat/one", site.push(thing("Boat", "one", inner, length=3)))


def a_tenants_account_confines_the_set(site):
    cluster.create(thing("Namespace", site.name, {"labels": {"pod-security.kubernetes.io/enforce": "baseline"}}))
    site.k("create", "serviceaccount", "deploy")
    site.k("create", "rolebinding", "deploy", "--clusterrole=admin", f"--serviceaccount={site.name}:deploy")

    def binding(kind, name):
        return thing("RoleBinding", name, roleRef={"apiGroup": "rbac.authorization.k8s.io", "kind": kind, "name": name}, subjects=[{"kind": "ServiceAccount", "name": "deploy"}])
    site.commit(SETTINGS, binding("Role", "reader"), thing("Role", "reader", rules=[{"apiGroups": [""], "resources": ["pods"], "verbs": ["get"]}]))
    until("the binding", lambda: site.add("--service-account=deploy"), ignoring=AssertionError)
    says("not currently held", site.push(binding("ClusterRole", "cluster-admin"), code=1))
    says("PodSecurity", site.push(thing("Pod", "host", spec=template("host", "app:1", hostPID=True)["spec"]), code=1))
    says("Forbidden", site.k("sync", "suspend", site.name, f"--as=system:serviceaccount:{site.name}:deploy", code=1))


def a_bad_commit_goes_back_unless_its_job_has_run(site):
    good = site.commit(workload("web"))
    site.add("--prune=All")
    says(f"was rolled back to {good[:8]}: .*cannot pull image `broken`", site.fail(workload("web", "broken"), claim("new")))
    site.shows("data is never rolled back")
    assert image(site) == "app:1" and site.get("PersistentVolumeClaim", "new")
    
    says("It stays applied, since job/migrate in .* has run", site.fail(workload("web", "broken"), job("migrate")))
    assert image(site) == "broken"
    site.configure(rollback="Always", timeout="1s")
    says("was rolled back", site.k("sync", "trigger", site.name, "--retry", code=1))
    site.configure(timeout="1h")
    site.push(workload("web", "app:3"))


def a_rollback_deletes_no_claim_and_nothing_that_was_adopted(site):
    def database(replicas):
        item = workload("db", kind="StatefulSet")
        item["spec"].update(replicas=replicas, volumeClaimTemplates=[claim("data")], persistentVolumeClaimRetentionPolicy={"whenScaled": "Delete"})
        return item
    site.commit(workload("web"), database(0))
    site.add("--rollback=Always")
    cluster.create(SETTINGS, site.name)
    says("was rolled back.*existed before the commit.*configmap/settings", site.fail(workload("web", "broken"), database(0), SETTINGS, thing("ConfigMap", "new")))
    until("the prune", lambda: not site.get("ConfigMap", "new"), pause=0.3)
    site.push(workload("web", "app:2"), database(0))
    assert site.get("ConfigMap", "settings")
    says("It stays applied.*could delete the claim data-db-0", site.fail(workload("web", "broken"), database(1)))


def a_commit_whose_pod_has_run_on_a_claim_stays(site):
    site.commit(workload("web"), workload("db"))
    site.add()
    database = workload("db", "app:2")
    spec = database["spec"]["template"]["spec"]
    spec["volumes"] = [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}]
    spec["containers"][0]["volumeMounts"] = [{"name": "data", "mountPath": "/data"}]
    says("It stays applied, since pod/db-.*may have changed the data of claim", site.fail(workload("web", "broken"), database, claim("data")))


def an_indirect_owner_of_a_claim_and_an_object_marked_by_hand_are_not_pruned(site):
    def below(owner):
        return {"ownerReferences": [{"apiVersion": "v1", "kind": "ConfigMap", "name": owner, "uid": site.get("ConfigMap", owner)["metadata"]["uid"]}]}
    once = thing("ConfigMap", "once", {"annotations": {"kustomize.toolkit.fluxcd.io/ssa": "IfNotPresent"}}, data={"word": ""})
    site.commit(once, SETTINGS, thing("ConfigMap", "top"))
    site.add()
    cluster.create(thing("ConfigMap", "middle", below("top")), site.name)
    cluster.create(claim("data", **below("middle")), site.name)
    site.k("annotate", "configmap/settings", "helm.sh/resource-policy=keep")
    site.k("patch", "configmap/once", "-p", '{"data": {"word": "filled"}}')
    says("configmap/settings .*is not pruned.*configmap/top .*is not pruned: persistentvolumeclaim/data", site.push(once))
    assert site.get("ConfigMap", "once")["data"] == {"word": "filled"}


def a_finding_keeps_a_commit_from_being_ready(site):
    site.commit(workload("web"), thing("Service", "web", spec={"selector": {"app": "wbe"}, "ports": [{"port": 80}]}))
    site.add("--no-wait")
    site.shows("Progressing: service/web .*matches no pod")


def a_service_without_users_or_pods_is_a_warning(site):
    site.commit(workload("web"))
    site.add()
    says("service/readers .*matches no pod", site.push(workload("web"), thing("Service", "readers", spec={"selector": {"app": "web", "role": "replica"}, "ports": [{"port": 80}]})))


def a_commit_that_has_started_beside_data_stays(site):
    """The claim is on a volume that cannot be backed up, and no pod of the commit mounts it."""
    cluster.create(thing("PersistentVolume", site.name, spec={
        "storageClassName": site.name, "capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"], "hostPath": {"path": "/srv"}}))
    data = claim("data")
    data["spec"]["storageClassName"] = site.name
    site.commit(workload("web"), workload("api"), data)
    site.add()
    until("the binding", lambda: site.get("PersistentVolumeClaim", "data")["status"]["phase"] == "Bound", pause=0.3)
    site.push(workload("web"), workload("api", "app:2"), data)
    site.shows("not backed up before the commit")
    says("It stays applied, since pod/api-.*may have changed the data of claim .*/data", site.fail(workload("web", "broken"), workload("api", "app:3"), data))


def a_statefulset_gets_its_pod_back(site):
    site.commit(workload("web", kind="StatefulSet"))
    site.add()
    says("was rolled back", site.fail(workload("web", "broken", "StatefulSet")))
    until("the old pod", lambda: site.get("Pod", "web-0")["status"]["phase"] == "Running", pause=0.3, ignoring=TypeError)


def a_job_that_has_expired_does_not_run_again(site):
    once = job("once", ttlSecondsAfterFinished=0)
    site.commit(once)
    site.add()
    until("the Job to go", lambda: not site.get("Job", "once"), pause=0.3)
    says("pod/hook", site.push(once, thing("Pod", "hook", {"annotations": {"argocd.argoproj.io/hook": "PreSync"}}, spec=template("hook", "fails", restartPolicy="Never")["spec"]), code=1))
    site.configure(timeout="1h")
    site.push(once, SETTINGS)
    assert len({event["involvedObject"]["uid"] for event in site.get("Event", "")["items"] if event["involvedObject"]["kind"] == "Job"}) == 1


def a_failed_job_is_remembered_after_its_ttl(site):
    site.commit(job("once", "fails", ttlSecondsAfterFinished=0), SETTINGS)
    says("job/once.*fail", site.add(code=1))
    until("the Job to go", lambda: not site.get("Job", "once"), pause=0.3)
    site.configure(timeout="1h")
    says("is not Ready", site.k("sync", "trigger", site.name, code=1))
    site.push(job("once", ttlSecondsAfterFinished=0), SETTINGS)


def a_commit_that_renders_the_same_does_nothing(site):
    site.commit(workload("web"))
    site.add()
    site.fail(workload("web", "broken"))
    until("the rollback", lambda: image(site) == "app:1")
    generation = site.get("Deployment", "web")["metadata"]["generation"]
    says("was rolled back", site.push(workload("web", "broken"), files={"README": "note"}, code=1))
    assert site.get("Deployment", "web")["metadata"]["generation"] == generation
    site.push(workload("web"))
    says("is applied", site.push(workload("web"), files={"README": "other"}))
    assert cluster.get(f"{SETS}/{site.name}")["status"]["commit"] == site.repository.head


def an_older_problem_fails_no_commit(site):
    def other(image):
        item = workload("other", image)
        item["spec"]["template"]["spec"]["volumes"] = [{"name": "v", "configMap": {"name": "settings"}}]
        return item
    site.commit(workload("web"), other("app:1"), SETTINGS)
    site.add("--ignore=Deployment:spec.template.spec.containers[*].image")
    site.k("set", "image", "deployment/other", "main=broken")
    until("the cause", lambda: "cannot pull" in site.k("status", "--brief", code=None), pause=0.5)
    changed = {**SETTINGS, "data": {"colour": "red"}}
    says("has made nothing worse.*cannot pull", site.push(workload("web"), other("app:1"), changed))
    site.configure(timeout="1s")
    says("a rollback would not cure", site.push(workload("web"), {**other("app:1"), "metadata": {"name": "other", "labels": {"a": "b"}}}, changed, code=1))
    site.add("--no-wait")
    says("configmap/settings .*is not pruned: deployment/other .*still uses it", site.push(workload("web"), other("app:2")))


def nothing_is_pruned_before_its_successor_runs(site):
    site.commit(workload("web"))
    site.add()
    uid = site.get("Deployment", "web")["metadata"]["uid"]
    says("was rolled back", site.fail(workload("renamed", "broken", "ReplicaSet")))
    assert site.get("Deployment", "web")["metadata"]["uid"] == uid


def objects_move_between_sets(site):
    def tree(**places):
        return {f"{place}/{name}.yaml": json.dumps(thing("ConfigMap", name)) for name, place in {"a": "one", "b": "two", **places}.items()}
    other = site.name + "-two"
    site.commit(files=tree(left="one", right="two"))
    site.add("--path=one")
    site.k("sync", "add", other, "--git", site.repository.url, "--path=two")
    uids = {name: site.get("ConfigMap", name)["metadata"]["uid"] for name in ("left", "right")}
    for places, owner in ({"left": "two", "right": "one"}, other), ({"left": "one", "right": "one"}, site.name), ({"left": "two", "right": "two"}, other):
        site.push(files=tree(**places))
        until("the new owner", lambda owner=owner: site.get("ConfigMap", "left")["metadata"]["annotations"]["keelson.dev/manifest-set"] == owner)
        site.k("sync", "trigger", other)
    says("may move to manifestset", site.push(files={"one/c.yaml": json.dumps(SETTINGS), "two/a.yaml": "{"}))
    assert site.get("ConfigMap", "a") and uids == {name: site.get("ConfigMap", name)["metadata"]["uid"] for name in uids}


def moving_in_is_shown_saved_and_complete(site):
    first = workload("web")
    first["spec"]["template"]["spec"]["containers"][0]["env"] = [{"name": "DEBUG", "value": "1"}]
    first["metadata"]["annotations"] = {"argocd.argoproj.io/compare-options": "IgnoreExtraneous"}
    site.k("create", "namespace", site.name)
    site.k("apply", "--server-side", "--field-manager=argocd-controller", "-f", "-", text=json.dumps(first))
    site.k("create", "secret", "generic", "login", "--from-literal=word=by-hand")
    cluster.create({**SETTINGS, "data": {"colour": "red"}}, site.name)
    site.commit(first, SETTINGS, thing("Secret", "login"))
    says(r'is adopted from argocd-controller.*3 to change', site.add("--dry-run", "--drift=Report"))
    assert not cluster.get(f"{SETS}/{site.name}")
    
    output = site.add("--drift=Report", code=1)
    for pattern in "adopts from argocd-controller: deployment/web", 'overwrites configmap/settings .*"red" -> "blue"', "compare-options is not honoured", "are saved: keelson sync pruned":
        says(pattern, output)
    assert "word" in site.get("Secret", "login")["data"]
    later = workload("web")
    later["spec"]["strategy"] = {"type": "Recreate"}
    site.commit(later, SETTINGS)
    says(r"= configmap/settings.*~ deployment/web.*DEBUG.*- secret/login", site.k("plan", "--set", site.name))
    site.k("sync", "trigger", site.name)
    assert "env" not in site.get("Deployment", "web")["spec"]["template"]["spec"]["containers"][0]


def the_marks_of_flux_protect_a_fix_and_a_dry_run_knows_the_rights(site):
    flux = "kustomize.toolkit.fluxcd.io/"
    once = thing("ConfigMap", "once", {"labels": {flux + "ssa": "IfNotPresent"}}, data={"word": "git"})
    site.commit(SETTINGS, thing("Namespace", site.name))
    says("could not write namespace/.*--cluster-admin", site.add("--dry-run", code=1))
    site.k("create", "namespace", site.name)
    cluster.create({**once, "data": {"word": "a > b"}}, site.name)
    cluster.create(thing("ConfigMap", "settings", {"annotations": {flux + "reconcile": "disabled"}}, data={"colour": "a > b"}), site.name)
    site.commit(SETTINGS, once, files={".sourceignore": "*.md"})
    says(r"\.sourceignore is not honoured.*configmap/settings .*is left alone", site.add("--interval=2s"))
    assert [list(site.get("ConfigMap", name)["data"].values()) for name in ("once", "settings")] == [["a > b"]] * 2
    site.k("annotate", "configmap/settings", flux + "reconcile-")
    site.shows('Corrected.*"a > b"')


def an_immutable_field_needs_a_replacement(site):
    def frozen(colour, **annotations):
        return thing("ConfigMap", "frozen", {"annotations": annotations}, immutable=True, data={"colour": colour})
    replace = {"keelson.dev/replace": "true"}
    site.commit(frozen("blue"), job("once"), claim("data"))
    site.add()
    says("immutable.*keelson.dev/replace", site.push(frozen("red"), job("once"), claim("data"), code=1))
    says("replaces configmap/frozen", site.push(frozen("red", **replace), job("once"), claim("data")))
    other = claim("data", annotations=replace)
    other["spec"]["accessModes"] = ["ReadWriteMany"]
    says("never replaces what holds data", site.push(frozen("red"), job("once"), other, code=1))
    site.push(frozen("red"), job("once", "app:2"), claim("data"), code=1)
    names = site.created("Job")
    site.k("delete", "job/once")
    cluster.await_set(site.name, "Ready", site.repository.head)
    site.expects(names, ["once"])
    assert site.get("Job", "once")["spec"]["template"]["spec"]["containers"][0]["image"] == "app:2"


def hooks_and_waves_of_argo_cd_run_in_their_order(site):
    def marked(**words):
        return {"argocd.argoproj.io/" + key.replace("_", "-"): value for key, value in words.items()}

    def objects(image):
        first = job("", image, marked(hook="PreSync"))
        first["metadata"]["generateName"] = "schema-"
        first["spec"]["template"]["metadata"] = {}
        return [first, job("last", annotations=marked(hook="PostSync", hook_delete_policy="HookSucceeded")), job("never", annotations=marked(hook="SyncFail")),
                job("between", annotations=marked(hook="Sync", sync_wave="1")), thing("ConfigMap", "late", {"annotations": marked(sync_wave="2")}, data={"image": image}),
                workload("web")]
    names = site.created("Job", "ConfigMap", "Deployment")
    site.commit(*objects("app:1"))
    says("hook: SyncFail is not honoured", site.add())
    site.expects(names, ["schema-hook", "web", "between", "late", "last"])
    assert not site.get("Job", "last")
    says("job/schema-hook.*fail", site.push(*objects("fails"), code=1))
    assert site.get("ConfigMap", "late")["data"] == {"image": "app:1"}
    site.push(*objects("app:2"))
    site.expects(names, ["schema-hook", "web", "between", "late", "last", "schema-hook", "schema-hook", "between", "last"])


def an_object_that_no_controller_answers_is_not_healthy(site):
    status = {"type": "object", "properties": {"observedGeneration": {"type": "integer"}}}
    site.commit({"apiVersion": "helm.toolkit.fluxcd.io/v2", "kind": "HelmRelease", "metadata": {"name": "db"}}, thing(
        "CustomResourceDefinition", "helmreleases.helm.toolkit.fluxcd.io", spec={
            "group": "helm.toolkit.fluxcd.io", "scope": "Namespaced", "names": {"kind": "HelmRelease", "plural": "helmreleases"},
            "versions": [{"name": "v2", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object", "properties": {"status": status}}}}]}))
    site.add("--cluster-admin", "--no-wait")
    site.shows("no controller has answered helmrelease/db.*no controller of Flux runs")
    site.add("--cluster-admin", "--ignore=HelmRelease:status")


def a_restore_suspends_the_set(site):
    site.commit(SETTINGS, thing("ConfigMap", "old"))
    site.add()
    moment = "--to=r" + site.get("ConfigMap", "")["metadata"]["resourceVersion"]
    site.push({**SETTINGS, "data": {"colour": "red"}})
    for name in "settings", "old":
        says(f"manifestset/{site.name} would undo.*--suspend-sync", site.k("restore", "configmap/" + name, moment, "--yes", code=1))
    site.k("restore", "configmap/settings", "configmap/old", moment, "--yes", "--suspend-sync")
    site.shows("Suspended")
    assert site.get("ConfigMap", "settings")["data"]["colour"] == "blue"
    site.k("sync", "resume", site.name)
    assert site.get("ConfigMap", "settings")["data"]["colour"] == "red" and not site.get("ConfigMap", "old")


run_cases(cluster, [
    autoscalers_controllers_and_ignored_fields_are_left_alone, a_bad_commit_goes_back_unless_its_job_has_run, drift_is_reported_and_then_corrected,
    defaults_of_an_earlier_commit_do_not_stay, there_is_no_fight, pruning_keeps_data_and_can_be_undone, apply_keeps_owners_and_the_parent_of_its_applyset,
    a_commit_is_validated_with_its_own_namespaces_and_kinds, a_tenants_account_confines_the_set, a_finding_keeps_a_commit_from_being_ready,
    a_rollback_deletes_no_claim_and_nothing_that_was_adopted, a_commit_whose_pod_has_run_on_a_claim_stays,
    an_indirect_owner_of_a_claim_and_an_object_marked_by_hand_are_not_pruned,
    a_failed_job_is_remembered_after_its_ttl, a_commit_that_renders_the_same_does_nothing, an_older_problem_fails_no_commit,
    nothing_is_pruned_before_its_successor_runs, objects_move_between_sets, moving_in_is_shown_saved_and_complete, an_immutable_field_needs_a_replacement,
    hooks_and_waves_of_argo_cd_run_in_their_order, an_object_that_no_controller_answers_is_not_healthy,
    the_marks_of_flux_protect_a_fix_and_a_dry_run_knows_the_rights,
    a_service_without_users_or_pods_is_a_warning,
    a_commit_that_has_started_beside_data_stays, a_statefulset_gets_its_pod_back, a_job_that_has_expired_does_not_run_again, *[a_restore_suspends_the_set] * (not cluster.is_stock)])

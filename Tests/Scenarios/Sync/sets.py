"""What a set does about drift, pruning and bad commits, through the command line. --stock runs it on Kubernetes."""

import json
import sys

from cases import Site, run_cases, says
from world import Cluster, claim, path, template, thing, until, workload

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
    job = thing("Job", "migrate", spec={"template": template("migrate", "app:2", restartPolicy="Never")})
    says("It stays applied, since job/migrate in .* has run", site.fail(workload("web", "broken"), job))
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
    says("It stays applied, since pod/db-.*may have changed its data", site.fail(workload("web", "broken"), database, claim("data")))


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


def a_statefulset_gets_its_pod_back(site):
    site.commit(workload("web", kind="StatefulSet"))
    site.add()
    says("was rolled back", site.fail(workload("web", "broken", "StatefulSet")))
    until("the old pod", lambda: site.get("Pod", "web-0")["status"]["phase"] == "Running", pause=0.3, ignoring=TypeError)


def a_job_that_has_expired_does_not_run_again(site):
    job = thing("Job", "once", spec={"ttlSecondsAfterFinished": 0, "template": template("once", "app:1", restartPolicy="Never")})
    site.commit(job)
    site.add()
    until("the Job to go", lambda: not site.get("Job", "once"), pause=0.3)
    site.push(job, SETTINGS)
    assert len({event["involvedObject"]["uid"] for event in site.get("Event", "")["items"] if event["involvedObject"]["kind"] == "Job"}) == 1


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
    a_statefulset_gets_its_pod_back, a_job_that_has_expired_does_not_run_again, *[a_restore_suspends_the_set] * (not cluster.is_stock)])

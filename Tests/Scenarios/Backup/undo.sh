# `keelson restore`: a Helm release with an operator comes back whole, and a tenant undoes its own mistakes.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/volume-helpers.sh"
helm() { "$ROOT/.build/tools/helm/bin/helm" "$@"; }
cluster
must helm version
import_hello
mkdir -p "$T/backups" "$T/chart/templates" "$T/chart/crds"
policy "$T/backups" 'continuous: true'
printf 'apiVersion: v2\nname: shop\nversion: 1.0.0\n' > "$T/chart/Chart.yaml"
cat > "$T/chart/crds/database.yaml" <<END
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: databases.example.org}, spec: {group: example.org,
 scope: Namespaced, names: {kind: Database, plural: databases}, versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}
END
cat > "$T/chart/templates/all.yaml" <<END
apiVersion: example.org/v1
kind: Database
metadata: {name: db}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {colour: "{{ .Values.colour }}"}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "operator-{{ .Release.Namespace }}"}
END
# operate NAMESPACE: what an operator makes for a Database. The pod starts only with the password of its data.
operate() {
    local owner
    owner="ownerReferences: [{apiVersion: example.org/v1, kind: Database, name: db, controller: true,
        uid: $(k get database db -n "$1" -o 'jsonpath={.metadata.uid}')}]"
    must k create -n "$1" -f - <<END
{apiVersion: v1, kind: Secret, metadata: {name: db, $owner}, stringData: {password: "p$RANDOM"}}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-app-0, $owner}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}
---
{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: app, $owner}, spec: {selector: {matchLabels: {app: app}}, template: {metadata: {labels: {app: app}},
 spec: {terminationGracePeriodSeconds: 0, volumes: [{name: data, persistentVolumeClaim: {claimName: data-app-0}}],
  containers: [{name: c, image: "localhost/hello:1", envFrom: [{secretRef: {name: db}}], volumeMounts: [{name: data, mountPath: /data}],
   command: [sh, -ec, '[ -e /data/lock ] || echo \$password > /data/lock; grep -x \$password /data/lock; sleep 10000']}]}}}}
END
    running "$1"
}
rows() { k exec -n "$1" app-0 -- cat /data/rows; }
write() { must k exec -n "$1" app-0 -- sh -c "echo $2 > /data/rows"; }
deployed() { k get secrets -n "$1" -l status=deployed -o name | paste -s; }

step "pods without a controller run again, also while their node is still stopping them, and are waited for"
must k create namespace bare
for policy in Always Never; do
    must k create -n bare -f - <<< "{apiVersion: v1, kind: Pod, metadata: {name: ${policy,}}, spec: {restartPolicy: $policy,
      terminationGracePeriodSeconds: 3, containers: [{name: c, image: 'localhost/hello:1', command: [sleep, '9999']}]}}"
done
must k wait -n bare pod --all --for condition=Ready --timeout "${PATIENCE}s"
ready=$(newest)
must k delete pod --all -n bare --force --grace-period 0
must k restore -n bare --to "$ready" --yes --timeout "${PATIENCE}s"
for pod in always never; do
    must says ' 1/1 ' k get pod $pod -n bare
    must k exec -n bare $pod -- true
done
must k delete namespace bare

step "a release is deleted with its CRD"
must helm install shop "$T/chart" -n shop --create-namespace --set colour=red
operate shop
write shop first
unsaved=$(newest)
sleep 1
must k volume backup data-app-0 -n shop
good=$(newest)
must helm uninstall shop -n shop
must k delete crd databases.example.org
must k delete namespace shop
must says 'deleted +database/db' k history -n shop --limit 1000
must says 'added +database/db' k history databases.example.org/db -n shop
must fails_with 'give --yes' k restore -n shop --to "$good"
must says 'would create customresourcedefinitions.* databases.example.org .a dependency' k restore -n shop --to "$good" --dry-run
must fails_with NotFound k get namespace shop
must k restore -n shop --to "$good" --yes
cat "$T/said"
must says '^first$' rows shop
must k get clusterrole operator-shop
must says '^Database$' k get secret db -n shop -o 'jsonpath={.metadata.ownerReferences[0].kind}'
must says '^Plan: 0 to create, 0 to change,' k restore -n shop --to "$good" --dry-run

step "Helm has one deployed revision"
must helm upgrade shop "$T/chart" -n shop --set colour=blue
for _ in 1 2; do
    must k restore -n shop --to "$good" --yes
    must says '^secret/sh.helm.release.v1.shop.v3$' deployed shop
done
must says 'colour: red' helm get values shop -n shop
must helm upgrade shop "$T/chart" -n shop --set colour=green

step "copies"
must k restore -n shop --to "$good" --to-namespace copy --yes
must says '^first$' rows copy
must helm upgrade shop "$T/chart" -n copy --set colour=white
must says '^green$' k get configmap settings -n shop -o 'jsonpath={.data.colour}'
must fails_with 'error: persistentvolumeclaims empty/data-app-0: the original has no backup' \
    k restore -n shop --to "$unsaved" --to-namespace empty --yes
must k exec -n empty app-0 -- test ! -e /data/rows

step "a recreated claim has a backup of the restored data at once"
must k delete database db -n shop
eventually fails_with NotFound k get pvc data-app-0 -n shop
application shop localhost/hello:1 /data 'sleep 10000'
# Its name finds the earlier claim's backups, and a restore that leaves it empty fails.
must says '^TIME' k volume list data-app-0 -n shop
must says 'would be restored' k volume restore data-app-0 -n shop --overwrite --dry-run
for _ in 1 2; do must fails_with 'it keeps the volume' k restore database/db pvc/data-app-0 -n shop --to "$good" --yes; done
must k restore -n shop --to "$good" --overwrite-volumes --yes
write shop wrong
must k volume restore data-app-0 -n shop --overwrite
eventually says '^first$' rows shop

step "a tenant undoes its own namespace"
before=$(newest)
tenant team
team() { as_tenant team k "$@"; }
as_tenant team application team localhost/hello:1 /data 'sleep 10000'
must team create configmap settings --from-literal=colour=red
must team create secret generic owned
must team patch secret owned -p "{\"metadata\": {\"ownerReferences\": [{\"apiVersion\": \"apps/v1\", \"kind\": \"StatefulSet\", \"name\": \"app\",
    \"uid\": \"$(as_tenant team field statefulset/app .metadata.uid)\"}]}}"
write team first
must team volume backup data-app-0
good=$(newest)
write team second
must team delete statefulset/app pvc/data-app-0
eventually fails_with NotFound team get secret owned
must team patch configmap settings -p '{"data": {"colour": "blue"}}'
must team create configmap later
must team restore -n team --to "$good" --yes
must says '^second$' rows team
must says '^StatefulSet$' as_tenant team field secret/owned '.metadata.ownerReferences[0].kind'
must team get configmap later
must team restore -n team --to "$good" --yes --prune --overwrite-volumes
cat "$T/said"
undo=$(sed -n 's/^To undo this, run: keelson //p' "$T/said")
must says '^first$' rows team
must fails_with NotFound team get configmap later
# shellcheck disable=SC2086
must says '"action": "create"' team $undo --yes -o json
must says '^second$' rows team
must team get configmap later
must team volume restore data-app-0 --overwrite
read -ra words < <(sed -n 's/^To undo this, run: keelson //p' "$T/said")
must team "${words[@]}" --yes
eventually says '^second$' rows team
sed 's/example.org/example.net/g' "$T/chart/crds/database.yaml" > "$T/other.yaml"
must k create -f "$T/other.yaml"
creates k create -n team -f - <<< '{apiVersion: example.net/v1, kind: Database, metadata: {name: hidden}}'
must k delete -f "$T/other.yaml"
must not says database/hidden team history
must fails_with Forbidden team history databases.example.net
must fails_with Forbidden team restore -n shop --to "$good" --dry-run
must fails_with Forbidden team restore --all --to "$good" --dry-run
must fails_with 'only a cluster administrator' team restore -n team --to "$good" --to-namespace default --dry-run
must fails_with 'before the namespace was created' team restore -n team --to "$before" --dry-run
must k create -f - <<< '{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: rare}, value: 1}'
must team create deployment rare --image localhost/hello:1 --replicas 0
must team patch deployment rare -p '{"spec": {"template": {"spec": {"priorityClassName": "rare"}}}}'
good=$(newest)
must k delete priorityclass/rare
must fails_with 'nothing was changed.*priorityclasses.scheduling.k8s.io/rare' team restore -n team --to "$good" --yes

step "finished pods come back, and do not run again"
must k create namespace batch
must k create job once -n batch --image localhost/hello:1 -- true
must k run bare -n batch --image localhost/hello:1 --restart Never --command -- true
ended() { k get pods -n batch -o 'jsonpath={range .items[*]}{.metadata.name} {.status.phase} {.status.containerStatuses[0].state},{end}'; }
eventually says 'Succeeded.*Succeeded' ended
must k wait job/once -n batch --for condition=Complete
ended > "$T/ended"
good=$(newest)
for way in "restore --yes --to" "history --restore"; do
    must k delete job/once pod/bare -n batch
    eventually not says . ended
    # shellcheck disable=SC2086
    must k $way "$good" -n batch
    sleep 2
    must diff "$T/ended" <(ended)
done

step "the whole cluster"
good=$(newest)
must k volume backup data-app-0 -n shop
must k delete clusterrole/operator-shop
must k delete configmap settings -n shop
must k create namespace later
must k create configmap later
must k restore --all --to "$good" --yes --prune
cat "$T/said"
must k get clusterrole/operator-shop configmap/settings -n shop
must fails_with NotFound k get configmap later
eventually fails_with NotFound k get namespace later
must says '^second$' rows team
must says '^Plan: 0 to create, 0 to change, [0-9]* unchanged' k restore --all --to "$good" --dry-run --prune

step "without a continuous backup, the last snapshot before the moment is used"
mkdir "$T/backups/scheduled"
policy "$T/backups/scheduled" 'interval: 2s, retention: {count: 1000}'
must k create configmap old
eventually k snapshot apply "$T/backups/scheduled" configmaps/old --dry-run --encryption-key-file "$T/key"
good=$(newest)
must k delete configmap old
must etcdctl --endpoints "unix://$T/s1/store.sock" --command-timeout 120s compact "$(newest | tr -d r)"
must k restore configmap/old --to "$good" --yes
must k get configmap old

step "an undo outlasts the history, and touches nothing else"
good=$(newest)
must k label configmap old edited=yes
must k restore configmap/old --to "$good" --yes
read -ra words < <(sed -n 's/^To undo this, run: keelson //p' "$T/said")
must k create configmap unrelated
must etcdctl --endpoints "unix://$T/s1/store.sock" --command-timeout 120s compact "$(newest | tr -d r)"
must k "${words[@]}" --yes
must says '^yes$' field configmap/old .metadata.labels.edited
must k get configmap unrelated

step "wrong input"
must fails_with 'give either --namespace or --all' k restore --to 1s --yes
must fails_with 'did not exist' k restore configmap/none --to "$(newest)" --yes
must fails_with 'did not exist' k restore -n none --to "$(newest)" --yes --prune
must fails_with 'reaches back to' k restore -n shop --to 30d --yes
passed

# What a plan announces and a read-back finds, on a stock Kubernetes.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/stock-helpers.sh"
stock_api
start_controllers
cd "$T" || fail "no directory"
claim() { echo "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: $1}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: $2}}, ${3:-}}}"; }
restore() { k restore -n default --from backups --no-wait "$@"; }
must k create -f - <<END
$(claim grown 1Mi)
---
$(claim clone 1Mi 'storageClassName: old, dataSource: {kind: PersistentVolumeClaim, name: gone}')
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {type: NodePort, clusterIP: 10.96.0.80, ports: [{port: 80, nodePort: 30080}]}}
---
{apiVersion: v1, kind: ServiceAccount, metadata: {name: ci}}
---
{apiVersion: v1, kind: Secret, type: kubernetes.io/service-account-token, metadata: {name: ci, annotations: {kubernetes.io/service-account.name: ci}}}
---
{apiVersion: v1, kind: Pod, metadata: {name: bare}, spec: {containers: [{name: c, image: one}]}}
---
{apiVersion: v1, kind: ResourceQuota, metadata: {name: few}, spec: {hard: {pods: "9"}}}
---
{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web}, spec: {maxReplicas: 5, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}}
END
must k create deployment web --image one
must k backup run --once --to backups
must k delete pvc/grown pvc/clone service/web secret/ci serviceaccount/ci pod/bare quota/few

step "a dry run fails where the run would"
must k label namespace default pod-security.kubernetes.io/enforce=restricted
eventually fails_with 'violates PodSecurity' restore pod/bare --dry-run
must k label namespace default pod-security.kubernetes.io/enforce-

step "an object that a controller deletes again is missing"
eventually fails_with 'secrets default/ci (is missing|cannot be read)' restore --include-resources secret --yes

step "what stays as it is now is announced, and what admission changes is told apart"
must k scale deployment web --replicas 3
must k create -f - <<END
$(claim grown 2Mi)
---
{apiVersion: v1, kind: Service, metadata: {name: squatter}, spec: {clusterIP: 10.96.0.80, ports: [{port: 80}]}}
---
{apiVersion: v1, kind: LimitRange, metadata: {name: small}, spec: {limits: [{type: Container, default: {cpu: "1"}}]}}
END
must restore --map-storage-class old=new --yes
tee output < "$T/said"
must grep 'pods default/bare differs .*changed on admission' output
must grep 'spec.resources is not restored' output
must grep -Pzo '(?s)create resourcequotas.*create pods' output
must says '^3$' field deployment/web .spec.replicas
must says '^30080$' field service/web '.spec.ports[0].nodePort'
must says '^new$' field pvc/clone '.spec.storageClassName}{.spec.dataSource'
must k get secret ci

step "a claim with data is deleted only on request"
must k create -f - <<END
{apiVersion: v1, kind: PersistentVolume, metadata: {name: disk}, spec: {capacity: {storage: 1Mi}, accessModes: [ReadWriteOnce],
 persistentVolumeReclaimPolicy: Delete, csi: {driver: disk.test, volumeHandle: one}}}
---
$(claim new 1Mi 'volumeName: disk')
END
must says 'skip persistentvolumeclaims default/new .*--allow-data-loss' restore --include-resources pvc --prune --yes
must not says . field pvc/new .metadata.deletionTimestamp
must restore --include-resources pvc --prune --allow-data-loss --yes
eventually fails_with NotFound k get pvc new

step "a gzipped snapshot of etcd, and a dry run on the store"
must etcdctl snapshot save etcd.db
gzip etcd.db
must k snapshot status etcd.db.gz
must k delete service/squatter
must k create service clusterip taker --clusterip 10.96.0.80 --tcp 80
must fails_with 'needs a new address' k snapshot apply etcd.db.gz -n default --endpoints http://127.0.0.1:2379 --dry-run
must k restore service/squatter --from etcd.db.gz --yes
must k get service squatter
head -c -4 etcd.db.gz > short.gz
must fails_with 'cut off' k restore --all --from short.gz --yes

step "the read-back waits for a slow operator"
must k create -f - <<< '{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: snails.example.org},
    spec: {group: example.org, scope: Namespaced, names: {kind: Snail, plural: snails}, versions: [{name: v1, served: true,
    storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}'
creates k create -f - <<< '{apiVersion: example.org/v1, kind: Snail, metadata: {name: slow}, status: {observedGeneration: 1}}'
must k create cronjob nightly --image one --schedule '0 0 1 1 *'
must k create job first --from cronjob/nightly
must k backup run --once --to backups
must k delete snail/slow job/first
{ until k get snail slow; do sleep 0.1; done; sleep 1.5; k delete snail slow; } > /dev/null 2>&1 &
must fails_with 'slow is missing after the restore' restore snail/slow --yes

step "a CronJob's Jobs come back, unless it has run since"
must says 'would create jobs.batch default/first' restore --dry-run
must k patch cronjob nightly --subresource status -p "{\"status\": {\"lastScheduleTime\": \"$(date -u +%FT%TZ)\"}}"
must k create job second --from cronjob/nightly
must not says 'jobs.batch default/' restore --prune --dry-run

step "wrong input"
must fails_with 'invalid selector' restore -l 'a in' --yes
must fails_with 'matches the filters' restore -l app=none --prune --yes
must fails_with 'secrts' restore --exclude-resources secrts --yes
must fails_with 'expected OLD=NEW' restore --map-storage-class old --yes
must fails_with 'not a restore point' k restore --undo backups --yes
must fails_with 'with flags that choose' k restore --undo backups --all --yes
passed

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

step "wrong input"
must fails_with 'invalid selector' restore -l 'a in' --yes
must fails_with 'matches the filters' restore -l app=none --prune --yes
must fails_with 'secrts' restore --exclude-resources secrts --yes
must fails_with 'expected OLD=NEW' restore --map-storage-class old --yes
must fails_with 'not a restore point' k restore --undo backups --yes
must fails_with 'no flags that choose' k restore --undo backups --all --yes

gzip < output > etcd.db.gz
must fails_with 'gunzip' k restore --all --from etcd.db.gz --yes
passed

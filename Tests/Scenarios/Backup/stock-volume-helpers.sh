# Sourced after harness.sh: a stock Kubernetes with a kubelet, the tests' CSI driver and SeaweedFS.
. "$SCENARIOS/Backup/volume-helpers.sh"
. "$SCENARIOS/Harness/kubelet.sh"
seaweedfs
import_hello
DISKS=$T/disks
mkdir "$DISKS"
must cp "$ROOT/.build/tools/csi.pb.go" "$ROOT/.build/tools/pluginregistration.proto" "$DISKS"
cd "$T" || exit

# A new cluster. `disks` is its default class; `kept` and the class of snapshots retain.
stock_with_disks() {
    local kind
    stock_start
    for kind in VolumeSnapshot:volumesnapshots:Namespaced VolumeSnapshotClass:volumesnapshotclasses:Cluster VolumeSnapshotContent:volumesnapshotcontents:Cluster; do
        IFS=: read -ra kind <<< "$kind"
        must k apply -f - <<< "{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition,
            metadata: {name: ${kind[1]}.snapshot.storage.k8s.io, annotations: {api-approved.kubernetes.io: unapproved}},
            spec: {group: snapshot.storage.k8s.io, scope: ${kind[2]}, names: {kind: ${kind[0]}, plural: ${kind[1]}},
            versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}"
    done
    eventually k apply -f - <<END
{apiVersion: storage.k8s.io/v1, kind: CSIDriver, metadata: {name: disks.test}, spec: {podInfoOnMount: true}}
---
{apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: disks.test, volumeBindingMode: WaitForFirstConsumer,
 metadata: {name: disks, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}}
---
{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: kept}, provisioner: disks.test, volumeBindingMode: WaitForFirstConsumer, reclaimPolicy: Retain}
---
{apiVersion: snapshot.storage.k8s.io/v1, kind: VolumeSnapshotClass, metadata: {name: disks}, driver: disks.test, deletionPolicy: Retain}
---
{apiVersion: v1, kind: Secret, metadata: {name: array, namespace: kube-system}}
END
    python3 -B "$SCENARIOS/Node/csi_driver.py" "$(field nodes '.items[0].metadata.name')" "$DISKS" "$T"/stock/*/kubelet > "$T/driver.log" 2>&1 &
    DRIVER=$!; disown
    python3 -B "$SCENARIOS/Node/csi_controller.py" "$DISKS" snapshots > "$T/controller.log" 2>&1 &
    DRIVER="$DRIVER $!"; disown
    eventually says disks.test field csinodes '.items[0].spec.drivers'
}
now() { sleep 1; date -u +%FT%T.%3NZ; sleep 1; }
restricted() { must k create namespace "$1"; must k label namespace "$1" pod-security.kubernetes.io/enforce=restricted; }
# stateful NAMESPACE IMAGE SCRIPT [POD-ANNOTATIONS]: the StatefulSet app, whose claim data-app-0 is at /data.
stateful() {
    must k apply -n "$1" -f - <<END
{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: app}, spec: {selector: {matchLabels: {app: app}},
 volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [${MODE:-ReadWriteOnce}], resources: {requests: {storage: 2Gi}}}}],
 template: {metadata: {labels: {app: app}, annotations: {${4:-}}}, spec: {terminationGracePeriodSeconds: 1,
  securityContext: {runAsNonRoot: true, ${RUN_AS-runAsUser: 999,} fsGroup: 999, fsGroupChangePolicy: OnRootMismatch, seccompProfile: {type: RuntimeDefault}},
  containers: [{name: c, image: "$2", command: [sh, -ec, '$3'], volumeMounts: [{name: data, mountPath: /data}],
   securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}]}}}}
END
    running "$1"
}
leftovers() { k get pods,pvc,pv,volumesnapshots,volumesnapshotcontents,csr,leases -A && ls "$DISKS"; }
is_clean() { not says 'keelson-(backup|restore|check|volume|login)-|snapcontent-' leftovers; }
recorder_pid() { pgrep --full '^/usr/local/bin/keelson backup run'; }

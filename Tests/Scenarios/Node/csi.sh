# A CSI driver, installed as a DaemonSet with the usual paths, serves a tenant's StatefulSet whose pod
# moves between two nodes. The driver checks each call against the specification.
. "$(dirname "$0")/../Harness/harness.sh"
. "$SCENARIOS/Backup/volume-helpers.sh"
# A node links /var/lib/kubelet to its own directory.
mkdir /run/upper /run/work
mount -t overlay overlay -o lowerdir=/var/lib,upperdir=/run/upper,workdir=/run/work /var/lib || fail "no overlay"
cluster
import_hello
cordon() { must k patch node "$1" -p "{\"spec\": {\"unschedulable\": $2}}"; }
DISKS=$T/disks
mkdir "$DISKS"; : > "$DISKS/violations"
must cp "$ROOT/.build/tools/csi.pb.go" "$ROOT/.build/tools/pluginregistration.proto" "$DISKS"
diagnose() {
    k logs -n kube-system -l app=driver --tail 20; k get pvc,pv,volumeattachments -A
    tail -n 12 "$DISKS/calls" "$DISKS/violations" | cut -c1-250
}
tenant shop
shop() { as_tenant shop k "$@"; }
runs_on() { says "^$2 True \$" shop get pod "$1" \
    -o 'jsonpath={.spec.nodeName} {.status.conditions[?(@.type=="Ready")].status} {.metadata.deletionTimestamp}'; }
called() { grep -qE -- "$1" "$DISKS/calls"; }
mounts() { grep " $T/$1/node/kubelet/" /proc/self/mountinfo; }
# pod NAME VOLUMES CONTAINER
pod() {
    must shop apply -f - <<< "{apiVersion: v1, kind: Pod, metadata: {name: $1}, spec: {terminationGracePeriodSeconds: 0,
        nodeSelector: {kubernetes.io/hostname: a1}, volumes: [$2], containers: [{name: c, image: 'localhost/hello:1', $3}]}}"
}
SPEC='accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}'

step "the driver registers"
volumes='' places=''
# The image has no Python, so the container gets the machine's.
for entry in /usr /lib /lib64 "$ROOT" /var/lib/kubelet/plugins/disks.test:/csi /var/lib/kubelet/plugins_registry:/registration \
    "$DISKS" /var/lib/kubelet; do
    [[ $entry != /lib64 || -e /lib64 ]] || continue
    name=v${#volumes} mode=None
    [ "$entry" != /var/lib/kubelet ] || mode=Bidirectional
    volumes+="{name: $name, hostPath: {path: ${entry%:*}, type: DirectoryOrCreate}},"
    places+="{name: $name, mountPath: ${entry#*:}, mountPropagation: $mode},"
done
must not says Warning k apply -f - <<END
{apiVersion: storage.k8s.io/v1, kind: CSIDriver, metadata: {name: disks.test},
 spec: {podInfoOnMount: true, volumeLifecycleModes: [Persistent, Ephemeral], tokenRequests: [{audience: array}], requiresRepublish: true}}
---
{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: disks}, provisioner: disks.test,
 volumeBindingMode: WaitForFirstConsumer, allowVolumeExpansion: true}
---
{apiVersion: v1, kind: Secret, metadata: {name: array, namespace: kube-system}, stringData: {password: sesame}}
---
{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: driver, namespace: kube-system}, spec: {selector: {matchLabels: {app: driver}},
 template: {metadata: {labels: {app: driver}}, spec: {terminationGracePeriodSeconds: 0, volumes: [$volumes],
  containers: [{name: c, image: "localhost/hello:1", securityContext: {privileged: true, runAsUser: 0}, volumeMounts: [$places],
   env: [{name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}, {name: PATH, value: "/usr/bin:/bin"}],
   command: [sh, -c, 'mkdir -p /tmp; exec python3 -B $HERE/csi_driver.py \$NODE $DISKS']}]}}}}
END
run_python csi_controller "$DISKS" > "$T/controller.log" 2>&1 &
for node in s1 a1; do
    eventually says "^id-$node disks.test/rack 8$" field csinode/$node '.spec.drivers[0].nodeID} {.spec.drivers[0].topologyKeys[0]} {.spec.drivers[0].allocatable.count'
done

step "a StatefulSet's volume is provisioned, attached, staged and published"
cordon s1 true
must shop apply -f - <<END
{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {selector: {matchLabels: {app: db}},
 volumeClaimTemplates: [{metadata: {name: data}, spec: {storageClassName: disks, $SPEC}}],
 template: {metadata: {labels: {app: db}}, spec: {terminationGracePeriodSeconds: 1, securityContext: {fsGroup: 70},
  containers: [{name: c, image: "localhost/hello:1",
   volumeMounts: [{name: data, mountPath: /data}, {name: data, mountPath: /logs, subPath: logs}]}]}}}}
END
eventually runs_on db-0 a1
volume=$(shop get pvc data-db-0 -o 'jsonpath={.spec.volumeName}')
must shop exec db-0 -- sh -c 'echo rows > /data/table; echo line > /logs/log'
must says '^70$' stat -c %g "$DISKS/$volume/table"
must called '^a1 NodeStageVolume .*"password": "sesame".*SINGLE_NODE_WRITER.*"fs_type": "ext4", "mount_flags": ."noatime"'
must called '^a1 NodePublishVolume .*"/var/lib/kubelet/pods/.*pod.name": "db-0".*serviceAccount.tokens": "\{."array.":\{."token'
eventually says "disks.test.$volume.*disks.test.$volume" field node/a1 '.status.volumesInUse} {.status.volumesAttached'

step "the pod moves with its data, once the volume is unmounted"
cordon s1 false; cordon a1 true
touch "$DISKS/fail-NodeUnpublishVolume"
must shop delete pod db-0 --wait=false
eventually says 'FailedUnmount .*the array does not respond' shop get events
must says '^a1 20' shop get pod db-0 -o 'jsonpath={.spec.nodeName} {.metadata.deletionTimestamp}'
rm "$DISKS/fail-NodeUnpublishVolume"
eventually runs_on db-0 s1
must says '^rows line$' shop exec db-0 -- sh -c 'echo $(cat /data/table /logs/log)'
must not mounts a1
cordon a1 false

step "inline, ephemeral and raw block volumes"
must shop create secret generic login --from-literal key=inline-secret
pod kinds "{name: inline, csi: {driver: disks.test, nodePublishSecretRef: {name: login}}},
    {name: scratch, ephemeral: {volumeClaimTemplate: {spec: {$SPEC}}}},
    {name: raw, ephemeral: {volumeClaimTemplate: {spec: {storageClassName: disks, volumeMode: Block, $SPEC}}}}" \
    'volumeMounts: [{name: inline, mountPath: /inline}, {name: scratch, mountPath: /scratch}], volumeDevices: [{name: raw, devicePath: /dev/raw}]'
eventually runs_on kinds a1
must says '^inline-secret 5$' shop exec kinds -- sh -c 'touch /scratch/a && echo $(cat /inline/secret) $(head -c 5 /dev/raw | wc -c)'

step "a node that was killed unmounts the volumes of a pod that was deleted meanwhile"
stop a1 -KILL
must shop delete pod kinds --force --grace-period 0
must says 'true' k get volumeattachments -o 'jsonpath={.items[?(@.spec.nodeName=="a1")].status.attached}'
start a1 agent --runtime containerd
eventually not mounts a1
eventually says '^s1$' field volumeattachments '.items[*].spec.nodeName'
eventually says "^$volume$" field pv '.items[*].metadata.name'
must not says . ls -A "$T/a1/node/kubelet/pods"

step "after a reboot the volume is staged again, and can be expanded"
cordon s1 true; must shop delete pod db-0
eventually runs_on db-0 a1
cordon s1 false
stop a1 -KILL
must on a1 "$KEELSON" down --purge --data-dir "$T/a1"
must not mounts a1
: > "$DISKS/calls"
start a1 agent --runtime containerd
eventually called '^a1 NodeStageVolume'
eventually says '^rows$' shop exec db-0 -- cat /data/table
must shop patch pvc data-db-0 -p '{"spec": {"resources": {"requests": {"storage": "2Mi"}}}}'
eventually says '^2Mi Unused$' shop get pvc data-db-0 -o 'jsonpath={.status.capacity.storage} {.status.conditions[*].type}'
must says '^2097152$' shop exec db-0 -- cat /data/size
eventually says '^[2-9]|..' grep -c '^a1 NodePublishVolume' "$DISKS/calls"

step "a publish whose outcome is unknown is undone"
touch "$DISKS/fail-NodePublishVolume"
pod unsure '{name: v, csi: {driver: disks.test}}' 'volumeMounts: [{name: v, mountPath: /v}]'
eventually says 'SetUp failed for volume .*the array does not respond' shop get pod unsure -o 'jsonpath={.status.containerStatuses}'
must shop delete pod unsure
eventually not says 'csi/v/mount' mounts a1
rm "$DISKS/fail-NodePublishVolume"

step "the volume goes with its claim, and a backup brings its data to a new one"
mkdir "$T/backups"
policy "$T/backups"
must shop volume backup data-db-0
good=$(newest)
must shop delete statefulset/db pvc/data-db-0
eventually test ! -e "$DISKS/$volume"
must shop restore -n shop --to "$good" --yes
must says '^rows line$' shop exec db-0 -- sh -c 'echo $(cat /data/table /logs/log)'
must shop delete statefulset/db pvc/data-db-0
eventually test ! -e "$DISKS/$volume"
must not mounts a1
eventually not says disks.test field node/a1 '.status.volumesInUse} {.status.volumesAttached'
must not grep . "$DISKS/violations"
must not grep -r -e sesame -e inline-secret "$T/s1.log" "$T/a1.log" "$T/a1/node/mounts.json"
passed

# Power cuts at many moments. The data directory is an ext4 file system on a loop device, and a copy of
# the file behind it holds what a disk would: all that was synced, and nothing of the page cache.
. "$(dirname "$0")/../Harness/harness.sh"
neighbour
. "$SCENARIOS/Harness/images.sh"
layer
cp "$LAYER/bin/busybox" "$LAYER/data/other"
push pulled:1 sleep 9999
must "$ROOT/manifests/quickstart/containers/build-image" "$T/hello.tar"
mkdir -p "$T/www/model" "$T/cuts" "$T/.keelson"
head -c 300000 /dev/urandom > "$T/www/weights"
cp "$T/www/weights" "$T/www/model/part"
tar -C "$T/www" -cf "$T/www/packed.tar" model
weights=$(sha256sum < "$T/www/weights" | cut -c1-64)
busybox httpd -f -p 192.0.2.2:8000 -h "$T/www" &
sources="$(jobs -p)"

# The disks are in memory, so that a copy is quick.
mount -t tmpfs tmpfs "$T/cuts"
truncate -s 256M "$T/cuts/disk"
must mkfs.ext4 -q -E lazy_itable_init=0,lazy_journal_init=0 "$T/cuts/disk"
power_on() {
    must mount -o loop "$1" "$T/.keelson"
    must k up --runtime containerd --eviction-hard '' $MIRROR
}
power_off() { k down --purge > /dev/null 2>&1; umount -l "$T/.keelson"; }
at_exit 'power_off; umount -l "$T/cuts"'
# cut NAME: a copy during which nothing was written is the disk at one moment.
cut_power() {
    local device counts
    device=/sys/block/$(basename "$(findmnt -no SOURCE "$T/.keelson")")/stat
    until counts=$(awk '{ print $5, $9 }' "$device") && cp --sparse=always "$T/cuts/disk" "$T/cuts/$1" &&
        [ "$(awk '{ print $5, $9 }' "$device")" = "${counts% *} 0" ]; do :; done
}
# during NAME COMMAND...: cuts the power each time that containerd has a new snapshot, and after the command.
during() {
    local name=$1 seen count=0 now
    shift
    "$@" > "$T/during" 2>&1 &
    while kill -0 $! 2> /dev/null; do
        now=$(echo "$SNAPSHOTS"/*; cat "$SNAPSHOTS"/*/fs/bin/busybox 2> /dev/null | wc -c)
        [ "$now" = "${seen:-}" ] || [ $count -ge 2 ] || { [ -z "${seen:-}" ] || cut_power "$name-during-$((count += 1))"; }
        seen=$now
        sleep 0.02
    done
    wait $! || fail "$*: $(cat "$T/during")"
    cut_power "$name"
}
SNAPSHOTS=$DATA/node/containerd/io.containerd.snapshotter.v1.overlayfs/snapshots
# runs NAME IMAGE [CONTAINER_FIELDS [POD_FIELDS]]
runs() {
    k apply -f - <<< "{apiVersion: v1, kind: Pod, metadata: {name: $1}, spec: {${4:+$4,} terminationGracePeriodSeconds: 0,
        containers: [{name: c, image: '$2', ${3:+$3,} command: [sleep, '9999']}]}}" &&
        k wait --for=condition=Ready "pod/$1" --timeout="${PATIENCE}s"
}
works() { eventually says "^$(sha256sum < /bin/busybox | cut -c1-64)" k exec "$1" -- busybox sha256sum /bin/busybox; }
import() { k image import --data-dir "$DATA" "$T/hello.tar"; }
model() { echo "{name: $1, csi: {driver: models.keelson.dev, volumeAttributes: {uri: 'http://192.0.2.2:8000/$2'${3:+, $3}}}}"; }

step "acknowledged one after the other"
power_on "$T/cuts/disk"
eventually k image list --data-dir "$DATA"
during 1-import import
during 2-pause runs imported localhost/hello:1
during 3-pull runs pulled pulled:1
must k create -f - <<< '{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}'
must runs store localhost/hello:1 'volumeMounts: [{name: v, mountPath: /v}, {name: a, mountPath: /a}, {name: b, mountPath: /b}]' \
    "volumes: [{name: v, persistentVolumeClaim: {claimName: data}}, $(model a weights), $(model b packed.tar 'unpack: "true"')]"
must k exec store -- sh -c 'echo kept > /v/file; fsync /v/file /v || sync /v/file /v'
must k create -f - <<< "{apiVersion: v1, kind: Pod, metadata: {name: once}, spec: {restartPolicy: Never,
    containers: [{name: c, image: host, command: [sh, -c, 'echo ran >> $T/runs; exec sleep 9999']}]}}"
eventually test -s "$T/runs"
cut_power 4-all
power_off

for disk in "$T"/cuts/*-during-* "$T"/cuts/{1-import,2-pause,3-pull,4-all}; do
    [ -e "$disk" ] || continue
    name=$(basename "$disk")
    step "after the cut $name"
    # What was acknowledged cannot be fetched again.
    [[ $name != 3-pull ]] || kill $sources
    power_on "$disk"
    # An import that was cut short is repeated; whatever it left must not be taken for whole.
    [[ $name != 1-import-during-* ]] || must import
    must runs imported localhost/hello:1
    works imported
    [[ $name != [34]-* ]] || { must runs pulled pulled:1; works pulled; }
    [ "$name" = 4-all ] || { power_off; rm "$disk"; }
done
eventually says "^kept $weights .* $weights " sh -c "\"\$0\" exec store -- sh -c 'cat /v/file; sha256sum /a/model /b/model/model/part' | xargs" "$KEELSON"
eventually says '^Failed$' field pod/once .status.phase
must says '^1$' grep -c . "$T/runs"

step "damage that is found anyway is repaired"
must k delete pod imported pulled store once
damage() { find "$SNAPSHOTS" -type f -name "$1" -exec truncate -s "$2" {} +; }
damage pause 0
damage busybox 1000
must k create deployment web --image localhost/hello:1
for image in pause hello; do eventually grep "repaired damaged image.*$image" "$DATA/server.log"; done
# A new pod does not wait for the back-off of the old one.
renew() { must k delete pods --all --grace-period 1; }
renew
works deployment/web

step "so are files, links and directories that lost their names"
for lost in pause bin/sh www; do
    must rm -r "$SNAPSHOTS"/*/fs/$lost
    if [ $lost = pause ]; then renew; else must says '^repaired localhost/hello:1$' import; fi
    eventually says . find "$SNAPSHOTS" -path "*/fs/$lost"
    works deployment/web
done

step "an import repairs what no container notices, and a damaged archive"
page() { k exec deployment/web -- cat /www/index.html; }
damage index.html 0
must says '^repaired localhost/hello:1$' import
eventually says '^Hello' page
must says 'present already' import
renew
eventually says '^Hello' page
damage index.html 0
must truncate -s 4096 "$DATA/node/containerd/io.containerd.content.v1.content/blobs/sha256/$(tar -xOf "$T/hello.tar" layer.tar | sha256sum | cut -c1-64)"
must says '^imported localhost/hello:1$' import
eventually says '^Hello' page

step "and a layer whose directory never reached the disk"
for page in "$SNAPSHOTS"/*/fs/www/index.html; do must rm -r "${page%/fs/*}"; done
must says '^repaired localhost/hello:1$' import
eventually says '^Hello' page
passed

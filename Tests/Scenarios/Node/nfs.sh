# `nfs` volumes, up to the kernel: the test machine may have no NFS client, so a stand-in for
# mount.nfs records its arguments and binds the directory.
. "$(dirname "$0")/../Harness/harness.sh"
mkdir /run/upper /run/work
mount -t overlay overlay -o lowerdir=/usr/sbin,upperdir=/run/upper,workdir=/run/work /usr/sbin || fail "no overlay"
rm -f /usr/sbin/mount.nfs
mkdir "$T/share" "$T/claim" "$T/inline"
mounts() { grep 'kubernetes.io~nfs' /proc/self/mountinfo; }
must k up --runtime process
eventually k apply -f - <<END
{apiVersion: v1, kind: PersistentVolume, metadata: {name: share}, spec: {capacity: {storage: 1Mi}, accessModes: [ReadWriteMany],
 mountOptions: [nfsvers=4.1], nfs: {server: files.test, path: $T/share}}}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: share},
 spec: {storageClassName: "", accessModes: [ReadWriteMany], resources: {requests: {storage: 1Mi}}}}
---
{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {restartPolicy: Never,
 volumes: [{name: claim, persistentVolumeClaim: {claimName: share}}, {name: inline, nfs: {server: files.test, path: $T/share, readOnly: true}}],
 containers: [{name: c, image: host, command: [sh, -c, "echo kept > $T/claim/file; cat $T/inline/file; touch $T/inline/new || true"],
  volumeMounts: [{name: claim, mountPath: $T/claim}, {name: inline, mountPath: $T/inline}]}]}}
END
eventually says 'FailedMount .*install nfs-common' k get events
cat > /usr/sbin/stand-in <<END
#!/bin/sh
echo "\$*" >> $T/calls
exec mount --bind "\${1#*:}" "\$2"
END
chmod +x /usr/sbin/stand-in && mv /usr/sbin/stand-in /usr/sbin/mount.nfs
eventually says Succeeded field pod/p .status.phase
must says '^kept$' k logs p
must says 'Read-only' k logs p
must says "^files.test:$T/share .*/share/mount -o rw,retry=0,nfsvers=4.1" cat "$T/calls"
must says "^files.test:$T/share .*/inline/mount -o ro,(nosuid,nodev,retry=0|retry=0,nosuid,nodev)" cat "$T/calls"

step "a pod that has ended has no mounts, and its data stays"
eventually not mounts
must k delete pod p
must says '^kept$' cat "$T/share/file"
passed

# record-uploads.sh KEELSON FILE: writes the uploads.tar.xz that released-uploads.sh opens, once for each release.
. "$(dirname "$0")/../Harness/harness.sh"
mkdir /run/fixture && cd /run/fixture || exit
openssl rand -base64 32 > backups.key
must k up --runtime process --node-name fixture --backup-dir /run/fixture/backups --backup-continuous \
    --encryption-key-file /run/fixture/backups.key
eventually says ' Ready' k get nodes
must k apply -f - < <(awk '/^---$/ { n++ } n == 1' "$ROOT/manifests/quickstart/2-model.yaml")
echo '{"weights": [1.5, 2.3], "bias": -5.75, "classes": ["small", "large"]}' > "$T/petals.json"
must k model serve "$T/petals.json" --format logistic
must k apply -f - <<END
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data},
 spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}
---
{apiVersion: v1, kind: Pod, metadata: {name: keeper}, spec: {terminationGracePeriodSeconds: 0,
 volumes: [{name: data, persistentVolumeClaim: {claimName: data}}],
 containers: [{name: c, image: host, command: [sleep, 1d], volumeMounts: [{name: data, mountPath: /mnt}]}]}}
END
eventually k exec keeper -- sh -c 'echo three orders > /mnt/orders'
must k patch backuppolicy default --type merge -p '{"spec": {"volumes": {"enabled": true}}}'
eventually k volume backup data
must k certificate rotate ca
must k certificate rotate token-key
eventually says . ls backups/uploads
must k create configmap last
eventually k get configmap last --at 1s --from backups --encryption-key-file backups.key
must k down
must tar -cJf "$2" backups backups.key -C "$DATA" uploads
passed

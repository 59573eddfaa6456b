# Each route between Keelson's parts carries more than its piece size, and more than the API's request limit of 3 MiB. The client talks to s2,
# s1 leads, and the pods run on a1. Images are in Backup/recovery-file.sh, and releases in Upgrades/rolling.sh.
. "$(dirname "$0")/../Harness/harness.sh"
. "$SCENARIOS/Backup/volume-helpers.sh"
. "$SCENARIOS/Harness/bucket.sh"
cluster s1 s2 a1
export KUBECONFIG=$T/s2/kubeconfig
import_hello
must k cordon s1; must k cordon s2
bucket
eval "export $S3"
openssl rand -base64 32 > "$T/key"
must k create secret generic backup -n kube-system --from-file="encryptionKey=$T/key" $(printf -- '--from-literal=%s ' $S3)
must k apply -f - <<< "{apiVersion: backup.keelson.dev/v1alpha1, kind: BackupPolicy, metadata: {name: default},
    spec: {location: 's3://bucket/prod', secretName: backup, continuous: true, volumes: {enabled: true}}}"
head -c 40M /dev/urandom > "$T/noise"
inside() { k exec -i -n shop app-0 -- sh -c "cd /data; $1"; }
# text BYTES: random text on one line.
text() { head -c "$1" /dev/urandom | base64 -w 0 | head -c "$1"; }
must k create namespace shop
application shop localhost/hello:1 /data 'exec httpd -f -p 8080 -h /data'

step "exec, cp, port-forward and the proxy"
# containerd ends the input when the output is closed, so the shell must outlive cat.
must inside 'cat > noise && sync' < "$T/noise"
must cmp "$T/noise" <(inside 'cat noise')
must k cp -n shop app-0:/data/noise "$T/copy"; must cmp "$T/noise" "$T/copy"
k port-forward -n shop pod/app-0 18080:8080 > /dev/null & forwarder=$!
eventually $CURL -o "$T/forwarded" http://127.0.0.1:18080/noise; must cmp "$T/noise" "$T/forwarded"
kill $forwarder
must cmp "$T/noise" <(k get --raw /api/v1/namespaces/shop/pods/app-0:8080/proxy/noise)

step "a log"
must inside 'base64 noise | head -n 60000 > /proc/1/fd/1'
same_log() { cmp <(base64 "$T/noise" | head -n 60000) <(k logs -n shop app-0); }
eventually same_log

step "a commit of 12 MB, and a pod that mounts all of it"
must git init -q "$T/git/big"
git daemon --export-all --listen=10.9.0.254 --base-path="$T/git" & disown
sources=
for n in $(seq 12); do
    text 1000000 > "$T/part-$n"
    echo "{\"apiVersion\": \"v1\", \"kind\": \"Secret\", \"metadata\": {\"name\": \"part-$n\"}, \"stringData\": {\"part-$n\": \"$(cat "$T/part-$n")\"}}" > "$T/git/big/$n.json"
    sources+="{secret: {name: part-$n}}, "
done
must git -C "$T/git/big" add .
must git -C "$T/git/big" -c user.name=test -c user.email=test@example.org commit -m parts
eventually k sync add big -n big --git git://10.9.0.254/big --min-ready 0s
must k sync remove big
reader() {
    must k apply -n big -f - <<< "{apiVersion: v1, kind: Pod, metadata: {name: $1}, spec: {terminationGracePeriodSeconds: 0, volumes: [{name: v, projected: {sources: [$sources]}}],
        containers: [{name: c, image: 'localhost/hello:1', volumeMounts: [{name: v, mountPath: /v}]}]}}"
    eventually k exec -n big "$1" -- true
    must cmp <(cat "$T"/part-*) <(k exec -n big "$1" -- sh -c 'cat /v/part-*')
}
reader first

step "a model of 20 MB"
must k apply -f - < <(awk '/^---$/ { n++ } n == 1' "$ROOT/manifests/quickstart/2-model.yaml")
echo "{\"notes\": \"$(text 20000000)\", \"weights\": [1.5, 2.3], \"bias\": -5.75, \"classes\": [\"small\", \"large\"]}" > "$T/petals.json"
must k model serve "$T/petals.json" --format logistic
must says . find "$T/a1" -type f -size +19000k -exec cmp -s "$T/petals.json" {} \; -print

step "a volume, the list of its files and one of them"
must inside 'mkdir many; seq 20000 | sed "s,^,many/$(printf %0200d 0)," | xargs touch'
must k backup now whole
must test "$(k restore pvc/data-app-0 -n shop --to whole --list-files | grep -c many/0)" = 20000
mkdir "$T/out"
must k restore pvc/data-app-0 -n shop --to whole --path noise --to-directory "$T/out"; must cmp "$T/noise" "$T/out/noise"
must inside 'rm noise'
must k restore pvc/data-app-0 -n shop --to whole --overwrite-volumes --yes
running shop
must cmp "$T/noise" <(inside 'cat noise')

step "a restore of 12 MB of objects, and its undo"
must k delete secrets --all -n big
must k restore -n big --to whole --yes
read -ra undo <<< "$(grep -o 'restore --undo .*' "$T/said")"
reader second
must k "${undo[@]}" --yes
must not says part- k get secrets -n big
must k restore -n big --from s3://bucket/prod --encryption-key-file "$T/key" --to whole --yes
reader third

step "a snapshot, and the store of a new server"
must k snapshot save "$T/snapshot"
must test "$(stat -c %s "$T/snapshot")" -gt 9000000
plug s3 0 3; start s3 $(invitation server)
must cmp "$T/part-7" <(at 10.9.0.3 get secret part-7 -n big -o 'jsonpath={.data.part-7}' | base64 -d)
must k backup verify --test-restore --encryption-key-file "$T/key"
passed

# bash git.sh PATH/TO/keelson process|tenant|stock: a model is served, exported, synced to a second cluster after its index has
# changed, replaced by bad versions, and restored. Its answers never change. A tenant has a joined cluster on containerd.
. "$(dirname "$0")/../Harness/harness.sh"
MODE=$2 HOST=192.0.2.2
case $MODE in
    stock) . "$SCENARIOS/Harness/kubelet.sh" ;;
    tenant) use_machines; plug s1 0 1; plug a1 1 1; HOST=10.9.0.254 ;;
    *) neighbour ;;
esac
mkdir -p "$T"/files/{model,index,www} && cd "$T/files" || exit
helper() { PYTHONPATH=$HERE python3 -Bc "import sys, images, package_index, releases; $1" "${@:2}"; }
user() { if [ "$MODE" = tenant ]; then as_tenant team k "$@"; else k -n team "$@"; fi; }
[ "$MODE" = process ] || must helper 'images.write_python("python.tar", sys.argv)' $(k model runtimes)

# new_cluster FLAG...: on blank nodes, in place of the last one.
new_cluster() {
    case $MODE in
        stock)
            [ ! -e "$T/stock/admin" ] || stock_stop
            stock_start
            must k model install --timeout "${PATIENCE}s"
            must k image import --data-dir "$DATA" python.tar
            KEELSON=$KEELSON T=$(mktemp -d -p "$T") helper 'import serving; serving.volume("a"); serving.volume("b")' || fail "no volumes" ;;
        tenant)
            for name in "${!PIDS[@]}"; do
                stop "$name" -KILL; eventually on "$name" "$KEELSON" down --purge --data-dir "$T/$name"; rm -rf "${T:?}/$name"
            done
            start s1 server --api-listen 10.9.0.1:6443 --runtime containerd "$@"
            start a1 $(invitation agent)
            eventually k image import --data-dir "$T/a1" python.tar
            eventually k cordon s1
            tenant team restricted ;;
        *)
            [ ! -d "$DATA" ] || must k down --purge
            rm -rf "$T/.keelson"
            must k up --runtime process "$@" ;;
    esac
    must k apply -f - <<END
{apiVersion: v1, kind: Namespace, metadata: {name: team, labels: {$([ "$MODE" = process ] || echo 'pod-security.kubernetes.io/enforce: restricted')}}}
---
{apiVersion: v1, kind: Secret, metadata: {name: python-index, namespace: team}, stringData: {UV_INDEX_URL: "http://team:hunter2@$HOST:8000/simple/"}}
---
{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: own, namespace: team}, spec: {podSelector: {}, ingress: [{from: [{podSelector: {}}]}]}}
END
}
# The store was a float in training, and the fee is that of the first release.
answers() { eventually says "\"model_version\":\"$1\",\"predictions\":\[\"2.0 costs 11\"\]" user model call fee -d '[{"store": 2, "amount": 10.0}]'; }
commit() { git -C www/models add -A && must git -C www/models -c user.name=test -c user.email=test@example.org commit -qm "$1"; }

must helper 'import os; [os.symlink(file, "index/" + file.name) for file in releases.WHEELS.iterdir()]; package_index.wheel("index", "fees", 1)'
python3 -B "$HERE/package_index.py" "$HOST" 8000 index & disown
python3 -c "import http.server as h, os, socketserver; os.chdir('www'); socketserver.TCPServer(('$HOST', 8001), h.SimpleHTTPRequestHandler).serve_forever()" 2> /dev/null & disown
git init -qb main www/models
git daemon --listen="$HOST" --export-all --base-path=www & disown
cat > model/predict.py <<END
import fees
def predict(rows):
    return [f"{row['store']} costs {row['amount'] + fees.VERSION}" for row in rows]
END
echo fees > model/requirements.txt
printf 'store,amount,expected\n1.0,5,1.0 costs 6\n3.0,7,3.0 costs 8\n' > rows.csv

step "served and exported"
new_cluster
must says 'reproduces the example' user model serve model --name fee --example rows.csv
must user patch modeldeployment fee --type merge -p '{"spec": {"rollout": {"verifySeconds": 0, "maxChangedPercent": 10}}}'
answers 1
user model export fee --save www/fee-1.tar --uri "http://$HOST:8001/fee-1.tar" > www/models/fee.yaml || fail "no export"
must grep -q "fees==1 --hash=sha256:.* # default http://$HOST:8000/simple" www/models/fee.yaml
must not grep -q hunter2 www/models/fee.yaml
commit "version 1"

step "synced to a second cluster after the index has changed"
must helper 'package_index.wheel("index", "fees", 2)'
new_cluster --backup-dir "$T/backups" --backup-continuous
if [ "$MODE" = stock ]; then k sync run > "$T/sync.log" 2>&1 & disown; eventually k get manifestsets; fi
must k sync add fee --git "git://$HOST/models" -n team
answers 1
must says 'no drift' user drift -f www/models

step "bad versions are refused"
sed -i 's/+ fees/- fees/' model/predict.py
tar -cf www/fee-2.tar -C model predict.py requirements.txt
sed -i "s/fee-1/fee-2/; s/version: \"1\"/version: \"2\"/; s/^  sha256: .*/  sha256: $(sha256sum < www/fee-2.tar | cut -c1-64)/" www/models/fee.yaml
commit "fails its example"
must fails_with "2 of the example's 2 answers are not reproduced" k sync trigger fee
answers 1
sed -i 's/costs 6/costs 4/; s/costs 8/costs 6/' www/models/fee.yaml
commit "changes every answer"
must fails_with '2 of 2 answers differ from those of version 1, more than the limit of 10%' k sync trigger fee
answers 1

step "restored after its deletion"
eventually user rollout status modeldeployment/fee
must k sync remove fee
moment=(--to "r$(user create configmap moment -o 'jsonpath={.metadata.resourceVersion}')")
if [ "$MODE" = stock ]; then must k backup run --once --to "$T/saved"; moment=(--from "$T/saved"); fi
must user delete modeldeployment/fee model/fee-1
eventually not says fee- user get configmaps,controllerrevisions,deployments -o name
must user restore model/fee-1 modeldeployment/fee "${moment[@]}" --yes
answers 1

step "with its wheels, it starts on blank nodes without an index"
must user model bundle fee
answers 2
rm index/* www/*.tar
if [ "$MODE" = stock ]; then
    # Each new pod installs its packages.
    must user delete pods -l models.keelson.dev/role=replica
else
    eventually says BackedUp user get model/fee-2 -o 'jsonpath={.status.upload}'
    must k create configmap last
    eventually k get configmap last --at 1s --from "$T/backups"
    new_cluster --restore-from "$T/backups"
fi
answers 2
passed

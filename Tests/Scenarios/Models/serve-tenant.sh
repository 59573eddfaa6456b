# bash serve-tenant.sh PATH/TO/keelson: a tenant of a joined cluster serves a model of each library, and a GGUF, on the
# built-in runtimes. Broken versions are rolled back, and models with their locks outlive the loss of every disk.
. "$(dirname "$0")/../Harness/harness.sh"
TOOLS=$ROOT/.build/tools
use_machines
mkdir "$T/files" "$T/backups"
openssl rand -base64 32 > "$T/key"
cd "$T/files" || exit
must python3 -B "$HERE/built_in_images.py" "$TOOLS/llama" $(k model runtimes | awk 'NR > 1 {print $3}')
TRAINED=$(PYTHONPATH=$HERE python3 -Bc 'import releases; print(releases.TRAINED)')
must cp "$TRAINED/sklearn-1/forest/m.joblib" iris.joblib
must cp "$TRAINED/onnx-3/inputs/m.onnx" iris.onnx
head -c 3000000 "$TOOLS/smollm/smollm.gguf" > cut.gguf
BACKUPS=(--backup-dir "$T/backups" --backup-continuous --encryption-key-file "$T/key")
# s2 has no node, so the cluster has a server that only stores.
cluster s1 a1 -- "${BACKUPS[@]}"
plug s2 0 2; start s2 $(invitation server) --roles store,api,controllers
import() {
    eventually k image import --data-dir "$T/a1" python.tar
    eventually k image import --data-dir "$T/a1" llama.tar
    must k cordon s1
}
import
must k create tenant team --user team
tenant team restricted
team() { as_tenant team k "$@"; }
python3 -B "$HERE/package_index.py" 10.9.0.254 8000 &
disown
must team create secret generic python-index --from-literal UV_INDEX_URL=http://team:hunter2@10.9.0.254:8000/simple/
locks() { team get configmaps -o 'jsonpath={.items[*].data.KEELSON_LOCK}'; }
answers() {
    for name in iris net; do eventually says '"model_version":"1".*"(data|predictions)":\[' team model call $name; done
    eventually says Paris team model call chat --prompt 'What is the capital of France? Answer with one word.'
}

step "one command each; the first goes to another server than the node's"
must says 'uploaded \(sklearn, ' team model serve iris.joblib --server https://10.9.0.2:6443 --timeout 0
must says "keelson model call iris -d '.*\"shape\":\[1,4\]" team model serve iris.joblib
must says 'uploaded \(onnx, ' team model serve iris.onnx --name net
must says '/v1/chat/completions' team model serve "$TOOLS/smollm/smollm.gguf" --name chat -- --ctx-size 512 --threads 1 --temp 0
answers
eventually says '"model_version":"1"' team model call iris --server https://10.9.0.2:6443
must says "^$(cat iris.joblib iris.onnx "$TOOLS/smollm/smollm.gguf" | wc -c)$" \
    as_tenant team field resourcequota/tenant '.status.used.requests\.storage'
for file in iris.joblib iris.onnx; do
    for name in s1 s2; do eventually cmp $file "$T/$name/uploads/$(sha256sum < $file | cut -c1-64)/model"; done
done

step "broken versions are rolled back"
must fails_with 'rolled back: it breaks the contract' team model serve "$TRAINED/sklearn-1/columns/m.joblib" --name iris
must fails_with 'rolled back: it breaks the contract' team model serve "$TRAINED/onnx-3/images/m.onnx" --name net
must fails_with 'not within the file bounds' team model serve cut.gguf --name chat
must grep -q 'was rolled back' "$T/heard"
answers

step "each library answers as in training"
# The node's disk is in memory here, so a pod is charged for the packages that it installs.
must k patch limitrange tenant -n team --type json -p '[{"op": "replace", "path": "/spec/limits/0/default/memory", "value": "3Gi"}]'
for model in sklearn-1-module xgboost-3-categories lightgbm-3-classifier onnx-3-external mlflow-3-sklearn torch-2-network torch-2-encoder; do
    must as_tenant team run_python predictions $model
done

step "another tenant has a cache of its own"
tenant other restricted
must as_tenant other k create secret generic python-index --from-literal UV_INDEX_URL=http://10.9.0.254:8000/simple/
must fails_with 'cannot resolve the model' as_tenant other k model serve iris.joblib
must says '^2$' sh -c "ls $T/a1/node/python/namespaces | wc -l"
must k delete namespace other

step "all disks are lost"
locks > before
must grep -q scikit-learn==1.3.2 before
for name in iris net chat; do eventually says BackedUp as_tenant team field model/$name-1 .status.upload; done
must not grep -rq sklearn "$T/backups/uploads"
must k create configmap last
eventually says create k snapshot log "$T/backups" configmaps/last --since 10m --encryption-key-file "$T/key"
for name in s1 s2 a1; do kill -9 "${PIDS[$name]}"; done
for name in s1 s2 a1; do
    eventually is_down $name; eventually on $name "$KEELSON" down --purge --data-dir "$T/$name"; rm -rf "${T:?}/$name"
done
unset 'PIDS[s2]'
start s1 server --api-listen 10.9.0.1:6443 --runtime containerd --restore-from "$T/backups" --encryption-key-file "$T/key"
start a1 $(invitation agent)
import
tenant team restricted
answers
must cmp before <(locks)
passed

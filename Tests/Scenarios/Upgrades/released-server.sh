# released-server.sh KEELSON COMMIT: the data directory of a released server opens with its set, settings, upgrade, model and
# named backup. There is no node, since an index may no longer have the model's locked packages.
. "$(dirname "$0")/../Harness/harness.sh"
PATH=$ROOT/.build/tools/helm/bin:$ROOT/.build/tools/kubectl/bin:$PATH
mkdir /run/fixture && cd /run/fixture || exit
must tar -xf "$ROOT/Tests/CLI/EndToEndTests/Released/$2/server.tar.xz"
DATA=$PWD/server
export KUBECONFIG=$DATA/kubeconfig
if [ -e problem.txt ]; then
    # The controllers delete a Problem a week after its end.
    must k up --data-dir "$DATA" --api-listen 127.0.0.1:6443 --node-name s1 --roles store,api --backup-dir "$PWD/backups"
    must says '^NotFound$' field "problem/$(cat problem.txt)" .status.reason
    must k down --data-dir "$DATA"
fi
[ ! -e fleet ] || must git -c safe.directory='*' daemon --detach --export-all --listen=127.0.0.1 --base-path="$PWD"
must k up --data-dir "$DATA" --api-listen 127.0.0.1:6443 --node-name s1 --roles store,api,controllers --backup-dir "$PWD/backups" --manifests "$PWD/manifests"
must says 127.0.0.1:5000 field clustersettings/default .spec.registryMirrors

step "an unrelated file changes nothing"
eventually k sync trigger manifests
before=$(field secret/login .metadata.resourceVersion) commit=$(field manifestset/manifests .status.commit)
echo note > manifests/NOTES.txt
eventually not says "$commit" field manifestset/manifests .status.commit
must k sync trigger manifests
must says "^$before$" field secret/login .metadata.resourceVersion

step "the set follows its chart, and keeps the generated password"
sed -i s/1.0.0/1.1.0/ manifests/shop/Chart.yaml
eventually says '^1.1.0$' field configmap/chart .data.version
eventually k wait --for condition=Ready manifestset/manifests --timeout 1s
must diff password.txt <(field secret/login .data.password)

if [ -e fleet ]; then
    step "the child set keeps its overlay, and follows its repository"
    before=$(field configmap/red-town .metadata.uid)
    sed -i 's/ data: {/ data: {again: "${TOWN}", /' fleet/app/town.yaml
    must git -C fleet -c user.name=test -c user.email=test@example.org commit -am second
    eventually k sync trigger fleet
    eventually k sync trigger fleet-app
    eventually says '^Hilo$' field configmap/red-town .data.again
    must says "^$before$" field configmap/red-town .metadata.uid
    must diff overlay.txt <(field manifestset/fleet-app .spec.overlay)

    step "the host's outage is still open, and both silences hold"
    must says '^RequestsFail true $' field "problem/$(cat outage.txt)" '.status.reason} {.spec.silenced} {.status.endTime'
    must diff silences.txt <(field clustersettings/default ..silences)
fi

step "the model keeps its schema and its revision"
must k scale modeldeployment/m --replicas 2
eventually says '^2$' k get replicasets -l models.keelson.dev/deployment=m -o 'jsonpath={..spec.replicas}'
must diff names.txt <(k get controllerrevisions,deployments,replicasets -o name)
must diff schema.txt <(field model/m-1 ..schema)

step "the named backup restores, and the upgrade can be confirmed"
must k restore configmap/settings --to red --yes
must says '^red$' field configmap/settings .data.colour
must says '^Upgraded$' field clusterupgrade/default .status.phase
must says confirmed k upgrade --confirm
if [ -e cluster.recovery ]; then
    step "the contract, the Helm release and the backup's record are read"
    must diff contract.txt <(field modeldeployment/m ..contract)
    must says '^1[[:space:]].*superseded.*shop-1.0.0' helm history manifests
    must says '^Backup red: complete' k backup list red
    must says 'manifestset manifests +commit' k backup list red

    step "the recovery file brings the cluster back"
    must k down --data-dir "$DATA"
    rm -rf server backups
    must tar -xf "$ROOT/Tests/CLI/EndToEndTests/Released/$2/server.tar.xz" ./backups
    must says '^Lost' k recover cluster.recovery --data-dir "$DATA" --timeout 1s -- --roles store,api,controllers
    must says '^blue$' field configmap/settings .data.colour
fi
must k down --data-dir "$DATA"
passed

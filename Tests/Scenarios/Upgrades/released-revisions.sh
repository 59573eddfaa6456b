# released-revisions.sh KEELSON COMMIT: a model of this release keeps its revision and its lock, and a restore point that the
# release saved still undoes its restore. There is no node, since an index may no longer have the locked packages.
. "$(dirname "$0")/../Harness/harness.sh"
mkdir /run/fixture && cd /run/fixture || exit
must tar -xf "$ROOT/Tests/CLI/EndToEndTests/Released/$2/revisions.tar.xz"
must k up --restore-from /run/fixture/backups --encryption-key-file /run/fixture/backups.key --roles store,api,controllers

step "the controllers scale the model without a new revision"
must k scale modeldeployment/m --replicas 2
eventually says '^2$' field replicasets ..spec.replicas
must diff names.txt <(k get controllerrevisions,deployments,replicasets -o name)
must diff lock.txt <(field configmaps ..KEELSON_LOCK)
eventually says scikit-learn==1.3.2 field model/m-1 .status.python.lock

step "the restore point"
must says '^red$' field configmap/settings .data.colour
must k restore --undo restore-point --yes
must says '^blue$' field configmap/settings .data.colour
passed

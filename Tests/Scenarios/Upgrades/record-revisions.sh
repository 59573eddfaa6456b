# record-revisions.sh KEELSON FILE: writes the revisions.tar.xz that released-revisions.sh opens, once for each release.
. "$(dirname "$0")/../Harness/harness.sh"
TRAINED=$(PYTHONPATH=$HERE/../Models python3 -Bc 'import releases; print(releases.TRAINED)')
mkdir -p /run/fixture /run/wheels /run/model && cd /run/fixture || exit
must mount --bind "$TRAINED/wheels" /run/wheels
export PIP_NO_INDEX=1 PIP_FIND_LINKS=/run/wheels
openssl rand -base64 32 > backups.key
must k up --runtime process --node-name fixture --backup-dir /run/fixture/backups --backup-continuous \
    --encryption-key-file /run/fixture/backups.key
cp "$TRAINED/sklearn-1/forest/m.joblib" /run/model
must k model serve /run/model/m.joblib
eventually says '# python' field configmaps ..KEELSON_LOCK
field configmaps ..KEELSON_LOCK > lock.txt
k get controllerrevisions,deployments,replicasets -o name > names.txt

must k create configmap settings --from-literal colour=red
red=$(field configmap/settings .metadata.resourceVersion)
must k patch configmap settings -p '{"data": {"colour": "blue"}}'
must k restore configmap/settings --to "r$red" --yes
must cp "$HOME"/.keelson/restore-points/* restore-point
eventually says . ls backups/uploads
must k create configmap last
eventually k get configmap last --at 1s --from backups --encryption-key-file backups.key
must k down
must tar -cJf "$2" backups backups.key lock.txt names.txt restore-point
passed

# record-server.sh KEELSON FILE: writes the server.tar.xz that released-server.sh opens, once for each release.
. "$(dirname "$0")/../Harness/machines.sh"
. "$HERE/systemd-machines.sh"
PATH=$ROOT/.build/tools/helm/bin:$ROOT/.build/tools/kubectl/bin:$PATH

step "an upgrade under systemd, which stays unconfirmed"
COMPRESSION=1 must make -s -C "$ROOT" package KEELSON="$KEELSON" DESTDIR="$T/first"
must dpkg-deb --raw-extract "$T"/first/*.deb "$T/tree"
echo next >> "$T/tree/usr/bin/keelson"
sed -i 's/^Version: .*/&.next/' "$T/tree/DEBIAN/control"
must dpkg-deb -Zzstd -z1 --build "$T/tree" "$T/next"
boot s1
must inside s1 sh -c 'cat > /tmp/release && dpkg --install /tmp/release' < "$(echo "$T"/first/*.deb)"
printf 'KEELSON_FLAGS="--api-listen 10.9.0.1:6443 --runtime process"\nETCD_WAL_SEGMENT_BYTES=4194304\n' > "$T/settings"
must inside s1 sh -c 'cat > /etc/default/keelson-server && systemctl enable --now keelson-server' < "$T/settings"
export KUBECONFIG=$T/s1/lib/keelson/server/kubeconfig
eventually says 'All is well' k status
must says 'The cluster is upgraded' k upgrade "$T/next" --skip-backup
must inside s1 systemctl stop keelson-server
mkdir -p /run/fixture/manifests/shop/templates /run/wheels /run/model && cd /run/fixture || exit
cp -a "$T/s1/lib/keelson/server" server

step "a chart, settings, a model and a named backup"
printf 'apiVersion: v2\nname: shop\nversion: 1.0.0\n' > manifests/shop/Chart.yaml
cat > manifests/shop/templates/all.yaml <<'END'
{apiVersion: v1, kind: Secret, metadata: {name: login}, stringData: {password: "{{ randAlphaNum 16 }}"}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: chart}, data: {version: "{{ .Chart.Version }}"}}
END
TRAINED=$(PYTHONPATH=$HERE/../Models python3 -Bc 'import releases; print(releases.TRAINED)')
must mount --bind "$TRAINED/wheels" /run/wheels
export PIP_NO_INDEX=1 PIP_FIND_LINKS=/run/wheels KUBECONFIG=/run/fixture/server/kubeconfig
must k up --data-dir "$PWD/server" --api-listen 127.0.0.1:6443 --runtime process --node-name s1 --backup-dir "$PWD/backups" --manifests "$PWD/manifests"
eventually k wait --for condition=Ready manifestset/manifests --timeout 1s
must k patch clustersettings default --type merge -p '{"spec": {"registryMirrors": {"registry.example": ["http://127.0.0.1:5000"]}}}'
must k create configmap settings --from-literal colour=red
must k backup now red --keep-for 36500d
must k patch configmap settings -p '{"data": {"colour": "blue"}}'
printf 'def predict(rows):\n    return [1] * len(rows)\n' > /run/model/predict.py
printf 'town,rooms\nHilo,3\nKona,4\n' > "$T/rows.csv"
must k model serve /run/model --name m --example "$T/rows.csv"
must says rooms field model/m-1 ..schema
field model/m-1 ..schema > schema.txt
field modeldeployment/m ..contract > contract.txt
must test -s contract.txt

step "a child set with an overlay"
mkdir -p fleet/{root,app}
cat > fleet/root/app.yaml <<'END'
{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, metadata: {name: app, namespace: flux-system},
 spec: {path: ./app, prune: true, interval: 1m, sourceRef: {kind: GitRepository, name: flux-system},
        namePrefix: red-, targetNamespace: default, postBuild: {substitute: {TOWN: Hilo}}}}
END
echo '{apiVersion: v1, kind: ConfigMap, metadata: {name: town}, data: {name: "${TOWN}"}}' > fleet/app/town.yaml
must git -C fleet init -q --initial-branch main
must git -C fleet add .
must git -C fleet -c user.name=test -c user.email=test@example.org commit -m first
must git daemon --detach --export-all --listen=127.0.0.1 --base-path="$PWD"
must k sync add fleet --git git://127.0.0.1/fleet --path root --cluster-admin
eventually k wait --for condition=Ready manifestset/fleet-app --timeout 1s
must says '^Hilo$' field configmap/red-town .data.name
field manifestset/fleet-app .spec.overlay > overlay.txt

step "the outage of a host, which stays open, and two silences"
must k create deployment site --image host -- busybox httpd -f -p '$(POD_IP):8080' -h /run/fixture/fleet/app
must k patch deployment site --type json -p \
    '[{"op": "add", "path": "/spec/template/spec/containers/0/env", "value": [{"name": "POD_IP", "valueFrom": {"fieldRef": {"fieldPath": "status.podIP"}}}]}]'
must k expose deployment site --port 8080
must k create ingress site --rule 'site.example/*=site:8080'
visit() { $CURL -H 'Host: site.example' "http://$(field ingress/site '.status.loadBalancer.ingress[0].ip')/town.yaml"; }
for _ in $(seq 20); do eventually visit; sleep 0.5; done
must k scale deployment site --replicas 0
is_down() { visit; k get problems | grep RequestsFail; }
eventually is_down
k get problems --no-headers -o custom-columns=:.metadata.name,:.status.reason | awk '/RequestsFail/ { print $1 }' > outage.txt
must k problem silence "$(cat outage.txt)"
must k problem silence deployment/site --for 876000h
field clustersettings/default ..silences > silences.txt
must grep site silences.txt

step "a Problem and a recovery file"
must k create ingress lost --rule 'lost.example/*=absent:80'
eventually says 'NotFound' k get problems
must k delete ingress lost
eventually says 'NotFound +Outage +Ended' k get problems
k get problems --no-headers -o custom-columns=:.metadata.name | grep absent > problem.txt
must k backup recovery-file cluster.recovery
must k backup now last --keep-for 36500d
field secret/login .data.password > password.txt
k get controllerrevisions,deployments,replicasets -o name > names.txt
must k down --purge --data-dir "$PWD/server"
rm -rf server/node server/sync server/*.log server/upgrade/{new,previous}/*
find server -type f -size +1M ! -path '*/member/*' -delete
must tar -cSJf "$2" .
passed

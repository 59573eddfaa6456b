# An application from ordinary manifests: nginx in front of a Python app that keeps a counter in
# Redis. It is updated under load, killed part by part, and restored from a backup.
# Before it, the same node runs the chart of `helm create`, unchanged.
. "$(dirname "$0")/../Harness/harness.sh"
. "$SCENARIOS/Harness/images.sh"
neighbour

push_nginx nginx:1
layer /usr/bin/redis-check-rdb
# One program, which goes by its name.
mv "$LAYER"/usr/bin/redis-{check-rdb,server}
push redis:1 redis-server --protected-mode no --appendonly yes
layer /usr/bin/python3 "/usr/lib/$(basename "$(readlink -f /usr/bin/python3)")"
rm -rf "$LAYER"/usr/lib/python3*/{config-*,test}
libraries "$TOOLS/python"
push python:1 python3
helm() { KUBECONFIG=$DATA/kubeconfig "$TOOLS/helm/bin/helm" "$@"; }
must helm create "$T/chart"
push_nginx "$(helm template "$T/chart" | grep -o 'nginx:[0-9.]*')"
layer
push busybox:latest sh
up() { says 'runtime: containerd' k up $MIRROR; }
page() { on outside $CURL --max-time "${2:-30}" "http://192.0.2.2:30080/${1:-}"; }
answers() { eventually says "^$1 [0-9]+\$" page '' 3; }

step "the chart is installed, tested, upgraded and uninstalled"
must up
must helm install site "$T/chart" --wait --timeout 180s
must says 'Phase: +Succeeded' helm test site --timeout 180s
must helm upgrade site "$T/chart" --set replicaCount=2 --wait --timeout 180s
must says '^2$' field deployment/site-chart .status.readyReplicas
must helm uninstall site --wait --timeout 180s
must fails_with NotFound k get deployment/site-chart
must k delete pods --all

step "the application starts"
must k apply -f "$HERE/application.yaml"
answers one

step "the Python client in a pod, limited by RBAC"
must k create serviceaccount lister
must k create role lister --verb list --resource pods
must k create rolebinding lister --role lister --serviceaccount default:lister
must k apply -f - <<END
apiVersion: v1
kind: Pod
metadata: {name: client}
spec:
  restartPolicy: Never
  serviceAccountName: lister
  volumes: [{name: packages, hostPath: {path: "$TOOLS/python"}}]
  containers:
    - name: main
      image: python:1
      env: [{name: PYTHONPATH, value: /packages}]
      volumeMounts: [{name: packages, mountPath: /packages, readOnly: true}]
      args:
        - python3
        - -c
        - |
          from kubernetes import client, config
          config.load_incluster_config()
          api = client.CoreV1Api()
          print("pods", *(pod.metadata.name for pod in api.list_namespaced_pod("default").items))
          for call in (lambda: api.list_namespaced_secret("default"), api.list_pod_for_all_namespaces):
              try:
                  call()
              except client.ApiException as error:
                  print("refused", error.status, end=" ")
END
eventually says 'Succeeded|Failed' field pod/client .status.phase
must says '^pods .*redis-0' k logs client
must says '^refused 403 refused 403' k logs client
must k delete pod client

step "a rolling update under load"
must k rollout status deployment/app --timeout 180s
(until [ -e "$T/enough" ]; do page '[1-20]' 2>&1; done > "$T/responses") &
load=$!
eventually grep -q '^one' "$T/responses"
must k patch deployment app --type json \
    -p '[{"op": "replace", "path": "/spec/template/spec/containers/0/env/0/value", "value": "two"}]'
must k rollout status deployment/app --timeout 180s
has_pods() { [ "$(k get pods -l "app=$1" -o name | wc -l)" = "$2" ]; }
eventually has_pods app 2
must k rollout restart deployment/front
must k rollout status deployment/front --timeout 180s
eventually has_pods front 1
touch "$T/enough"
wait $load
must not grep -vE '^(one|two) [0-9]+$' "$T/responses"
must grep -q '^two' "$T/responses"
step "$(wc -l < "$T/responses") requests, none lost"

step "kill -9 of a container, of containerd and of the server"
# The PID namespace holds nothing but this scenario's processes.
count=$(page | cut -d' ' -f2)
kill -9 "$(pidof redis-server)"
eventually says '^1$' field pod/redis-0 '.status.containerStatuses[0].restartCount'
answers two
must test "$(page | cut -d' ' -f2)" -gt "$count"
kill -9 "$(pidof containerd)"
must says '^two' page
eventually k exec redis-0 -- sh -c true
kill -9 "$(server_pid)"
must says '^two' page
eventually up
eventually k exec redis-0 -- sh -c true
must says '^1$' field pod/redis-0 '.status.containerStatuses[0].restartCount'

step "backup, wipe and restore"
must k snapshot save "$T/backup" --command-timeout 60s
must k down --purge
eventually not pidof containerd containerd-shim-runc-v2 nginx redis-server
must not grep "$T" /proc/mounts
rm -rf "$T/.keelson"
must k snapshot restore "$T/backup" --data-dir "$DATA"
step "restored"
must up
# A snapshot has no files, so Redis waits until it is told to start empty.
eventually fails_with 'its directory is missing' k status
must mkdir -p -m 777 "$(grep -om1 'mkdir -p -m 777 [^ ]*' "$T/heard" | cut -d' ' -f5)"
answers two
passed

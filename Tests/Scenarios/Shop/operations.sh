# The reference application is updated under load, killed part by part, and restored from a snapshot.
# Before it, the same node runs the chart of `helm create`, unchanged.
. "$(dirname "$0")/../Harness/harness.sh"
. "$SCENARIOS/Harness/images.sh"
. "$HERE/shop.sh"
neighbour
SHOP_ADDRESS=192.0.2.2

helm() { KUBECONFIG=$DATA/kubeconfig "$TOOLS/helm/bin/helm" "$@"; }
must helm create "$T/chart"
push_nginx "$(helm template "$T/chart" | grep -o 'nginx:[0-9.]*')"
layer
push busybox:latest sh
up() { says 'runtime: containerd' k up $MIRROR; }
page() { on outside $CURL --max-time 30 "http://$SHOP_ADDRESS:30080/"; }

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
open_shop
must k config set-context --current --namespace shop
must k patch service web -p '{"spec": {"type": "NodePort", "ports": [{"port": 80, "nodePort": 30080}]}}'
must k scale deployment/api --replicas 2
write_orders

step "the Python client in a pod, limited by RBAC"
must k create serviceaccount lister
must k create role lister --verb list --resource pods
must k create rolebinding lister --role lister --serviceaccount shop:lister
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
      image: localhost/shop-api:1
      env: [{name: PYTHONPATH, value: /packages}]
      volumeMounts: [{name: packages, mountPath: /packages, readOnly: true}]
      command:
        - $(readlink -f /usr/bin/python3)
        - -c
        - |
          from kubernetes import client, config
          config.load_incluster_config()
          api = client.CoreV1Api()
          print("pods", *(pod.metadata.name for pod in api.list_namespaced_pod("shop").items))
          for call in (lambda: api.list_namespaced_secret("shop"), api.list_pod_for_all_namespaces):
              try:
                  call()
              except client.ApiException as error:
                  print("refused", error.status, end=" ")
END
eventually says 'Succeeded|Failed' field pod/client .status.phase
must says '^pods .*db-0' k logs client
must says '^refused 403 refused 403' k logs client
must k delete pod client

step "a rolling update under load"
must k rollout status deployment/api --timeout 180s
(until [ -e "$T/enough" ]; do page 2>&1; done > "$T/responses") &
load=$!
eventually grep -q '^welcome' "$T/responses"
must k set env deployment/api GREETING=again
must k rollout status deployment/api --timeout 180s
has_pods() { [ "$(k get pods -l "app=$1" -o name | wc -l)" = "$2" ]; }
eventually has_pods api 2
must k rollout restart deployment/web
must k rollout status deployment/web --timeout 180s
eventually has_pods web 1
touch "$T/enough"
wait $load
must not grep -vE '^(welcome|again|[0-9]+)$' "$T/responses"
must grep -q '^again' "$T/responses"
step "$(grep -c '^[a-z]' "$T/responses") requests, none lost"

step "kill -9 of a container, of containerd and of the server"
# The PID namespace holds nothing but this scenario's processes.
kill -9 "$(pgrep --oldest --exact postgres)"
eventually says '^1$' field pod/db-0 '.status.containerStatuses[0].restartCount'
eventually says '^again$' page
kill -9 "$(pidof containerd)"
must says '^again$' page
eventually k exec db-0 -- sh -c true
kill -9 "$(server_pid)"
must says '^again$' page
eventually up
eventually k exec db-0 -- sh -c true
must says '^1$' field pod/db-0 '.status.containerStatuses[0].restartCount'
stop_orders
eventually says '^again$' shop /
shop_has /orders "$T/orders"

step "backup, wipe and restore"
must k snapshot save "$T/backup" --command-timeout 60s
must k down --purge
eventually not pidof containerd containerd-shim-runc-v2 nginx postgres
must not grep "$T" /proc/mounts
rm -rf "$T/.keelson"
must k snapshot restore "$T/backup" --data-dir "$DATA"
step "restored"
must up
import_shop
# A snapshot has no files, so the pods wait until they are told to start with empty volumes.
has_remedies() { fails_with 'its directory is missing' k status && [ "$(grep -o 'mkdir -p -m 777 [^ ]*' "$T/heard" | sort -u | wc -l)" = 2 ]; }
eventually has_remedies
for directory in $(grep -o 'mkdir -p -m 777 [^ ]*' "$T/heard" | cut -d ' ' -f 5); do must mkdir -p -m 777 "$directory"; done
eventually k exec -n shop deployment/api -- "$(readlink -f /usr/bin/python3)" /app/api.py migrate
eventually says '^again$' page
passed

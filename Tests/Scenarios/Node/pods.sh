# What a pod gets on either runtime: `pods.sh KEELSON process|containerd`.
. "$(dirname "$0")/../Harness/harness.sh"
RUNTIME=$2
neighbour
ACCOUNT=/var/run/secrets/kubernetes.io/serviceaccount

# Once the file $T/later exists, the server's wall clock is 700 seconds ahead.
must gcc -shared -fPIC -o "$T/clock.so" -x c - <<END
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
int clock_gettime(clockid_t clock, struct timespec *time) {
    int result = syscall(SYS_clock_gettime, clock, time);
    if (clock == CLOCK_REALTIME && access("$T/later", F_OK) == 0) time->tv_sec += 700;
    return result;
}
END
must says 'is up' env LD_PRELOAD="$T/clock.so" "$KEELSON" up --runtime "$RUNTIME"
eventually k get serviceaccount/default configmap/kube-root-ca.crt
must k create service clusterip shop-db --tcp 5432

# pod NAME 'SCRIPT' 'CONTAINER FIELDS' 'POD FIELDS'
pod() {
    must k apply -f - <<END
apiVersion: v1
kind: Pod
metadata: {name: $1}
spec: {restartPolicy: Never, terminationGracePeriodSeconds: 1, ${4:+$4,}
  containers: [{name: main, image: host, command: [sh, -c, "$2"], ${3:-}}]}
END
}
inside() { k exec client -- sh -c "$1"; }
pod client 'exec sleep 1000' 'volumeMounts: [{name: short, mountPath: /run/short}]' \
    'volumes: [{name: short, projected: {sources: [{serviceAccountToken: {path: token, expirationSeconds: 600}}]}}]'
pod bare "ls $ACCOUNT/token; env" '' 'automountServiceAccountToken: false, enableServiceLinks: false'
pod root 'true' 'securityContext: {runAsNonRoot: true}'
pod locked "id -u; id -G; grep -E 'CapBnd|CapEff|NoNewPrivs|Seccomp:' /proc/self/status; touch /var/tmp/$(basename "$T")" \
    'securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}' \
    'securityContext: {runAsUser: 7, runAsGroup: 8, supplementalGroups: [9], seccompProfile: {type: RuntimeDefault}}'
pod profile 'true' 'securityContext: {seccompProfile: {type: Localhost, localhostProfile: own.json}}'
pod shared 'readlink /proc/self/ns/net' '' 'hostNetwork: true'
pod helped 'until [ -e /run/work/up ]; do sleep 0.1; done' 'volumeMounts: [{name: work, mountPath: /run/work}]' \
    'volumes: [{name: work, emptyDir: {}}], initContainers: [{name: sidecar, image: host, restartPolicy: Always,
     command: [sh, -c, "touch /run/work/up; exec sleep 1000"], volumeMounts: [{name: work, mountPath: /run/work}]}]'
pod greedy 'head -c 2M /dev/zero > /run/work/file; exec sleep 1000' 'volumeMounts: [{name: work, mountPath: /run/work}]' \
    'volumes: [{name: work, emptyDir: {sizeLimit: 1Mi}}]'
must openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pod -keyout "$T/key" -out "$T/crt"
cat "$T/key" "$T/crt" > "$T/pem"
# The hook holds the others back: refused probes would use up the pod's share of Events.
probed() { echo "{name: $1, image: host, command: [sleep, '1000'], readinessProbe: {$2, periodSeconds: 1, timeoutSeconds: 30}},"; }
must k apply -f - <<END
apiVersion: v1
kind: Pod
metadata: {name: probed}
spec:
  terminationGracePeriodSeconds: 1
  containers: [
    {name: a-first, image: host, command: [/usr/bin/python3, "$HERE/probed.py", "\$(IP)", "$T/pem"],
     env: [{name: IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}],
     lifecycle: {postStart: {exec: {command: [bash, -c,
       'for port in 8080 8443 9090; do until true < /dev/tcp/\$IP/\$port; do sleep 0.2; done; done']}}}},
    $(probed a-open 'httpGet: {port: 8080, path: /open}')
    $(probed b-https 'httpGet: {port: 8443, path: /open, scheme: HTTPS}')
    $(probed c-grpc 'grpc: {port: 9090}')
    $(probed d-moved 'httpGet: {port: 8080, path: /moved}')
    $(probed e-sick 'grpc: {port: 9090, service: sick}')
  ]
END

step "Service variables and names"
must k wait pod/client --for condition=Ready --timeout 180s
address=$(field service/shop-db .spec.clusterIP)
must says "^$address 5432 tcp://$address:5432\$" inside 'echo $SHOP_DB_SERVICE_HOST $SHOP_DB_SERVICE_PORT $SHOP_DB_PORT'
must says '^search default.svc.cluster.local svc.cluster.local cluster.local' inside 'cat /etc/resolv.conf'
eventually says "^$address " inside 'getent hosts shop-db'
eventually says 'Succeeded' field pod/bare .status.phase
must says 'token.*No such file' k logs bare
must grep -q ^KUBERNETES_SERVICE_HOST= "$T/heard"
must not grep SHOP_DB "$T/heard"

step "the token"
must says '^default$' inside "cat $ACCOUNT/namespace"
must fails_with 'Read-only file system' inside "touch $ACCOUNT/other"
must says 'system:serviceaccount:default:default.* cannot list' inside "curl -sS --cacert $ACCOUNT/ca.crt \
    -H \"Authorization: Bearer \$(cat $ACCOUNT/token)\" https://\$KUBERNETES_SERVICE_HOST:\$KUBERNETES_SERVICE_PORT/api/v1/pods"

step "securityContext"
eventually says 'Failed' field pod/locked .status.phase
flat() { "$@" | tr -s '\n\t' ' '; }
must says '^7 8 9 CapEff: 0+ CapBnd: 0+ NoNewPrivs: 1 Seccomp: 2 .*Read-only file system' flat k logs locked
waiting() { field "pod/$1" '.status.containerStatuses[0].state.waiting.message'; }
eventually says 'runAsNonRoot' waiting root
eventually says 'localhostProfile .* is not supported' waiting profile

step "probes"
eventually says 'statuscode: 500' k get events
eventually says 'NOT_SERVING' k get events
eventually says '^true true true true false false$' field pod/probed '.status.containerStatuses[*].ready'

step "hostNetwork, a sidecar, and emptyDir's sizeLimit"
eventually says Succeeded field pod/shared .status.phase
must test "$(k logs shared)" = "$(readlink /proc/self/ns/net)"
eventually says Succeeded field pod/helped .status.phase
eventually says '^Failed Evicted$' field pod/greedy '.status.phase} {.status.reason'

step "a shim keeps less than 0.5 MB"
shim=$(ps -o ppid= -p "$(pgrep -of "^/usr/bin/python3 $HERE/probed.py")")
# How much of the binary's page cache is mapped as well depends on the kernel.
is_small() { awk '/^Anonymous:/ { print; small = $2 <= 488 } END { exit !small }' "/proc/${shim// /}/smaps_rollup"; }
eventually is_small

step "a token is rotated, and ends with its pod"
status() { curl -s -o /dev/null -w '%{http_code}' --cacert "$DATA/pki/ca.crt" -H "Authorization: Bearer $1" https://127.0.0.1:6443/api; }
first=$(inside 'cat /run/short/token')
must says 200 status "$first"
touch "$T/later"
eventually says 401 status "$first"
has_new_token() { second=$(inside 'cat /run/short/token') && [ "$(status "$second")" = 200 ]; }
eventually has_new_token
must k delete pod client
eventually says 401 status "$second"
passed

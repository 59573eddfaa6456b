# The harness itself: its checks refuse unrelated errors, and its default cluster has a working tenant.
. "$(dirname "$0")/harness.sh"

step "an error is not a no"
must not grep absent /dev/null
must not says absent echo present
must not says absent false
for check in 'not true' 'not no-such-program' 'not grep absent /no/such/file' 'not k get pods' 'not says present echo present' \
    'not says absent no-such-program' 'not says absent k get pods' 'not says absent k status' 'not says ( true' \
    'fails_with reason echo reason' 'fails_with reason no-such-program'; do
    ! $check > /dev/null 2>&1 || fail "$check has passed"
done
second_attempt() { grep word "$1" && { [ -e "$T/tried" ] || ! touch "$T/tried"; }; }
eventually second_attempt - <<< word

step "a failing scenario prints its logs"
# scenario CODE: runs it as a scenario of its own.
scenario() { printf '. %q\n%s\n' "$SCENARIOS/Harness/harness.sh" "$1" > "$T/inner.sh"; PATIENCE=1 bash "$T/inner.sh" "$KEELSON"; }
for failure in 'must false' 'exit 3' 'echo $unset'; do
    must fails_with 'last words' scenario "echo 'last words' > \$T/s1.log; $failure"
done
must fails_with 'left a containerd shim' scenario \
    'exec -a "containerd-shim-runc-v2 -address /run/keelson/x" sleep 999 & until shims; do sleep 0.1; done; passed'

step "two nodes and a tenant"
cluster
import_hello
tenant team
must as_tenant team k apply -f - <<< '{apiVersion: v1, kind: Pod, metadata: {name: web}, spec: {nodeName: a1,
    containers: [{name: c, image: "localhost/hello:1"}]}}'
as_tenant team eventually says 'Hello from a container' k exec web -- wget -qO- http://127.0.0.1:8080
must fails_with Forbidden as_tenant team k get pods -n default
must fails_with 'violates PodSecurity' as_tenant team k apply -f - <<< '{apiVersion: v1, kind: Pod, metadata: {name: host},
    spec: {containers: [{name: c, image: host, command: [sleep, "999"]}]}}'
must k get nodes
passed

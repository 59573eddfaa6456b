# containment.sh KEELSON [COMPONENT:FAULT...]: on three servers that run the quickstart under load, the work for one
# object traps, spins and allocates. It needs the build with planted bugs, which has InjectedFault.
. "$(dirname "$0")/../Harness/harness.sh"
cluster s1 s2 s3 -- --process-memory-limit 1Gi
import_hello
must k apply -f "$ROOT/manifests/quickstart/1-web.yaml" -f "$ROOT/manifests/quickstart/2-model.yaml" --wait --timeout="${PATIENCE}s"
tenant shop; tenant bank
INFER=(-d "@$ROOT/manifests/iris-request.json" "http://$(field service/iris .spec.clusterIP)/v2/models/iris/infer")
for node in s1 s2 s3; do eventually on $node $CURL "${INFER[@]}"; done
terms() { k endpoint status --cluster -w json | grep -o '"raftTerm": *[0-9]*' | sort -u; }
TERMS=$(terms)
must test -n "$TERMS"

load() {
    local round=0 n
    until [ -e "$T/enough" ]; do
        for n in 1 2 3; do
            on s$n $CURL "${INFER[@]}" > /dev/null || echo "a model request at s$n"
            at 10.9.0.$n annotate namespace default --overwrite "round=$((round += 1))" > /dev/null || echo "a write at s$n"
        done
        sleep 0.2
    done > "$T/lost" 2>&1
    echo $round > "$T/rounds"
}
load & LOAD=$!

deployment() {
    k apply -f - <<END
{apiVersion: apps/v1, kind: Deployment, metadata: {name: $1, annotations: {${2:-}}}, spec: {selector: {matchLabels: {app: $1}},
 template: {metadata: {labels: {app: $1}}, spec: {nodeName: s1, terminationGracePeriodSeconds: 1, containers: [{name: c, image: "localhost/hello:1"}]}}}}
END
}
is_calm() { ! k status 2>&1 | grep quarantined; }
shift
[ $# != 0 ] || set -- {deployment-controller,node}:{trap,loop,allocate}
for entry in "$@"; do
    component=${entry%:*} fault=${entry#*:}
    step "$fault in $component"
    key=faults.keelson.dev/$component
    if [ "$component" = node ]; then
        kind=Pod
        must as_tenant shop k apply -f - <<END
{apiVersion: v1, kind: Pod, metadata: {name: $fault, annotations: {$key: $fault}},
 spec: {nodeName: s1, terminationGracePeriodSeconds: 1, containers: [{name: c, image: "localhost/hello:1"}]}}
END
    else
        kind=Deployment
        must as_tenant shop deployment "$fault" "$key: $fault"
    fi
    began=$SECONDS
    must as_tenant bank deployment other
    must as_tenant bank k wait --for=condition=Available deployment/other --timeout="${PATIENCE}s"
    step "another tenant's Deployment was ready after $((SECONDS - began)) s"
    eventually fails_with "$kind shop/$fault is quarantined: .* in HostSystem.InjectedFault.strike" k status
    grep quarantined "$T/heard"
    eventually as_tenant shop says "Quarantined .*${kind,,}/$fault" k get events
    if [ "$fault" = trap ]; then
        must as_tenant shop k annotate "${kind,,}/$fault" "$key-"
        must as_tenant shop k wait "${kind,,}/$fault" --timeout="${PATIENCE}s" \
            --for="condition=$([ $kind = Pod ] && echo Ready || echo Available)"
    fi
    must as_tenant shop k delete "${kind,,}/$fault" --timeout="${PATIENCE}s"
    must as_tenant bank k delete deployment/other
    eventually is_calm
done

touch "$T/enough"; wait $LOAD
step "$(cat "$T/rounds") writes and as many model requests"
must not grep . "$T/lost"
must test "$(terms)" = "$TERMS"
must says '^0( 0)*$' field pods '.items[*].status.containerStatuses[*].restartCount'
passed

# Events in a store of their own, on two joined servers of which one has the flag.
. "$(dirname "$0")/../Harness/harness.sh"

STORE=http://10.9.0.254:2379
start_store() {
    "$KEELSON" store --data-dir "$T/events" --listen-client-urls http://0.0.0.0:2379 \
        --advertise-client-urls $STORE 2>> "$T/events.log" &
    EVENTS=$!
}
event() {
    cat > "$T/event.yaml" <<END
{apiVersion: v1, kind: Event, metadata: {name: $2, namespace: $1}, reason: Tried, involvedObject: {kind: Pod, name: p, namespace: $1}}
END
    k create -f "$T/event.yaml" "${@:3}"
}
second() { etcdctl --endpoints $STORE get --prefix "$@"; }
first() { k get --raw "/keelson/v1/history/objects?resource=$1"; }
FIRST=(s1 server --api-listen 10.9.0.1:6443 --roles "store,api,controllers")

use_machines
step "only Events can be moved"
for text in "/pods#$STORE" "$STORE" '/events#' "/events#$STORE,/pods#$STORE"; do
    must fails_with 'expected /events#URL' k server --store-overrides "$text"
done

export ETCD_ELECTION_TIMEOUT=3000
plug s1 0 1
plug s2 0 2
start_store
at_exit 'kill -9 $EVENTS'
start "${FIRST[@]}" --store-overrides "/events#$STORE"
tenant shop
creates event shop one
start s2 $(invitation server) --roles store,api,controllers

step "both servers keep Events there, with a lease, and nothing else"
"$KEELSON" get events -n shop --watch --server https://10.9.0.2:6443 > "$T/watched" &
WATCH=$!
creates event shop two --server https://10.9.0.2:6443
creates event shop three
eventually says '^3$' grep -c Tried "$T/watched"
kill $WATCH
must says event/one as_tenant shop k get events -o name
must says 'event.*/two' k get events.events.k8s.io -n shop -o name
must says /registry/core/events/shop/two second --keys-only /
must not says '^/(keelson|registry/core/[^e])' second --keys-only /
must says '"lease":[1-9]' second -w json /registry/core/events/shop/one
must fails_with 'no history' first events
must first configmaps

step "the rules of the namespace hold across both stores"
must fails_with 'already exists' event shop one
must fails_with 'not found' event missing one
must k apply -f - <<END
{apiVersion: v1, kind: ResourceQuota, metadata: {name: events, namespace: shop}, spec: {hard: {count/events: 4}}}
END
creates event shop four
must fails_with 'exceeded quota' event shop five

step "a quota holds if it is recounted while an Event is on its way to the second store"
must k patch quota events -n shop -p '{"spec": {"hard": {"count/events": 5}}}'
must nft -f - <<END
table ip held { chain input { type filter hook input priority 0; ip saddr 10.9.0.1 tcp dport 2379 ip length > 1000 counter drop; }; }
END
k create -f - > "$T/held" 2>&1 <<END &
{apiVersion: v1, kind: Event, metadata: {name: held, namespace: shop}, message: x$(seq -s '' 900), involvedObject: {kind: Pod, name: p, namespace: shop}}
END
HELD=$!
eventually says 'packets [1-9]' nft list table ip held
must at 10.9.0.2 patch quota events -n shop -p '{"spec": {"hard": {"pods": 9}}}'
eventually says 'pods: 0/9' at 10.9.0.2 get quota events -n shop
creates event shop five --server https://10.9.0.2:6443
must nft delete table ip held
wait $HELD
eventually fails_with 'exceeded quota' event shop six
must says '^5$' grep -c . <(k get events -n shop -o name)
eventually says 'count/events: 5/5' k get quota events -n shop
must k delete namespace shop
must not says /shop/ second --keys-only /
must fails_with 'not found' event shop late

step "without that store, status says so and the controllers go on"
kill -9 $EVENTS
eventually fails_with 'Events cannot be stored' k status
eventually fails_with 'store of Events does not respond' event default lost
must k create deployment web --image none --replicas 20
eventually says '^20$' field deployment/web .status.replicas
start_store
creates event default back
eventually not says 'Events cannot' sh -c "$KEELSON status; true"

step "a restart without the flag remembers it, and none takes it back"
stop s1
start "${FIRST[@]}"
eventually says event/back k get events -o name
stop s1
start "${FIRST[@]}" --store-overrides none
creates event default home
must not says /home second --keys-only /
eventually says 'another store than the cluster' at 10.9.0.2 status
stop s2
start s2 server --roles store,api,controllers
eventually says event/home at 10.9.0.2 get events -o name
passed

# Sourced by train.sh: a store of three members, and the gateway in front of it.

step "the store"
members=m1=http://127.0.0.1:23801,m2=http://127.0.0.1:23802,m3=http://127.0.0.1:23803
member() {
    "$KEELSON" store --name "m$1" --data-dir "$T/m$1" --initial-cluster "$members" \
        --{listen,initial-advertise}-peer-urls="http://127.0.0.1:2380$1" --{listen,advertise}-client-urls="http://127.0.0.1:2379$1" \
        --election-timeout 5000 --bcrypt-cost 4 "${@:2}" >> "$T/m$1.log" 2>&1 &
    member_process=$!
    disown
}
head -c 32 /dev/urandom | base64 > "$T/key"
member 1 --backup-dir "$T/archive" --backup-continuous --encryption-key-file "$T/key"
member 2
member 3
export ETCDCTL_ENDPOINTS=http://127.0.0.1:23791
eventually etcdctl put /services/first ready

# message TEXT: a gRPC message with these bytes, in printf's notation, in $T/message.
message() {
    printf '%b' "$1" > "$T/bytes"
    local size; size=$(wc -c < "$T/bytes")
    { printf '%b' "$(printf '\\x00\\x00\\x00\\x%02x\\x%02x' $((size / 256)) $((size % 256)))"; cat "$T/bytes"; } > "$T/message"
}
GRPC=(-d "$T/message" -H 'content-type: application/grpc' -H 'te: trailers')
# calls COUNT METHOD TEXT [FLAG...]: that many calls to each member, and some from a client that waits for each answer.
calls() {
    local number
    message "$3"
    for number in 1 2 3; do
        load "$1" -c4 -m12 "${GRPC[@]}" "${@:4}" "http://127.0.0.1:2379$number/etcdserverpb.$2"
        # A refused call has the status 200 too, but no body.
        must not grep -F '(0) data' "$T/heard"
        load $(($1 / 20)) "${GRPC[@]}" "${@:4}" "http://127.0.0.1:2379$number/etcdserverpb.$2"
    done
}
KEY='\x0a\x0f/services/first' PREFIX='\x0a\x0a/services/\x12\x0a/services0'
SMALL="$KEY\\x12\\x64$(printf '%0100d' 0)" LARGE="$KEY\\x12\\x80\\x18$(printf '%03072d' 0)"
for number in $(seq 40); do must etcdctl put "/services/number-$number" "10.0.0.$number"; done
calls 3000 KV/Put "$SMALL"
calls 6000 KV/Range "$KEY"
calls 2000 KV/Range "$KEY\\x38\\x01"
calls 400 KV/Range "$PREFIX"
calls 200 Lease/LeaseGrant '\x08\x02'
for number in 1 2 3 1 2 3; do ETCDCTL_ENDPOINTS=127.0.0.1:2379$number etcdctl watch --prefix /services/ > /dev/null & watchers+=($!); done
# If the key exists, it is written; otherwise it is read.
calls 600 KV/Txn "\\x0a\\x17\\x08\\x01\\x10\\x02\\x1a\\x0f/services/first\\x30\\x00\\x12\\x79\\x12\\x77$SMALL\\x1a\\x13\\x0a\\x11$KEY"
calls 200 KV/Put "$LARGE"
must kill "${watchers[@]}"

step "a restart, a snapshot, and new keys from Go's client with a compaction"
must kill "$member_process"
eventually test ! -e "/proc/$member_process"
member 3
ETCDCTL_ENDPOINTS=127.0.0.1:23793 eventually etcdctl get /services/first
profiled snapshot save "$T/snapshot" --encryption-key-file "$T/key"
profiled snapshot restore "$T/snapshot" --data-dir "$T/restored" --encryption-key-file "$T/key"
must etcdctl check datascale --load s --auto-compact --auto-defrag

step "the gateway"
mkdir "$T/gateway"
cat > "$T/gateway/routes.json" <<END
{"routes": {"n/store": {"namespace": "n", "name": "store", "model": "store", "mainPort": "http", "http2Ports": ["grpc"],
    "shares": {"": 100}, "queueLimit": 1000, "queueSeconds": 120, "replicas": [
        {"address": "127.0.0.1", "revision": "", "ports": {"http": 23791, "grpc": 23791}},
        {"address": "127.0.0.1", "revision": "", "ports": {"http": 23792, "grpc": 23792}}]}},
 "listeners": [{"address": "127.0.0.1", "port": 8001, "target": {"route": {"key": "n/store", "port": "http"}}},
    {"address": "127.0.0.1", "port": 8002, "target": {"route": {"key": "n/store", "port": "grpc"}}},
    {"address": "127.0.0.1", "port": 8003, "target": {"ingress": {"usesTLS": false}}}],
 "ingress": {"certificates": {}, "rules": [
    {"host": "", "path": "/", "isExact": false, "target": {"route": {"key": "n/store", "port": "http"}}}]}}
END
"$KEELSON" model-gateway "$T/gateway" > "$T/gateway.log" 2>&1 & disown
eventually $CURL http://127.0.0.1:8001/version
echo '{"key": "L3NlcnZpY2VzL2ZpcnN0", "serializable": true}' > "$T/query"
for port in 8001 8003; do
    load 6000 --h1 -c24 -d "$T/query" "http://127.0.0.1:$port/v3/kv/range"
    load 2000 --h1 -c2 "http://127.0.0.1:$port/version"
    load 3000 -c3 -m8 -d "$T/query" "http://127.0.0.1:$port/v3/kv/range"
done
message "$KEY\\x38\\x01"
load 6000 -c3 -m8 "${GRPC[@]}" http://127.0.0.1:8002/etcdserverpb.KV/Range

step "the store with authentication"
for command in 'user add root:secret' 'user grant-role root root' 'role add services' 'user add client:secret' \
    'role grant-permission services readwrite --prefix /services/' 'user grant-role client services' 'auth enable'; do
    must etcdctl $command
done
token=$($CURL "$ETCDCTL_ENDPOINTS/v3/auth/authenticate" -d '{"name": "client", "password": "secret"}' | sed 's/.*"token":"\([^"]*\)".*/\1/')
calls 600 KV/Put "$SMALL" -H "token: $token"
calls 1200 KV/Range "$KEY" -H "token: $token"
unset ETCDCTL_ENDPOINTS

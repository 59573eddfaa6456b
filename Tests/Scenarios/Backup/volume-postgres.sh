# The reference application, with its database under writes, is rehearsed, and outlives the deletion of its namespace, the loss of its node, and the loss of every disk.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/volume-helpers.sh"
. "$SCENARIOS/Shop/shop.sh"
use_machines
seaweedfs
openssl rand -base64 32 > /run/key
BIN=$ROOT/.build/tools/postgresql/bin
export ETCD_ELECTION_TIMEOUT=3000
plug s1 0 1; plug s2 0 2; plug s3 0 3; plug a1 1 1
others() {
    for name in s2 s3; do start $name $(invitation server); done
    start a1 $(invitation agent)
    eventually ready_nodes 4
}
with_s3 start s1 server --api-listen 10.9.0.1:6443 --runtime containerd \
    --backup-dir s3://bucket/prod --backup-continuous --encryption-key-file /run/key
others
cp "$KUBECONFIG" /run/kubeconfig

SHOP_ADDRESS=10.9.0.1
for name in s1 s2 s3; do must k cordon $name; done
open_shop "$T"/{a1,s1,s2,s3}
for name in s1 s2 s3; do must k uncordon $name; done
upload 8
node_of() { k get pod db-0 -n "$1" -o 'jsonpath={.spec.nodeName}'; }
back_up() { must k volume backup uploads -n shop; must says frozen k volume backup data-db-0 -n shop; }
service=$(k get service db -n shop -o 'jsonpath={.spec.clusterIP}')
client() { on "${MACHINE:-s1}" env PGHOST="$service" PGUSER=postgres PGPASSWORD=first PGCONNECT_TIMEOUT=5 "$BIN/$1" "${@:2}"; }
sql() { client psql -qAtX -v ON_ERROR_STOP=1 -c "$1"; }
creates sql 'create extension amcheck'
must client pgbench -qi
must says '^a1$' node_of shop

# write: commits rows until the database goes, and notes each acknowledged one.
write() {
    local first; first=$(sql 'select coalesce(max(id), 0) + 1 from orders')
    client pgbench -n -c 2 -R 100 -T 1000 > /dev/null 2>&1 &
    : > "$T/committed"
    seq "$first" 10000000 | sed 's/.*/insert into orders values (&) returning id; select from pg_sleep(0.01);/' \
        | client psql -qAtX -v ON_ERROR_STOP=1 >> "$T/committed" 2> /dev/null &
    eventually test "$first" -gt 0 -a -s "$T/committed"
}
committed() { grep . "$T/committed" | tail -n 1; }
# has_rows LAST: every row up to that one is there, the balances agree, and PostgreSQL finds no damage.
has_rows() {
    eventually sql 'select 1'
    must says "^$1$" sql "select count(*) from orders where id <= $1"
    must says '^t$' sql 'select (select sum(abalance) from pgbench_accounts) = (select sum(bbalance) from pgbench_branches)
        and (select sum(bbalance) from pgbench_branches) = (select sum(delta) from pgbench_history)'
    must client pg_amcheck --heapallindexed --parent-check postgres
    must says '^0$' sql 'select sum(checksum_failures) from pg_stat_database'
    # A rehearsal's Ingress is not reached from here.
    [ -n "${MACHINE:-}" ] || { eventually shop /uploads; shop_has /uploads "$T/uploads"; }
}

step "a rehearsal on a fifth machine"
write
last=$(committed)
# Unlike the backup of a volume, this also waits for the images.
must k backup now first
must k create configmap saved
eventually with_s3 k snapshot apply s3://bucket/prod configmaps/saved --dry-run --encryption-key-file /run/key
state() { k get pods,pvc,pv -A -o 'jsonpath={..uid} {..restartCount}'; k volume list data-db-0 -n shop | cut -d' ' -f1; }
state > "$T/state"
plug r1 2 1
diagnose() { is_down r1 || KUBECONFIG=$T/r1/kubeconfig k status; }
must nft -f - <<< 'table ip watch { chain c { type filter hook forward priority 0; ip saddr 10.9.2.1 counter; }; }'
with_s3 start r1 server --api-listen 10.9.2.1:6443 --runtime containerd --restore-from s3://bucket/prod --rehearsal --encryption-key-file /run/key
MACHINE=r1 has_rows "$last"
KUBECONFIG=$T/r1/kubeconfig must k delete namespace shop
KUBECONFIG=$T/r1/kubeconfig must k delete backuppolicy,nodes --all
stop r1
must says 'packets 0 ' nft list table ip watch
must diff "$T/state" <(state)
must with_s3 k snapshot verify s3://bucket/prod --encryption-key-file /run/key
must test "$(committed)" -gt "$last"

step "the namespace is deleted"
back_up
cat "$T/heard"
before=$(date -u +%FT%T.%3NZ)
must k delete namespace shop
last=$(committed)
must k restore -n shop --to "$before" --yes
grep -i volume "$T/said"
has_rows "$last"

step "its node is lost"
write
last=$(committed)
back_up
wipe() {
    stop "$1" -KILL
    eventually on "$1" "$KEELSON" down --purge --data-dir "$T/$1"
    must rm -rf "${T:?}/$1"
}
wipe a1
for claim in uploads data-db-0; do must k volume move $claim -n shop --to s2; done
cat "$T/said"
has_rows "$last"
must says '^s2$' node_of shop
must k node remove a1

step "every disk is lost"
write
last=$(committed)
back_up
must k create configmap last
eventually with_s3 k snapshot apply s3://bucket/prod configmaps/last --dry-run --encryption-key-file /run/key
for name in s1 s2 s3; do wipe $name; done
export KUBECONFIG=/run/kubeconfig
with_s3 start s1 server --api-listen 10.9.0.1:6443 --runtime containerd \
    --restore-from s3://bucket/prod --encryption-key-file /run/key
others
has_rows "$last"
must says 'loses the volume of claim shop/data-db-0; last backup .*keelson volume move data-db-0 -n shop' k node remove s2
eventually says 'its volume is on node s2, which does not exist.*keelson volume move data-db-0 -n shop' k status
for claim in uploads data-db-0; do must k volume move $claim -n shop --to s3; done
has_rows "$last"
passed

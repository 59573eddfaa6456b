# `keelson migrate` with one member of Debian's etcd: users, history, leases, and what it refuses.
# The argument names another etcd.
. "$(dirname "$0")/../Harness/harness.sh"
use_machines
cd "$T" || exit
ETCD=${2:-etcd}
export ETCDCTL_DIAL_TIMEOUT=${PATIENCE}s ETCDCTL_COMMAND_TIMEOUT=${PATIENCE}s ETCD_BCRYPT_COST=4
start_etcd() { "$ETCD" --data-dir "$1" >> etcd.log 2>&1 & etcd=$!; disown; }
end() { kill "${2:--TERM}" "$1"; eventually test ! -e "/proc/$1"; }
ctl() { etcdctl --user root:secret "$@"; }
migrate() { "$KEELSON" migrate etcd --data-dir store --user root:secret; }
# A background job empties its log too late: the next command could still read the lines of the last run.
start_migration() { : > migrate.log; migrate > migrate.log 2>&1 & migration=$!; }
is_ready() { [ "$(grep -c '^Ready' migrate.log)" = "$1" ]; }
# Everything that clients can see, without the headers of the answers.
contents() {
    ctl get --prefix '' -w fields | grep -v '^"RaftTerm"'
    ctl get --prefix '' --rev "$compacted" -w fields | grep -v '^"RaftTerm"'
    ctl member list; ctl user get app --detail; ctl role get app; ctl user list; ctl lease list | sort
}

step "an etcd with users, leases and history"
start_etcd etcd
eventually etcdctl put /app/first 1
must etcdctl user add root:secret; must etcdctl user grant-role root root
must etcdctl role add app; must etcdctl role grant-permission app readwrite /app/ --prefix
must etcdctl user add app:password; must etcdctl user grant-role app app
must etcdctl auth enable
lease=$(ctl lease grant 3600 | cut -d' ' -f2)
must ctl put /app/leased 1 --lease "$lease"

step "an old copy of the directory is not taken for a stopped member"
cp -a etcd old
must fails_with 'none runs on .*old, which may be an old copy' k migrate old --data-dir stale

step "it refuses what it cannot move"
mkdir empty full; : > full/file
must fails_with 'not a data directory of etcd' k migrate empty --data-dir store
must fails_with 'full is not empty' k migrate etcd --data-dir full --user root:secret
ln -s etcd link
must fails_with "is within etcd's" k migrate etcd --data-dir link/new/store
must fails_with 'must name one URL' k migrate etcd --data-dir store --endpoints 127.0.0.1:2379,127.0.0.2:2379
must fails_with 'user name is empty|permission denied' k migrate etcd --data-dir store
"$ETCD" --data-dir other --listen-client-urls http://127.0.0.2:2379 --advertise-client-urls http://127.0.0.2:2379 \
    --listen-peer-urls http://127.0.0.2:2380 --initial-cluster-token other > other.log 2>&1 & other=$!; disown
eventually etcdctl --endpoints 127.0.0.2:2379 put key value
must fails_with "give that member's own URL" k migrate etcd --data-dir store --endpoints 127.0.0.2:2379

step "a store that is added to etcd says why it cannot work"
must fails_with 'runs etcd.*keelson migrate' k store --data-dir added --name new --initial-cluster-state existing \
    --initial-cluster default=http://127.0.0.2:2380,new=http://127.0.0.3:2380 --listen-peer-urls http://127.0.0.3:2380 \
    --initial-advertise-peer-urls http://127.0.0.3:2380 --listen-client-urls http://127.0.0.3:2379 \
    --advertise-client-urls http://127.0.0.3:2379
end $other -KILL

step "it follows each kind of change, and copies again after a change of users"
start_migration
eventually is_ready 1
must fails_with 'another migration' migrate
must ctl user add late:password
eventually is_ready 2
must etcdctl --user app:password put /app/second 2
must fails_with 'permission denied' etcdctl --user app:password put /forbidden 1
must fails_with 'lease not found' ctl put /app/orphan 1 --lease 1234
printf 'value("/app/first") = "1"\n\nput /app/first 3\ndel /app/second\n\nput /app/never 1\n\n' > txn
must says SUCCESS ctl txn < txn
brief=$(ctl lease grant 3600 | cut -d' ' -f2)
must ctl put /app/brief 1 --lease "$brief"; must ctl lease revoke "$brief"
compacted=$(ctl get none -w fields | awk '/^"Revision"/ { print $3 }')
must ctl compact "$compacted"
must ctl defrag
must ctl put /app/first 4; must ctl put /app/leased --ignore-value --ignore-lease
contents > before

step "called as etcd, the store waits for etcd's end and has all that etcd had"
mkdir bin; ln -s "$KEELSON" bin/etcd
must says '^etcd Version: 3' sh -c 'bin/etcd --version | head -n 1'
bin/etcd --data-dir store > store.log 2>&1 & store=$!
eventually grep 'waiting for keelson migrate' store.log
end $etcd
must wait $migration
contents > after
must diff before after
must grep /app/leased after
must fails_with 'compacted' ctl get /app/first --rev $((compacted - 1))
must fails_with 'permission denied' etcdctl --user app:password put /forbidden 1
must says '^etcd_server_request_duration_seconds_count.*type="Range"' $CURL http://127.0.0.1:2379/metrics

step "a stopped etcd is copied from its directory"
end $store
mv store first
start_migration
eventually grep 'Waiting for a store' migrate.log
must fails_with "holds etcd's log" bin/etcd --data-dir store --wal-dir etcd/member/wal
# As in a container, this store does not see etcd's directory. The waiting command checks that for it.
confined=(unshare --mount sh -c 'mount -t tmpfs tmpfs etcd && exec bin/etcd --data-dir "$0"')
cp -a store unattended
must fails_with 'cannot check that etcd has not run' "${confined[@]}" unattended
"${confined[@]}" store > store.log 2>&1 & store=$!
must wait $migration
contents > after
must diff before after
end $store

step "a damaged length in the log is not taken for its end"
for damage in '\0377\0377' '\0\0\0\0\0\0\0\0'; do
    rm -rf damaged; cp -a etcd damaged
    # The second record has the member's ID. The first has 4 bytes and its padding.
    printf %b "$damage" | dd of="$(echo damaged/member/wal/*.wal)" bs=1 seek=16 conv=notrunc status=none
    must fails_with 'length is damaged' k migrate damaged --data-dir never
done

step "an etcd that starts again is not taken for the store, and neither loses its data"
start_migration
eventually grep 'has moved already' migrate.log
start_etcd etcd
eventually ctl put /app/first 5
must fails_with 'has a member that does not continue' migrate
wait $migration && fail "the command has succeeded without a store"
must grep 'the copy is out of date' migrate.log
end $etcd
must fails_with "etcd has run on .* to keep etcd's data" bin/etcd --data-dir store
rm store/member/migration.json
bin/etcd --data-dir store > store.log 2>&1 & store=$!
eventually says '^4$' ctl get /app/first
end $store

step "a stopped etcd moves with the members of its snapshot and log, not those of its database"
start_etcd other
eventually etcdctl put key value
must etcdctl snapshot save other.db
end $etcd
must "${ETCD}ctl" snapshot restore other.db --data-dir restored
start_etcd restored
eventually etcdctl member add learner --learner --peer-urls http://127.0.0.4:2380
must fails_with 'too many learner' etcdctl member add refused --learner --peer-urls http://127.0.0.5:2380
must etcdctl put key later
etcdctl member list > before
end $etcd
LC_ALL=C sed -i 's/"isLearner":true/"isLearner":null/g' restored/member/snap/db
k migrate restored --data-dir third > third.log 2>&1 & migration=$!
eventually grep 'Waiting for a store' third.log
bin/etcd --data-dir third > store.log 2>&1 &
must wait $migration
must diff before <(etcdctl member list)
passed

# `keelson migrate --unit` moves three members from Debian's etcd.service to the packaged unit and back, under a writer.
. "$(dirname "$0")/../Harness/machines.sh"
. "$SCENARIOS/Upgrades/systemd-machines.sh"
MEMBERS='s1 s2 s3'
url() { echo "http://10.9.0.${1#s}:${2:-2379}"; }
diagnose() { for name in "${!BOOTS[@]}"; do inside "$name" journalctl --unit etcd --unit keelson-store --lines 15 --no-pager --output cat | cut -c 1-300; done; }
migrate() { inside "$1" keelson migrate /var/lib/etcd/default --data-dir /var/lib/keelson-store --endpoints "$(url "$1")" --unit etcd "${@:2}"; }
declare -A COMMANDS=()
begin() { migrate "$@" > "$T/migrate-$1.log" 2>&1 & COMMANDS[$1]=$!; }
end_all() { for name in "$@"; do must wait "${COMMANDS[$name]}"; done; }
runs() { [ "$(inside "$1" systemctl is-active etcd keelson-store | xargs)" = "$2" ]; }
more_writes() { local goal=$(($(wc -l < "$T/acknowledged") + 30)); eventually awk "END { exit NR < $goal }" "$T/acknowledged"; }
has_all_writes() { more_writes; for name in $MEMBERS; do eventually run_python writer check "$T/acknowledged" "$(url "$name")"; done; }

step "three members under Debian's unit"
for name in $MEMBERS; do
    boot "$name"
    must inside "$name" install /dev/stdin /usr/bin/keelson < "$KEELSON"
    sed 's|@BINDIR@|/usr/bin|' "$ROOT/Sources/Tools/Packaging/keelson-store.service" | must inside "$name" tee /lib/systemd/system/keelson-store.service
    must inside "$name" tee /etc/default/etcd <<END
ETCD_LISTEN_PEER_URLS=$(url "$name" 2380)
ETCD_INITIAL_ADVERTISE_PEER_URLS=$(url "$name" 2380)
ETCD_INITIAL_CLUSTER=s1=$(url s1 2380),s2=$(url s2 2380),s3=$(url s3 2380)
DAEMON_ARGS=--listen-client-urls $(url "$name") --advertise-client-urls=$(url "$name") --election-timeout 3000 --enable-v2
END
    must inside "$name" sh -c 'install -d -o etcd -g etcd /var/lib/etcd; systemctl enable --now --no-block etcd'
done
: > "$T/acknowledged"
run_python writer write "$T/acknowledged" "$(url s1)" "$(url s2)" "$(url s3)" & disown
more_writes

step "what is refused leaves etcd running"
must fails_with 'systemd has no unit none' migrate s1 --unit none
must fails_with 'nothing to roll back' migrate s1 --roll-back
must $CURL --request PUT "$(url s1)/v2/keys/old" --data value=1
must fails_with 'has keys of its v2 API' migrate s1
must inside s1 sh -c 'echo KEELSON_FLAGS=--none > /etc/default/keelson-store'
must fails_with 'the store exits when it starts, and etcd is unchanged' migrate s1 --drop-v2-data
must inside s1 rm /etc/default/keelson-store
must runs s1 'active inactive'

step "no member moves before all are ready"
begin s1 --drop-v2-data; begin s2 --drop-v2-data
eventually grep 'Waiting for this command on s3' "$T/migrate-s2.log"
must grep 'Member s3 is at entry' "$T/migrate-s2.log"
more_writes
must runs s1 'active inactive'
begin s3 --drop-v2-data
end_all $MEMBERS
has_all_writes
awk 'NR > 1 && $3 - last > most { most = $3 - last } { last = $3 } END { print "the longest pause took", most, "s" }' "$T/acknowledged"

step "etcd stays stopped, also after a power cut"
must inside s1 systemctl restart etcd
must runs s1 'inactive active'
cut_power s2; boot s2
eventually runs s2 'inactive active'
must says 'has moved already' migrate s2

step "a store whose disk is not mounted is not taken for one that never ran"
must inside s2 mount -t tmpfs tmpfs /var/lib/keelson-store
for flag in --roll-back --drop-v2-data; do must fails_with 'has no data now' migrate s2 $flag; done
must inside s2 umount /var/lib/keelson-store

step "the way back keeps the store's writes"
for name in $MEMBERS; do begin "$name" --roll-back; done
end_all $MEMBERS
for name in $MEMBERS; do eventually runs "$name" 'active inactive'; done
must says 'etcd serves' migrate s1 --roll-back
has_all_writes

step "a majority moves without a member that is down, which follows from its directory"
begin s3
eventually grep 'Waiting for this command on s1, s2\|Waiting for this command on s2, s1' "$T/migrate-s3.log"
must inside s3 pkill --exact keelson
must inside s3 systemctl stop etcd
sleep 11
begin s1; begin s2
end_all s1 s2
must says 'The store serves' migrate s3
has_all_writes
passed

# PostgreSQL under writes comes back by the guide for Velero's users, then in a new cluster, on Keelson, and from there again.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/stock-volume-helpers.sh"
stock_with_disks
must run_python "$SCENARIOS/Shop/postgres_image" "$T/postgres.tar"
must k image import --data-dir "$DATA" "$T/postgres.tar"
restricted shop
# Only the image names the user.
RUN_AS='' stateful shop localhost/postgres:1 '[ -d $PGDATA ] || initdb --data-checksums --no-sync --no-locale; chmod 700 $PGDATA; exec postgres -k /tmp'
sql() { k exec -n shop app-0 -- psql -qAtX -v ON_ERROR_STOP=1 -c "$1"; }
creates sql 'create table orders (id serial primary key); create extension amcheck'
sql 'do $$ begin loop insert into orders default values; commit; perform pg_sleep(0.01); end loop; end $$' > /dev/null 2>&1 &
has_rows() {
    eventually sql 'select 1'
    must says "^$last$" sql "select count(*) from orders where id <= $last"
    must k exec -n shop app-0 -- pg_amcheck --heapallindexed --parent-check postgres
}
# guide PATTERN: runs that command of the guide.
guide() {
    local line
    line=$(grep -m1 "^    keelson $1" "$ROOT/docs/guides/FROM-VELERO.md") || fail "the guide has no: keelson $1"
    line=${line/registry.example.org\/keelson:VERSION/localhost/keelson:$(k --version | awk 'NR == 1 { print $2 }')}
    line=${line/--to 10m/--to ${before:-} --yes}
    k ${line#*keelson }
}

step "the guide"
with_s3 must guide 'backup install'
last=$(sql 'select max(id) from orders')
must test "$last" -gt 0
must guide 'backup now'
must says 'pvc/data-app-0 .* from a snapshot' guide 'backup list'
before=$(now)
volume=$(volume_of shop)
must guide 'delete namespace'
eventually test ! -e "$DISKS/$volume"
must says 'data-app-0' guide history
must guide 'restore -n shop --to'
grep 'from the backup of .*, [0-9a-z]* old' "$T/said" || fail "the plan has no time for the volume"
has_rows
eventually is_clean
must guide 'backup uninstall'
must k delete namespace shop
eventually not says keelson k get namespaces,clusterroles,clusterrolebindings

step "a new cluster, from the bucket alone"
kill $DRIVER
stock_stop
stock_with_disks
with_s3 must guide 'restore -n shop --from'
has_rows
must k delete namespace shop

step "into Keelson"
stock=$KUBECONFIG
sysctl -qw net.ipv4.ip_forward=1
plug s1 0 1
with_s3 start s1 server --api-listen 10.9.0.1:6443 --runtime containerd --backup-dir s3://bucket/keelson --backup-continuous \
    --encryption-key-file keelson-backup.key
export KUBECONFIG=$T/s1/kubeconfig
eventually k image import --data-dir "$T/s1" "$T/postgres.tar"
with_s3 must guide 'restore -n shop --from'
has_rows
must not says volume-import k get secrets -A
must sql 'delete from orders'
with_s3 must k restore -n shop --from s3://bucket/prod --encryption-key-file keelson-backup.key --to "$before" --overwrite-volumes --yes
has_rows

step "and back"
must sql 'create table moved (id int)'
must k volume backup data-app-0 -n shop
export KUBECONFIG=$stock
KEELSON_BACKUP_LOCATION=s3://bucket/keelson KEELSON_BACKUP_KEY_FILE=keelson-backup.key with_s3 must k restore -n shop --to "$(now)" --yes
has_rows
must sql 'select from moved'
eventually is_clean
passed

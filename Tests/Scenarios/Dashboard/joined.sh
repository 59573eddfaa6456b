# In a joined cluster whose servers share the backup location, each answers for the past.
. "$(dirname "$0")/../Harness/harness.sh"
use_machines
cluster s1 s2 s3 -- --backup-dir "$T/backups" --backup-continuous
tenant team
eventually says 'r[0-9]+.snapshot' ls "$T/backups"
must as_tenant team k create configmap settings --from-literal=colour=red
good=r$(as_tenant team field configmap/settings .metadata.resourceVersion)
must as_tenant team k delete configmap settings
everywhere() {
    for server in 10.9.0.1 10.9.0.2 10.9.0.3; do
        eventually says '^red$' as_tenant team at $server get configmap settings --at "$good" -o 'jsonpath={.data.colour}'
        eventually says 'deleted +configmap/settings' as_tenant team at $server history configmap/settings
        must fails_with Forbidden as_tenant team at $server history -n default
    done
}
everywhere
step "from the backup"
must k create configmap later
must etcdctl --endpoints "unix://$T/s1/store.sock" --command-timeout 120s compact "$(field configmap/later .metadata.resourceVersion)"
everywhere
must as_tenant team at 10.9.0.3 history configmap/settings --restore "$good"
must says '^red$' as_tenant team field configmap/settings .data.colour
lags() { k status -o json | grep -c lagEntries; }
eventually says '^3$' lags
passed

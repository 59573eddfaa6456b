# bash volume-oracle.sh KEELSON keelson|stock COUNT [FIRST]: seeded accidents to volumes, and restores that are aborted or run at the same time.
. "$(dirname "$0")/../Harness/harness.sh"
if [ "$2" = stock ]; then
    . "$HERE/stock-volume-helpers.sh"
    stock_with_disks
    with_s3 must k backup install --to s3://bucket/oracle --backup-keep 1000
    export DISKS
else
    . "$HERE/volume-helpers.sh"
    use_machines
    "$KEELSON" server --data-dir "$T/s1" --node-name s1 --runtime process --api-listen 127.0.0.1:7443 > "$T/server.log" 2>&1 & disown
    mkdir "$T/backups" /run/data
    eventually k get serviceaccount default
    policy "$T/backups" 'continuous: true, retention: {count: 1000}'
fi
must k create serviceaccount oracle
must k create clusterrolebinding oracle --clusterrole cluster-admin --serviceaccount default:oracle
TOKEN=$(k create token oracle --duration 24h) run_python volume_oracle "$3" "${4:-1}" || fail "volume_oracle.py"
[ "$2" != stock ] || eventually is_clean
passed

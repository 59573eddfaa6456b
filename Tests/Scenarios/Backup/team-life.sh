# bash team-life.sh KEELSON one|three|stock FIRST COUNT: each seed is a team with a database under a ManifestSet, beside a model.
# The teams live at the same time in a cluster of one server, of three, or of a stock Kubernetes.
. "$(dirname "$0")/../Harness/harness.sh"
if [ "$2" = stock ]; then
    . "$HERE/stock-volume-helpers.sh"
    stock_with_disks
    with_s3 must k backup install --to s3://bucket/teams
    k sync run > "$T/sync.log" 2>&1 & disown
    eventually k get manifestsets
    export DISKS GIT_HOST=127.0.0.1
else
    . "$SCENARIOS/Harness/bucket.sh"
    use_machines
    plug new 0 9
    at_exit '[ ! -d "$T/new" ] || on new "$KEELSON" down --purge --data-dir "$T/new" > /dev/null'
    if [ "$2" = three ]; then
        bucket
        export ${S3?}
        cluster s1 s2 s3 -- --backup-dir s3://bucket/teams --backup-encryption none
    else
        mkdir "$T/manifests"
        echo '{apiVersion: v1, kind: ConfigMap, metadata: {name: platform}}' > "$T/manifests/platform.yaml"
        cluster s1 -- --backup-dir "$T/backups" --manifests "$T/manifests"
    fi
    import_hello
    must k apply -f - < <(awk '/^---$/ { n++ } n == 1' "$ROOT/manifests/quickstart/2-model.yaml")
    echo '{"weights": [1.5, 2.3], "bias": -5.75, "classes": ["small", "large"]}' > "$T/petals.json"
    must k model serve "$T/petals.json" --format logistic
    export GIT_HOST=10.9.0.254 SERVERS="${PIDS[*]}" MACHINES="${!PIDS[*]}"
fi
diagnose() { [ ! -d "$T/new" ] || tail --lines 30 "$T/new/server.log"; }
must k create serviceaccount teams
must k create clusterrolebinding teams --clusterrole cluster-admin --serviceaccount default:teams
git daemon --listen="$GIT_HOST" --base-path="$T" --export-all > /dev/null 2>&1 & disown
run_python team_life "$3" "$4" || fail team_life.py
[ ! -d "$T/new" ] || PIDS=()
passed

# A scheduled backup holds the data of its own run. A drill counts only for the location that it has tried.
. "$(dirname "$0")/../Harness/harness.sh"
. "$HERE/volume-helpers.sh"
mkdir /run/data
must k up --runtime process
policy() { k patch backuppolicy default --type merge -p "{\"spec\": $1}"; }
inside() { k exec -n shop app-0 -- sh -c "cd /run/data; $1"; }
must k create namespace shop
application shop host /run/data 'exec sleep 9999'

step "the volumes of a run are saved before its objects"
must inside 'echo yesterday > rows'
must k volume backup data-app-0 -n shop
must inside 'echo today > rows'
newest() { k backup list | awk '$1 == "<scheduled>" { print $2, $NF; exit }'; }
first=$(newest)
# The run is due after the node's next look at the policy, which it takes every 30 seconds.
period=$(($(date +%s) - $(date -d "$(field backuppolicy/default .status.lastSnapshotTime)" +%s) + 33))
must policy "{\"interval\": \"${period}s\"}"
has_run() { read -r time state < <(newest) && [ "$time $state" != "$first" ] && [ "$state" = complete ]; }
eventually has_run
must policy '{"interval": "1h"}'
must inside 'echo spoiled > rows'
must k restore pvc/data-app-0 -n shop --to "$time" --overwrite-volumes --yes
eventually says '^today$' inside 'cat rows'

step "a new location does not inherit the drill"
must policy '{"drill": {"interval": "2s"}}'
eventually says "^$DATA-backups\$" field backuppolicy/default .status.lastDrill.location
must policy "{\"location\": \"$T/second\", \"drill\": {\"enabled\": false}}"
eventually not says . field backuppolicy/default .status.lastDrill
passed

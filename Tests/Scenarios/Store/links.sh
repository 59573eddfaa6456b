# links.sh KEELSON CHECK [ARGUMENT...]: members of a store on links that are one-way, slow or distant. See links.py.
. "$(dirname "$0")/../Harness/harness.sh"
use_machines
for host in 1 2 3; do plug "m$host" 0 "$host"; done
PYTHONPATH=$SCENARIOS/Harness run_python links "${@:2}" || fail "${*:2}"
passed

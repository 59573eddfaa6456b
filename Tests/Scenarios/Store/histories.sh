# histories.sh KEELSON FIRST COUNT: gives etcd 3.4 and 3.5 a history from each seed, and moves it by hand under a writer,
# with steps repeated, skipped and out of order.
. "$(dirname "$0")/../Harness/harness.sh"
use_machines
export PYTHONPATH=$SCENARIOS/Harness TOOLS=$ROOT/.build/tools
for ((seed = $2; seed < $2 + $3; seed++)); do
    run_python histories "$seed" || fail "seed $seed"
    rm -r "$T"/seed-* "$T"/*.log
done
passed

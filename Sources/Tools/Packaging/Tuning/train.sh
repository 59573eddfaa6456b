# bash train.sh PATH/TO/keelson PROFILE LLVM-PROFDATA: runs a mixed load on an instrumented binary, and merges its profiles; as root.
# What counts is which functions each process runs, not how often. A function that does not run here works all the same,
# and only costs a page of its own.
. "$(dirname "$0")/../../../../Tests/Scenarios/Harness/machines.sh"
mkdir -m 1777 /run/profiles

# load COUNT FLAG...: h2load, all of whose requests must succeed.
load() { must says " $1 2xx" h2load -n "$@"; }
# profiled COMMAND...: a command that leaves its profile.
profiled() { LLVM_PROFILE_FILE=/run/profiles/%p.profraw must k "$@"; }
# Has each server's process write its profile, and ends it. A container's shim has given its counters back to the kernel.
collect() {
    local link processes=() process
    for link in /proc/[0-9]*/exe; do
        if [ "$link" -ef "$KEELSON" ] && ! grep -qa shim "${link%exe}cmdline"; then processes+=("${link//[^0-9]/}"); fi
    done
    # Children first, since a stopped parent would be reported as a failure.
    for process in $(printf '%s\n' "${processes[@]}" | sort -rn); do
        must kill -RTMAX "$process"
        eventually grep -q '^State:.*stopped' "/proc/$process/status"
        must test -s "/run/profiles/$process.profraw"
    done
    kill -KILL "${processes[@]}"
} 2> /dev/null

. "$HERE/store.sh"
collect
. "$HERE/cluster.sh"
collect
must "$3" merge --temporal-profile-max-trace-length=1000000 --output "$2" /run/profiles/*.profraw
step "wrote $2"

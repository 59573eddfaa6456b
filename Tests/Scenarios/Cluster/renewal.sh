# Two servers and an agent start in 1970 or in the future, and run for 400 days, on a wall clock that a preloaded library moves.
. "$(dirname "$0")/../Harness/machines.sh"
plug s1 0 1; plug s2 0 2; plug a1 0 3
must gcc -shared -fPIC -o "$T/clock.so" -x c - <<END
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>
int clock_gettime(clockid_t clock, struct timespec *now) {
    int result = syscall(SYS_clock_gettime, clock, now);
    if (clock == CLOCK_REALTIME) now->tv_sec += 86400 * (!access("$T/400", F_OK) ? 400 : !access("$T/200", F_OK) ? 200 : 0);
    if (clock == CLOCK_REALTIME && !access("$T/1970", F_OK)) now->tv_sec -= $(date +%s) - 86400;
    if (clock == CLOCK_REALTIME && !access("$T/future", F_OK)) now->tv_sec += 86400 * 365 * 12;
    return result;
}
int gettimeofday(struct timeval *restrict out, void *restrict zone) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    *out = (struct timeval){now.tv_sec, now.tv_nsec / 1000};
    return 0;
}
time_t time(time_t *out) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    return out ? (*out = now.tv_sec) : now.tv_sec;
}
END
# Only Keelson sees that clock.
printf '#!/bin/sh\nLD_PRELOAD=%s exec %s "$@"\n' "$T/clock.so" "$KEELSON" > "$T/keelson"
chmod +x "$T/keelson"; KEELSON=$T/keelson

for wrong in 1970 future; do
    step "a cluster that is founded in $wrong recovers once its clock is right"
    touch "$T/$wrong"
    start s1 server --api-listen 10.9.0.1:6443
    start a1 $(invitation agent)
    rm "$T/$wrong"
    for name in 's1 +apiserver' 'a1 +client'; do eventually says "^$name .* 36[45]d" k certificate list; done
    eventually k apply -f - <<< "{apiVersion: v1, kind: Pod, metadata: {name: after-$wrong}, spec: {nodeName: a1,
        containers: [{name: c, image: host, command: [sleep, '999']}]}}"
    eventually k exec "after-$wrong" -- true
    eventually k status
    stop a1; stop s1
    for name in a1 s1; do must on $name "$KEELSON" down --purge --data-dir "$T/$name"; rm -r "${T:?}/$name"; done
done

start s1 server --api-listen 10.9.0.1:6443
launch s2 $(invitation server); launch a1 $(invitation agent)
await s2; await a1
cp "$KUBECONFIG" "$T/first"
agent_certificate() { python3 -IS -c 'import json, sys; print(json.load(sys.stdin)["certificate"])' < "$T/a1/agent.json"; }
# valid_on DAY: every certificate in use is still valid on that day.
valid_on() {
    local file
    agent_certificate > "$T/agent.crt" || return 2
    for file in "$T"/s[12]/pki/{peer,apiserver}.crt "$T/agent.crt"; do
        openssl x509 -in "$file" -noout -checkend $(($1 * 86400)) || return
    done
}
must valid_on 300; must not valid_on 400

step "day 200: all are renewed"
touch "$T/200"
eventually valid_on 500

step "day 400: the first certificates have expired, and new connections work"
touch "$T/400"
must fails_with 'expired|Unauthorized|logged in' k get namespace default --kubeconfig "$T/first"
# The first server and the agent keep running, so they must use what they renewed.
stop s2 -KILL; start s2 server
eventually k label --overwrite namespace default day=400
eventually k apply -f - <<< '{apiVersion: v1, kind: Pod, metadata: {name: late}, spec: {nodeName: a1,
    restartPolicy: Never, containers: [{name: c, image: host, command: [echo, done]}]}}'
eventually says Succeeded field pod/late .status.phase
for n in 1 2; do eventually says '^done$' at 10.9.0.$n logs late; done
for name in s1 a1; do must not is_down $name; done
passed

# Two of three servers are reverted. The third stops, `status` names it, and the remedy works.
. "$(dirname "$0")/../Harness/machines.sh"
ROLES=(--roles "store,api")
for n in 1 2 3; do plug s$n 0 $n; done
launch_server() { launch "s$1" server --api-listen "10.9.0.$1:6443" "${ROLES[@]}"; }
launch_server 1; await s1
for n in 2 3; do start s$n $(invitation server) --api-listen 10.9.0.$n:6443 "${ROLES[@]}"; done
for n in 1 2; do stop s$n; must cp -a "$T/s$n/member" "$T/s$n.member"; launch_server $n; await s$n; done
for name in lost-{1..5}; do creates at 10.9.0.3 create configmap "$name"; done

step "the majority goes back, and writes something else"
for n in 3 2 1; do stop s$n; done
for n in 1 2; do must rm -r "$T/s$n/member"; must mv "$T/s$n.member" "$T/s$n/member"; launch_server $n; done
await s1; await s2
for name in kept-{1..20}; do creates k create configmap "$name"; done
refused 'history of this member has diverged' s3 server --api-listen 10.9.0.3:6443 "${ROLES[@]}"
eventually fails_with 'history diverged: member s3 .*keelson node remove' k status
must not says 'Start it' cat <(k status 2>&1)
creates k create configmap later

step "the server joins again"
must k node remove s3
must mv "$T/s3/member" "$T/s3.member"
start s3 $(invitation server) --api-listen 10.9.0.3:6443 "${ROLES[@]}"
must diff <(k get configmaps -o name) <(at 10.9.0.3 get configmaps -o name)
must not says diverged cat <(k status 2>&1)
passed

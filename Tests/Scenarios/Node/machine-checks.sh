# What goes wrong on the machine of a server or an agent shows in `keelson status`, until it is repaired.
. "$(dirname "$0")/../Harness/machines.sh"
plug s1 0 1; plug a1 1 1
must gcc -shared -fPIC -o "$T/clock.so" -x c - <<END
#include <stdlib.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>
int clock_gettime(clockid_t clock, struct timespec *now) {
    int result = syscall(SYS_clock_gettime, clock, now);
    if (clock == CLOCK_REALTIME && !access(getenv("AHEAD_IF"), F_OK)) now->tv_sec += 600;
    return result;
}
int gettimeofday(struct timeval *restrict out, void *restrict zone) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    *out = (struct timeval){now.tv_sec, now.tv_nsec / 1000};
    return 0;
}
END
# The clock of machine NAME is ten minutes ahead while $T/NAME.ahead exists.
printf '#!/bin/sh\nPATH=%s/bin:$PATH AHEAD_IF=%s/$(hostname).ahead LD_PRELOAD=%s/clock.so exec %s "$@"\n' "$T" "$T" "$T" "$KEELSON" > "$T/keelson"
printf '#!/bin/sh\necho "runc is broken" >&2; exit 1\n' > "$T/runc"
mkdir "$T/bin"; touch "$T/no-vxlan"
cat > "$T/bin/ip" <<END
#!/bin/sh
case "\$*" in "link add type vxlan"*) [ ! -e $T/no-vxlan ] || { echo "Error: Unknown device type." >&2; exit 2; }; esac
exec $(command -v ip) "\$@"
END
chmod +x "$T/keelson" "$T/runc" "$T/bin/ip"; PROGRAM=$T/keelson
well() { eventually k status; }

step "a runtime that cannot create containers, in a cluster without pods; no vxlan"
runc=$(readlink -f "$(command -v runc)"); mount --bind "$T/runc" "$runc"
start s1 server --api-listen 10.9.0.1:6443 --runtime containerd
start a1 $(invitation agent)
for node in s1 a1; do eventually says "node/$node: the container runtime cannot create containers" k status; done
eventually fails_with 'cannot create containers' k status
eventually says ContainerCreationFailing k get events -A --field-selector type=Warning
eventually says 'node/a1: the kernel module vxlan' k status
umount --lazy "$runc"; rm "$T/no-vxlan"; well

step "clocks"
touch "$T/a1.ahead"
eventually says "node/a1: its clock is about 10 min ahead of the API server's.*timedatectl" k status
rm "$T/a1.ahead"; touch "$T/s1.ahead"
eventually says "server s1: its clock is about 10 min ahead of this machine's" k status
rm "$T/s1.ahead"; well

step "the kernel"
on a1 mount -t tmpfs tmpfs /proc/sys/net/bridge
eventually says 'node/a1: the kernel module br_netfilter' k status
on a1 umount /proc/sys/net/bridge; well

step "ufw on the agent"
cp -a /etc/ufw "$T/ufw"; mount --bind "$T/ufw" /etc/ufw
sed 's/^IPV6=.*/IPV6=no/; s/^IPT_SYSCTL=.*/IPT_SYSCTL=/' /etc/default/ufw > "$T/ufw-default"; mount --bind "$T/ufw-default" /etc/default/ufw
must on a1 ufw logging off
must on a1 ufw --force enable
eventually says "node/a1: the firewall ufw drops the pods' packets and .*10250/tcp and .*8472/udp" k status
must on a1 sh -ec "$(sed -n 's/.* drops .*Run: //p' "$T/heard")"
# As a reboot does, this drops all rules and loads the saved ones.
must on a1 ufw disable
must on a1 ufw --force enable
well
eventually on a1 "$KEELSON" doctor
must says 'problem.*not tried.*--kubeconfig' on a1 env -u KUBECONFIG "$KEELSON" doctor
passed

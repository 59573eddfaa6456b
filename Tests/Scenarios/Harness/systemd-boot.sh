# Usage: systemd-boot.sh DIRECTORY CGROUP. Boots systemd on an overlay of this machine's files, as
# process 1 of new namespaces. It sees its own cgroups alone, and can set only network sysctls.
# With MACHINE=NAME it keeps the caller's network, and its files are those of the last boot in DIRECTORY.
set -eu
if [ "$$" != 1 ]; then
    for hierarchy in $(awk '$3 ~ /^cgroup2?$/ { print $2 }' /proc/mounts); do
        mkdir "$hierarchy/$2"
        for file in cpuset.cpus cpuset.mems; do
            [ ! -f "$hierarchy/$file" ] || cat "$hierarchy/$file" > "$hierarchy/$2/$file"
        done
        echo $$ > "$hierarchy/$2/cgroup.procs"
    done
    network=(--net); [ -z "${MACHINE:-}" ] || network=()
    exec unshare "${network[@]}" --mount --pid --uts --ipc --cgroup --fork --kill-child bash "$0" "$@"
fi
hierarchies=$(awk '$3 ~ /^cgroup2?$/ { print $2, $3, $4 }' /proc/mounts)
if [ -n "${MACHINE:-}" ]; then hostname "$MACHINE"; else mount -t tmpfs tmpfs "$1"; fi
cd "$1"
mkdir -p upper work root lib
mount -t overlay overlay -o lowerdir=/,upperdir=upper,workdir=work root
mount -t proc proc root/proc
for path in sys sys/net; do mount --bind root/proc/$path root/proc/$path; done
mount -o remount,bind,ro root/proc/sys
mount -t sysfs -o ro sysfs root/sys
for path in sys/fs/cgroup dev run root; do mount -t tmpfs -o mode=755 tmpfs root/$path; done
mount -t tmpfs tmpfs root/tmp
while read -r path type options; do
    mkdir -p "root$path"
    case $options in *name=*) options=none,$options ;; esac
    mount -t "$type" -o "$options" "$type" "root$path"
done <<< "$hierarchies"
cp -a /dev/{null,zero,full,random,urandom,tty,fd} root/dev
mkdir root/dev/{shm,net}
[ ! -e /dev/net/tun ] || cp -a /dev/net/tun root/dev/net
# containerd's overlays cannot lie on an overlay.
if [ ! -d lib/dpkg ]; then
    cp -a /var/lib/dpkg lib
    rm -rf root/{etc,lib}/systemd/system/*.wants root/etc/fstab root/etc/default/keelson-*
    [ -z "${MACHINE:-}" ] || { echo "$MACHINE" > root/etc/hostname; echo "$MACHINE" | md5sum | cut -c-32 > root/etc/machine-id; }
fi
mount --bind lib root/var/lib
ip link set lo up
cd root && mkdir -p old && pivot_root . old && umount --lazy /old
exec env -i container=other /lib/systemd/systemd --unit=multi-user.target

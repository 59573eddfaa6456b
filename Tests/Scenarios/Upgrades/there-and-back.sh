# there-and-back.sh KEELSON PREVIOUS: `keelson upgrade` takes three servers and an agent from an earlier release
# to this one and back, and there again, under load.
. "$(dirname "$0")/../Harness/machines.sh"
FORMAT=package MACHINES='s1 s2 s3 a1' ETCD='' PREVIOUS=$2 CURRENT=$KEELSON
. "$HERE/systemd-machines.sh"
# package BINARY NAME: prints the checksum of the packaged binary.
package() {
    COMPRESSION=1 must make -s -C "$ROOT" package KEELSON="$1" DESTDIR="$T/$2" >&2
    dpkg-deb --fsys-tarfile "$T/$2"/*.deb | tar -xOf - ./usr/bin/keelson | md5sum
}
OLD=$(package "$PREVIOUS" old) NEW=$(package "$CURRENT" new)
first=$(echo "$T"/old/*.deb) next=$(echo "$T"/new/*.deb)
KEELSON=$PREVIOUS
. "$HERE/loaded-cluster.sh"

step "the earlier release's command upgrades"
must says 'The cluster is upgraded' k upgrade "$next"
KEELSON=$CURRENT
all_run "$NEW"
eventually says 'All is well' k status

step "this release's command goes back"
must says 'The upgrade is rolled back' k upgrade --roll-back
all_run "$OLD"
eventually says 'All is well' "$PREVIOUS" status

step "this release's command upgrades, and the earlier release notices that it was installed again by hand"
must says 'The cluster is upgraded' k upgrade "$next"
must inside a1 sh -c 'cat > /tmp/old.deb; dpkg --install /tmp/old.deb; systemctl restart keelson-agent' < "$first"
eventually fails_with 'a1 .its release was replaced by hand' k status
must says 'The cluster is upgraded' k upgrade "$next"
must says confirmed k upgrade --confirm
all_run "$NEW"
eventually says 'All is well' k status
check_load
passed

#!/bin/sh
# Installs, upgrades or uninstalls the archive that it came in. It needs no network.
set -eu
usage() {
    cat <<'END'
Usage: install.sh [--prefix DIR] [server|agent|store [FLAG...]]
       install.sh [--prefix DIR] --uninstall [--purge]

Installs Keelson under DIR (default /usr/local) with its systemd units, or upgrades it.
Nothing starts or restarts unless a role is named; pods keep running in either case.

  server, agent, store   Then run keelson up --service ROLE --restart. FLAGs replace all earlier ones
  --uninstall            Stop the units and their pods, and remove the files; data is kept
  --purge                Also delete the data, the backups beside it and the settings
END
}
fail() { echo "error: $*" >&2; exit 1; }
has_systemd() { [ -d /run/systemd/system ]; }

here=$(dirname "$(readlink -f "$0")")
units=/etc/systemd/system
prefix=/usr/local role='' uninstall='' purge=''
# The installed copy uninstalls its own prefix.
case $here in */lib/keelson) prefix=${here%/lib/keelson} ;; esac
while [ $# != 0 ] && [ -z "$role" ]; do
    case $1 in
        --prefix) [ $# != 1 ] || fail "--prefix needs a directory"; prefix=$2; shift ;;
        --prefix=*) prefix=${1#*=} ;;
        --uninstall) uninstall=yes ;;
        --purge) purge=yes ;;
        server | agent | store) role=$1 ;;
        -h | --help) usage; exit ;;
        *) usage >&2; fail "unknown argument $1" ;;
    esac
    shift
done
prefix=${prefix%/}
case $prefix in
    *[!A-Za-z0-9/._+-]* | [!/]* | '') fail "--prefix must be an absolute path of letters, digits and / . _ + -" ;;
esac
[ -z "$purge" ] || [ -n "$uninstall" ] || fail "--purge needs --uninstall"
[ -z "$role" ] || [ -z "$uninstall" ] || fail "--uninstall takes no role"
[ "$(id -u)" = 0 ] || fail "run it with sudo; without root, run bin/keelson where it is"
[ -z "$role" ] || has_systemd || fail "systemd is not running: install without a role, then run keelson up"
umask 022
manifest=$prefix/lib/keelson/installed

remove() {
    [ -f "$manifest" ] || fail "nothing is installed under $prefix; name the place with --prefix"
    if has_systemd; then
        systemctl disable --now keelson-server.service keelson-agent.service keelson-store.service
        systemctl stop keelson-pods.service
    fi
    # Pods outlive their server, and only the binary can remove them.
    for node in /var/lib/keelson/server /var/lib/keelson/agent; do
        [ ! -d $node ] || "$prefix/bin/keelson" down --purge --data-dir $node > /dev/null ||
            fail "the pods of $node could not be removed; Keelson stays installed"
    done
    [ "$(readlink /run/keelson/lib)" != "$(readlink -f "$prefix/lib/keelson")" ] || rm /run/keelson/lib
    tr '\n' '\0' < "$manifest" | xargs -0 rm -f
    rm -rf "$prefix/lib/keelson" "$prefix/share/doc/keelson"
    if has_systemd; then systemctl daemon-reload; fi
    [ -n "$purge" ] || { echo "uninstalled; data and backups are kept in /var/lib/keelson*"; return; }
    # A volume that is still mounted belongs to another machine or disk.
    ! grep -E ' /var/lib/(private/)?keelson(-store|-store-backups)?[/ ]' /proc/mounts >&2 ||
        fail "uninstalled, but the data is kept because of these mounts"
    for directory in /var/lib /var/lib/private; do
        rm -rf "$directory/keelson" "$directory/keelson-store" "$directory/keelson-store-backups"
    done
    rm -rf /etc/keelson /etc/keelson-store.yaml /etc/default/keelson-server /etc/default/keelson-agent /etc/default/keelson-store
    echo "uninstalled, and deleted the data"
}

# Each file is complete and on the disk before it replaces the old one, which running processes
# keep. Files of earlier releases stay for their sake, until Keelson is uninstalled.
copy() {
    [ -f "$here/lib/keelson/ld.so" ] || fail "run the install.sh of an unpacked archive"
    [ "$(readlink -f "$prefix")" != "$here" ] || fail "--prefix is the unpacked archive itself"
    "$here/bin/keelson" --version > /dev/null || fail "this archive does not run on this machine ($(uname -m))"
    draft=$prefix/lib/keelson.new
    trap 'rm -rf "$draft"' EXIT
    rm -rf "$draft"
    mkdir -p "$draft" "$prefix/lib/keelson" $units
    cp -R "$here/bin" "$here/lib" "$here/share" "$draft"
    cp "$here/install.sh" "$draft/lib/keelson"
    chmod -R a+rX "$draft"
    mv "$draft/lib/systemd/system" "$draft/units"
    sed -i "s|/usr/local/bin/|$prefix/bin/|" "$draft"/units/*
    cd "$draft"
    {
        [ ! -f "$manifest" ] || cat "$manifest"
        find bin share -type f | sed "s|^|$prefix/|"
        find units -type f | sed "s|^units|$units|"
    } | sort -u > manifest
    sync
    mv manifest "$manifest"
    # The binary comes last, after the libraries that it needs.
    find lib/keelson share bin -type d | while read -r directory; do
        mkdir -p "$prefix/$directory"
        find "$directory" -maxdepth 1 ! -type d -exec sh -c 'mv -f "$@" "$0"' "$prefix/$directory" {} +
    done
    mv -f units/* $units
    cd /
    # SELinux labels a file by the place where it was made.
    ! command -v restorecon > /dev/null || restorecon -R "$prefix/bin/keelson" "$prefix/lib/keelson" $units/keelson-* || true
    sync
    if has_systemd; then systemctl daemon-reload; fi
    echo "installed $("$prefix/bin/keelson" --version | head -n 1) in $prefix"
    [ ! -f /var/lib/dpkg/info/keelson.prerm ] ||
        echo "note: this replaces the Debian package's units. Removing that package stops the pods and disables them"
}

if [ -n "$uninstall" ]; then remove; exit; fi
copy
[ -n "$role" ] || exit 0
[ $# = 0 ] || set -- --reset "$@"
exec "$prefix/bin/keelson" up --service "$role" --restart "$@"

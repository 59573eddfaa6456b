#!/bin/sh
# Replaces Keelson's files, and restores them if the new release does not come back. It runs as a unit of its
# own, and continues from the file `state` after a power cut.
set -eu
umask 022
cd "$(dirname "$0")"
# shellcheck source=/dev/null
. ./settings
: "${unit:?}" "${prefix:?}" "${format:?}" "${file:?}" "${timeout:?}"
guard=${unit%.service}-upgrade.service
fail() { echo "$*"; exit 1; }
put() { printf '%s\n' "$2" > "$1.new"; sync "$1.new"; mv "$1.new" "$1"; sync .; }
discard() { rm -rf new previous new.deb previous.deb; }
# room DIRECTORY FACTOR: a full disk would stop the store.
room() {
    needed=$(($(wc -c < "$file") * $2 / 1024))
    [ "$(df -Pk "$1" | awk 'NR == 2 { print $4 }')" -ge $needed ] || fail "it needs $((needed / 1024)) MiB free in $1"
}
# Copies the files whose absolute paths it reads.
keep() { sed -n 's|^/||p' | grep -vx '\.' | tar -C / --no-recursion --ignore-failed-read -cf - -T - | tar -C "$1" -xf -; }

# Each builds what the installed release would be installed from.
keep_Archive() {
    mkdir -p previous/root previous/bin previous/lib/systemd/system
    cp -a "$prefix/bin/keelson" previous/bin
    cp -a "$prefix/lib/keelson" previous/lib
    mv previous/lib/keelson/install.sh previous
    keep previous/root < previous/lib/keelson/installed
    mv "previous/root$prefix/share" previous
    mv previous/root/etc/systemd/system/* previous/lib/systemd/system
    rm -r previous/root previous/lib/keelson/installed
    previous/bin/keelson --version > /dev/null
}
keep_Package() {
    mkdir -p previous/DEBIAN
    dpkg-query --listfiles keelson | keep previous
    dpkg-query --status keelson | grep -v '^Status:\|^Config-Version:' > previous/DEBIAN/control
    for script in preinst postinst prerm postrm; do
        [ ! -f /var/lib/dpkg/info/keelson.$script ] || cp /var/lib/dpkg/info/keelson.$script previous/DEBIAN/$script
    done
    cmp previous/usr/bin/keelson /usr/bin/keelson
    dpkg-deb --root-owner-group -Znone --build previous previous.deb
    rm -r previous
}

stage() {
    [ "$(systemctl show --property MainPID --value "$unit")" = "$1" ] || fail "it is not the main process of $unit"
    cmp -s "$prefix/bin/keelson" "/proc/$1/exe" || fail "it does not run the installed binary: restart $unit first"
    discard
    trap discard EXIT
    room "$PWD" 10
    room "$prefix" 5
    mkdir new
    if [ "$format" = Archive ]; then
        tar -C new --strip-components 1 --no-same-owner -xzf "$file" && [ -f new/install.sh ] ||
            fail "the file is not an archive of Keelson"
        program=new/bin/keelson
    else
        cp "$file" new.deb
        [ "$(dpkg-deb --field new.deb Package)" = keelson ] || fail "the file is not a package of Keelson"
        dpkg-deb --extract new.deb new
        program=new/usr/bin/keelson
    fi
    timeout 60 $program --version > version 2>&1 || fail "the new binary does not run here: $(head -n 1 version)"
    ! cmp -s $program "$prefix/bin/keelson" || return 0
    "keep_$format"
    sync -f .
    trap - EXIT
}

# Another package manager may hold dpkg's lock for a while.
switch_to() {
    [ "$format" = Package ] || { sh "$1/install.sh" --prefix "$prefix"; return; }
    for _ in $(seq 30); do
        dpkg --install "$1.deb" > dpkg.log 2>&1 && { sync -f /usr/bin; return; }
        grep -q lock dpkg.log || break
        sleep 2
    done
    cat dpkg.log
    return 1
}
start() { systemctl reset-failed "$unit" || true; systemctl start --no-block "$unit"; }
give_up() { put message "$*"; put state Reverting; }
# A release that keeps exiting is reverted before its node turns unready and loses its pods.
keeps_exiting() {
    systemctl --quiet is-failed "$unit" || [ "$(systemctl show --property NRestarts --value "$unit")" -ge 4 ]
}

# The service is stopped while the state changes, so that only the right release can report it.
watch() {
    while :; do
        case $(cat state) in
            Installing)
                switch_to new > install.log 2>&1 || { give_up "the installation failed: $(tail -n 3 install.log | tr '\n' ' ')"; continue; }
                systemctl stop "$unit"
                put state Trial ;;
            Trial)
                start
                left=$timeout
                while [ ! -e healthy ] && [ "$left" -gt 0 ] && ! keeps_exiting; do sleep 1; left=$((left - 1)); done
                if [ -e healthy ]; then put state Installed; elif [ "$left" -gt 0 ]; then
                    give_up "the new release exits when it starts, and was reverted; see journalctl -u $unit"
                else
                    give_up "the new release did not come back within $timeout s, and was reverted; see journalctl -u $unit"
                fi ;;
            Reverting)
                switch_to previous
                systemctl stop "$unit"
                if [ -n "$(cat message)" ]; then put state Failed; else put state Reverted; fi
                start ;;
            *) break ;;
        esac
    done
    systemctl --quiet disable "$guard"
    rm -f "/etc/systemd/system/$guard"
    systemctl daemon-reload
}

begin() {
    # The guard of the last step may be removing itself.
    while systemctl --quiet is-active "$guard"; do sleep 1; done
    put "/etc/systemd/system/$guard" "[Unit]
Description=Upgrade of $unit
RequiresMountsFor=\"$PWD\"
[Service]
ExecStart=/bin/sh \"$PWD/guard.sh\" watch
Restart=on-failure
RestartSec=5
[Install]
WantedBy=multi-user.target"
    systemctl --quiet enable "$guard"
    sync -f /etc/systemd/system
    put message ''
    before=$(cat state)
    put state "$1"
    systemctl start --no-block "$guard" || { put state "$before"; exit 1; }
}

"$@"

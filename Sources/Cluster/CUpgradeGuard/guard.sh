#!/bin/sh
# Keeps releases by the digest of their binary, replaces Keelson's files with one of them, and restores them if
# that one does not come back. `watch` runs as a unit of its own, and continues from the file `state` after a power cut.
set -eu
umask 022
cd "$(dirname "$0")"
# shellcheck source=/dev/null
. ./settings
: "${unit:?}" "${prefix:?}" "${format:?}" "${running:?}"
guard=${unit%.service}-upgrade.service
if [ "$format" = Archive ]; then binary=bin/keelson; else binary=usr/bin/keelson; fi
fail() { echo "$*"; exit 1; }
put() { printf '%s\n' "$2" > "$1.new"; sync "$1.new"; mv "$1.new" "$1"; sync .; }
digest() { sha256sum | cut -c 1-64; }
# Release 0.4.0 calls this after it has come back.
discard() { rm -rf kept draft digests; }
# room DIRECTORY BYTES: a full disk would stop the store.
room() {
    [ "$(df -Pk "$1" | awk 'NR == 2 { print $4 }')" -ge $(($2 / 1024)) ] || fail "it needs $(($2 / 1048576)) MiB free in $1"
}
new_draft() { rm -rf draft; mkdir -p kept draft; trap 'rm -rf draft' EXIT; }
# A copy gets its name once it is complete. Of a package it is the file alone.
keep_draft() {
    [ ! -d "kept/$1" ] || return 0
    [ "$format" = Archive ] || rm -rf draft/tree
    sync -f .
    mv draft "kept/$1"
    sync kept
}
# Copies the files whose absolute paths it reads.
copy_to() { sed -n 's|^/||p' | grep -vx '\.' | tar -C / --no-recursion --ignore-failed-read -cf - -T - | tar -C "$1" -xf -; }

# Each builds what the installed release would be installed from.
copy_Archive() {
    mkdir -p draft/tree/root draft/tree/bin draft/tree/lib/systemd/system
    cp -a "$prefix/bin/keelson" draft/tree/bin
    cp -a "$prefix/lib/keelson" draft/tree/lib
    mv draft/tree/lib/keelson/install.sh draft/tree
    copy_to draft/tree/root < draft/tree/lib/keelson/installed
    mv "draft/tree/root$prefix/share" draft/tree
    mv draft/tree/root/etc/systemd/system/* draft/tree/lib/systemd/system
    rm -r draft/tree/root draft/tree/lib/keelson/installed
    draft/tree/bin/keelson --version > /dev/null
}
copy_Package() {
    mkdir -p draft/tree/DEBIAN
    dpkg-query --listfiles keelson | copy_to draft/tree
    dpkg-query --status keelson | grep -v '^Status:\|^Config-Version:' > draft/tree/DEBIAN/control
    for script in preinst postinst prerm postrm; do
        [ ! -f /var/lib/dpkg/info/keelson.$script ] || cp /var/lib/dpkg/info/keelson.$script draft/tree/DEBIAN/$script
    done
    cmp draft/tree/usr/bin/keelson /usr/bin/keelson
    dpkg-deb --root-owner-group -Znone --build draft/tree draft/keelson.deb
}

# add FILE: prints the digest.
add() {
    new_draft
    room "$PWD" $(($(wc -c < "$1") * 10))
    room "$prefix" $(($(wc -c < "$1") * 5))
    mkdir draft/tree
    if [ "$format" = Archive ]; then
        tar -C draft/tree --strip-components 1 --no-same-owner -xzf "$1" && [ -f draft/tree/install.sh ] ||
            fail "the file is not an archive of Keelson"
    else
        cp "$1" draft/keelson.deb
        [ "$(dpkg-deb --field draft/keelson.deb Package)" = keelson ] || fail "the file is not a package of Keelson"
        dpkg-deb --extract draft/keelson.deb draft/tree > version 2>&1 || fail "the package is damaged: $(tail -n 1 version)"
    fi
    timeout 60 draft/tree/$binary --version > version 2>&1 || fail "the new binary does not run here: $(head -n 1 version)"
    sum=$(digest < draft/tree/$binary)
    # Another file with the same binary replaces the copy, unless that is a way back.
    grep -qs " $sum" digests || [ "$sum" = "$running" ] || rm -rf "kept/$sum"
    keep_draft "$sum"
    echo "$sum"
}

# Keeps the copies of 0.4.0's guard as hard links, and prints the digest of the previous release.
add_undigested() {
    new_draft
    if [ "$format" = Archive ]; then
        cp -al previous draft/tree
        sum=$(digest < previous/$binary)
    else
        ln previous.deb draft/keelson.deb
        sum=$(dpkg-deb --fsys-tarfile previous.deb | tar -xOf - ./$binary | digest)
    fi
    keep_draft "$sum"
    echo "$sum"
}

# check PROGRAM PID: runs it with --check, and with the variables and flags that the unit would start it with now.
check() {
    name=${unit%.service}-check.service
    rm -f check.log
    settings=$(systemctl cat "$unit" 2> /dev/null | sed -e :a -e '/\\$/{N;s/\\\n//;ba' -e '}' |
        grep -E '^\s*(Environment|EnvironmentFile|ExecStart|WorkingDirectory|[A-Za-z]+Credential[A-Za-z]*)\s*=' || true)
    start="^\s*ExecStart\s*=\s*$prefix/bin/keelson\s+(server|agent)(\s|$)"
    if ! printf '%s\n' "$settings" | grep ExecStart | tail -n 1 | grep -qE "$start"; then
        # A wrapper starts it, so only the running process tells the flags.
        { tail -z -n +2 "/proc/$2/cmdline"; printf '%s\0' --check; } | (cd "/proc/$2/cwd" && xargs -0 timeout 60 "$1") > check.log 2>&1
        return
    fi
    ln -sfn "$1" "/run/$name"
    printf '%s\n' '[Service]' Type=oneshot TimeoutStartSec=60 Environment=KEELSON_CHECK_EXPECTS_DATA=1 "StandardOutput=file:$PWD/check.log" \
        "$(printf '%s\n' "$settings" | sed -E "s#$start#ExecStart=/run/$name \1 --check #")" > "/run/systemd/system/$name"
    systemctl daemon-reload
    code=0
    systemctl start "$name" 2> /dev/null || { code=1; systemctl reset-failed "$name" || true; }
    rm -f "/run/systemd/system/$name" "/run/$name"
    return $code
}

# prepare DIGEST PID
prepare() {
    [ -d "kept/$1" ] || fail "its copy of that release is gone"
    [ "$(systemctl show --property MainPID --value "$unit")" = "$2" ] || fail "it is not the main process of $unit"
    if [ ! -d "kept/$running" ]; then
        cmp -s "$prefix/bin/keelson" "/proc/$2/exe" || fail "it does not run the installed binary: restart $unit first"
        new_draft
        room "$PWD" $(($(wc -c < "$prefix/bin/keelson") * 3))
        "copy_$format" > /dev/null
        keep_draft "$running"
    fi
    tree=kept/$1/tree
    if [ "$format" = Package ]; then new_draft; tree=draft; dpkg-deb --extract "kept/$1/keelson.deb" draft; fi
    # Release 0.4.0 has no --check, and refuses that flag once it has read the configuration.
    check "$PWD/$tree/$binary" "$2" || grep -qsE '(unknown flag|not defined:) -+check\b' check.log ||
        fail "that release would not start here: $(tail -n 1 check.log 2> /dev/null | grep . || echo its check fails)"
}

# Another package manager may hold dpkg's lock for a while. An installation ends a hold.
switch_to() {
    [ "$format" = Package ] || { sh "kept/$1/tree/install.sh" --prefix "$prefix"; return; }
    for _ in $(seq 30); do
        code=0
        dpkg --install "kept/$1/keelson.deb" > dpkg.log 2>&1 || code=1
        [ "$selection" != hold ] || echo keelson hold | dpkg --set-selections >> dpkg.log 2>&1 || code=1
        [ $code != 0 ] || { sync -f /usr/bin; return; }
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
    # The unit of 0.4.0's guard may start this script, with nothing left to do.
    result=Installed
    [ ! -f change ] || read -r from to result timeout selection < change
    if [ "$result" = Installed ]; then subject='the new release'; else subject='the previous release'; fi
    while :; do
        case $(cat state) in
            Installing)
                switch_to "$to" > install.log 2>&1 || { give_up "the installation failed: $(tail -n 3 install.log | tr '\n' ' ')"; continue; }
                systemctl stop "$unit"
                put state Trial ;;
            Trial)
                start
                left=$timeout
                while [ ! -e healthy ] && [ "$left" -gt 0 ] && ! keeps_exiting; do sleep 1; left=$((left - 1)); done
                if [ -e healthy ]; then put state "$result"; elif [ "$left" -gt 0 ]; then
                    give_up "$subject exits when it starts, and was reverted; see journalctl -u $unit"
                elif [ "$result" = Reverted ]; then
                    # The way back is also taken in a cluster that does not work.
                    put state Reverted
                else
                    give_up "$subject did not come back within $timeout s, and was reverted; see journalctl -u $unit"
                fi ;;
            Reverting)
                switch_to "$from"
                systemctl stop "$unit"
                put state Failed
                start ;;
            *) break ;;
        esac
    done
    systemctl --quiet disable "$guard"
    rm -f "/etc/systemd/system/$guard"
    systemctl daemon-reload
}

# begin DIGEST RESULT TIMEOUT: RESULT is the state after a trial that has passed.
begin() {
    # The guard of the last step may be removing itself.
    while systemctl --quiet is-active "$guard"; do sleep 1; done
    selection=install
    [ "$format" = Archive ] || selection=$(dpkg-query --status keelson | awk '$1 == "Status:" { print $2 }')
    put change "$running $1 $2 $3 $selection"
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
    put state Installing
    systemctl start --no-block "$guard" || { put state "$before"; exit 1; }
}

"$@"

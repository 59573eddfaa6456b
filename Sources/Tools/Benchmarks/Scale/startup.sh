# The time of `keelson get` from the archive, beside that from the .deb. Usage: startup.sh KEELSON
. "$(dirname "$0")/../../../../Tests/Scenarios/Harness/harness.sh"
export COMPRESSION=1
must python3 -B "$ROOT/Sources/Tools/Packaging/archive.py" "$KEELSON" "$T/dist"
must "$ROOT/Sources/Tools/Packaging/package" "$KEELSON" "$T/dist"
mkdir "$T/archive"
must tar --extract --file "$T"/dist/*.tar.gz --directory "$T/archive" --strip-components 1
must dpkg-deb --extract "$T"/dist/*.deb "$T/deb"
must k up --roles store,api
declare -A programs=([archive]=$T/archive/bin/keelson [deb]=$T/deb/usr/bin/keelson)
step "201 runs of each, in turns"
for _ in {1..201}; do
    for name in archive deb; do
        began=${EPOCHREALTIME/./}
        must "${programs[$name]}" get namespaces
        echo $((${EPOCHREALTIME/./} - began)) >> "$T/$name.times"
    done
done
median() { sort --numeric-sort "$T/$1.times" | sed -n 101p; }
awk '{ printf "archive %.1f ms, .deb %.1f ms, ratio %.2f (target 1.2)\n", $1 / 1e3, $2 / 1e3, $1 / $2 }' <<< "$(median archive) $(median deb)"

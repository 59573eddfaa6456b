# bash go-controller.sh KEELSON: the program and the commands of docs/guides/GO-CONTROLLERS.md. It needs `make application-tools`.
. "$(dirname "$0")/../Harness/harness.sh"
TOOLS=$(readlink -f "$ROOT/.build/tools")
awk -v to="$T/block" '/^```./ { file = to (++n); next } /^```/ { file = "" } file { print > file }' "$ROOT/docs/guides/GO-CONTROLLERS.md"
cp "$T/block1" "$T/main.go"
# Debian's copy of client-go stands in for the modules that a reader downloads.
must env GO111MODULE=off CGO_ENABLED=0 GOPATH="$TOOLS/client-go/usr/share/gocode" GOCACHE="$TOOLS/client-go/cache" "$TOOLS/golang/bin/go" build -o "$T/mirror" "$T/main.go"
must k up --runtime process
"$T/mirror" > "$T/mirror.log" 2>&1 & disown
follow() { must env PATH="$T:$PATH" bash -e "$T/block$1"; }
ln -s "$KEELSON" "$T/keelson"
follow 2
must says '^aGVsbG8=$' field secret/motto .data.text
must k patch configmap motto -p '{"data": {"text": null, "other": "hi"}}'
eventually says '^\{"other":"aGk="\}$' field secret/motto .data
follow 3
must not test -e "$T/block4"
passed

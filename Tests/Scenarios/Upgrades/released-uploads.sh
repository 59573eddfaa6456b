# released-uploads.sh KEELSON COMMIT: the model that was uploaded to this release answers, from its backup and from its
# data directory. The volume comes back, and the rotation of the CA that the release began can be finished.
. "$(dirname "$0")/../Harness/harness.sh"
unpack() { mkdir /run/fixture && must tar -C /run/fixture -xf "$ROOT/Tests/CLI/EndToEndTests/Released/$1/uploads.tar.xz"; }
KEY=--encryption-key-file=/run/fixture/backups.key
restore() {
    must k up --restore-from /run/fixture/backups $KEY --node-name fixture --runtime process
    eventually says '"large"' k model call petals -d '{"inputs": [{"shape": [1, 2], "data": [4.7, 1.4]}]}'
}

step "from the backup"
unpack "$2"
must k snapshot verify /run/fixture/backups $KEY
restore
eventually says '^three orders$' k exec keeper -- cat /mnt/orders
eventually k certificate rotate ca --finish
must k down --purge
must rm -r "$DATA" /run/fixture

step "from the data directory"
unpack "$2"
must rm -r /run/fixture/backups/uploads
mkdir -p "$DATA" && must mv /run/fixture/uploads "$DATA"
restore
passed

# released-recorder.sh KEELSON COMMIT: a recorder that this release installed keeps its settings at an upgrade, and restores
# the volume that the release backed up.
. "$(dirname "$0")/recorder-helpers.sh"
must tar -xf "$ROOT/Tests/CLI/EndToEndTests/Released/$2/recorder.tar.xz"
# A location belongs to one cluster, so the old one's backups go beside the location of this one.
must rclone copy bucket/files :s3:bucket/old
must k apply -f install.yaml
must k backup install
must says 'backup-keep[^0-9]+50' k get deployments -n keelson-recorder -o 'jsonpath={..containers}'
eventually says s3://bucket/files k backup status
must with_s3 k restore -n files --from s3://bucket/old --encryption-key-file key --to "$(cat moment)" --yes
running files
must says '^three orders$' k exec -n files app-0 -- cat /data/orders
must k volume backup data-app-0 -n files
passed

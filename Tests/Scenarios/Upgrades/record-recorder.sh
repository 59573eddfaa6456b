# record-recorder.sh KEELSON FILE: writes the recorder.tar.xz that released-recorder.sh opens, once for each release.
. "$(dirname "$0")/recorder-helpers.sh"
openssl rand -base64 32 > key
with_s3 k backup install --to s3://bucket/files --encryption-key-file key --backup-keep 50 --dry-run -o yaml > install.yaml
must not grep -E 'PRIVATE KEY|LS0tLS1CRUdJTiBQUklW' install.yaml
must k apply -f install.yaml
restricted files
stateful files localhost/hello:1 'exec sleep 9999'
must k exec -n files app-0 -- sh -c 'echo three orders > /data/orders'
eventually k backup status
must k volume backup data-app-0 -n files
now > moment
must k create configmap last
eventually with_s3 k get configmap last --at 1s --from s3://bucket/files --encryption-key-file key
must rclone copy :s3:bucket bucket
must tar -cJf "$2" bucket install.yaml key moment
passed

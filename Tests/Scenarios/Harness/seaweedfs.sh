# start_seaweedfs ADDRESS FLAG...: serves s3://bucket on port 8333, and sets SEAWEEDFS to its process ID.
start_seaweedfs() {
    mkdir "$T/weed"
    echo '{"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
        "credentials": [{"accessKey": "test", "secretKey": "secret"}]}]}' > "$T/weed/s3.json"
    # Its sockets in /tmp are named after its ports, so two instances would take over each other's.
    env -C "$ROOT/.build/tools/seaweedfs/bin" unshare --mount sh -c 'mount --bind "$0" /tmp && exec ./weed server "$@"' "$T/weed" \
        -dir=/tmp -ip="$1" -ip.bind="$1" -master.telemetry=false -s3 -s3.port.iceberg=0 -s3.config=/tmp/s3.json "${@:2}" \
        > "$T/weed/log" 2>&1 &
    SEAWEEDFS=$!; disown
    # A request that has timed out may have created the bucket.
    eventually says '^(200|409)$' $CURL -o /dev/null -w '%{http_code}\n' -X PUT --aws-sigv4 aws:amz:us-east-1:s3 -u test:secret \
        -H "x-amz-content-sha256: $(sha256sum < /dev/null | cut -c1-64)" "http://$1:8333/bucket"
}

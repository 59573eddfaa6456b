# Sourced after the first `plug` on link 0. `bucket [seaweedfs]` serves s3://bucket at 10.9.0.254, from
# the mock unless SeaweedFS is asked for, and sets S3 to the variables that lead there.
bucket() {
    local port=8333
    if [ "${1:-}" = seaweedfs ]; then
        mkdir "$T/weed"
        echo '{"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
            "credentials": [{"accessKey": "test", "secretKey": "secret"}]}]}' > "$T/weed/s3.json"
        "$ROOT/.build/tools/seaweedfs/bin/weed" server -dir="$T/weed" -ip=10.9.0.254 -master.telemetry=false \
            -master.volumeSizeLimitMB=64 -volume.max=50 -s3 -s3.port.iceberg=0 -s3.config="$T/weed/s3.json" \
            -s3.localSocket="$T/weed/s3.sock" -filer.localSocket="$T/weed/filer.sock" > "$T/weed/log" 2>&1 &
        disown
        eventually $CURL -X PUT --aws-sigv4 aws:amz:us-east-1:s3 -u test:secret \
            -H "x-amz-content-sha256: $(sha256sum < /dev/null | cut -c1-64)" "http://10.9.0.254:$port/bucket"
    else
        # It ends with its input, which this pipe never does.
        mkfifo "$T/s3.input"
        python3 -B "$ROOT/Tests/Base/MockS3/s3.py" 10.9.0.254 <> "$T/s3.input" > "$T/s3.port" &
        disown
        eventually test -s "$T/s3.port"
        port=$(cat "$T/s3.port")
    fi
    ENDPOINT=http://10.9.0.254:$port
    S3="AWS_ENDPOINT_URL=$ENDPOINT AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=secret"
}
# archived NAME KEY-FILE: the creation of this ConfigMap is in s3://bucket/prod.
archived() {
    env $S3 "$KEELSON" snapshot log s3://bucket/prod "configmaps/$1" --since 10m --encryption-key-file "$2" | grep create
}

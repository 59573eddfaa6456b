# Sourced after the first `plug` on link 0. `bucket [seaweedfs]` serves s3://bucket at 10.9.0.254, from
# the mock unless SeaweedFS is asked for, and sets S3 to the variables that lead there.
. "$SCENARIOS/Harness/seaweedfs.sh"
bucket() {
    local port=8333
    if [ "${1:-}" = seaweedfs ]; then
        start_seaweedfs 10.9.0.254 -master.volumeSizeLimitMB=64 -volume.max=50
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

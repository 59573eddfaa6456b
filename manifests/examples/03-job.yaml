# A Job with four completions, two at a time.
#
#   keelson apply -f manifests/examples/03-job.yaml --wait
#   keelson get job squares; keelson logs -l job-name=squares --prefix
apiVersion: batch/v1
kind: Job
metadata:
  name: squares
spec:
  completions: 4
  parallelism: 2
  backoffLimit: 3                  # so many pods may fail before the job does
  activeDeadlineSeconds: 120       # and so long may it take
  ttlSecondsAfterFinished: 3600    # then it goes by itself, with its pods
  template:
    spec:
      restartPolicy: OnFailure     # the same pod tries again
      containers:
        - name: work
          image: host
          command: [python3, -c, "print([n * n for n in range(10)])"]

# A CronJob (docs/reference/compatibility/controllers.md). kubectl starts one of its Jobs at once:
#
#   keelson apply -f manifests/examples/04-cronjob.yaml
#   kubectl create job --from=cronjob/nightly now; keelson logs job/now
apiVersion: batch/v1
kind: CronJob
metadata:
  name: nightly
spec:
  schedule: "30 2 * * *"
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  successfulJobsHistoryLimit: 3
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          containers:
            - {name: date, image: host, command: [date, --utc]}

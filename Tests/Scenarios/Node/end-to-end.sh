# The end-to-end tests of pods and Services, on containerd and the pod network:
# `end-to-end.sh KEELSON TEST_BUNDLE [FILTER]`. A machine has one pod network, so they run one by one.
. "$(dirname "$0")/../Harness/harness.sh"
suites='^[A-Za-z]*EndToEndTests\.(Container|CronJob|DaemonSet|Exec|Lifecycle|StatefulSet|Volume|Workload)Tests'
# These are about loopback mode itself.
others='no privileges are needed|dig is told of a service'
KEELSON=$KEELSON KEELSON_TEST_RUNTIME=containerd "$2" --testing-library swift-testing --no-parallel \
    --filter "${3:-$suites}" --skip "$others" 2>&1 | tee "$T/results"
must grep -E 'Test run with [1-9][0-9]* tests? .*passed' "$T/results"
passed

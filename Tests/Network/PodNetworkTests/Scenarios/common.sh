# Sourced by the scenarios of this directory.
. "$(dirname "${BASH_SOURCE[0]}")/../../../Base/TestSupport/Harness/harness.sh"

# Sourced by the scenarios that plug and start several machines themselves.
. "$(dirname "${BASH_SOURCE[0]}")/harness.sh"
use_machines

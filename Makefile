# Keelson's commands. `make` alone lists them; docs/internals/TESTING.md says what each test shows.

# In this order: the later files use the variables of the earlier ones.
include .make/build.mk .make/tools.mk .make/run.mk .make/test.mk .make/simulate.mk
include .make/lint.mk .make/benchmark.mk .make/dist.mk

run: deps $(if $(KEELSON),,keelson) ## Starts a server with manifests/quickstart (DATA= KEELSON= FLAGS=)
	@'$(PROGRAM)' up --data-dir '$(DATA)/server' --manifests '$(DATA)/manifests' $(FLAGS)
	$(apply_quickstart)
	$(print_next_steps)

# What waits (downloads, a build's serial steps, tests with clocks) runs beside what needs the processor.
test: unit-deps ## Before each commit: lint, unit tests, seeds, and each main job once; no root
	@$(TALLY) --first lint test-build --with $(DOWNLOADS) \
	    --then test-reference test-live test-smoke cluster-seeds --beside test-cores simulate determinism canary

test-integration: test-deps ## Scenarios and comparisons with peers, on the same build; as root
	@$(TALLY) --first test-build --with tools --then test-peers test-e2e --and test-scenarios

package: $(if $(KEELSON),,deps keelson) ## Writes a Debian package to .build/package
	@$(call install,dpkg-dev)
	@Sources/Tools/Packaging/package '$(PROGRAM)' '$(or $(DESTDIR),.build/package)'

help: ## Lists these commands
	@echo "Keelson: make COMMAND [NAME=value]"
	@echo
	@awk -F ':.* ## ' '/^[a-z][a-z0-9-]*:.* ## / { printf "  %-14s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)
	@echo
	@echo "  make simulate SEED=7     replays one seed and prints its trace"
	@echo "  make mutants ONLY=name   looks for one deliberate bug"

.DEFAULT_GOAL := help
.PHONY: $(shell sed -n 's/^\([a-z][a-z0-9-]*\):.* [\#][\#] .*/\1/p' $(MAKEFILE_LIST))

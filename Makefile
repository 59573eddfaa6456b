# Keelson's commands. `make` alone lists them; docs/internals/TESTING.md says what each test shows.

# In this order: the later files use the variables of the earlier ones.
include .make/build.mk .make/tools.mk .make/tune.mk .make/run.mk .make/test.mk .make/simulate.mk
include .make/lint.mk .make/benchmark.mk .make/dist.mk

run: deps $(if $(KEELSON),,development) ## Starts a server with manifests/quickstart (DATA= KEELSON= FLAGS=)
	@'$(PROGRAM)' up --data-dir '$(DATA)/server' --manifests '$(DATA)/manifests' $(FLAGS)
	$(apply_quickstart)
	$(print_next_steps)

test: unit-deps lint ## Before each commit: lint, unit tests, seeds, and each main job once; no root
	@$(SUITES) --level test --fetch '$(DOWNLOADS)'

test-integration: ## Scenarios and comparisons with peers, on the same build; as root
	@$(SUITES) --level integration

package: $(if $(KEELSON),,keelson) ## Writes a Debian package to .build/package
	@$(call install,dpkg-dev)
	@Sources/Tools/Packaging/package '$(PROGRAM)' '$(or $(DESTDIR),.build/package)'

MAIN_TARGETS := run stop check test test-integration test-full test-only test-list keelson install dist clean
describe = awk -F ':.* [\#][\#] ' "/^$(1):.* [\#][\#] /"' { printf "  %-17s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

help: ## Lists the main commands
	@echo "Keelson: make COMMAND [NAME=value]"
	@echo
	@for target in $(MAIN_TARGETS); do $(call describe,$$target); done
	@echo
	@echo "make help-all also lists the simulators and the benchmarks."

help-all: ## Lists all commands
	@$(call describe,[a-z][a-z0-9-]*)

.DEFAULT_GOAL := help
.PHONY: $(shell sed -n 's/^\([a-z][a-z0-9-]*\):.* [\#][\#] .*/\1/p' $(MAKEFILE_LIST))

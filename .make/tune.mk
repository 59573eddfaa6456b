# The release's binary, whose functions are linked in the order in which a training run has used them
# (docs/internals/decisions/0033-the-order-of-functions.md).

TUNING := .build-tuned
TUNER := Sources/Tools/Packaging/Tuning
# The training runs a cluster in namespaces, which takes root.
CAN_TRAIN := unshare --mount --net --pid --fork --mount-proc true
ifndef TUNE
TUNE := $(shell $(CAN_TRAIN) 2> /dev/null && echo yes || echo no)
endif
ifeq ($(filter yes no,$(TUNE)),)
$(error TUNE must be yes or no, not "$(TUNE)")
endif
# The target that builds the binary of `make dist`, the emulated machines and `make benchmark-headline`.
SHIPPED := $(if $(KEELSON),,$(if $(filter yes,$(TUNE)),tuned,keelson))

# Only the toolchain's own llvm-profdata can read its profiles.
PROFDATA = $(shell $(SWIFT) -print-target-info | sed -n 's|.*"runtimeResourcePath": "\(.*\)/lib/swift".*|\1|p')/bin/llvm-profdata
# The driver of Swift 6.3 accepts -ir-profile-generate and does not pass it on, so it goes to the frontend.
INSTRUMENT := $(addprefix -Xswiftc ,-Xfrontend -ir-profile-generate -Xllvm -pgo-temporal-instrumentation -Xclang-linker -fprofile-generate)

# The package manager does not see that the order has changed, so the old binary is removed.
tuned: deps $(TUNING)/order.txt keelson ## Links .build/release/keelson again, with its functions in the order of a training run; as root
	@rm .build/optimised .build/release/keelson
	@KEELSON_COMMIT=$(COMMIT) $(BUILD) $(RELEASE) --product keelson \
	    -Xlinker '--symbol-ordering-file=$(CURDIR)/$(TUNING)/order.txt' -Xlinker --no-warn-symbol-ordering
	@touch .build/optimised

$(TUNING)/instrumented: .make/tune.mk $(PROGRAM_SOURCES)
	@$(CAN_TRAIN) || { echo "error: the training run needs root, for its namespaces"; exit 1; }
	@echo "building an instrumented keelson for the training: 10 to 25 minutes the first time; TUNE=no leaves this out of make dist"
	@$(call install,binutils curl etcd-client gcc nghttp2-client openssl procps)
	@mkdir -p $(TUNING) && gcc -O2 -fPIC -c $(TUNER)/dump.c -o $(TUNING)/dump.o && rm -f $(TUNING)/release/keelson
	@KEELSON_COMMIT=$(COMMIT) $(BUILD) $(RELEASE) --product keelson --scratch-path $(TUNING) $(INSTRUMENT) -Xlinker '$(CURDIR)/$(TUNING)/dump.o'
	@cp --remove-destination $(TUNING)/release/keelson $@

$(TUNING)/order.txt: $(TUNING)/instrumented
	@bash $(TUNER)/train.sh $< $(TUNING)/keelson.profdata '$(PROFDATA)' \
	    || { echo "error: the training run has failed; make dist TUNE=no does without it"; exit 1; }
	@/usr/bin/python3 -B $(TUNER)/order.py '$(PROFDATA)' $(TUNING)/keelson.profdata $< > $@.part && mv $@.part $@

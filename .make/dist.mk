# What a release consists of (docs/reference/PACKAGE.md).

DIST := $(or $(DESTDIR),.build/dist)
NATIVE := $(shell dpkg --print-architecture 2>/dev/null)
ARCH := $(NATIVE)
FOREIGN := $(filter-out $(NATIVE),$(ARCH))
CROSS_PACKAGES_arm64 := gcc-aarch64-linux-gnu libc6-dev-arm64-cross qemu-user-static
CROSS_PACKAGES_amd64 := gcc-x86-64-linux-gnu libc6-dev-amd64-cross qemu-user-static
PACKAGED := $(or $(KEELSON),$(if $(FOREIGN),.build-$(ARCH)/keelson,$(PROGRAM)))
PACKAGING := /usr/bin/python3 -B Sources/Tools/Packaging

dist: $(if $(KEELSON)$(FOREIGN),,deps $(SHIPPED)) ## Writes the archive, the OCI images and the .deb to .build/dist (ARCH= KEELSON= DESTDIR= PROGRAMS= TUNE=no)
	@$(if $(KEELSON)$(FOREIGN)$(filter yes,$(TUNE)),,echo "the training run is left out; with root and TUNE=yes the binary needs less memory")
	@$(call install,$(PACKAGES) $(DIST_PACKAGES) $(CROSS_PACKAGES_$(FOREIGN)))
	@$(if $(KEELSON),,$(if $(FOREIGN),KEELSON_COMMIT=$(COMMIT) $(COMPILER_HEAP) $(PACKAGING)/cross.py '$(ARCH)' '$(PACKAGED)'))
	@mkdir -p '$(DIST)' && cd '$(DIST)' && rm -f keelson-*-linux-$(ARCH).*tar* kubeadm-etcd-*-linux-$(ARCH).oci.tar keelson_*_$(ARCH).deb
	@$(PACKAGING)/archive.py '$(PACKAGED)' '$(DIST)'
	@$(if $(FOREIGN),,Sources/Tools/Packaging/package '$(PACKAGED)' '$(DIST)')
	@cd '$(DIST)' && find . -maxdepth 1 \( -name 'k*-linux-*.tar*' -o -name 'keelson_*.deb' \) -printf '%f\n' | sort | xargs sha256sum > SHA256SUMS
	@echo '$(DIST)/SHA256SUMS'

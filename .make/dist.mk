# What a release consists of (docs/reference/PACKAGE.md).

DIST := $(or $(DESTDIR),.build/dist)

dist: $(if $(KEELSON),,deps keelson) ## Writes the archive, the OCI image and the .deb to .build/dist (KEELSON= DESTDIR=)
	@$(call install,$(PACKAGES) $(DIST_PACKAGES))
	@mkdir -p '$(DIST)' && cd '$(DIST)' && rm -f keelson-*-linux-*.tar keelson-*-linux-*.tar.gz keelson_*.deb
	@/usr/bin/python3 -B Sources/Tools/Packaging/archive.py '$(PROGRAM)' '$(DIST)'
	@Sources/Tools/Packaging/package '$(PROGRAM)' '$(DIST)'
	@cd '$(DIST)' && sha256sum keelson-*-linux-*.tar keelson-*-linux-*.tar.gz keelson_*.deb > SHA256SUMS
	@echo '$(DIST)/SHA256SUMS'

#pragma once

/// The text of install_packages.py.
const char *_Nonnull keelson_install_packages_script(void);

/// The text of llama-server.sh.
const char *_Nonnull keelson_llama_server_script(void);

/// The text of llama-gpu.sh.
const char *_Nonnull keelson_llama_gpu_script(void);

/// The text of read_parquet.py.
const char *_Nonnull keelson_read_parquet_script(void);

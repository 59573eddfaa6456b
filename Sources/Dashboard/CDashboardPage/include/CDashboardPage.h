#pragma once

#include <stddef.h>

/// A file of the dashboard's page, such as "main.js", and its length; NULL if there is none.
const unsigned char *keelson_page_file(const char *name, size_t *count);

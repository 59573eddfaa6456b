#pragma once

#include <stddef.h>

struct keelson_python_module {
    const char *name;
    const unsigned char *text;
};

/// A module of the package keelson_serve; NULL after the last.
const struct keelson_python_module *keelson_python_module_at(size_t index);

// The compiler tracks what #embed reads, so an edit rebuilds this file alone.
#include "CPythonServer.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

static const struct keelson_python_module modules[] = {
    {"__init__", (const unsigned char[]){
#embed "keelson_serve/__init__.py" suffix(, 0)
    }},
    {"bundle", (const unsigned char[]){
#embed "keelson_serve/bundle.py" suffix(, 0)
    }},
    {"bytecode", (const unsigned char[]){
#embed "keelson_serve/bytecode.py" suffix(, 0)
    }},
    {"columns", (const unsigned char[]){
#embed "keelson_serve/columns.py" suffix(, 0)
    }},
    {"environment", (const unsigned char[]){
#embed "keelson_serve/environment.py" suffix(, 0)
    }},
    {"errors", (const unsigned char[]){
#embed "keelson_serve/errors.py" suffix(, 0)
    }},
    {"estimators", (const unsigned char[]){
#embed "keelson_serve/estimators.py" suffix(, 0)
    }},
    {"example_file", (const unsigned char[]){
#embed "keelson_serve/example_file.py" suffix(, 0)
    }},
    {"grpc_service", (const unsigned char[]){
#embed "keelson_serve/grpc_service.py" suffix(, 0)
    }},
    {"grpc_tensors", (const unsigned char[]){
#embed "keelson_serve/grpc_tensors.py" suffix(, 0)
    }},
    {"images", (const unsigned char[]){
#embed "keelson_serve/images.py" suffix(, 0)
    }},
    {"inputs", (const unsigned char[]){
#embed "keelson_serve/inputs.py" suffix(, 0)
    }},
    {"launch", (const unsigned char[]){
#embed "keelson_serve/launch.py" suffix(, 0)
    }},
    {"models", (const unsigned char[]){
#embed "keelson_serve/models.py" suffix(, 0)
    }},
    {"pool", (const unsigned char[]){
#embed "keelson_serve/pool.py" suffix(, 0)
    }},
    {"protocols", (const unsigned char[]){
#embed "keelson_serve/protocols.py" suffix(, 0)
    }},
    {"requirements", (const unsigned char[]){
#embed "keelson_serve/requirements.py" suffix(, 0)
    }},
    {"schema", (const unsigned char[]){
#embed "keelson_serve/schema.py" suffix(, 0)
    }},
    {"server", (const unsigned char[]){
#embed "keelson_serve/server.py" suffix(, 0)
    }},
    {"settings", (const unsigned char[]){
#embed "keelson_serve/settings.py" suffix(, 0)
    }},
    {"verification", (const unsigned char[]){
#embed "keelson_serve/verification.py" suffix(, 0)
    }},
    {"worker", (const unsigned char[]){
#embed "keelson_serve/worker.py" suffix(, 0)
    }},
};

const struct keelson_python_module *keelson_python_module_at(size_t index) {
    return index < sizeof modules / sizeof *modules ? &modules[index] : NULL;
}

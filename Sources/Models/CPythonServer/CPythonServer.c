// The compiler tracks what #embed reads, so an edit rebuilds this file alone.
#include "CPythonServer.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

static const struct keelson_python_module modules[] = {
    {"__init__", (const unsigned char[]){
#embed "keelson_serve/__init__.py" suffix(, 0)
    }},
    {"__main__", (const unsigned char[]){
#embed "keelson_serve/__main__.py" suffix(, 0)
    }},
    {"answers", (const unsigned char[]){
#embed "keelson_serve/answers.py" suffix(, 0)
    }},
    {"bodies", (const unsigned char[]){
#embed "keelson_serve/bodies.py" suffix(, 0)
    }},
    {"boosters", (const unsigned char[]){
#embed "keelson_serve/boosters.py" suffix(, 0)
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
    {"comparison", (const unsigned char[]){
#embed "keelson_serve/comparison.py" suffix(, 0)
    }},
    {"contract", (const unsigned char[]){
#embed "keelson_serve/contract.py" suffix(, 0)
    }},
    {"csv_cells", (const unsigned char[]){
#embed "keelson_serve/csv_cells.py" suffix(, 0)
    }},
    {"csv_requests", (const unsigned char[]){
#embed "keelson_serve/csv_requests.py" suffix(, 0)
    }},
    {"devices", (const unsigned char[]){
#embed "keelson_serve/devices.py" suffix(, 0)
    }},
    {"endpoint", (const unsigned char[]){
#embed "keelson_serve/endpoint.py" suffix(, 0)
    }},
    {"environment", (const unsigned char[]){
#embed "keelson_serve/environment.py" suffix(, 0)
    }},
    {"errors", (const unsigned char[]){
#embed "keelson_serve/errors.py" suffix(, 0)
    }},
    {"estimator_files", (const unsigned char[]){
#embed "keelson_serve/estimator_files.py" suffix(, 0)
    }},
    {"estimators", (const unsigned char[]){
#embed "keelson_serve/estimators.py" suffix(, 0)
    }},
    {"example_file", (const unsigned char[]){
#embed "keelson_serve/example_file.py" suffix(, 0)
    }},
    {"example_types", (const unsigned char[]){
#embed "keelson_serve/example_types.py" suffix(, 0)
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
    {"messages", (const unsigned char[]){
#embed "keelson_serve/messages.py" suffix(, 0)
    }},
    {"mlflow_models", (const unsigned char[]){
#embed "keelson_serve/mlflow_models.py" suffix(, 0)
    }},
    {"models", (const unsigned char[]){
#embed "keelson_serve/models.py" suffix(, 0)
    }},
    {"networks", (const unsigned char[]){
#embed "keelson_serve/networks.py" suffix(, 0)
    }},
    {"objects", (const unsigned char[]){
#embed "keelson_serve/objects.py" suffix(, 0)
    }},
    {"openapi", (const unsigned char[]){
#embed "keelson_serve/openapi.py" suffix(, 0)
    }},
    {"package_tools", (const unsigned char[]){
#embed "keelson_serve/package_tools.py" suffix(, 0)
    }},
    {"polars_frames", (const unsigned char[]){
#embed "keelson_serve/polars_frames.py" suffix(, 0)
    }},
    {"pool", (const unsigned char[]){
#embed "keelson_serve/pool.py" suffix(, 0)
    }},
    {"protocols", (const unsigned char[]){
#embed "keelson_serve/protocols.py" suffix(, 0)
    }},
    {"replica", (const unsigned char[]){
#embed "keelson_serve/replica.py" suffix(, 0)
    }},
    {"requirements", (const unsigned char[]){
#embed "keelson_serve/requirements.py" suffix(, 0)
    }},
    {"resolver", (const unsigned char[]){
#embed "keelson_serve/resolver.py" suffix(, 0)
    }},
    {"row_order", (const unsigned char[]){
#embed "keelson_serve/row_order.py" suffix(, 0)
    }},
    {"rows", (const unsigned char[]){
#embed "keelson_serve/rows.py" suffix(, 0)
    }},
    {"scoring", (const unsigned char[]){
#embed "keelson_serve/scoring.py" suffix(, 0)
    }},
    {"server", (const unsigned char[]){
#embed "keelson_serve/server.py" suffix(, 0)
    }},
    {"settings", (const unsigned char[]){
#embed "keelson_serve/settings.py" suffix(, 0)
    }},
    {"specs", (const unsigned char[]){
#embed "keelson_serve/specs.py" suffix(, 0)
    }},
    {"tables", (const unsigned char[]){
#embed "keelson_serve/tables.py" suffix(, 0)
    }},
    {"tensor_codec", (const unsigned char[]){
#embed "keelson_serve/tensor_codec.py" suffix(, 0)
    }},
    {"tensors", (const unsigned char[]){
#embed "keelson_serve/tensors.py" suffix(, 0)
    }},
    {"user_code", (const unsigned char[]){
#embed "keelson_serve/user_code.py" suffix(, 0)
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

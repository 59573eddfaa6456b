"""inference_client.py ADDRESS MODEL NOTE: sends a note's rows over gRPC, as typed and as raw contents."""

import json
import struct
import sys

import grpc
from open_inference.grpc import protocol, service

client, name, note = service.GRPCInferenceServiceStub(grpc.insecure_channel(sys.argv[1])), sys.argv[2], json.load(open(sys.argv[3]))
values = [value for row in note["rows"] for value in row]


def infer(shape, contents=None, raw=()):
    tensor = {"name": "x", "datatype": "FP64", "shape": shape, "contents": contents}
    return client.ModelInfer(protocol.ModelInferRequest(model_name=name, inputs=[tensor], raw_input_contents=raw), timeout=180, wait_for_ready=True)


assert list(infer([200, 4], {"fp64_contents": values}).outputs[0].contents.fp32_contents) == note["predictions"]
assert infer([200, 4], raw=[struct.pack("800d", *values)]).raw_output_contents[0] == struct.pack("200f", *note["predictions"])
assert list(client.ModelMetadata(protocol.ModelMetadataRequest(name=name)).inputs[0].shape) == [-1, 4]
try:
    infer([400, 2], {"fp64_contents": values})
    sys.exit("a wrong shape was accepted")
except grpc.RpcError as error:
    assert error.code() == grpc.StatusCode.INVALID_ARGUMENT and "[-1, 4]" in error.details(), error

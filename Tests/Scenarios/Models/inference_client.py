"""inference_client.py HTTP GRPC MODEL NOTE: sends the rows of a note of training.py through each protocol: together, alone, in
shuffled batches and beside rows with nulls. Every answer must be the library's."""

import base64
import http.client
import json
import math
import random
import sys

import grpc
import numpy
from open_inference.grpc import protocol, service

connection, client = http.client.HTTPConnection(sys.argv[1], timeout=180), service.GRPCInferenceServiceStub(grpc.insecure_channel(sys.argv[2]))
NAME, NOTE = sys.argv[3], json.load(open(sys.argv[4]))
ROWS, PARAMETERS, V1 = NOTE["rows"], NOTE.get("parameters", {}), f"/v1/models/{NAME}:predict"
ARE_IMAGES = isinstance(ROWS[0], dict) and "b64" in ROWS[0]
ARE_RECORDS = isinstance(ROWS[0], dict) and not ARE_IMAGES
random.seed(0)


class Refused(Exception):
    pass


def post(path, body):
    is_image = isinstance(body, bytes)
    connection.request("GET" if body is None else "POST", path, body if is_image or body is None else json.dumps(body).encode(),
                       {"Content-Type": "image/png" if is_image else "application/json"})
    response = connection.getresponse()
    text = response.read()
    if response.status == 400:
        raise Refused(text)
    assert response.status == 200, text
    return json.loads(text)


def flat(value):
    return [leaf for item in (value.values() if isinstance(value, dict) else value) for leaf in flat(item)] if isinstance(value, (list, dict)) else [value]


def agree(ours, theirs):
    if isinstance(theirs, dict):
        return ours.keys() == theirs.keys() and all(agree(ours[name], theirs[name]) for name in theirs)
    if isinstance(theirs, list):
        return len(ours) == len(theirs) and all(map(agree, ours, theirs))
    # The last digit of a float32 depends on the order of a sum.
    return math.isclose(ours, theirs, rel_tol=1e-6, abs_tol=1e-6) if isinstance(theirs, float) else ours == theirs


def respelt(value):
    """With 2 for 2.0 or the reverse, and a record's keys in another order."""
    if isinstance(value, dict):
        return {name: respelt(value[name]) for name in random.sample(list(value), len(value))}
    if isinstance(value, list):
        return list(map(respelt, value))
    return random.choice([int, float])(value) if type(value) in (int, float) and value % 1 == 0 else value


def tensors(rows, as_matrix=False):
    columns = {name: [row[name] for row in rows] for name in ROWS[0]} if ARE_RECORDS else {"x": rows}
    if as_matrix:
        columns = {"x": [list(row.values()) for row in rows]}
    return [{"name": name, "shape": list(numpy.shape(values)), "data": values if ARE_IMAGES else flat(values),
             "datatype": "BYTES" if any(isinstance(value, str) for value in flat(values)) else "FP64"} for name, values in columns.items()]


def by_row(outputs, count):
    return [flat(list(row)) for row in zip(*(numpy.array(values, dtype=object).reshape(count, -1).tolist() for values in outputs))]


def kserve(rows):
    return post(V1, {"instances": respelt(rows), "parameters": PARAMETERS})["predictions"]


def probabilities(rows):
    return post(V1 + "?probabilities=true", respelt(rows))["probabilities"]


def mlflow(rows):
    body = {"dataframe_split": {"columns": list(ROWS[0]), "data": [respelt(list(row.values())) for row in rows]}} if ARE_RECORDS else {"instances": rows}
    found = post("/invocations", {**body, "params": PARAMETERS})["predictions"]
    return [dict(zip(found, row)) for row in zip(*found.values())] if isinstance(found, dict) else found


def openai(rows):
    return [item["embedding"] for item in post("/v1/embeddings", {"model": NAME, "input": rows})["data"]]


def image_body(rows):
    return [post(V1, base64.b64decode(row["b64"]))["predictions"][0] for row in rows]


def open_inference(rows, as_matrix=False):
    outputs = post(f"/v2/models/{NAME}/infer", {"inputs": tensors(rows, as_matrix), "parameters": PARAMETERS})["outputs"]
    return by_row([output["data"] for output in outputs], len(rows))


def matrix(rows):
    return open_inference(rows, True)


def over_grpc(rows):
    request = protocol.ModelInferRequest(model_name=NAME, parameters={name: {"int64_param": value} for name, value in PARAMETERS.items()})
    is_raw = all(tensor["datatype"] == "FP64" for tensor in tensors(rows)) and str not in map(type, flat(NOTE["predictions"][0])) and random.random() < 0.5
    for tensor in tensors(rows):
        values = tensor.pop("data")
        contents = request.inputs.add(**tensor).contents
        if is_raw:
            request.raw_input_contents.append(numpy.array(values, float).tobytes())
        elif tensor["datatype"] == "FP64":
            contents.fp64_contents.extend(numpy.array(values, float))
        elif None in values:
            # A BYTES tensor has no null, so such a row goes alone, with NaN.
            return [over_grpc([row])[0] for row in rows]
        else:
            contents.bytes_contents.extend(base64.b64decode(value["b64"]) if ARE_IMAGES else value.encode() for value in values)
    response = client.ModelInfer(request, timeout=180, wait_for_ready=True)
    outputs = [numpy.frombuffer(response.raw_output_contents[index], output.datatype.lower().replace("fp", "float")).tolist() if is_raw else
               [value.decode() if isinstance(value, bytes) else value for value in output.contents.ListFields()[0][1]]
               for index, output in enumerate(response.outputs)]
    return by_row(outputs, len(rows))


def check(send, indices, beside=()):
    expected = [NOTE["probabilities" if send is probabilities else "predictions"][index] for index in indices]
    found = send([*beside, *(ROWS[index] for index in indices)])[len(beside):]
    expected = list(map(flat, expected)) if send in (open_inference, matrix, over_grpc) else expected
    wrong = [pair for pair in zip(found, expected, strict=True) if not agree(*pair)]
    assert not wrong, f"{send.__name__}: {len(wrong)} of {len(indices)} answers differ; served and trained: {wrong[:3]}"


row = post("/openapi.json", None)["components"]["schemas"]["Row"]
is_matrix = ARE_RECORDS and len(row["properties"]) == len(ROWS[0]) and all(isinstance(value, (int, float)) for value in ROWS[0].values())
senders = [kserve, mlflow, open_inference, over_grpc] + [send for send, applies in (
    (probabilities, NOTE["probabilities"]), (openai, NOTE.get("embeds")), (image_body, ARE_IMAGES), (matrix, is_matrix)) if applies]
for number, send in enumerate(senders):
    order = random.sample(range(200), 200)
    for batch in [range(200), order[:2], order[2:9], order[9:], *([index] for index in range(number, 200, len(senders)))]:
        check(send, batch)
for name in ROWS[0] if ARE_RECORDS else ():
    assert row["properties"].keys() & {name, name.replace(" ", "_")}, row
    other = {**ROWS[0], name: None}
    try:
        kserve([other])
    except (Refused, AssertionError):
        continue
    for send in (kserve, open_inference):
        check(send, range(20), [other])
assert [tensor.name for tensor in client.ModelMetadata(protocol.ModelMetadataRequest(name=NAME)).inputs] == [
    tensor["name"] for tensor in post("/v2/models/" + NAME, None)["inputs"]] != []
PARAMETERS = {"unheard": 1}
for send in senders[:4]:
    try:
        send(ROWS[:1])
        sys.exit(f"{send.__name__} has ignored a parameter")
    except (Refused, grpc.RpcError) as error:
        assert "unknown parameter" in str(error) and (isinstance(error, Refused) or error.code() == grpc.StatusCode.INVALID_ARGUMENT), error

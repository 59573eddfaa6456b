"""properties.py HTTP GRPC MODEL EXAMPLES kserve|triton: sends generated tables through each protocol and stock client to a model of contracts.py
that reports what it got. It must get the same values and types, or the client a 400 that names the column. A typed model may
refuse only a table into which a value of another type was planted."""

import asyncio
import csv
import datetime
import functools
import io
import json
import logging
import sys
import zoneinfo

import grpc
import httpx
import numpy
from hypothesis import HealthCheck, given, seed, settings
from hypothesis import strategies as st

HTTP, GRPC, MODEL, EXAMPLES, CLIENT = sys.argv[1:]
IS_TYPED, INFER = MODEL.startswith("typed"), f"/v2/models/{MODEL}/infer"
DATATYPES = {str: "BYTES", int: "INT64", float: "FP64", bool: "BOOL"}
logging.disable()
loop, web = asyncio.new_event_loop(), httpx.Client(base_url="http://" + HTTP, timeout=120, trust_env=False)
asyncio.set_event_loop(loop)

zones = st.sampled_from(["UTC", "Europe/Berlin", "Asia/Kolkata", "America/New_York"]).map(zoneinfo.ZoneInfo)
COLUMNS = {
    "zip": st.text("0123456789", min_size=1, max_size=24),
    "note": st.text(st.characters(codec="utf-8", min_codepoint=1)) | st.text('a ,;"\r\n\t€é') | st.sampled_from(["NA", "null", "true", "1.0", "note", "2024-12-24"]),
    "count": st.integers(-2**63, 2**63 - 1),
    "price": st.floats(allow_nan=False, allow_infinity=False),
    "member": st.booleans(),
    "at": st.datetimes(datetime.datetime(1990, 1, 1), datetime.datetime(2035, 1, 1), timezones=zones).map(datetime.datetime.isoformat),
}
full, holed = st.fixed_dictionaries(COLUMNS), st.fixed_dictionaries({name: values | st.none() for name, values in COLUMNS.items()})
tables = st.lists(full, min_size=1, max_size=4) | st.lists(full | holed | st.just(dict.fromkeys(COLUMNS)), min_size=1, max_size=5)
PLANTED = [("zip", 96813), ("count", "7"), ("count", 1.5), ("price", "cheap"), ("member", "yes"), ("at", "soon")]


class Refused(Exception):
    pass


def post(path, **options):
    response = web.post(path, **options)
    if response.status_code == 400:
        raise Refused(response.text)
    assert response.status_code == 200, response.text
    found = response.json()
    return found.get("predictions") or found["outputs"][0]["data"]


def tensors(rows):
    """Each column's name, datatype, array, and the parameter that marks its nulls."""
    for name in COLUMNS:
        values = [row[name] for row in rows]
        kind = next((type(value) for value in values if value is not None), str)
        nulls = ",".join(str(index) for index, value in enumerate(values) if value is None)
        array = numpy.array([kind() if value is None else value for value in values], object if kind is str else kind)
        yield name, DATATYPES[kind], array.reshape(-1, 1), {"null_indices": nulls} if nulls else {}


def triton(module, rows, **options):
    inputs = [module.InferInput(name, array.shape, datatype).set_data_from_numpy(array) for name, datatype, array, _ in tensors(rows)]
    try:
        return TRITON[module].infer(MODEL, inputs, **options).as_numpy("predict").ravel()
    except tritonclient.utils.InferenceServerException as error:
        assert error.status() in ("400", "StatusCode.INVALID_ARGUMENT"), error
        raise Refused(error.message()) from None


def with_kserve(send, rows):
    inputs = []
    for name, datatype, array, parameters in tensors(rows):
        inputs.append(kserve.InferInput(name, list(array.shape), datatype, parameters=parameters))
        inputs[-1].set_data_from_numpy(array)
    try:
        return loop.run_until_complete(send(kserve.InferRequest(MODEL, inputs))).outputs[0].as_numpy().ravel()
    except (httpx.HTTPStatusError, grpc.RpcError) as error:
        assert error.code() == grpc.StatusCode.INVALID_ARGUMENT if isinstance(error, grpc.RpcError) else error.response.status_code == 400, error
        raise Refused(error.details() if isinstance(error, grpc.RpcError) else error.response.text) from None


def as_csv(rows, delimiter=","):
    text = io.StringIO()
    csv.writer(text, delimiter=delimiter).writerows([COLUMNS, *([row[name] for name in COLUMNS] for row in rows)])
    return text.getvalue()


SENDERS = {
    "records": lambda rows: post(INFER, json=rows),
    "v1": lambda rows: post(f"/v1/models/{MODEL}:predict", json={"instances": rows}),
    "split": lambda rows: post("/invocations", json={"dataframe_split": {"columns": list(COLUMNS), "data": [[row[name] for name in COLUMNS] for row in rows]}}),
    "lines": lambda rows: post(INFER, content="\n".join(json.dumps(row, ensure_ascii=False) for row in rows), headers={"content-type": "application/jsonl"}),
    "tensors": lambda rows: post(INFER, json={"inputs": [
        {"name": name, "datatype": datatype, "shape": [len(rows)], "data": [row[name] for row in rows]} for name, datatype, *_ in tensors(rows)]}),
    "csv": lambda rows: post(INFER, content=as_csv(rows), headers={"content-type": "text/csv"}),
    "csv in UTF-16": lambda rows: post(INFER, content=as_csv(rows, ";").encode("utf-16-be"), headers={"content-type": "text/csv; charset=utf-16be"}),
    "csv upload": lambda rows: post(INFER, files={"file": ("rows.csv", as_csv(rows).encode())}),
}
# The two clients define the same protobuf messages, so one process cannot import both.
if CLIENT == "triton":
    import tritonclient.grpc
    import tritonclient.http
    import tritonclient.utils

    TRITON = {tritonclient.http: tritonclient.http.InferenceServerClient(HTTP), tritonclient.grpc: tritonclient.grpc.InferenceServerClient(GRPC)}
    for client in TRITON.values():
        assert client.is_server_ready() and client.is_model_ready(MODEL) and client.get_model_metadata(MODEL)
    declared = {tensor["name"]: tensor["data_type"] for tensor in TRITON[tritonclient.http].get_model_config(MODEL)["input"]}
    assert not IS_TYPED or (declared["zip"], declared["price"]) == ("TYPE_STRING", "TYPE_FP64"), declared
    SENDERS = {
        "triton": functools.partial(triton, tritonclient.http),
        "triton with gzip": functools.partial(triton, tritonclient.http, request_compression_algorithm="gzip", outputs=[tritonclient.http.InferRequestedOutput("predict")]),
        "triton over gRPC": functools.partial(triton, tritonclient.grpc),
    }
else:
    import kserve

    rest = kserve.InferenceRESTClient(kserve.RESTConfig(protocol="v2"))
    SENDERS["kserve"] = functools.partial(with_kserve, lambda request: rest.infer("http://" + HTTP, request, model_name=MODEL))
    SENDERS["kserve over gRPC"] = functools.partial(with_kserve, kserve.InferenceGRPCClient(GRPC).infer)


def report(name, value):
    if name == "at" and IS_TYPED and value:
        return ["Timestamp", str(datetime.datetime.fromisoformat(value).astimezone(zoneinfo.ZoneInfo("Europe/Berlin")))]
    return None if value is None else [type(value).__name__, str(value)]


@seed(0)
@settings(max_examples=int(EXAMPLES), deadline=None, database=None, suppress_health_check=list(HealthCheck))
@given(tables, st.sampled_from([None] * 12 + PLANTED))
def check(table, planted):
    for sender, send in SENDERS.items():
        rows, wrong = table, planted
        if "csv" in sender:
            # CSV writes a number as it writes its digits, and an empty text as it writes a null.
            rows, wrong = [{**row, "note": row["note"] or None} for row in rows], None if planted in PLANTED[:2] else planted
        if "triton" in sender:
            # Triton's client has no way to send a null, except as a float's NaN.
            rows = [row for row in rows if None not in row.values()]
        rows = [{**row, wrong[0]: wrong[1]} for row in rows] if wrong else rows
        if not rows:
            continue
        try:
            found = [json.loads(text) for text in send(rows)]
        except Refused as error:
            suspects = (wrong or ())[:1] if IS_TYPED else COLUMNS if "csv" in sender else ()
            assert any(f"column '{name}'" in str(error) for name in suspects), (sender, error)
            continue
        assert not (IS_TYPED and wrong), (sender, found)
        assert found == [{name: report(name, value) for name, value in row.items()} for row in rows], (sender, found)


check()
if CLIENT == "triton":
    # Its destructor fails if it runs while Python shuts down.
    del client, TRITON

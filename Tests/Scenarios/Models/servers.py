"""scikit-learn and MLflow models on MLServer and MLflow, from an S3 server that checks signatures."""

import glob
import json
import re
import subprocess

from serving import SCRATCH, k, run, same, until
from shipped import TOOLS, Deployed, install, python

S3 = "http://127.0.0.1:8333"
FLOWERS = [[5.1, 3.5, 1.4, 0.2], [6.7, 3.0, 5.2, 2.3]]
INFERENCE = {"inputs": [{"name": "x", "shape": [2, 4], "datatype": "FP64", "data": sum(FLOWERS, [])}]}


def put(key, file="/dev/null"):
    digest = subprocess.getoutput("sha256sum " + file).split()[0]
    until(lambda: subprocess.run([
        "curl", "-sf", "-X", "PUT", "--data-binary", "@" + file, "-H", "Content-Type: application/octet-stream",
        "--aws-sigv4", "aws:amz:us-east-1:s3", "-u", "reader:right", "-H", "x-amz-content-sha256: " + digest,
        f"{S3}/{key}"], stdout=subprocess.DEVNULL).returncode == 0)


def secret(name, key):
    k("create", "secret", "generic", name, "--from-literal=AWS_ENDPOINT_URL=" + S3,
      "--from-literal=AWS_ACCESS_KEY_ID=reader", "--from-literal=AWS_SECRET_ACCESS_KEY=" + key)


def deployment(name, format, key, secret="s3", runtime=""):
    return Deployed(name, f"""
        apiVersion: models.keelson.dev/v1alpha1
        kind: ModelDeployment
        metadata: {{name: {name}}}
        spec:
          model: {{format: {{name: {format}}}, uri: "s3://models/{key}", secretName: {secret}}}
          runtime: {runtime}
        """)


def scikit_learn_answers_over_http_and_grpc():
    model = deployment("iris", "sklearn", "iris.joblib").loaded()
    same(model.post("/v2/models/iris/infer", INFERENCE)["outputs"][0]["data"], [0, 2])
    same(python("mlserver", f"""
        import grpc
        from mlserver.grpc import dataplane_pb2 as types, dataplane_pb2_grpc as services
        request = types.ModelInferRequest(model_name="iris", inputs=[dict(
            name="x", datatype="FP64", shape=[2, 4], contents=dict(fp64_contents={sum(FLOWERS, [])}))])
        stub = services.GRPCInferenceServiceStub(grpc.insecure_channel("{model.address}:8081"))
        print(list(stub.ModelInfer(request).outputs[0].contents.int64_contents))"""), "[0, 2]")
    assert re.search(r"keelson_model_requests_total\S+ 2\n", model.ask("GET", "/-/metrics")[1])
    k("delete", model.what)


def a_file_that_mlserver_cannot_load_is_explained():
    model = deployment("junk", "sklearn", "flow/MLmodel")
    assert "joblib" in until(model.failure, 2), model.failure()
    k("delete", model.what)


def a_wrong_key_is_refused():
    model = deployment("denied", "sklearn", "iris.joblib", "mistyped")
    assert "keys in Secret mistyped are wrong" in until(model.failure), model.failure()
    k("delete", model.what)


def an_mlflow_directory_answers_on_mlflow():
    model = deployment("flow", "mlflow", "flow", runtime="mlflow").loaded()
    same(model.post("/invocations", {"inputs": FLOWERS}), {"predictions": [0, 2]})
    k("delete", model.what)


def an_mlflow_directory_answers_on_mlserver():
    model = deployment("flow2", "mlflow", "flow", runtime="mlserver-mlflow").loaded()
    same(model.post("/v2/models/flow2/infer", {**INFERENCE, "parameters": {"content_type": "np"}})["outputs"][0]["data"], [0, 2])
    k("delete", model.what)


install(mlserver="mlserver", mlflow="mlserver")
with open(SCRATCH + "/s3.json", "w") as file:
    json.dump({"identities": [{"name": "reader", "actions": ["Admin"], "credentials": [{"accessKey": "reader", "secretKey": "right"}]}]}, file)
subprocess.Popen([
    TOOLS + "/seaweedfs/bin/weed", "server", "-s3", "-s3.config=" + file.name, "-dir=" + SCRATCH, "-ip=127.0.0.1", "-ip.bind=127.0.0.1",
    "-master.telemetry=false", "-master.volumeSizeLimitMB=64", "-volume.max=50", f"-s3.localSocket={SCRATCH}/s3.sock",
    f"-filer.localSocket={SCRATCH}/filer.sock"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
python("mlserver", """
    import joblib, mlflow.sklearn
    from sklearn import datasets, linear_model
    model = linear_model.LogisticRegression(max_iter=1000).fit(*datasets.load_iris(return_X_y=True))
    joblib.dump(model, "iris.joblib")
    mlflow.sklearn.save_model(model, "flow", pip_requirements=["scikit-learn"])""")
put("models")
for path in [SCRATCH + "/iris.joblib", *glob.glob(SCRATCH + "/flow/*")]:
    put("models" + path.removeprefix(SCRATCH), path)
secret("s3", "right")
secret("mistyped", "wrong")
run([a_wrong_key_is_refused, scikit_learn_answers_over_http_and_grpc, an_mlflow_directory_answers_on_mlflow,
     an_mlflow_directory_answers_on_mlserver, a_file_that_mlserver_cannot_load_is_explained], width=2)

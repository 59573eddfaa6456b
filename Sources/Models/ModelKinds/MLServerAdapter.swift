/// The Python around MLServer's own model classes. It finds the file, which has no name in the cache,
/// publishes the model's inputs, and ends the server with the cause if the model does not load.
enum MLServerAdapter {
    /// MLServer imports a model's class from its working directory, and writes there.
    static let launcher: String = """
        import os, sys, tempfile
        os.chdir(tempfile.mkdtemp(prefix="mlserver-"))
        with open("served.py", "w") as module:
            module.write(sys.argv[1])
        os.execvp("mlserver", ["mlserver", "start", "."] + sys.argv[2:])

        """

    static func module(for format: String) -> String { (classes[format] ?? "") + "\n" + served }

    private static let served: String = """
        import glob, os, sys, traceback
        from mlserver.types import MetadataTensor

        def find(path):
            if os.path.isfile(path):
                return path
            for suffix in SUFFIXES:
                found = sorted(glob.glob(glob.escape(path) + "/**/*" + suffix, recursive=True))
                if found:
                    return found[0]
            raise FileNotFoundError("the model has no file that ends in " + ", ".join(SUFFIXES))

        def table(columns):
            return [MetadataTensor(name="input", datatype="FP64", shape=[-1, int(columns)])] if columns else []

        class Served(Base):
            async def load(self):
                try:
                    path = find(os.environ["MODEL_PATH"])
                    with open(path, "rb") as file:
                        self.inputs = read(self, path, file.read(16))
                    return True
                except Exception:
                    traceback.print_exc(limit=-2)
                    sys.stderr.flush()
                    os._exit(1)

        """

    private static let classes: [String: String] = [
        "sklearn": """
        import joblib
        from mlserver_sklearn import SKLearnModel as Base
        SUFFIXES = [".joblib", ".pkl", ".pickle"]

        def read(server, path, start):
            server._model = joblib.load(path)
            if not hasattr(server._model, "predict") and not hasattr(server._model, "transform"):
                raise TypeError(f"the file holds a {type(server._model).__name__}, which cannot predict")
            return table(getattr(server._model, "n_features_in_", 0))

        """,
        "xgboost": """
        import joblib, xgboost
        from mlserver_xgboost import XGBoostModel as Base
        SUFFIXES = [".ubj", ".bst", ".joblib", ".pkl", ".pickle", ".json"]

        def read(server, path, start):
            model = joblib.load(path) if start[:1] in (b"\\x80", b"x", b"\\x1f") else None
            if model is None or isinstance(model, xgboost.Booster):
                with open(path, "rb") as file:
                    content = bytearray(model.save_raw() if model else file.read())
                try:
                    model = xgboost.XGBRegressor()
                    model.load_model(content)
                except TypeError:
                    model = xgboost.XGBClassifier()
                    model.load_model(content)
            server._model = model
            return table(getattr(model, "n_features_in_", 0))

        """,
        "lightgbm": """
        import lightgbm
        from mlserver_lightgbm import LightGBMModel as Base
        SUFFIXES = [".bst", ".lgb", ".joblib", ".pkl", ".pickle", ".txt"]

        def read(server, path, start):
            if start.startswith(b"tree"):
                model = lightgbm.Booster(model_file=path)
            else:
                import joblib
                model = joblib.load(path)
            server._model = model
            is_booster = isinstance(model, lightgbm.Booster)
            return table(model.num_feature() if is_booster else getattr(model, "n_features_in_", 0))

        """,
        "onnx": """
        import asyncio, numpy, onnxruntime
        from mlserver import MLModel
        from mlserver.codecs import NumpyCodec
        from mlserver.errors import InferenceError
        from mlserver.types import InferenceResponse
        SUFFIXES = [".onnx"]
        TYPES = {"float": "FP32", "double": "FP64", "float16": "FP16", "string": "BYTES"}

        def read(server, path, start):
            onnxruntime.disable_telemetry_events()
            server.session = onnxruntime.InferenceSession(path)
            return [
                MetadataTensor(
                    name=i.name, datatype=TYPES.get(i.type[7:-1], i.type[7:-1].upper()),
                    shape=[n if isinstance(n, int) else -1 for n in i.shape])
                for i in server.session.get_inputs()]

        def decode(tensor):
            if tensor.datatype != "BYTES":
                return NumpyCodec.decode_input(tensor)
            texts = [t.decode() if isinstance(t, bytes) else t for t in tensor.data]
            return numpy.array(texts, dtype=object).reshape(tensor.shape)

        def encode(name, value):
            # A classifier's probabilities come as one map for each row.
            if isinstance(value, list):
                value = numpy.array([list(row.values()) if isinstance(row, dict) else row for row in value])
            return NumpyCodec.encode_output(name, value.astype(str) if value.dtype == object else value)

        class Base(MLModel):
            async def predict(self, payload):
                names = [o.name for o in payload.outputs or self.session.get_outputs()]
                try:
                    feed = {tensor.name: decode(tensor) for tensor in payload.inputs}
                    values = await asyncio.to_thread(self.session.run, names, feed)
                except (ValueError, onnxruntime.capi.onnxruntime_pybind11_state.InvalidArgument) as error:
                    raise InferenceError(str(error))
                return InferenceResponse(
                    model_name=self.name, model_version=self.version,
                    outputs=[encode(name, value) for name, value in zip(names, values)])

        """,
    ]
}

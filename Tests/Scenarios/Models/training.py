"""python3 training.py LIBRARY DIRECTORY [FORM...]: trains models in the forms in which people save them. Each gets a
directory with its files, and beside it FORM.json with 200 rows and the library's own answers to them."""

import base64
import importlib
import io
import json
import os
import pickle
import sys
import types
import warnings

import numpy
import pandas

warnings.simplefilter("ignore")
LIBRARY, TARGET, CHOSEN = sys.argv[1], os.path.abspath(sys.argv[2]), sys.argv[3:]
WORDS = "good bad fine awful great poor naïve cheap broken lovely".split()


def data(seed, count):
    random = numpy.random.RandomState(seed)
    array = random.normal([5, 40, -3, 0], [1, 12, 2, 1], (count, 4))
    named = pandas.DataFrame(array, columns=["size", "age in years", "balance", "noise"])
    mixed = named.assign(plan=random.choice(["pro", "free", "team"], count), zone=random.choice([30, 10, 20], count),
                         member=random.rand(count) < 0.5)
    score = array[:, 0] + array[:, 1] / 12 - array[:, 2] / 2 + 2 * (mixed.plan == "pro").to_numpy() + (mixed.zone == 20).to_numpy()
    holes = mixed.assign(size=mixed["size"].mask(random.rand(count) < 0.1), plan=mixed.plan.mask(random.rand(count) < 0.1))
    kind = numpy.digitize(score, [10, 11.5])
    orders = holes[["size", "plan", "zone"]].assign(
        day=pandas.Timestamp("2024-01-01") + pandas.to_timedelta(kind * 100 + random.randint(0, 99, count), "D"),
        store=numpy.where(random.rand(count) < 0.1, numpy.nan, kind), postcode=random.choice(["10115", "80331"], count))
    return types.SimpleNamespace(
        orders=orders, zones=named.assign(zone=mixed.zone.astype("category")),
        array=array, named=named, mixed=mixed, holes=holes, categories=holes.astype({"plan": "category", "zone": "category"}),
        price=score * 25_000, kind=kind, flag=(score > 11).astype(int), label=numpy.array(["low", "médium", "high"])[kind],
        texts=[" ".join([WORDS[k], *random.choice(WORDS, 4)]) for k in kind])


train, test = data(0, 600), data(1, 200)


def form(name):
    """Enters the directory of a form that is asked for."""
    if CHOSEN and name not in CHOSEN:
        return False
    os.makedirs(f"{TARGET}/{name}")
    os.chdir(f"{TARGET}/{name}")
    return True


def write(name, content):
    with open(name, "wb") as file:
        file.write(content if isinstance(content, bytes) else content.encode())


def module(name, text):
    write(name + ".py", text)
    sys.path.insert(0, os.getcwd())
    sys.modules.pop(name, None)
    return importlib.import_module(name)


def plain(value):
    if isinstance(value, pandas.DataFrame):
        return value.astype(object).where(value.notna(), None).to_dict("records")
    return value.tolist() if hasattr(value, "tolist") else value


def note(source, rows, predictions, probabilities=None, **more):
    write(os.getcwd() + ".json", json.dumps({
        "source": source, "rows": plain(rows), "predictions": plain(predictions), "probabilities": plain(probabilities), **more},
        default=pandas.Timestamp.isoformat))


def dump(model, name):
    import joblib

    if name.endswith(".pkl"):
        write(name, pickle.dumps(model))
    elif name.endswith((".json", ".ubj", ".cbm")):
        model.save_model(name)
    else:
        joblib.dump(model, name, compress=3 if name.startswith("small") else 0)


def fit(name, file, model, inputs, target, save=dump, more={}, **options):
    if not form(name):
        return False
    model = (model() if isinstance(model, types.FunctionType) else model).fit(getattr(train, inputs), getattr(train, target), **options)
    rows = getattr(test, inputs)
    save(model, file)
    note(file, rows, model.predict(rows), model.predict_proba(rows) if hasattr(model, "predict_proba") else None, **more)
    return True


def prepared(last):
    from sklearn import compose, impute, pipeline, preprocessing

    return pipeline.make_pipeline(compose.make_column_transformer(
        (pipeline.make_pipeline(impute.SimpleImputer(), preprocessing.StandardScaler()), ["size", "age in years", "balance"]),
        (pipeline.make_pipeline(impute.SimpleImputer(strategy="most_frequent"), preprocessing.OneHotEncoder()), ["plan"]),
        (preprocessing.OneHotEncoder(), ["zone"]), ("passthrough", ["member"])), last)


def sklearn():
    from sklearn import ensemble, feature_extraction, linear_model, model_selection, neural_network, pipeline, preprocessing

    def own():
        write("units.py", "MONTHS = 12\n")
        return pipeline.make_pipeline(module("features", """
from sklearn.base import BaseEstimator, TransformerMixin
import units
class Months(TransformerMixin, BaseEstimator):
    def fit(self, rows, target=None):
        return self
    def transform(self, rows):
        return rows.assign(months=rows["age in years"] * units.MONTHS)
""").Months(), linear_model.Ridge())

    def typed():
        """Each line gives another answer, or fails, if its column has another type than in training."""
        clean = module("cleaning", """
def clean(rows):
    return rows[[]].assign(month=rows.day.dt.month, store=rows.store.map(str), zone=rows.zone.map(str), area=rows.postcode.str[:2],
                           plan=rows.plan.str.upper().fillna("none"), large=rows["size"] > 5)
""").clean
        return pipeline.make_pipeline(preprocessing.FunctionTransformer(clean), preprocessing.OneHotEncoder(handle_unknown="ignore"), linear_model.Ridge())

    logistic = linear_model.LogisticRegression
    fit("linear", "m.pkl", linear_model.LinearRegression(), "array", "price")
    fit("forest", "m.joblib", ensemble.RandomForestClassifier(10), "array", "kind")
    fit("boosting", "m.joblib.gz", ensemble.GradientBoostingRegressor(n_estimators=10), "named", "price")
    fit("mlp", "m.pkl.xz", neural_network.MLPClassifier(8, max_iter=40), "array", "label")
    fit("search", "small.joblib", model_selection.GridSearchCV(prepared(logistic()), {"logisticregression__C": [0.1, 1]}, cv=2), "holes", "flag")
    fit("columns", "m.joblib", prepared(ensemble.RandomForestClassifier(10)), "holes", "label")
    fit("text", "m.joblib", pipeline.make_pipeline(feature_extraction.text.TfidfVectorizer(), logistic()), "texts", "label")
    fit("module", "m.joblib", own, "named", "price", more={"needs_example": True})
    fit("types", "m.joblib", typed, "orders", "price", more={"needs_example": True})


def xgboost():
    import xgboost

    def categorical():
        return xgboost.XGBClassifier(n_estimators=8, enable_categorical=True, tree_method="hist")

    stores_categories = tuple(map(int, xgboost.__version__.split(".")[:2])) >= (3, 1)
    fit("regressor", "m.json", xgboost.XGBRegressor(n_estimators=8), "array", "price")
    fit("classifier", "m.ubj", xgboost.XGBClassifier(learning_rate=1, early_stopping_rounds=5), "named", "kind",
        eval_set=[(test.named, test.kind)], verbose=False)
    fit("ranker", "m.json", xgboost.XGBRanker(n_estimators=8), "array", "kind", group=[20] * 30)
    fit("pickled", "m.pkl", xgboost.XGBRegressor(n_estimators=8), "named", "price")
    fit("pipeline", "small.joblib", prepared(xgboost.XGBClassifier(n_estimators=8)), "holes", "flag")
    fit("categories", "m.json", categorical(), "categories", "kind", more={} if stores_categories else {"remedy": "categories.json"})
    if not stores_categories and fit("listed", "m.pkl.gz", categorical(), "categories", "kind"):
        write("categories.json", json.dumps({name: train.categories[name].cat.categories.tolist() for name in ("plan", "zone")}))
    if form("booster"):
        booster = xgboost.train({"objective": "multi:softprob", "num_class": 3}, xgboost.DMatrix(train.named, train.kind), 8)
        booster.save_model("m.ubj")
        note("m.ubj", test.named, *[booster.predict(xgboost.DMatrix(test.named))] * 2)


def lightgbm():
    import lightgbm

    fit("regressor", "m.pkl", lightgbm.LGBMRegressor(n_estimators=8, verbose=-1), "array", "price")
    fit("classifier", "small.joblib", lightgbm.LGBMClassifier(n_estimators=8, verbose=-1), "categories", "label")
    fit("zones", "m.pkl", lightgbm.LGBMRegressor(n_estimators=8, verbose=-1), "zones", "price")
    if form("text"):
        booster = lightgbm.train({"objective": "binary", "verbose": -1}, lightgbm.Dataset(train.categories, train.flag), 8)
        booster.save_model("m.txt")
        answers = booster.predict(test.categories)
        note("m.txt", test.categories, answers, numpy.stack([1 - answers, answers], 1))


def onnx():
    import onnx
    import onnxruntime
    from onnx import helper, numpy_helper

    def save(nodes, feed, weights, **options):
        def declared(name, array):
            return helper.make_tensor_value_info(name, helper.np_dtype_to_tensor_dtype(array.dtype), [None, *array.shape[1:]])

        graph = helper.make_graph(
            [helper.make_node(kind, inputs.split(), [output]) for kind, inputs, output in nodes], "m",
            [declared(*item) for item in feed.items()], [helper.make_tensor_value_info("y", onnx.TensorProto.FLOAT, None)],
            [numpy_helper.from_array(random.randn(*shape).astype("float32"), name) for name, shape in weights.items()])
        onnx.save(helper.make_model(graph, ir_version=8, opset_imports=[helper.make_opsetid("", 15)]), "m.onnx", **options)
        rows = [{name: array[index].tolist() for name, array in feed.items()} for index in range(200)]
        note("m.onnx", feed["x"] if len(feed) == 1 else rows, onnxruntime.InferenceSession("m.onnx").run(None, feed)[0])

    random, numbers = numpy.random.RandomState(0), test.array.astype("float32")
    if form("inputs"):
        save([("MatMul", "x w", "a"), ("Gather", "e id", "b"), ("Add", "a b", "y")], {"x": numbers, "id": test.kind}, {"w": (4, 2), "e": (3, 2)})
    if form("images"):
        save([("Conv", "x w", "a"), ("GlobalMaxPool", "a", "b"), ("Flatten", "b", "y")],
             {"x": random.rand(200, 3, 12, 12).astype("float32")}, {"w": (5, 3, 3, 3)})
    if form("external"):
        save([("MatMul", "x w", "y")], {"x": numbers}, {"w": (4, 3)}, save_as_external_data=True, location="weights.bin", size_threshold=0)


def mlflow():
    import importlib.metadata

    import lightgbm
    import mlflow
    import xgboost
    from mlflow.models import infer_signature
    from sklearn import linear_model

    # MLflow would infer these in a second process, which takes longer than all the training.
    pins = [f"{name}=={importlib.metadata.version(name)}" for name in "cloudpickle lightgbm numpy pandas scikit-learn scipy".split()]
    pins += ["xgboost==" + xgboost.__version__]

    def saver(flavour, **options):
        return lambda model, path: flavour.save_model(model, path, pip_requirements=pins, **options)

    fit("sklearn", "m", prepared(linear_model.LogisticRegression()), "mixed", "label",
        saver(mlflow.sklearn, signature=infer_signature(train.mixed), serialization_format="cloudpickle"))
    fit("default", "m", linear_model.LogisticRegression(), "array", "kind", saver(mlflow.sklearn, input_example=train.array[:2]))
    fit("xgboost", "m", xgboost.XGBRegressor(n_estimators=8), "named", "price", saver(mlflow.xgboost))
    if form("lightgbm"):
        booster = lightgbm.train({"verbose": -1}, lightgbm.Dataset(train.named, train.price), 8)
        saver(mlflow.lightgbm, signature=infer_signature(train.named))(booster, "m")
        note("m", test.named, booster.predict(test.named))
    if form("pyfunc"):
        class Fee(mlflow.pyfunc.PythonModel):
            def predict(self, context, model_input):
                return pandas.DataFrame({"fee": model_input["size"] * model_input.zone, "plan": model_input.plan.str.upper()})

        mlflow.pyfunc.save_model("m", python_model=Fee(), signature=infer_signature(train.mixed), pip_requirements=pins)
        note("m", test.mixed, Fee().predict(None, test.mixed))
    if form("params"):
        class Scaled(mlflow.pyfunc.PythonModel):
            def predict(self, context, model_input, params=None):
                return model_input["size"].to_numpy() * params["factor"]

        mlflow.pyfunc.save_model("m", python_model=Scaled(), signature=infer_signature(train.named, params={"factor": 1.0}), pip_requirements=pins)
        note("m", test.named, test.named["size"] * 3, parameters={"factor": 3})
    if form("onnx"):
        import onnx.parser

        model = onnx.parser.parse_model('<ir_version: 8, opset_import: ["": 15]> m (double[N, 4] x) => (double[N, 4] y) { y = Mul(x, x) }')
        mlflow.onnx.save_model(model, "m", signature=infer_signature(train.array), onnx_execution_providers=["CPUExecutionProvider"],
                               pip_requirements=pins + ["onnx==" + onnx.__version__, "onnxruntime"])
        note("m", test.array, [{"y": row} for row in (test.array**2).tolist()])


def own():
    from sklearn import ensemble, preprocessing

    if form("file"):
        code = module("predict", "def predict(rows):\n    return [row['size'] * len(row['plan']) for row in rows]\n")
        note("predict.py", test.mixed, code.predict(plain(test.mixed)), needs_example=True)
    if form("scaler"):
        scaler = preprocessing.StandardScaler().fit(train.named)
        model = ensemble.RandomForestClassifier(5).fit(scaler.transform(train.named), train.label)
        dump(scaler, "scaler.joblib")
        dump(model, "model.joblib")
        write("predict.py", """
import joblib, pandas
scaler, model = joblib.load("scaler.joblib"), joblib.load("model.joblib")
def predict(rows: pandas.DataFrame):
    return model.predict(scaler.transform(rows))
def predict_proba(rows: pandas.DataFrame):
    return model.predict_proba(scaler.transform(rows))
""")
        rows = scaler.transform(test.named)
        note(".", test.named, model.predict(rows), model.predict_proba(rows), needs_example=True)


def others():
    import catboost
    import cloudpickle
    import skops.io
    import statsmodels.api
    from sklearn import linear_model, pipeline, preprocessing

    quiet = {"iterations": 8, "verbose": 0, "allow_writing_files": False}
    fit("catboost", "m.cbm", catboost.CatBoostClassifier(cat_features=["plan", "zone"], **quiet), "mixed", "flag")
    fit("catregressor", "m.cbm", catboost.CatBoostRegressor(**quiet), "array", "price")
    for name, loss in (("poisson", "Poisson"), ("tweedie", "Tweedie:variance_power=1.5"), ("uncertainty", "RMSEWithUncertainty")):
        fit(name, "m.cbm", catboost.CatBoostRegressor(loss_function=loss, **quiet), "array", "kind")
    fit("skops", "m.skops", prepared(linear_model.LogisticRegression()), "holes", "label", skops.io.dump)
    fit("bytecode", "m.pkl", pipeline.make_pipeline(preprocessing.FunctionTransformer(lambda rows: numpy.round(rows)), linear_model.Ridge()),
        "array", "price", lambda model, name: write(name, cloudpickle.dumps(model)))
    if form("logit"):
        model = statsmodels.api.Logit(train.flag, statsmodels.api.add_constant(train.named)).fit(disp=0)
        model.save("m.pkl")
        note("m.pkl", test.named, model.predict(statsmodels.api.add_constant(test.named)))
    if form("formula"):
        model = statsmodels.api.formula.ols("price ~ size + plan + C(zone)", train.mixed.assign(price=train.price)).fit()
        model.save("m.pkl")
        note("m.pkl", test.mixed[["size", "plan", "zone"]], model.predict(test.mixed))


def pictures():
    """As PIL has them, and as the rows of a request."""
    import PIL.Image

    images = [PIL.Image.fromarray(pixels) for pixels in numpy.random.RandomState(0).randint(0, 256, (200, 8, 8, 3), "uint8")]
    files = [io.BytesIO() for _ in images]
    for image, file in zip(images, files):
        image.save(file, "PNG")
    return images, [{"b64": base64.b64encode(file.getvalue()).decode()} for file in files]


def torch():
    import sentence_transformers
    import torch
    import transformers

    pin = f"torch=={torch.__version__.split('+')[0]}"
    if form("network"):
        net = module("net", "from torch import nn\ndef make():\n    return nn.Sequential(nn.Linear(4, 8), nn.Tanh(), nn.Linear(8, 2))\n").make()
        torch.save(net.state_dict(), "weights.pt")
        write("pyproject.toml", f'[project]\nname = "net"\nversion = "1"\ndependencies = ["{pin}"]\n')
        write("predict.py", """
import net, torch
model = net.make()
model.load_state_dict(torch.load("weights.pt"))
def predict(rows):
    return model(torch.tensor(rows, dtype=torch.float32))
""")
        note("predict.py", test.array, net(torch.tensor(test.array, dtype=torch.float32)), needs_example=True)
    if form("encoder"):
        write("vocab.txt", "\n".join(["[PAD]", "[UNK]", "[CLS]", "[SEP]", "[MASK]", *WORDS]))
        transformers.BertModel(transformers.BertConfig(
            vocab_size=15, hidden_size=16, num_hidden_layers=1, num_attention_heads=2, intermediate_size=16)).save_pretrained(".")
        transformers.AutoTokenizer.from_pretrained(".").save_pretrained(".")
        write("requirements.txt", pin + "\n")
        note(".", test.texts, sentence_transformers.SentenceTransformer(".").encode(test.texts), embeds=True)
    if form("script"):
        # In 32 bits, PyTorch itself rounds a single row otherwise than a batch.
        net = torch.jit._script.script(torch.nn.Sequential(torch.nn.Linear(4, 8), torch.nn.Dropout(), torch.nn.Linear(8, 2)).double())
        net.save("m.pt")
        write("requirements.txt", pin + "\n")
        note("m.pt", test.array, net.eval()(torch.tensor(test.array, dtype=torch.float64)), needs_example=True)
    images, rows = pictures()
    if form("pixels"):
        pixels = (torch.tensor(numpy.stack(images)).permute(0, 3, 1, 2) / 255 - 0.5) / 0.25
        net = torch.jit._trace.trace(torch.nn.Sequential(torch.nn.Conv2d(3, 2, 8), torch.nn.Flatten()), pixels)
        net.save("m.pt")
        write("requirements.txt", pin + "\n")
        note("m.pt", rows, net(pixels), schema={"inputs": [
            {"name": "input", "type": "number", "shape": [3, 8, 8], "image": {"divisor": 255, "mean": [0.5], "std": [0.25]}}]})

    def classified(task, inputs, rows):
        write("requirements.txt", pin + "\n")
        scores = [{item["label"]: item["score"] for item in row} for row in transformers.pipeline(task, ".")(inputs, top_k=2)]
        note(".", rows, [max(row, key=row.get) for row in scores], [[row["no"], row["yes"]] for row in scores])

    small = {"hidden_size": 16, "num_hidden_layers": 1, "num_attention_heads": 2, "intermediate_size": 16, "initializer_range": 0.3,
             "id2label": {0: "no", 1: "yes"}}
    if form("sentiment"):
        write("vocab.txt", "\n".join(["[PAD]", "[UNK]", "[CLS]", "[SEP]", "[MASK]", *WORDS]))
        transformers.BertForSequenceClassification(transformers.BertConfig(vocab_size=15, **small)).save_pretrained(".")
        transformers.AutoTokenizer.from_pretrained(".").save_pretrained(".")
        classified("text-classification", test.texts, test.texts)
    if form("vision"):
        transformers.ViTForImageClassification(transformers.ViTConfig(image_size=8, patch_size=4, **small)).save_pretrained(".")
        write("preprocessor_config.json", json.dumps({"image_processor_type": "ViTImageProcessor", "size": 8}))
        classified("image-classification", images, rows)


globals()[LIBRARY]()

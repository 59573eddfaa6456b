"""libraries.py [TEST...]: compares the server's answers with each library's, for the objectives, estimators and tasks that the library
itself lists. It needs the environment model-libraries of releases.py."""

import base64
import contextlib
import inspect
import pathlib
import re
import sys
import tempfile
import unittest
import warnings

import joblib
import numpy
import pandas

from in_process import answers, code, post, started
from keelson_serve import worker
from keelson_serve.errors import BadAnswer, BadInput

random = numpy.random.RandomState(0)
ROWS = pandas.DataFrame(random.rand(60, 3) + 0.1, columns=list("abc"))
KINDS, GROUPS = numpy.digitize(ROWS.a + ROWS.b / 2, [0.7, 1.1]), numpy.arange(60) // 10
TARGETS = [ROWS.a.to_numpy() / 2, KINDS % 2, KINDS, numpy.stack([KINDS % 2, KINDS // 2], 1), numpy.stack([ROWS.a, ROWS.a + 1], 1)]


class Library(unittest.TestCase):
    def setUp(self):
        warnings.simplefilter("ignore")
        self.home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(contextlib.chdir(self.home))

    def serve(self, name, form, example=""):
        with contextlib.chdir(self.home):
            return started(worker.load(self.home / name, form), example)

    def compare(self, name, form, expected, probabilities=None):
        # Generated rows would lie outside the domain of a model such as CategoricalNB.
        replica = self.serve(name, form, ROWS[:3].to_csv() if form == "sklearn" else "")
        for count in (len(ROWS), 1):
            found = post(replica, ROWS[:count].values.tolist(), query="" if probabilities is None else "probabilities")
            numpy.testing.assert_allclose(found["predictions"], expected[:count], rtol=1e-6, atol=1e-9)
            if probabilities is not None:
                numpy.testing.assert_allclose(found["probabilities"], probabilities[:count], rtol=1e-6, atol=1e-9)

    def sweep(self, names, trainers, file, form, save):
        """Compares every model that a trainer makes for a name and a target. Returns the names that none could train."""
        untrained, count = set(names), 0
        for name, train, target in ((name, train, target) for name in names for train in trainers for target in TARGETS):
            try:
                model = train(name, target)
                expected = model.inplace_predict(ROWS) if hasattr(model, "inplace_predict") else model.predict(ROWS)
                shares = model.predict_proba(ROWS) if hasattr(model, "predict_proba") else None
                shares = numpy.stack(shares, 1) if isinstance(shares, list) else shares
                assert numpy.isfinite(expected).all()
            except Exception:
                continue
            untrained.discard(name)
            count += 1
            with self.subTest(name=name, model=type(model).__name__, target=target[:2]):
                save(model, file)
                self.compare(file, form, expected, shares)
        print(f"{form} as {file}: {count} models for {len(names) - len(untrained)} of {len(names)} names; untrained: {sorted(untrained)}")
        self.assertGreater(len(names) - len(untrained), 10)
        return untrained

    def complaint(self, action):
        with self.assertRaises(Exception) as caught:
            action()
        return str(caught.exception)

    def test_xgboost(self):
        import xgboost

        def options(name):
            return {"objective": name, "verbosity": 0, **{"reg:quantileerror": {"quantile_alpha": [0.2, 0.8]}, "reg:expectileerror": {"expectile_alpha": 0.2}}.get(name, {})}

        def booster(name, target):
            data = xgboost.DMatrix(ROWS, target, qid=GROUPS, label_lower_bound=ROWS.a, label_upper_bound=ROWS.a + 1)
            return xgboost.train({**options(name), "num_class": 3 * name.startswith("multi")}, data, 3)

        names = re.findall(r"Objective candidate: (\S+)", self.complaint(lambda: booster("?", KINDS)))
        trainers = [booster, lambda name, target: xgboost.XGBRegressor(n_estimators=3, **options(name)).fit(ROWS, target),
                    lambda name, target: xgboost.XGBClassifier(n_estimators=3, **options(name)).fit(ROWS, target),
                    lambda name, target: xgboost.XGBRanker(n_estimators=3, **options(name)).fit(ROWS, target, qid=GROUPS)]
        self.assertFalse(self.sweep(names, trainers, "m.ubj", "xgboost", lambda model, file: model.save_model(file)))

    def test_lightgbm(self):
        import lightgbm

        def booster(name, target):
            options = {"objective": name, "verbose": -1, "min_data": 3, "num_class": 3 if "multi" in name or "ova" in name else 1}
            return lightgbm.train(options, lightgbm.Dataset(ROWS, target, group=[10] * 6), 3)

        # LightGBM publishes no list. These are the words of its binary that it takes as an objective.
        library = next(pathlib.Path(lightgbm.__file__).parent.rglob("lib_lightgbm.so")).read_bytes()
        words = {word.decode().split("_", cut)[-1] for word in re.findall(rb"(?<=\0)[a-z][a-z0-9_]{1,30}(?=\0)", library) for cut in range(3)}
        names = []
        for word in sorted(words):
            with contextlib.suppress(Exception):
                booster(word, KINDS % 2)
                names.append(word)
        self.assertLessEqual({"regression", "poisson", "binary", "multiclassova", "cross_entropy_lambda", "rank_xendcg"}, set(names))
        self.assertFalse(self.sweep(names, [booster], "m.txt", "lightgbm", lambda model, file: model.save_model(file)))
        wrappers = [lambda name, target, kind=kind: kind(objective=name, n_estimators=3, min_child_samples=3, verbose=-1).fit(ROWS, target)
                    for kind in (lightgbm.LGBMRegressor, lightgbm.LGBMClassifier)]
        self.sweep(names, wrappers, "m.pkl", "lightgbm", joblib.dump)

    def test_catboost(self):
        import catboost

        required = {"Lq": "q=2", "Huber": "delta=1", "Expectile": "alpha=0.3", "Tweedie": "variance_power=1.5", "MultiQuantile": "alpha=0.2,0.8",
                    "Focal": "focal_alpha=0.3;focal_gamma=2", "StochasticRank": "metric=NDCG"}

        def train(kind, name, target):
            model = kind(loss_function=f"{name}:{required[name]}" if name in required else name, iterations=3, depth=2, thread_count=1, verbose=0, allow_writing_files=False)
            return model.fit(catboost.Pool(ROWS, target, group_id=GROUPS))

        def train_as_users_do(name, target):
            """A ranker also takes losses of the other two, but its file does not say that it was one."""
            for kind in (catboost.CatBoostClassifier, catboost.CatBoostRegressor):
                with contextlib.suppress(catboost.CatBoostError):
                    return train(kind, name, target)
            return train(catboost.CatBoostRanker, name, target)

        # The list also has the metrics, which cannot be optimised.
        names = re.findall(r"'(\w+)'", self.complaint(lambda: train(lambda **options: catboost.CatBoost(options), "?", KINDS)).partition("Valid options")[2])
        untrained = self.sweep(names, [train_as_users_do], "m.cbm", "catboost", lambda model, file: model.save_model(file))
        self.assertFalse(untrained & {*required, "Poisson", "YetiRank", "MultiLogloss", "Cox"})

    def test_scikit_learn(self):
        from sklearn import base, linear_model, utils

        kinds = {name: kind for name, kind in utils.all_estimators() if hasattr(kind, "predict")}

        def train(name, target):
            inner = linear_model.LogisticRegression() if issubclass(kinds[name], base.ClassifierMixin) else linear_model.LinearRegression()
            known = inspect.signature(kinds[name]).parameters
            options = {"estimator": inner, "estimators": [("a", inner)], "steps": [("a", inner)], "n_estimators": 3, "param_grid": {"fit_intercept": [True]},
                       "param_distributions": {"fit_intercept": [True]}, "novelty": True, "random_state": 0}
            options["estimator"] = inner.fit(ROWS, target) if name == "FrozenEstimator" else inner
            return kinds[name](**{key: value for key, value in options.items() if key in known}).fit(ROWS, target)

        # It takes one column.
        self.assertEqual(self.sweep(list(kinds), [train], "m.joblib", "sklearn", joblib.dump), {"IsotonicRegression"})

    def compare_rows(self, replica, rows, alone):
        """Sends the rows sorted, shuffled, repeated and singly. `alone` gives the library's answers, each to its own row."""
        order = random.permutation(len(rows)).tolist()
        for positions in [range(len(rows))] * 4 + [order, order[:2], order[:9] * 2, order[:1]]:
            found = answers(replica, [rows[index] for index in positions])
            numpy.testing.assert_allclose([answer.get("yhat", list(answer.values())) if isinstance(answer, dict) else answer for answer in found], numpy.array(alone)[list(positions)], rtol=1e-6)

    def test_prophet(self):
        import prophet

        days = pandas.DataFrame({"ds": pandas.date_range("2024-01-01", periods=60), "price": ROWS.a})
        model = prophet.Prophet(uncertainty_samples=50).add_regressor("price").fit(days.assign(y=numpy.arange(60) + 9 * ROWS.a))
        joblib.dump(model, "m.pkl")
        # The last rows have the days of others, with other prices.
        for future in (days[:12], pandas.concat([days[:9], days[:3].assign(price=5)])):
            rows = future.assign(ds=future.ds.dt.strftime("%Y-%m-%d")).to_dict("records")
            alone, example = [model.predict(pandas.DataFrame([row])).yhat[0] for row in rows], future[:1].to_csv(index=False)
            self.compare_rows(self.serve("m.pkl", "sklearn", example), rows, alone)
            for result in ("[['ds', 'yhat', 'yhat_lower']]", "[['yhat', 'yhat_upper']]", ".yhat"):
                self.compare_rows(started(code(f"import joblib\nmodel = joblib.load('m.pkl')\ndef predict(rows: pandas.DataFrame): return model.predict(rows){result}"), example), rows, alone)

    def test_statsmodels(self):
        import statsmodels.api

        api, table = statsmodels.api, ROWS.assign(y=KINDS % 2 ^ (GROUPS == 1), plan=numpy.array(list("xyz"))[GROUPS % 3])
        for name in ("ols", "wls", "gls", "glm", "rlm", "logit", "probit", "poisson", "quantreg", "mnlogit", "mixedlm"):
            with self.subTest(name):
                options = {"groups": GROUPS} if name == "mixedlm" else {}
                model = getattr(api.formula, name)("y ~ a + I(b ** 2) + C(plan)", table, **options).fit()
                model.save("m.pkl")
                rows = table[["a", "b", "plan"]]
                self.compare_rows(self.serve("m.pkl", "sklearn"), rows.to_dict("records"), numpy.asarray(model.predict(rows)))
        model = api.Logit(table.y, api.add_constant(ROWS)).fit(disp=0)
        model.save("m.pkl")
        self.compare_rows(self.serve("m.pkl", "sklearn"), ROWS.to_dict("records"), model.predict(api.add_constant(ROWS)))

    def test_polars(self):
        import polars
        from sklearn import compose, impute, linear_model, pipeline, preprocessing

        rows = [{"size": None if index == 5 else row.a, "count": None if index == 7 else index % 4, "plan": None if index == 9 else "xyz"[index % 3],
                 "day": f"2024-{index % 12 + 1:02}-01"} for index, row in ROWS.iterrows()]
        table = polars.DataFrame(rows).with_columns(polars.col("day").str.to_datetime())
        pathlib.Path("steps.py").write_text("import polars as pl\ndef clean(rows):\n return rows.with_columns(pl.col('day').dt.month(), pl.col('plan').str.to_uppercase(), pl.col('count').cast(pl.String))\n")
        sys.path.insert(0, str(self.home))
        import steps

        def encoder(*texts):
            return compose.make_column_transformer((impute.SimpleImputer(), ["size"]), (preprocessing.OneHotEncoder(sparse_output=False), list(texts)))

        own = [preprocessing.FunctionTransformer(steps.clean), encoder("plan", "day", "count")]
        for first, data, output in [(own, table, "default"), (own, table, "polars"), ([encoder("plan")], table, "polars"), ([encoder("plan")], pandas.DataFrame(rows), "polars")]:
            with self.subTest(steps=len(first), data=type(data), output=output):
                model = pipeline.make_pipeline(*first, linear_model.Ridge()).set_output(transform=output).fit(data, KINDS)
                joblib.dump(model, "m.joblib")
                example = polars.DataFrame(rows).with_columns(expected=model.predict(data)).write_csv() if first is own else ""
                self.compare_rows(self.serve("m.joblib", "sklearn", example), rows, model.predict(data))
        score = "(pl.col('day').dt.month() + pl.col('count').cast(pl.String).str.len_chars().fill_null(9) + pl.col('size').fill_null(-1) + pl.col('plan').is_null()).alias('yhat')"
        expected = table.select(eval(score, {"pl": polars}))["yhat"]
        for annotation, result in (("pl.DataFrame", "rows.select(S)['yhat']"), ("pl.LazyFrame", "rows.select(S)"), ("pl.DataFrame", "rows.sort('day').select(S)")):
            with self.subTest(result):
                model = code(f"import polars as pl\ndef predict(rows: {annotation}): return {result.replace('S', score)}")
                self.compare_rows(started(model, polars.DataFrame(rows).write_csv()), rows, expected)

    def test_transformers(self):
        import sentence_transformers
        import torch
        import transformers
        from keelson_serve import images

        small = {"hidden_size": 16, "num_hidden_layers": 1, "num_attention_heads": 2, "intermediate_size": 16, "initializer_range": 0.5}
        torch.manual_seed(0)

        def save(name, kind, **options):
            config = transformers.ViTConfig(image_size=8, patch_size=4, **small, **options) if "Image" in kind.__name__ else transformers.BertConfig(vocab_size=7, **small, **options)
            kind.from_config(config).save_pretrained(name)
            if "Image" in kind.__name__:
                pathlib.Path(name, "preprocessor_config.json").write_text('{"image_processor_type": "ViTImageProcessor", "size": 8}')
            else:
                pathlib.Path(name, "vocab.txt").write_text("[PAD]\n[UNK]\n[CLS]\n[SEP]\n[MASK]\ngood\nbad")

        served = set()
        for task, entry in transformers.pipelines.SUPPORTED_TASKS.items():
            kind = entry["pt"][0]
            # The format `classifier` is for these heads. A zero-shot model is a text classifier's file.
            if not re.search("For(Sequence|Token|Image)Classification", kind.__name__) or "zero-shot" in task:
                continue
            served.add(task)
            for problem, count in (("regression", 1), (None, 1), ("single_label_classification", 3), ("multi_label_classification", 3)):
                save(name := f"{task}-{problem}", kind, num_labels=count, problem_type=problem)
                row = images.sample(9) if "image" in task else "good bad"
                expected = transformers.pipeline(task, name)(row["b64"] if "image" in task else row)
                found = post(self.serve(name, "classifier"), [row], query="probabilities" * (count > 1 and "token" not in task))
                if "token" in task:
                    self.assertEqual(found["predictions"], [expected])
                elif count > 1:
                    self.assertEqual((found["predictions"][0], max(found["probabilities"][0])), (expected[0]["label"], expected[0]["score"]))
                else:
                    self.assertEqual(found["predictions"], [expected[0]["score"]])
        self.assertEqual(len(served), 3)
        save("old", transformers.AutoModelForSequenceClassification, num_labels=1, sbert_ce_default_activation_function="torch.nn.modules.linear.Identity")
        for name in ("old", "Identity", "Sigmoid", "Tanh"):
            if name != "old":
                sentence_transformers.CrossEncoder("old", activation_fn=getattr(torch.nn, name)()).save(name)
            numpy.testing.assert_allclose(answers(self.serve(name, "classifier"), [["good", "bad"]]), sentence_transformers.CrossEncoder(name).predict([["good", "bad"]]), rtol=1e-6)

    def test_mlflow(self):
        """Each route must give the model what MLflow's own parser gives it."""
        import mlflow
        import pydantic
        from mlflow.models import ModelSignature
        from mlflow.types import ColSpec, DataType, Schema

        def serve(name, function, *columns):
            class Model(mlflow.pyfunc.PythonModel):
                predict = function

            mlflow.pyfunc.save_model(name, python_model=Model(), signature=ModelSignature(Schema(list(columns))) if columns else None, pip_requirements=[])
            return self.serve(name, "mlflow")

        def report(self, context, model_input):
            return [repr((model_input.dtypes.to_dict(), row)) for row in model_input.to_dict("records")]

        values = {"boolean": True, "integer": 2, "long": 2**60 + 1, "float": 0.1, "double": 2, "string": "007", "binary": base64.b64encode(b"\xff").decode(), "datetime": "2024-01-02T03:04:05"}
        for kind in DataType:
            replica = serve(kind.name, report, ColSpec("long", "id"), ColSpec(kind, "x", required=False))
            for row in [{"id": 1, "x": values[kind.name]}, {"id": 1}] + [{"id": 1, "x": None}] * (kind.name in ("float", "double", "string", "datetime")):
                with self.subTest(row=row, kind=kind):
                    self.assertEqual(answers(replica, [row]), answers(replica, {"dataframe_records": [row]}, path="/invocations"))
        self.assertRaisesRegex(BadInput, "'id'", answers, replica, {"id": 2.5})

        class Order(pydantic.BaseModel):
            zip: str
            count: int = 2

        def repeat(self, model_input: list[Order], params=None):
            return [order.zip * order.count for order in model_input]

        replica = serve("hinted", repeat)
        self.assertEqual([answers(replica, {"zip": "7"}), answers(replica, b"zip\n7", "text/csv"), answers(replica, {"inputs": [{"zip": "7"}]}, path="/invocations")], [["77"]] * 3)
        replica = serve("unsigned", lambda self, context, model_input: list(model_input.iloc[:, 0] * 2))
        self.assertIn("no signature", replica.notes[-1])
        self.assertEqual([answers(replica, rows) for rows in ([{"zip": "07"}], [[7]])], [["0707"], [14]])
        replica = serve("sorting", lambda self, context, model_input: model_input[model_input.x < 9].sort_values("x"), ColSpec("long", "x"))
        self.assertEqual(answers(replica, b"x\n2\n3\n1", "text/csv", "/invocations"), [{"x": 2}, {"x": 3}, {"x": 1}])
        self.assertRaises(BadAnswer, answers, replica, {"dataframe_records": [{"x": 9}, {"x": 1}]}, path="/invocations")


unittest.main()

"""Unit tests of the package keelson_serve. They need pandas, scikit-learn, orjson and pillow."""

import asyncio
import json
import lzma
import os
import pathlib
import pickle
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

import numpy
import pandas
from sklearn import cluster, compose, feature_extraction, impute, linear_model, pipeline, preprocessing

import releases
from in_process import answers, started
from keelson_serve import bytecode, devices, estimator_files, example_file, images, models, pool, settings
from keelson_serve.columns import Column, Kind
from keelson_serve.comparison import not_reproduced
from keelson_serve.environment import Installer
from keelson_serve.errors import BadInput, Refusal
from keelson_serve.inputs import Argument
from keelson_serve.objects import Undeclared
from keelson_serve.requirements import Requirements
from keelson_serve.tables import Table
from keelson_serve.tensors import Tensors, TensorType
from package_index import Index, wheel


def read(text, column=""):
    example = example_file.read(text, column, Table([Column("net income", Kind.NUMBER), Column("zip", Kind.STRING, ["007", "NA"])], True))
    return example.rows, example.expected


def requirements(files, form="sklearn"):
    os.environ["KEELSON_PACKAGES"] = ""
    with tempfile.TemporaryDirectory() as directory:
        for name, content in files.items():
            pathlib.Path(directory, name).write_bytes(content)
        found = Requirements(pathlib.Path(directory), form)
        return found.lines(slim=True), found.overrides


class Examples(unittest.TestCase):
    def test_each_way_of_saving_gives_the_same_rows(self):
        rows = [{"net income": 1234.5, "zip": "007"}, {"net income": None, "zip": "NA"}]
        records = [{**row, "expected": answer} for row, answer in zip(rows, (1, 0))]
        for text in (",net income,zip,expected\n0,1234.5,007,1\n1,,NA,0", "sep=;\r\nReport\r\n\r\nZIP;Net Income;Prediction;\r\n007;1234,5;1;\r\nNA;n/a;0;\r\n;;;",
                     "id\tnet income\tzip\ty_pred\na\t1.2345E3\t007\t1\nb\tNaN\tNA\t0\n", f"```json\n{json.dumps(records)}\n```\n",
                     "\n".join(map(json.dumps, records)), json.dumps({"instances": rows, "predictions": [1, 0]}),
                     json.dumps({"columns": list(records[0]), "data": [list(record.values()) for record in records]}),
                     json.dumps({name: {str(index): record[name] for index, record in enumerate(records)} for name in records[0]})):
            self.assertEqual(read(text), (rows, [1, 0]), text)

    def test_leading_zeros_make_a_column_text(self):
        self.assertEqual(example_file.read("zip,n\n01234,0\n99999,10", "", Undeclared(Argument.LIST)).rows[1], {"zip": "99999", "n": 10})

    def test_what_is_ambiguous_is_refused(self):
        for text, message in {'net income,zip\n"1,234",007': "ambiguous", "net income,zip,price\n1,007,2": "--expected COLUMN",
                              "net income,zip\n1": "row 1 has 1 values", "zip\n007": "lacks the model's column 'net income'"}.items():
            self.assertRaisesRegex(BadInput, message, read, text)

    def test_only_rounding_is_forgiven(self):
        self.assertEqual(not_reproduced([282989, 100, 7], [282988.69, 100.4, 8.0]), [2])
        self.assertEqual(not_reproduced([0.12, 0.9, 0.5], [0.1249, 0.91, float("nan")]), [1, 2])
        self.assertEqual(not_reproduced([1, 0], [0.7, 0.001]), [0])
        self.assertEqual(not_reproduced([[1.0, 2.0], "a"], [[1.0], "b"]), [0, 1])


class Estimators(unittest.TestCase):
    def test_values_reach_the_model_as_they_were_in_training(self):
        words = compose.make_column_transformer((feature_extraction.text.CountVectorizer(), "x"))
        month = preprocessing.FunctionTransformer(lambda rows: rows.x.dt.month.to_frame())
        for values, dtype, steps in (
                (["a", "a", "b", None], object, [impute.SimpleImputer(strategy="constant"), preprocessing.OneHotEncoder()]),
                ([1, 2, 8, 9], "float32", [cluster.KMeans(2, n_init=1)]), (["aa", "bb", "aa bb", ""], object, [words]),
                (["2024-01-31", "2024-02-01", "2024-05-01", "2024-09-01"], "datetime64[ns]", [month])):
            rows = pandas.DataFrame({"x": pandas.Series(values, dtype=dtype)})
            model = pipeline.make_pipeline(*steps, linear_model.Ridge()).fit(rows, [1, 2, 4, 8])
            records = [{"x": value or None} for value in values]
            self.assertEqual(answers(started(estimator_files.model_of(model), json.dumps(records)), records), model.predict(rows).tolist())

    def test_an_unfitted_model_and_a_truncated_file_are_named(self):
        self.assertRaisesRegex(Refusal, "before it was fitted", estimator_files.model_of, linear_model.Ridge())
        with tempfile.NamedTemporaryFile(buffering=0) as file:
            file.write(pickle.dumps(linear_model.Ridge())[:-9])
            self.assertRaisesRegex(Refusal, "cut short", estimator_files.read, pathlib.Path(file.name), "sklearn")


class Schemas(unittest.TestCase):
    @staticmethod
    def of(function, wanted="DataFrame"):
        return models.Model(Undeclared(Argument(wanted)), {"predict": function})

    def test_the_example_decides_a_type_and_the_recorded_schema_keeps_it(self):
        for example, function, values, expected in (
                ("1.0,a1.0", lambda x: "a" + x.map(str), [2, 2.0], ["a2.0", "a2.0"]), ("1,a1.0", lambda x: "a" + x.map(str), [2], ["a2.0"]),
                ("1,a1", lambda x: "a" + x.map(str), [2.0, None, 2.5, 3], ["a2", "anan", "a2.5", "a3"]),
                ("10115,5", lambda x: x.str.len(), ["007"], [3]), ("true,aTrue", lambda x: "a" + x.map(str), [0, None], ["aFalse", "anan"]),
                ("2024-01-01T10:00:00+02:00,10", lambda x: x.dt.hour, ["2024-01-01T12:00:00+02:00", "2024-01-01 07:00"], [12, 7]),
                ("2024-01-01,10", lambda x: x.str.len(), ["soon"], [4]), ("a,0\nb,1", lambda x: x.astype("category").cat.codes, ["b"], [1])):
            first = started(self.of(lambda rows: function(rows.x)), "x,expected\n" + example)
            for server in (first, started(self.of(lambda rows: function(rows.x)), schema=first.findings().report["schema"])):
                self.assertEqual(answers(server, [{"x": value} for value in values]), expected, example)
                self.assertEqual([answers(server, [{"x": value}])[0] for value in values], expected, example)
                self.assertEqual(server.findings().report["schema"], first.findings().report["schema"])

    def test_the_example_shows_what_a_first_step_takes(self):
        for function, example, row in ((lambda rows: rows[:, 1], "a,b,expected\n1,2,2", [0, 3]), (lambda texts: texts.str.len(), "t,expected\nab,2", "abc")):
            recorded = started(self.of(function, ""), example).findings().report["schema"]
            self.assertEqual(answers(started(self.of(function, ""), schema=recorded), [row]), [3])

    def test_an_unknown_type_asks_for_an_example(self):
        model = preprocessing.FunctionTransformer(lambda rows: rows).fit(pandas.DataFrame({"x": [1]}))
        self.assertRaisesRegex(Refusal, "type of column 'x'.*--example", started, estimator_files.model_of(model))
        self.assertRaisesRegex(Refusal, "--example", started, self.of(len, ""))

    def test_an_image_is_scaled_only_as_the_schema_says(self):
        inputs = Tensors({"x": TensorType(numpy.dtype("float32"), [-1, 3, 1, 1])})
        self.assertRaisesRegex(BadInput, "divisor", inputs.batches, [images.sample(0)])
        inputs = inputs.with_schema({"inputs": [{"name": "x", "type": "number", "image": {"divisor": 2, "mean": [1, 0, 0]}}]})
        self.assertEqual(inputs.batches([images.sample(4)])[0].data["x"].ravel().tolist(), [1, 125.5, 64])
        self.assertRaisesRegex(BadInput, "whole PNG", inputs.batches, [b"\x89PNG"])

    def test_a_parameter_or_a_setting_is_used_or_named(self):
        model = models.Model(Undeclared(Argument.LIST), {"predict": lambda rows, by=1: [row * by for row in rows]}, parameters=["by"])
        self.assertEqual(answers(started(model), {"instances": [2], "parameters": {"by": 3}}), [6])
        self.assertRaisesRegex(BadInput, "'times'", answers, started(model), {"instances": [2], "params": {"times": 3}})
        with mock.patch.dict(os.environ, MLSERVER_PARALLEL_WORKERS="3", MLSERVER_MODEL_EXTRA="{}", MLSERVER_SERVICE_HOST="a", MLSERVER_PORT="b"):
            self.assertEqual(settings.workers(), 3)
            self.assertRaisesRegex(Refusal, r"support MLSERVER_MODEL_EXTRA\.", settings.check, [])


class Workers(unittest.IsolatedAsyncioTestCase):
    async def test_abandoned_requests_are_dropped_and_a_dead_worker_is_replaced(self):
        with tempfile.NamedTemporaryFile(buffering=0) as file, mock.patch.dict(os.environ, MODEL_PATH=file.name, KEELSON_FORMAT="python", PYTHONPATH=str(pathlib.Path(pool.__file__).parent.parent),
                                                                              PYTHONDONTWRITEBYTECODE="1"):
            # The connection works only on the thread that has opened it.
            file.write(b"import os, sqlite3\ndb, seen = sqlite3.connect(':memory:'), []\n"
                       b"def predict(rows):\n db.execute('select 1'); seen.extend(rows); return [seen] if rows[0] else os._exit(7)")
            workers = pool.Pool(settings.Settings.from_environment(""))
            await workers.start(1)
            requests = [workers.submit(pool.Request("/", b"[%d]" % number)) for number in (1, 2, 3, 0, 4)]
            requests.pop(1).cancel()
            _, third, crash, last = await asyncio.gather(*requests)
        self.assertEqual([json.loads(body)["predictions"] for _, body, *_ in (third, last)], [[[1, 3]], [[4]]])
        self.assertEqual((crash[:2], workers.queued_bytes), ((500, "the model's process ended with exit code 7"), 0))

    async def spoilable(self):
        """Answers with its process ID. The row -1 fails, and -2 fails all later ones too. So does the file `down`."""
        self.home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.home / "predict.py").write_text(
            "import os\nseen = set()\ndef predict(rows):\n seen.update(rows)\n"
            " if -1 in rows or -2 in seen or os.path.exists('down'): raise ValueError('no')\n return [os.getpid()] * len(rows)")
        self.enterContext(mock.patch.dict(os.environ, PYTHONPATH=str(pathlib.Path(pool.__file__).parent.parent), PYTHONDONTWRITEBYTECODE="1"))
        self.workers = pool.Pool(settings.Settings(self.home, settings.Identity("m", "", "python"), {"data": "[1, 2]"}))
        await self.workers.start(1)

    async def ask(self, row):
        status, body, *_ = await self.workers.submit(pool.Request("/", b"[%d]" % row))
        return json.loads(body)["predictions"][0] if status == 200 else -status

    async def test_only_a_worker_that_fails_its_example_is_replaced(self):
        await self.spoilable()
        first = await self.ask(1)
        self.assertEqual([await self.ask(row) for row in [-1] * 20 + [1, -2]], [-400] * 20 + [first, -400])
        second = await self.ask(1)
        self.assertTrue(0 < second != first)
        self.assertEqual((self.workers.replacements, self.workers.last_replacement[1]), (1, "it no longer answered its example (BadInput: no)"))

    async def test_requests_that_spoil_each_worker_cause_few_restarts(self):
        await self.spoilable()
        self.assertEqual(await asyncio.gather(*(self.ask(-2) for _ in range(50))), [-400] * 4 + [-503] * 46)
        self.assertEqual((await self.ask(1), self.workers.replacements, self.workers.ready), (-503, 4, 0))

    async def test_a_replica_outlasts_the_outage_of_what_its_model_calls(self):
        self.enterContext(mock.patch.object(pool, "PAUSES_SECONDS", (0, 0.5)))
        await self.spoilable()
        (self.home / "down").touch()
        self.assertEqual([await self.ask(1), await self.ask(1)], [-400, -503])
        (self.home / "down").unlink()
        async with asyncio.timeout(60):
            while await self.ask(1) < 0:
                await asyncio.sleep(0.1)

    async def test_a_model_that_leaves_its_gpu_alone_does_not_start(self):
        self.enterContext(mock.patch.dict(os.environ, KEELSON_GPUS="1"))
        with self.assertRaisesRegex(pool.WorkerEnded, "exit code 4"):
            await self.spoilable()
        self.assertRaisesRegex(Refusal, "onnx models compute on the CPU", devices.check_format, "onnx")
        torch = mock.Mock(__version__="2.0", **{"ones.side_effect": RuntimeError("The NVIDIA driver is too old")})
        with mock.patch.dict(sys.modules, torch=torch):
            self.assertRaisesRegex(Refusal, "PyTorch 2.0 cannot use it: The NVIDIA driver is too old", devices.torch_device)


class Indexes(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(mock.patch.dict(os.environ, clear=True, HOME=str(self.root), KEELSON_PACKAGES="", PATH=f"{releases.UV.parent}:{os.defpath}"))
        self.enterContext(mock.patch.object(Installer, "complete"))
        for index, *package in (("main", "torch", "2.0", "nvidia-cudnn-cu12"), ("main", "nvidia_cudnn_cu12", 9), ("main", "fees", 2),
                                ("own", "torch", "2.0+cpu"), ("own", "fees", 1)):
            wheel(self.root / index, *package)
        self.main, self.own = (Index("127.0.0.1", directory=self.root / name).url for name in ("main", "own"))

    def install(self, module, name, text, **variables):
        """Returns the module's version, and the lock."""
        home = pathlib.Path(tempfile.mkdtemp(dir=self.root))
        (home / "predict.py").touch()
        (home / name).write_text(text)
        installer = Installer(home, home, Requirements(home, "python"), {**os.environ, "UV_INDEX_URL": self.main, **variables})
        lock = installer.resolve("{}.{}".format(*sys.version_info), False)
        self.assertNotIn("hunter2", lock)
        return subprocess.check_output([installer.install(lock)[0], "-c", f"import {module}; print({module}.VERSION, end='')"], text=True), lock

    def test_pytorch_comes_without_cuda_unless_that_is_accepted(self):
        frozen = ("torch", "requirements.txt", "torch==2.0\nnvidia-cudnn-cu12==9")
        for name in ("torchvision", "torchaudio"):
            wheel(self.root / "own", name, 1)
        version, lock = self.install(*frozen, TORCH_CPU_INDEX=self.own)
        self.assertEqual((version, "nvidia" in lock), ("2.0+cpu", False))
        self.assertRaisesRegex(Refusal, "3 GB of CUDA", self.install, *frozen, TORCH_CPU_INDEX=self.main)
        self.assertEqual(self.install(*frozen, TORCH_CPU_INDEX="none")[0], "2.0")

    def test_a_newer_uv_is_taken_only_if_the_index_has_no_tested_one(self):
        for versions, expected in ((["0.14.0"], "0.14.0"), (["0.13.1", "0.14.0"], "0.13.1")):
            home = pathlib.Path(tempfile.mkdtemp(dir=self.root))
            (home / "predict.py").touch()
            for version in versions:
                wheel(home / "index", "uv", version)
            index = Index("127.0.0.1", directory=home / "index")
            program = Installer(home, home, Requirements(home, "python"), {**os.environ, "UV_INDEX_URL": index.url}).install_uv()
            self.assertEqual((pathlib.Path(program).parents[1] / "uv.py").read_text(), f"VERSION = {expected!r}")

    def test_each_package_comes_from_its_own_index(self):
        url = self.own.replace("team:hunter2@", "")
        project = f"""[project]\nname = "m"\nversion = "1"\ndependencies = ["fees"]\n[tool.uv.sources]\nfees = {{ index = "own" }}
[[tool.uv.index]]\nname = "own"\nurl = "{url}"\nexplicit = true"""
        version, lock = self.install("fees", "pyproject.toml", project, UV_INDEX_OWN_USERNAME="team", UV_INDEX_OWN_PASSWORD="hunter2")
        self.assertEqual((version, lock.split(" # ")[-1]), ("1", f"index {url[:-1]}\n"))
        self.assertEqual(self.install("fees", "requirements.txt", f"--extra-index-url {self.own}\nfees>=2")[0], "2")


class Versions(unittest.TestCase):
    def test_a_pickle_of_any_protocol_names_its_library(self):
        for protocol in range(6):
            content = lzma.compress(pickle.dumps(Column("a" * (1 << 20), missing={"_sklearn_version": "1.4.1.post1"}), protocol), preset=0)
            self.assertEqual(requirements({"m.pkl.xz": content})[0], ["scikit-learn==1.4.1.post1"])

    def test_a_requirement_that_contradicts_the_file_is_named(self):
        model = b'{"learner": {"gradient_booster": {}}, "version": [3, 2, 0]}'
        self.assertEqual(requirements({"m.json": model, "requirements.txt": b"XGBoost==3.2"}, "xgboost")[1], [])
        self.assertRegex(requirements({"m.json": model, "requirements.txt": b"xgboost==2.1.2 # old"}, "xgboost")[1][0], "3.2.0.*2.1.2")

    def test_parts_of_two_versions_are_refused(self):
        files = {name + ".pkl": pickle.dumps({"_sklearn_version": name}) for name in ("1.3.2", "1.9.1")}
        self.assertRaisesRegex(Refusal, "1.9.1.*1.3.2", requirements, {"predict.py": b"", **files}, "python")

    def test_bytecode_names_its_release(self):
        """`lambda x: abs(x)`, as each release compiles it."""
        for names, code in (("3.9 3.10", "74007c0083015300"),
                            ("3.11", "97007401000000000000000000007c00a6010000ab0100000000000000005300"),
                            ("3.12", "9700740100000000000000007c00ab010000000000005300"),
                            ("3.13", "95005b010000000000000000550035010000000000002400")):
            self.assertEqual(bytecode.releases(pickle.dumps((1, 0, 0, 1, 3, 3, bytes.fromhex(code), ()), 4)), [set(names.split())])

    def test_polars_is_installed_for_an_import_or_an_output_unless_it_is_the_models_own(self):
        self.assertEqual(requirements({"predict.py": b"import polars as pl\n"}, "python")[0], ["pandas", "polars"])
        self.assertEqual(requirements({"predict.py": b"import polars\n", "polars.py": b""}, "python")[0], [])
        for protocol in range(2, 6):
            self.assertIn("polars", requirements({"m.pkl": pickle.dumps(preprocessing.StandardScaler().set_output(transform="polars"), protocol)})[0])

    def test_an_unknown_module_installs_nothing(self):
        self.assertEqual(requirements({"predict.py": b"import helpers, PIL.Image\n"}, "python")[0], ["pillow"])


unittest.main()

"""Unit tests of the package keelson_serve. They need pandas and scikit-learn."""

import json
import lzma
import os
import pathlib
import pickle
import sys
import tempfile
import unittest

import pandas
from sklearn import cluster, compose, feature_extraction, impute, linear_model, pipeline, preprocessing

sys.path.append(os.path.dirname(os.path.abspath(__file__)) + "/../../../Sources/Models/CPythonServer")
from keelson_serve import example_file, models
from keelson_serve.errors import BadInput, Refusal
from keelson_serve.inputs import Column, Inputs, Table
from keelson_serve.requirements import Requirements
from keelson_serve.verification import differing


def read(text, column=""):
    example = example_file.read(text, column, Table([Column("net income", "number"), Column("zip", "string", ["007", "NA"])], True))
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
        self.assertEqual(example_file.read("zip,n\n01234,0\n99999,10", "", Inputs("list")).rows[1], {"zip": "99999", "n": 10})

    def test_what_is_ambiguous_is_refused(self):
        for text, message in {'net income,zip\n"1,234",007': "ambiguous", "net income,zip,price\n1,007,2": "--expected COLUMN",
                              "net income,zip\n1": "row 1 has 1 values", "zip\n007": "lacks the model's column 'net income'"}.items():
            self.assertRaisesRegex(BadInput, message, read, text)

    def test_only_rounding_is_forgiven(self):
        self.assertEqual(differing([282989, 100, 7], [282988.69, 100.4, 8.0], True), [2])
        self.assertEqual(differing([0.12, 0.9, 0.5], [0.1249, 0.91, float("nan")], True), [1, 2])
        self.assertEqual(differing([1, 0], [0.7, 0.001], True), [0])
        self.assertEqual(differing([[1.0, 2.0], "a"], [[1.0], "b"], False), [0, 1])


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
            self.assertEqual(models.of_estimator(model).answer([{"x": value or None} for value in values]), model.predict(rows).tolist())

    def test_an_unfitted_model_and_a_truncated_file_are_named(self):
        self.assertRaisesRegex(Refusal, "before it was fitted", models.of_estimator, linear_model.Ridge())
        with tempfile.NamedTemporaryFile(buffering=0) as file:
            file.write(pickle.dumps(linear_model.Ridge())[:-9])
            self.assertRaisesRegex(Refusal, "cut short", models.read_estimator, pathlib.Path(file.name), "sklearn")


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

    def test_an_unknown_module_installs_nothing(self):
        self.assertEqual(requirements({"predict.py": b"import helpers, PIL.Image\n"}, "python")[0], ["pillow"])


unittest.main()

"""Unit tests of the types, contracts, requests and answers of keelson_serve. They need what server_units.py needs."""

import io
import itertools
import json
import os
import pathlib
import random
import subprocess
import sys
import tempfile
import unittest
from unittest import mock

import numpy
import pandas
import PIL.Image
from sklearn import compose, ensemble, linear_model, pipeline, preprocessing, svm, tree

from in_process import answers, code, post, started
from keelson_serve import images, protocols, tensor_codec
from keelson_serve.errors import BadAnswer, BadInput, Refusal
from keelson_serve.estimator_files import model_of
from keelson_serve.messages import Request

HOUSES = pandas.DataFrame({"rooms": [1.0, 2, 3, 5, 4], "area": [30.0, 45, 90, 100, 20], "age": [3.0, 1, 4, 1, 5]})


def each(expression, annotation="list"):
    return code(f"def predict(rows: {annotation}): return [{expression} for row in rows]")


def frame(expression):
    return code(f"def predict(rows: pandas.DataFrame): return {expression}")


def prices(*names, factor=1):
    return model_of(linear_model.LinearRegression().fit(HOUSES[list(names)], factor * (10 * HOUSES.rooms + 2 * HOUSES.area)))


def matrix(*row):
    return {"inputs": [{"name": "input", "shape": [1, len(row)], "datatype": "FP64", "data": row}]}


class Types(unittest.TestCase):
    def test_a_column_that_fits_two_types_stays_as_it_was_sent(self):
        for model in (lambda: each("1 + (row['zip'] == '96813') + 2 * (row['zip'] == 7)"), lambda: frame("1 + (rows.zip == '96813') + 2 * (rows.zip == 7)")):
            first = started(model(), "zip,expected\n10001,1")
            for replica in (first, started(model(), schema=first.findings().report["schema"]), started(model(), after=first), started(model())):
                self.assertEqual(answers(replica, [{"zip": "96813"}, {"zip": 7}, {"zip": None}, {"zip": "7"}]), [2, 3, 1, 1])
                self.assertRaisesRegex(BadInput, "--type zip=string", answers, replica, b"zip\n96813", "text/csv")

    def test_rows_without_names_keep_their_form(self):
        self.assertEqual(answers(started(each("len(row)"), "1,2\n3,5"), [[1, "2", 3]]), [3])
        self.assertEqual(answers(started(each("row * 2")), b"input\n2", "text/csv"), [4])

    def test_readings_with_different_answers_name_the_flag_and_the_next_version_keeps_it(self):
        rule, example = "row['zip'] == '96813'", "zip\n96813\n10001"
        self.assertRaisesRegex(Refusal, "--type zip=integer or --type zip=string", started, each(rule), example)
        self.assertRaisesRegex(Refusal, "--type zip", started, each(f"'island' if {rule} else 0"), example)
        first = started(each(rule), example, [{"name": "zip", "type": "string"}])
        self.assertEqual(answers(started(each(rule), example, after=first), example.encode(), "text/csv"), [True, False])
        self.assertRaisesRegex(Refusal, "'zap'", started, each(rule), example, [{"name": "zap", "type": "string"}])
        self.assertEqual(answers(started(each("row['x'] * 2"), "x\n1\n2"), {"x": 4}), [8])

    def test_two_columns_that_could_each_repair_the_example_are_named(self):
        model = each("isinstance(row['a'], str) or isinstance(row['b'], str)")
        self.assertRaisesRegex(Refusal, "--type a=string or --type b=string", started, model, "a,b,c,expected\n1,2,3,true")
        self.assertEqual(answers(started(model, "a,b,c,expected\n1,2,3,true", [{"name": "b", "type": "string"}]), {"a": 1, "b": "2", "c": 3}), [True])

    def test_an_offset_is_not_a_time_zone(self):
        example, summer = "t,expected\n2024-01-05 07:00:00+01:00,7", {"t": "2024-07-05T07:00:00+02:00"}
        self.assertRaisesRegex(BadInput, "--type t=datetime:ZONE", answers, started(frame("rows.t.dt.hour"), example), summer)
        stated = {"name": "t", "type": "datetime", "timeZone": "Europe/Berlin"}
        self.assertEqual(answers(started(frame("rows.t.dt.hour"), example, [stated]), summer), [7])
        self.assertRaisesRegex(Refusal, "unknown time zone", started, frame("rows.t.dt.hour"), example, [{**stated, "timeZone": "Berlin"}])

    def test_annotations_give_the_types(self):
        for head, fields in (("class Row(typing.TypedDict)", "row.values()"), ("@dataclasses.dataclass\nclass Row", "vars(row).values()"), ("class Row(typing.NamedTuple)", "row")):
            text = f"{head}:\n zip: str\n size: typing.Optional[float]\n day: datetime.date\nasync def predict(rows: list[Row]): return [repr([*{fields}]) for row in rows]"
            for example in ("", "zip,size,day\n1,2,2024-01-01"):
                replica = started(code(text), example)
                self.assertEqual(answers(replica, b"day,zip,size\n2024-12-24,96813,2", "text/csv"), ["['96813', 2.0, datetime.date(2024, 12, 24)]"])
                self.assertRaisesRegex(BadInput, "'zip'", answers, replica, {"zip": 1, "size": 1, "day": "2024-01-01"})
        self.assertEqual(answers(started(each("repr(row)", "list[list[float]]"), "a,b\n1,2"), [[3, 4]]), ["[3.0, 4.0]"])

    def test_a_field_that_is_annotated_as_a_list_gets_one(self):
        replica = started(code("class Row(typing.TypedDict):\n tags: list[str]\ndef predict(rows: list[Row]): return [len(row['tags']) for row in rows]"))
        self.assertEqual(answers(replica, [{"tags": ["abc", None]}, {"tags": []}]), [2, 0])
        self.assertRaisesRegex(BadInput, "'tags' of row 1 must be a list", answers, replica, [{"tags": "abc"}])
        self.assertRaisesRegex(BadInput, "'tags' of row 1 must be a list", answers, replica, b"tags\nabc", "text/csv")
        self.assertEqual(answers(started(each("numpy.sum(row)", "list[list[float]]"), "a\n1\n2"), [[3]]), [3])

    def test_each_way_to_select_or_encode_columns_is_understood(self):
        rows = HOUSES.assign(rooms=list("ababa"))
        models = [pipeline.make_pipeline(compose.make_column_transformer((preprocessing.OneHotEncoder(), selection), remainder="passthrough"), linear_model.Ridge())
                  for selection in ([0], [-3], slice(0, 1), slice(None, "rooms"), [True, False, False], lambda _: ["rooms"])]
        for model in [*models, ensemble.HistGradientBoostingRegressor(categorical_features=["rooms"], max_iter=1)]:
            self.assertEqual([column.kind.value for column in model_of(model.fit(rows, rows.age)).inputs.columns], ["string", "number", "number"])


class Contracts(unittest.TestCase):
    def test_each_version_is_adapted_to_the_first_order(self):
        replica = started(prices("rooms", "age", "area"))
        metadata = replica.findings().metadata
        for names in [*itertools.permutations(HOUSES), ("area", "rooms")]:
            replica = started(prices(*names), after=replica)
            self.assertEqual((replica.comparison["changed"], replica.comparison.get("breach"), replica.findings().metadata), (0, None, metadata))
            found = [*post(replica, matrix(2, 9, 50))["outputs"][0]["data"], *answers(replica, [[2, 9, 50], {"area": 50, "age": 9, "rooms": 2}]),
                     *answers(replica, [2, 9, 50]), *answers(replica, b"2,9,50", "text/csv")]
            numpy.testing.assert_allclose(found, [120] * 5)

    def test_what_cannot_be_adapted_is_a_breach(self):
        first = started(prices("rooms", "area"))
        for message, model, example in (("needs the input 'age'", prices(*HOUSES), ""), ("'predict' has the type number", each("'cheap'"), ""),
                                        ("clients get the output 'predict'", each("{'price': 1}"), ""), ("'rooms' has the type number", each("1"), '[{"rooms": "a"}]'),
                                        ("has 2 values in the contract, and 3", model_of(linear_model.Ridge().fit(HOUSES.values, HOUSES.age)), "")):
            self.assertIn(message, started(model, example, after=first).comparison["breach"])
        self.assertRaisesRegex(Refusal, "spec.contract", started, prices(*HOUSES), after=first, is_contract_stated=True)

    def test_a_stated_contract_holds_for_every_value(self):
        contract = {"inputs": [{"name": "x", "type": "integer"}], "outputs": [{"name": "predict", "type": "number", "nullable": False}]}
        replica = started(each("{8: 'eight', 9: None}.get(row['x'], 1)"), contract=contract, is_contract_stated=True)
        self.assertEqual(answers(replica, [[1]]), [1])
        for error, value in ((BadInput, "1"), (BadAnswer, 8), (BadAnswer, 9)):
            self.assertRaises(error, answers, replica, {"x": value})

    def test_a_stated_output_keeps_its_shape(self):
        contract = {"inputs": [{"name": "x", "type": "integer"}], "outputs": [{"name": "predict", "type": "number", "shape": [2]}]}
        replica = started(each("{7: None, 8: 1, 9: [1, 2, 3]}.get(row['x'], [1, 2])"), contract=contract, is_contract_stated=True)
        self.assertEqual(answers(replica, [[1], [7]]), [[1, 2], None])
        for value in (8, 9):
            self.assertRaisesRegex(BadAnswer, "shape", answers, replica, {"x": value})

    def test_probabilities_are_compared_by_class(self):
        def classifier(**shares):
            model = each("'yes'")
            model.classes, model.methods["predict_proba"] = list(shares), lambda rows: [list(shares.values())] * len(rows)
            return model

        first = started(classifier(no=0.07, yes=0.93), "[1]")
        self.assertEqual([started(classifier(no=0.49, yes=0.51), after=first, tolerance_percent=percent).comparison["changed"] for percent in (41, 43)], [1, 0])
        swapped = post(started(classifier(yes=0.93, no=0.07), after=first), [1], query="probabilities")
        self.assertEqual((swapped["classes"], swapped["probabilities"]), (["no", "yes"], [[0.07, 0.93]]))
        self.assertIn("the classes are", started(classifier(never=0.07, yes=0.93), after=first).comparison["breach"])

    def test_by_default_a_probability_may_move_by_25_points(self):
        def classifier(share, classes):
            model = each(f"'yes' if {share} > 0.5 else 'no'" if classes else share)
            model.classes, model.methods["predict_proba"] = classes, lambda rows: [[1 - share, share]] * len(rows)
            return model

        for classes, (before, now, labels, moved) in itertools.product((["no", "yes"], None), ((0.93, 0.7, 0, 0), (0.93, 0.51, 0, 1), (0.55, 0.45, 1, 0))):
            found = started(classifier(now, classes), after=started(classifier(before, classes), "[1]")).comparison
            self.assertEqual(found["changed"], labels + moved)
            self.assertRegex(found["table"], f"Labels that changed: {labels}. .* 25 points: {moved}" if labels + moved else "^$")

    def test_labels_and_their_classes_belong_to_predict(self):
        def labels(*classes):
            return model_of(svm.LinearSVC().fit(HOUSES, [*classes, *classes, classes[0]]))

        def breach(first, second, **fields):
            return started(second, after=started(first, HOUSES.to_csv()), **fields).comparison.get("breach", "")

        self.assertIn("holds scores in the contract, and labels", breach(prices(*HOUSES, factor=0.0011), labels(0, 1)))
        self.assertIn("holds labels in the contract, and scores", breach(labels(0, 1), prices(*HOUSES, factor=0.0011)))
        self.assertIn("holds labels in the contract, and scores", breach(frame("1 * (rows.age > 2)"), frame("rows.age / 7")))
        self.assertIn("the classes are '0', '1' in the contract", breach(labels(0, 1), labels(1, 2)))
        self.assertIn("this version answers 'c'", breach(labels("a", "b"), each("'c'")))
        self.assertIn("holds scores", breach(frame("rows.age / 7"), labels(0, 1), contract={"outputs": [{"name": "predict", "type": "number"}]}))
        for first, second in ((labels(0, 1), labels(1.0, 0.0)), (labels("a", "b"), each("'b'")), (each("20"), each("20.5"))):
            self.assertEqual(breach(first, second), "")

    def test_a_number_may_move_within_the_tolerance(self):
        first = started(prices(*HOUSES), HOUSES.to_csv())
        self.assertEqual([started(prices(*HOUSES, factor=1.001), after=first, tolerance_percent=percent).comparison["changed"] for percent in (1, 0.05)], [0, 5])

    def test_a_schema_of_release_cbfe913c_gives_the_same_answers(self):
        schema = {"layout": "Records", "inputs": [{"name": "n", "type": "integer", "allowFractions": True}, {"name": "t", "type": "datetime", "timeZone": "+02:00"}]}
        replica = started(frame("rows.n + rows.t.dt.hour"), "n,t,expected\n1,2024-01-01T10:00+02:00,11", schema=schema, contract=schema, baseline={"version": "1", "answers": [11]})
        self.assertEqual((answers(replica, {"n": "5", "t": "2024-01-01T10:00Z"}), replica.comparison["changed"], replica.findings().report["schema"]), ([17], 0, schema))


class Answers(unittest.TestCase):
    def test_sorted_rows_get_their_own_answers(self):
        for expression in ("rows.sort_values('x').x", "rows.sort_values('x').x.to_numpy()", "sorted(rows.x)", "rows.x.sort_values(ignore_index=True)",
                           "rows.reset_index().sort_values('x', ignore_index=True).sort_values('index').x"):
            for example in ("", "x,expected\n1,1\n2,2"):
                replica = started(frame(expression), example)
                for values in [[1, 2]] * 4 + list(map(list, itertools.product([1, 2, 3], repeat=3))):
                    self.assertEqual(answers(replica, [{"x": value} for value in values]), values, expression)
        self.assertRaisesRegex(BadAnswer, "order of its rows", answers, started(frame("sorted(rows.x)")), [{"x": -value} for value in range(1001)])
        self.assertEqual(answers(started(frame("rows.x.cumsum()")), [{"x": 2}, {"x": 1}]), [2, 3])

    def test_sorted_rows_with_random_fields_get_their_own_answers(self):
        """The first batches have one day, so they show no sort."""
        forms = ("{'y': Y, 'upper': Y + R}", "{'day': row['day'], 'y': Y, 'upper': Y + R}", "{'y': Y, 'id': str(R), 'coin': R < 0.5}", "[Y, Y + R]", "Y + R")
        for form, seed in itertools.product(forms, range(8)):
            answer = form.replace("Y", "(100.0 * row['day'] + 1000 * row['shop'])").replace("R", "source.random()")
            replica = started(code(f"import random\nsource = random.Random({seed})\ndef predict(rows): return [{answer} for row in sorted(rows, key=lambda row: row['day'])]"))
            source = random.Random(seed)
            for days in [1] * 4 + [5] * 6:
                rows = [{"day": source.randrange(days), "shop": source.randrange(3)} for _ in range(source.choice([2, 3, 5, 40]))]
                found = [answer["y"] if isinstance(answer, dict) else numpy.min(answer) for answer in answers(replica, rows)]
                self.assertEqual(list(map(int, found)), [100 * row["day"] + 1000 * row["shop"] for row in rows], (form, seed))

    def test_rows_that_are_only_grouped_get_their_own_answers(self):
        replica = started(frame("[x for _, group in rows.groupby('x', sort=False) for x in group.x]"))
        for values in [[2, 1, 3]] * 4 + [[1, 2, 1, 3]]:
            self.assertEqual(answers(replica, [{"x": value} for value in values]), values)

    def test_a_large_sorted_batch_is_matched_by_the_columns_that_it_repeats(self):
        replica = started(frame("rows.assign(ds=pandas.to_datetime(rows.ds), y=rows.x, upper=numpy.random.rand(len(rows))).drop(columns='x').sort_values('ds', ignore_index=True)"))
        rows = [{"ds": str(numpy.datetime64("2024-01-01") - number % 1100), "x": number % 1100} for number in range(1500)]
        self.assertEqual([answer["y"] for answer in answers(replica, rows)], [row["x"] for row in rows])
        self.assertRaisesRegex(BadAnswer, "order of its rows", answers, replica, [*rows, {**rows[0], "x": -1}])

    def test_answers_that_are_random_or_count_the_rows_are_not_refused(self):
        for answer, seed in itertools.product(("source.random()", "source.randrange(2)", "source.choice('abc')", "{'x': row, 'position': index}"), range(20)):
            model = code(f"import random\nsource = random.Random({seed})\ndef predict(rows): return [{answer} for index, row in enumerate(rows)]")
            replica = started(model)
            for count in ((2, 3, 30), (1001, 2, 5))[seed % 10 == 0]:
                found = answers(replica, list(range(count)))
                self.assertEqual(len(found), count)
                if "position" in answer:
                    self.assertEqual(found, [{"x": index, "position": index} for index in range(count)])

    def test_dropped_rows_are_an_error(self):
        replica, rows = started(frame("rows.x[rows.x > 0]")), [{"x": 0}, {"x": 1}]
        for count in (1, 2):
            self.assertRaisesRegex(BadAnswer, f"gave {count - 1} for {count}", answers, replica, rows[:count])
        with mock.patch.dict(os.environ, KEELSON_CHECK_ROWS="false"):
            self.assertEqual(answers(replica, rows), [1])

    def test_nulls_dates_and_late_fields_are_kept(self):
        request = {"inputs": [{"name": "x", "shape": [2], "datatype": "INT64", "data": [1, 2]}]}
        for result, expected in {"pandas.array([None, 2])": [None, 2], "pandas.Series([None, 'a'])": [None, "a"], "[numpy.nan, 'a']": [None, "a"], "[pandas.NA, 1.5]": [None, 1.5],
                                 "numpy.array(['NaT', '2024-01-02'], 'M8[ns]')": [None, "2024-01-02T00:00:00"], "[{}, {'why': 'a'}]": [None, "a"]}.items():
            model = code(f"def predict(rows): return {result}")
            model.checks_order = False
            self.assertEqual(post(started(model), request)["outputs"][0]["data"], expected, result)
            self.assertEqual(tensor_codec.encode("x", expected, True)["parameters"]["null_indices"], "0")

    def test_columns_of_one_name_do_not_hide_each_other(self):
        self.assertRaisesRegex(BadAnswer, "columns named 'x'", answers, started(frame("pandas.concat([rows, rows * 2], axis=1)")), {"x": 1})
        self.assertEqual(answers(started(frame("pandas.concat([rows, rows], axis=1)")), {"x": 1}), [{"x": 1}])

    def test_a_binary_tensor_is_little_endian(self):
        self.assertEqual(tensor_codec.encode("x", numpy.array([1], ">i2"), True)["data"], b"\1\0")


class Files(unittest.TestCase):
    def score(self, replica, content, header):
        summary, _, rows = protocols.respond(replica.endpoint, Request("/v2/models/m/score", content, "", "text/csv; header=" + header)).body.partition(b"\n")
        return json.loads(summary).get("header", "") + rows.decode()

    def test_a_batch_may_begin_with_blank_lines(self):
        replica = started(frame("rows.a + rows.b"), '[{"a": 1, "b": 2}]')
        for content, header in ((b"\n \r\n1,2\n", "absent"), (b"\r\na,b\r\n1,2\r\n", "present")):
            self.assertEqual(self.score(replica, content, header), "prediction\n3\n")
        self.assertEqual(self.score(replica, b"\n\n", "absent"), "")
        self.assertEqual(self.score(replica, b"\n\t\n1\t2\n", "absent"), 'prediction\n""\n3\n')
        texts = started(each("len(row)", "list[str]"))
        self.assertEqual([self.score(texts, content, "absent") for content in (b"\nab\n", b"\n")], ["prediction\n0\n2\n", "prediction\n0\n"])

    def test_na_is_missing_unless_the_model_knows_it(self):
        def scored(model, example):
            lines = self.score(started(model, example), b"id,x\n1,NA\n2,null\n3,a\n", "present").split()[1:]
            return [line.split(",")[-1] for line in lines]

        for example in ("", "x\na", "x\na\nNA", "x,expected\na,1\nNA,0"):
            self.assertEqual(scored(frame("1 * rows.x.notna()"), example), ["0", "0", "1"], example)
        for example in ('[{"x": "NA"}]', "x,expected\na,1\nNA,1"):
            self.assertEqual(scored(frame("1 * rows.x.notna()"), example), ["1", "0", "1"], example)
        steps = preprocessing.FunctionTransformer(lambda rows: rows), preprocessing.OneHotEncoder(handle_unknown="ignore"), tree.DecisionTreeClassifier()
        model = pipeline.make_pipeline(*steps).fit(pandas.DataFrame({"x": ["NA", "a", numpy.nan]}), ["Namibia", "other", "missing"])
        self.assertEqual(scored(model_of(model), "x\na"), ["Namibia", "missing", "other"])

    def test_every_column_without_a_name_is_kept(self):
        replica = started(frame("rows.a + rows.b"), '[{"a": 1, "b": 2}]')
        self.assertEqual(self.score(replica, b",,a,b,\nx,y,1,2,\n", "present"), ",Unnamed: 1,Unnamed: 4,prediction\nx,y,,3\n")


class Alone(unittest.TestCase):
    def run_module(self, example, *flags):
        with tempfile.TemporaryDirectory() as directory:
            pathlib.Path(directory, "predict.py").write_text("def predict(rows): return [row['zip'] == '96813' for row in rows]")
            pathlib.Path(directory, "rows.csv").write_bytes(example)
            # `server` needs packages that these tests lack, and --data does not use it.
            start = f"import runpy, sys; sys.path += {sys.path}; sys.modules['keelson_serve.server'] = sys; runpy.run_module('keelson_serve', run_name='__main__')"
            done = subprocess.run([sys.executable, "-c", start, ".", "--data", '{"zip": "96813"}', *flags], cwd=directory, capture_output=True, text=True)
        return done.stdout + done.stderr

    def test_it_takes_the_flag_that_its_refusal_names(self):
        example = b"zip\n96813\n10001"
        self.assertIn("--type zip=string", self.run_module(example, "--example=rows.csv"))
        self.assertIn('"predictions":[true]', self.run_module(example, "--example=rows.csv", "--type=zip=string"))
        self.assertIn("must be an integer", self.run_module(example, "--type=zip=integer"))

    def test_an_example_in_another_charset_is_refused(self):
        self.assertIn("in UTF-8 or UTF-16", self.run_module(b"zip\n\xe9", "--example=rows.csv"))


class Requests(unittest.TestCase):
    def test_a_tensor_keeps_its_large_integers_and_its_first_null(self):
        for datatype, data in (("UINT64", [2**63 + 1, 1]), ("INT64", [2**60 + 1, 1.0])):
            self.assertEqual(tensor_codec.decode({"name": "x", "datatype": datatype, "shape": [2], "data": data}).tolist(), data)
        for data in ([1.5], [float("nan")], [-1.0]):
            self.assertRaises(BadInput, tensor_codec.decode, {"name": "x", "datatype": "UINT64", "shape": [1], "data": data})
        self.assertEqual(tensor_codec.decode({"name": "x", "datatype": "INT64", "shape": [1], "data": [0], "parameters": {"null_indices": 0}}).tolist(), [None])

    def test_numbers_beyond_a_float_are_read_or_named(self):
        replica = started(each("repr(row['x'])"), '[{"x": 1.5}]')
        self.assertEqual(answers(replica, b"x\nInf\n-Infinity", "text/csv"), ["inf", "-inf"])
        self.assertRaisesRegex(BadInput, "'area' of row 2", answers, started(prices("rooms", "area")), [[1, 1], [1, 10**400]])

    def test_csv_is_read_strictly(self):
        replica = started(each("row", "list[str]"))
        self.assertEqual(answers(replica, 'text\r\n"5 €\n,"\r\n\r\ntext\r\n'.encode("cp1252"), "text/csv; charset=Windows-1252"), ["5 €\n,", "", "text"])
        self.assertEqual([answers(replica, b"review\ngood", "text/csv; header=" + word) for word in ("present", "absent")], [["good"], ["review", "good"]])
        for body, message in {b"review\ngood": "header or a row", b"text\n\x80": "is not utf-8", b'text\na\n"b': "row 2 is not valid", b"text\na,b": "row 1 has 2", b"text\n": "no rows"}.items():
            self.assertRaisesRegex(BadInput, message, answers, replica, body, "text/csv")
        self.assertEqual(answers(replica, json.dumps(["Ã©"], ensure_ascii=False).encode("latin-1"), "application/json; charset=latin-1"), ["Ã©"])

    def test_uploads_are_rows(self):
        files = [saved(PIL.Image.new("L", (width, 1)), "PNG") for width in (3, 2)]
        body = b"".join(b'--x\r\nContent-Disposition: form-data; name="f"; filename="a"\r\n\r\n%s\r\n' % file for file in files)
        replica = started(each("row.width", "'list[Image]'"))
        self.assertEqual(answers(replica, body + b"--x--\r\n", "multipart/form-data; boundary=x"), [3, 2])
        self.assertRaisesRegex(BadInput, "incomplete", answers, replica, body, "multipart/form-data; boundary=x")

    def test_an_image_of_any_mode_arrives_as_it_is_displayed(self):
        """The picture is a dark pixel beside a white one. With an alpha channel, the white one is transparent black."""
        unsaved = set(PIL.Image.MODES)
        for mode, form in itertools.product(PIL.Image.MODES, ("PNG", "TIFF", "BMP")):
            gray = PIL.Image.frombytes("L", (2, 1), bytes([51 * (mode != "1"), 255]))
            if mode.startswith("I;16") or (mode, form) == ("I", "PNG"):
                image = PIL.Image.frombytes(mode, (2, 1), (numpy.array([51, 255], "i4" if mode == "I" else "u2") * 257).tobytes())
            elif mode[-1] in "Aa" and form != "BMP":
                image = PIL.Image.frombytes("LA", (2, 1), bytes([51, 255, 0, 0]))
                alpha, image = image.getchannel("A"), image.convert(mode.upper())
                image.putalpha(alpha)
                image = image.convert(mode)
            else:
                image = gray.convert("RGB").convert(mode) if mode[-1] != "a" else PIL.Image.new(mode, (2, 1))
            try:
                file = saved(image, form)
            except OSError:
                continue
            unsaved.discard(mode)
            self.assertTrue(images.is_image(file))
            # LAB has other steps of lightness.
            numpy.testing.assert_allclose(numpy.array(images.decode(file, 0), int), gray.convert("RGB"), atol=mode == "LAB", err_msg=f"{mode} in {form}")
        self.assertEqual(unsaved, {"HSV", "La", "RGBa", "I;16N"}, "no file holds these modes")


def saved(image, form):
    file = io.BytesIO()
    image.save(file, form, **({"compression": "tiff_lzw"} if image.mode == "YCbCr" else {}))
    return file.getvalue()


unittest.main()

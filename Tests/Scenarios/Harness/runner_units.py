"""Unit tests of the table of suites and of its runner."""

import json
import pathlib
import re
import sys
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / ".ci"))
import run_suites
import suite_results
import suite_table
from run_suites import ROOT

EXAMPLE = suite_table.parse("""
test 1 cpu - swift *
test 1 - - swift B
1 ? - - swift B.Slow C.Slow
2 ? - - X=1 again B
""")


def row(text):
    return suite_table.parse(text)[0]


def selected(suite, table, modules, tests):
    arguments = dict(re.findall(r"--(filter|skip) '([^']*)'", suite_table.swift_arguments(suite, table, modules)))
    return [test for test in tests if re.search(arguments["filter"], test) and not re.search(arguments.get("skip", "$^"), test)]


class Table(unittest.TestCase):
    def test_each_swift_test_belongs_to_one_row(self):
        tests = ["A.Quick/a()", "B.Quick/a()", "B.Slow/a()", "B.Slower/a()", "BB.Quick/a()", "C.Quick/a()", "C.Slow/a()"]
        self.assertEqual([selected(suite, EXAMPLE, ["A", "B", "BB", "C"], tests) for suite in EXAMPLE], [
            ["A.Quick/a()", "BB.Quick/a()", "C.Quick/a()"], ["B.Quick/a()", "B.Slower/a()"], ["B.Slow/a()", "C.Slow/a()"],
            ["B.Quick/a()", "B.Slower/a()"]])

    def test_a_wrong_row_is_refused(self):
        for text in ("tset 1 - - swift A", "test 1 rot - swift A", "test - - swift A", "test 1 - - swfit A"):
            with self.subTest(text), self.assertRaises(ValueError):
                suite_table.parse(text)

    def test_every_row_names_what_exists_and_no_row_is_there_twice(self):
        self.assertEqual(len({suite.name for suite in run_suites.TABLE}), len(run_suites.TABLE))
        for suite in run_suites.TABLE:
            with self.subTest(suite.name):
                for path in re.findall(r"Tests/[\w/.-]+", suite_table.command(suite, run_suites.TABLE, run_suites.TEST_MODULES)):
                    self.assertTrue((ROOT / path).is_file(), path)
                for name in set(suite.swift_names) - {"*"}:
                    module, _, part = name.partition(".")
                    self.assertIn(module, run_suites.TEST_MODULES)
                    sources = "".join(path.read_text() for path in ROOT.glob(f"Tests/*/{module}/**/*.swift"))
                    self.assertRegex(sources, rf"(struct|class) {part}")

    def test_suites_start_while_a_processor_is_idle(self):
        plain, turns, cpu = (row(f"1 ? {needs} - A/b") for needs in ("-", "turns", "cpu"))
        for suite, running, idle, expected in (
                (plain, [plain, plain, cpu], 0, True), (plain, [plain] * 3, 0.1, False), (plain, [plain] * 3, 0.5, True),
                (plain, [plain] * 8, 2, False), (turns, [turns], 2, False), (cpu, [plain] * 8, 0, True), (cpu, [cpu], 2, False)):
            self.assertEqual(suite_table.may_start(suite, running, 2, idle), expected)


class Results(unittest.TestCase):
    def test_a_suite_passes_only_if_it_has_run(self):
        for name, output, status, counts in (
                ("A/b", "[3s] scenario passed", 0, (1, 0)), ("A/b", "", 0, (0, 1)), ("A/b", "scenario passed", 1, (0, 1)),
                ("unittest A/b", "Ran 7 tests in 1s\n\nOK", 0, (7, 0)), ("unittest A/b", "Ran 0 tests in 0s\n\nOK", 0, (0, 1)),
                ("unittest A/b", "Ran 7 tests in 1s\n\nOK (skipped=2)", 0, (5, 0)),
                ("run a", "3 passed, 0 failed\n4 passed, 0 failed", 0, (7, 0)), ("run a", "3 passed, 2 failed", 0, (0, 2))):
            result = suite_results.of_output(row("1 ? - - " + name), output, status)
            self.assertEqual((result.passed, result.failed), counts, (name, output))

    def test_a_swift_test_that_does_not_end_has_failed(self):
        def events(*kinds):
            records = [{"kind": "test", "payload": {"kind": "function", "id": "t"}}]
            records += [{"kind": "event", "payload": {"kind": kind, "testID": "t", "issue": {"isKnown": False}}} for kind in kinds]
            return "".join(json.dumps(record) + "\n" for record in records)

        for kinds, status, counts in (
                (("testStarted", "testEnded"), 0, (1, 0)), (("testStarted",), 0, (0, 1)), ((), 0, (0, 1)),
                (("testStarted", "issueRecorded", "testEnded"), 1, (0, 1)), (("testStarted", "testEnded"), -6, (1, 1))):
            result = suite_results.of_swift(events(*kinds), status)
            self.assertEqual((result.passed, result.failed), counts, kinds)


unittest.main()

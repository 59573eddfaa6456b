"""A loaded model of any format, which gives one answer for each row, in the rows' order."""

from __future__ import annotations

import collections
import dataclasses
from collections.abc import Callable

import numpy

from .answers import Answers, answers_to, by_row, leaves
from .comparison import TOLERANCE, changed
from .errors import BadAnswer, BadInput, listed, shown
from .inputs import Inputs, Texts
from .rows import Rows, as_list, select, take
from .specs import Foreign, Json
from .tensors import Feed

PROBABILITIES = "predict_proba"
# How many batches of the user's code are repeated in reverse, to find out whether it sorts its
# rows.
ORDER_CHECKS = 3
# The most rows that are predicted one by one for a model that sorts them.
SINGLE_ROWS_MAX = 1_000
# How often a batch is repeated to tell random answers from sorted ones.
RANDOM_CHECKS = 20
Parameters = dict[str, Json]


def index_order(result: Foreign, count: int) -> list[int] | None:
    """Where each row's answer is, if the index of a pandas result has the rows in another order."""
    if (
        count < 2
        or not hasattr(result, "iloc")
        or result.index.is_monotonic_increasing
        or result.index.dtype.kind != "i"
    ):
        return None
    order = result.index.argsort()
    return order.tolist() if numpy.array_equal(result.index[order], numpy.arange(count)) else None


def are_equal(left: list[Json], right: list[Json]) -> bool:
    return left == right or not changed(left, right, TOLERANCE)


def is_permutation(left: list[Json], right: list[Json]) -> bool:
    def key(answer: Json) -> list[tuple[str, float]]:
        return [
            ("", leaf) if isinstance(leaf, (int, float)) and leaf == leaf else (repr(leaf), 0)
            for leaf in leaves(answer)
        ]

    return are_equal(sorted(left, key=key), sorted(right, key=key))


@dataclasses.dataclass
class Model:
    inputs: Inputs
    # The first gives the predictions.
    methods: dict[str, Callable[..., Foreign]]
    classes: Json = None
    # The names of the parameters that a request may have; None allows any.
    parameters: list[str] | None = dataclasses.field(default_factory=list)
    # Rows that were saved with it.
    example: list[Json] = dataclasses.field(default_factory=list)
    # Set for the user's own code. A library keeps the order of its rows.
    checks_order: bool = False
    # By method, the batches that were found to be in order.
    ordered_batches: collections.Counter[str] = dataclasses.field(
        default_factory=collections.Counter
    )

    def call(self, method: str, data: Foreign, parameters: Parameters) -> Foreign:
        if method and method not in self.methods:
            what = "probabilities" if method == PROBABILITIES else "output " + shown(method)
            raise BadInput(f"the model has no {what}, only {listed(self.methods)}")
        try:
            return self.methods[method or next(iter(self.methods))](data, **parameters)
        except KeyError as error:
            raise BadInput(f"missing column or unknown value {error}") from error
        except ValueError as error:
            raise BadInput(" ".join(str(error).split("Stack trace")[0].split())[:400]) from error

    def answer(self, rows: Rows, method: str = "", parameters: Parameters | None = None) -> Answers:
        method = method or next(iter(self.methods))
        return self.in_order(
            method,
            len(rows),
            lambda positions: self._predict(
                take(rows, positions) if positions else rows, method, parameters or {}
            ),
        )

    def in_order(
        self,
        method: str,
        count: int,
        predict: Callable[[range | None], tuple[Answers, Answers | None]],
    ) -> Answers:
        """Undoes a sort by the model's code.

        `predict` answers the rows at some positions, or all. It gives the answers as they were
        returned, and also by their pandas index if that has another order.
        """
        returned, indexed = predict(None)
        is_trusted = indexed is None and self.ordered_batches[method] >= ORDER_CHECKS
        if is_trusted or not self.checks_order or count < 2 or len(returned.values) != count:
            return returned
        found = as_list(returned.values)
        if found.count(found[0]) == count:
            return returned
        try:
            again, again_indexed = predict(range(count)[::-1])
        except Exception:
            # A model of a time series may refuse rows that go back in time.
            self.ordered_batches[method] += 1
            return indexed or returned
        reverse = as_list(again.values)[::-1]
        if are_equal(found, reverse) and found != found[::-1]:
            self.ordered_batches[method] += 1
            return returned
        if are_equal(
            as_list((indexed or returned).values), as_list((again_indexed or again).values)[::-1]
        ):
            return indexed or returned
        if not is_permutation(found, reverse):
            # Its answers are random or depend on the rows before them, so they show no order.
            self.ordered_batches[method] += 1
            return indexed or returned
        self.ordered_batches[method] = 0
        if count <= SINGLE_ROWS_MAX:
            single = [
                as_list(predict(range(index, index + 1))[0].values)[0] for index in range(count)
            ]
            if is_permutation(found, single):
                return Answers(single)
        if not all(
            are_equal(found, as_list(predict(None)[0].values)) for _ in range(RANDOM_CHECKS)
        ):
            self.ordered_batches[method] = ORDER_CHECKS
            return returned
        raise BadAnswer(
            "the model's answers do not follow the order of its rows. Return them in that order, or"
            " with the rows' pandas index. If that is intended, set KEELSON_CHECK_ROWS=false in the"
            " deployment's env"
        )

    def _predict(
        self, rows: Rows, method: str, parameters: Parameters
    ) -> tuple[Answers, Answers | None]:
        batches = self.inputs.batches(rows)
        parts = [
            both_orders(self.call(method, batch.data, parameters), batch.size) for batch in batches
        ]
        if batches[0].positions is None:
            return parts[0]

        def merged(chosen: list[Answers]) -> Answers:
            values: list[Json] = [None] * len(rows)
            for batch, answers in zip(batches, chosen):
                if len(answers.values) != batch.size:
                    raise BadAnswer("rows of different types need one answer each")
                for position, answer in zip(batch.positions or [], as_list(answers.values)):
                    values[position] = answer
            dtypes = {getattr(answers.values, "dtype", None) for answers in chosen}
            return Answers(
                values if None in dtypes else numpy.array(values, numpy.result_type(*dtypes))
            )

        has_index = any(indexed for _, indexed in parts)
        return merged([returned for returned, _ in parts]), (
            merged([indexed or returned for returned, indexed in parts]) if has_index else None
        )


def both_orders(result: Foreign, count: int) -> tuple[Answers, Answers | None]:
    answers, order = answers_to(count, result), index_order(result, count)
    return answers, Answers(select(answers.values, order)) if order else None


class Network(Model):
    """A model whose outputs are tensors with names of their own."""

    def __init__(self, inputs: Inputs, run: Callable[[Feed], Feed]) -> None:
        super().__init__(inputs, {"predict": self._outputs})
        self.run = run

    def _outputs(self, feed: Feed) -> Foreign:
        outputs = self.run(feed)
        return by_row(outputs) if len(outputs) > 1 else outputs.popitem()[1]


class Encoder(Model):
    """A model of sentence-transformers, which also serves OpenAI's embeddings."""

    def __init__(self, encoder: Foreign) -> None:
        super().__init__(
            Texts(), {"predict": lambda texts: encoder.encode(texts, show_progress_bar=False)}
        )
        self.encoder = encoder

    def count_tokens(self, texts: list[str]) -> int:
        return sum(
            len(ids[: self.encoder.max_seq_length])
            for ids in self.encoder.tokenizer(texts)["input_ids"]
        )

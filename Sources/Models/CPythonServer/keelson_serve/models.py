"""A loaded model of any format, which gives one answer for each row, in the rows' order."""

from __future__ import annotations

import collections
import dataclasses
from collections.abc import Callable

import numpy

from .answers import Answers, answers_to, by_row
from .errors import BadAnswer, BadInput, listed, shown
from .inputs import Inputs, Texts
from .row_order import Predict, RowOrder
from .rows import Rows, as_list, select, take
from .specs import Foreign, Json
from .tensors import Feed

PROBABILITIES = "predict_proba"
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
    # By method.
    orders: collections.defaultdict[str, RowOrder] = dataclasses.field(
        default_factory=lambda: collections.defaultdict(RowOrder)
    )
    # Whether its frames are polars' in place of pandas'. A second choice applies if the first fails.
    polars_choices: list[bool] = dataclasses.field(default_factory=lambda: [False])
    # How often its methods have run. A request that is refused before that cannot have harmed it.
    calls: int = 0

    def call(self, method: str, data: Foreign, parameters: Parameters) -> Foreign:
        if method and method not in self.methods:
            what = "probabilities" if method == PROBABILITIES else "output " + shown(method)
            raise BadInput(f"the model has no {what}, only {listed(self.methods)}")
        self.calls += 1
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
            rows,
            lambda positions: self._predict(
                take(rows, positions) if positions else rows, method, parameters or {}
            ),
        )

    def in_order(self, method: str, rows: Rows, predict: Predict) -> Answers:
        """Undoes a sort by the model's code."""
        if not self.checks_order or method not in self.methods:
            return predict(None)[0]
        return self.orders[method].answers(rows, predict)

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
        self._run = run

    def run(self, feed: Feed) -> Feed:
        self.calls += 1
        return self._run(feed)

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

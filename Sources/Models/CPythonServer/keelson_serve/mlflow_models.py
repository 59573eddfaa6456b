"""MLflow's models.

With a signature, MLflow converts the values, and the server only checks them.
"""

from __future__ import annotations

import base64
import importlib
import types
from collections.abc import Callable, Sequence
from pathlib import Path

import numpy

from . import estimator_files
from .answers import Answers, by_row, plain
from .columns import NUMERIC, Column, Kind, is_null
from .errors import BadAnswer, BadInput
from .inputs import Argument, Batch, Inputs, Texts
from .models import Model, Parameters, both_orders
from .objects import Undeclared
from .rows import Columns, Rows, Values, as_list, check_names, select
from .specs import Foreign, Json, Schema
from .tables import Table, groups_by
from .tensors import Tensors, TensorType

KINDS = {
    "double": Kind.NUMBER,
    "float": Kind.NUMBER,
    "long": Kind.INTEGER,
    "integer": Kind.INTEGER,
    "boolean": Kind.BOOLEAN,
    "string": Kind.STRING,
    "datetime": Kind.DATETIME,
}


def kind_of(datatype: Foreign) -> Kind:
    return KINDS.get(getattr(datatype, "name", ""), Kind.ANY)


def as_base64(value: Json) -> Json:
    if isinstance(value, bytes):
        return base64.b64encode(value).decode()
    return value["b64"] if isinstance(value, dict) and value.keys() == {"b64"} else value


class SignatureTable(Table):
    """The columns of a signature."""

    def __init__(self, signature: Foreign, known: list[Column]) -> None:
        self.signature, columns = signature, []
        for index, spec in enumerate(signature.inputs):
            column = next(
                (own for own in known if own.name == spec.name), Column(str(spec.name or index))
            )
            column.kind, column.is_required, column.is_opaque = (
                kind_of(spec.type),
                getattr(spec, "required", True),
                False,
            )
            column.is_nullable = (
                False
                if column.kind in (Kind.INTEGER, Kind.BOOLEAN) and column.is_required
                else None
            )
            column.categorical = None
            columns.append(column)
        super().__init__(columns, signature.has_input_names(), Argument.FRAME)
        self.binary_names = [
            column.name
            for column, spec in zip(columns, signature.inputs)
            if getattr(spec.type, "name", "") == "binary"
        ]

    def batches(self, rows: Rows) -> list[Batch]:
        table = self._arranged(rows)
        for index, column in enumerate(self.columns):
            # MLflow's cast would cut 2.5 to 2 without a word.
            if column.kind is not Kind.DATETIME:
                column.convert_all(table[index])
            table[index] = (
                list(map(as_base64, table[index]))
                if column.name in self.binary_names
                else as_list(table[index])
            )
        optional = [column.name for column in self.columns if not column.is_required]
        if not optional:
            return [self._cast(table, [], None)]
        # MLflow leaves out an optional column that a row lacks, and has no null among integers.
        lines = as_list(rows)
        keys = [
            [
                isinstance(row, dict)
                and column.name not in row
                or column.kind is Kind.INTEGER
                and is_null(value)
                for row, value in zip(lines, values)
            ]
            for column, values in zip(self.columns, table)
            if not column.is_required
        ]
        return [
            self._cast(
                [select(values, group) for values in table],
                [name for name, key in zip(optional, keys) if key[group[0]]],
                group,
            )
            for group in groups_by(keys)
        ]

    def _cast(self, table: list[Values], absent: list[str], positions: list[int] | None) -> Batch:
        import pandas
        from mlflow.exceptions import MlflowException
        from mlflow.utils.proto_json_utils import cast_df_types_according_to_schema

        given = {
            label: values
            for label, values in zip(self.signature.input_names(), table)
            if label not in absent
        }
        frame = pandas.DataFrame(given, index=range(len(table[0])))
        try:
            return Batch(
                cast_df_types_according_to_schema(frame, self.signature), len(frame), positions
            )
        except MlflowException as error:
            raise BadInput(error.message[:400]) from None

    def metadata(self) -> list[dict[str, Json]]:
        return Inputs.metadata(self) if self.signature.has_input_names() else super().metadata()


class TypeHinted(Inputs):
    """The inputs of a PythonModel with type hints, which MLflow makes from a list of JSON
    values."""

    def __init__(self, signature: Foreign) -> None:
        datatype = signature.inputs[0].type
        fields = [
            Column(field.name, kind_of(field.dtype), is_required=field.required)
            for field in getattr(datatype, "properties", [])
        ]
        super().__init__(
            Argument.LIST,
            fields or [Column("input", kind_of(datatype))],
            [field.name for field in fields],
        )

    def with_schema(self, schema: Schema) -> Inputs:
        return self

    def batches(self, rows: Rows) -> list[Batch]:
        lines = as_list(rows)
        if not self.names and self.columns[0].kind is not Kind.ANY:
            lines = [row[0] if isinstance(row, list) and len(row) == 1 else row for row in lines]
        return [Batch(list(lines), len(lines))]


class Unsigned(Undeclared):
    """Without a signature or an example, pandas infers the types from each request, as under
    MLflow."""

    @property
    def unknown(self) -> str:
        return ""

    def batches(self, rows: Rows) -> list[Batch]:
        import pandas

        lines, required = (
            as_list(rows),
            [name for name, column in self.hints.items() if column.is_required],
        )
        for index, row in enumerate(lines):
            if self.hints and isinstance(row, dict):
                check_names(row, list(self.hints), required, "column", index)
        try:
            if self.argument is Argument.FRAME or isinstance(lines[0], dict):
                return [
                    Batch(pandas.DataFrame(lines, columns=list(self.hints) or None), len(lines))
                ]
            return [
                Batch(numpy.asarray(lines) if isinstance(lines[0], list) else lines, len(lines))
            ]
        except (ValueError, TypeError, AttributeError) as error:
            raise BadInput(f"the rows do not form a table: {error}") from None


class MLflowModel(Model):
    def __init__(self, file: Path) -> None:
        import mlflow.pyfunc

        self.pyfunc = mlflow.pyfunc.load_model(str(file.parent))
        metadata = self.pyfunc.metadata
        self.signature = metadata.get_input_schema()
        self.declared = {
            spec.name: spec
            for spec in getattr(getattr(metadata.signature, "params", None), "params", [])
        }
        own = Model(Undeclared(Argument.FRAME), {}, checks_order=True)
        if flavor := next(
            (name for name in ("sklearn", "xgboost", "lightgbm") if name in metadata.flavors), None
        ):
            try:
                estimator = self.pyfunc.get_raw_model()
            except (AttributeError, NotImplementedError):
                estimator = importlib.import_module("mlflow." + flavor).load_model(str(file.parent))
            own = estimator_files.model_of(estimator)
        own.methods["predict"] = self._pyfunc_predict
        methods = {name: self._guarded(method) for name, method in own.methods.items()}
        super().__init__(
            self._inputs(own.inputs),
            methods,
            own.classes,
            list(self.declared),
            checks_order=own.checks_order,
        )
        if metadata.saved_input_example_info:
            saved = plain(by_row(metadata.load_input_example(str(file.parent))))
            self.example = saved if isinstance(saved, list) else [saved]

    def _inputs(self, own: Inputs) -> Inputs:
        signature = self.signature
        if signature is None or isinstance(own, Texts) and not signature.has_input_names():
            return own
        stored = self.pyfunc.metadata.to_dict()
        if stored.get("is_signature_from_type_hint") and not signature.has_input_names():
            return TypeHinted(signature)
        if signature.is_tensor_spec():
            return Tensors(
                {
                    spec.name or "input": TensorType(spec.type, list(spec.shape))
                    for spec in signature.inputs
                }
            )
        return SignatureTable(signature, own.columns)

    def _pyfunc_predict(self, data: Foreign, /, **given: object) -> Foreign:
        for name, value in given.items():
            # JSON does not tell 3 from 3.0, and MLflow takes only the latter for a double.
            if (kind := kind_of(self.declared[name].dtype)) in NUMERIC:
                given[name] = Column(name, kind, shape=[-1]).convert(value, 0)
        return self.pyfunc.predict(data, **({"params": given} if given else {}))

    def _guarded(self, method: Callable[..., Foreign]) -> Callable[..., Foreign]:
        from mlflow.exceptions import MlflowException

        def call(data: Foreign, /, **given: object) -> Foreign:
            is_unnamed = isinstance(self.inputs, Tensors) and not self.signature.has_input_names()
            try:
                return by_row(method(data["input"] if is_unnamed else data, **given))
            except MlflowException as error:
                raise (
                    BadInput(error.message[-400:]) if error.get_http_status_code() == 400 else error
                )

        return call

    def invoke(self, text: str) -> tuple[int, bytes] | None:
        """Responds by MLflow's own code.

        Returns None for a release that has it only inside its server.
        """
        from mlflow.exceptions import MlflowException

        scoring = importlib.import_module("mlflow.pyfunc.scoring_server")
        if not hasattr(scoring, "invocations"):
            return None
        checked = types.SimpleNamespace(
            metadata=self.pyfunc.metadata, predict=self._predict_checked
        )
        try:
            result = scoring.invocations(text, "application/json", checked, self.signature)
            return result.status, result.response.encode()
        except MlflowException as error:
            if isinstance(error.__context__, BadAnswer):
                raise error.__context__ from None
            return error.get_http_status_code(), error.serialize_as_json().encode()

    def _predict_checked(self, data: Foreign, params: Parameters | None = None) -> Foreign:
        """Checks the answers to a table. A single row may be a request for a forecast or a chat."""
        options = {"params": params} if params else {}
        if not hasattr(data, "iloc") or len(data) < 2:
            return self.pyfunc.predict(data, **options)
        result = self.pyfunc.predict(data.copy(), **options)
        if isinstance(result, dict):
            return result
        first = [both_orders(result, len(data))]
        returned = first[0][0]

        def predict(positions: Sequence[int] | None) -> tuple[Answers, Answers | None]:
            part = data.iloc[positions or slice(None)].reset_index(drop=True)
            return (
                first.pop()
                if first
                else both_orders(self.pyfunc.predict(part, **options), len(part))
            )

        rows = Columns(
            list(map(str, data.columns)), [cells.to_numpy() for _, cells in data.items()]
        )
        answers = self.in_order("predict", rows, predict)
        if answers is returned:
            return result
        # MLflow writes a Series as records.
        return (
            type(result)(answers.json(), name=result.name)
            if hasattr(result, "to_frame")
            else answers.json()
        )

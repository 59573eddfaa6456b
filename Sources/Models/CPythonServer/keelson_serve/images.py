"""Images in requests: a whole body, a BYTES tensor's element, or `{"b64": TEXT}` as in KServe's v1 protocol."""

from __future__ import annotations

import base64
import io
from typing import Any

import numpy

from .columns import Column
from .errors import BadInput, shown

PIXELS_MAX = 50_000_000


def is_image(value: Any) -> bool:
    if isinstance(value, bytes):
        return value.startswith((b"\x89PNG", b"\xff\xd8\xff", b"GIF8")) or value[:4] + value[8:12] == b"RIFFWEBP"
    return isinstance(value, dict) and value.keys() == {"b64"}


def decode(value: Any, row: int, mode: str = "RGB") -> Any:
    try:
        import PIL.Image
        import PIL.ImageOps
    except ImportError:
        raise BadInput("the model takes no images, because pillow is not among its requirements") from None
    try:
        content = value if isinstance(value, bytes) else base64.b64decode(value["b64"] if is_image(value) else value)
        image = PIL.Image.open(io.BytesIO(content), formats=["PNG", "JPEG", "GIF", "WEBP"])
        if image.width * image.height > PIXELS_MAX:
            raise ValueError
        return PIL.ImageOps.exif_transpose(image).convert(mode)
    except (OSError, ValueError, TypeError, SyntaxError, PIL.Image.DecompressionBombError):
        raise BadInput(f"row {row + 1} must be a whole PNG, JPEG, GIF or WebP image of at most {PIXELS_MAX} pixels, not {shown(value)}") from None


def pixels(value: Any, row: int, column: Column) -> Any:
    """One row of a tensor, with the channels where its shape has them."""
    shape = column.shape
    if len(shape) != 3 or not {shape[0], shape[2]} & {1, 3}:
        raise BadInput(f"input {shown(column.name)} takes no image, because its shape in the schema is {shape}, not like [3, 224, 224]")
    if column.image is None and column.dtype != "uint8":
        raise BadInput(f"the model's file does not say how pixels were scaled in training. Give input {shown(column.name)} "
                       "`image: {divisor: 255}` in the schema, with `mean` and `std` if they were used")
    channels, height, width = shape if shape[0] in (1, 3) else (shape[2], *shape[:2])
    image = decode(value, row, "L" if channels == 1 else "RGB")
    bilinear, scaling = 2, column.image or {}
    array = numpy.atleast_3d(image.resize((width if width > 0 else image.width, height if height > 0 else image.height), bilinear))
    array = (array / scaling.get("divisor", 1) - scaling.get("mean", 0)) / scaling.get("std", 1)
    return array.transpose(2, 0, 1) if shape[0] in (1, 3) else array


def sample(shade: int) -> dict[str, str]:
    import PIL.Image

    file = io.BytesIO()
    PIL.Image.new("RGB", (16, 16), (shade, 255 - shade, 128)).save(file, "PNG")
    return {"b64": base64.b64encode(file.getvalue()).decode()}

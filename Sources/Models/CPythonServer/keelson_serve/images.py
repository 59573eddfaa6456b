"""Images in requests: a whole body, a BYTES tensor's element, or `{"b64": TEXT}` as in KServe's v1
protocol."""

from __future__ import annotations

import base64
import io
import random
from typing import TYPE_CHECKING

import numpy

from .columns import Column, Kind
from .errors import BadInput, BadRow, shown
from .inputs import Batch, SingleValues
from .rows import Rows
from .specs import Json

if TYPE_CHECKING:
    import PIL.Image

PIXELS_MAX = 50_000_000
FORMATS = ["PNG", "JPEG", "GIF", "WEBP", "TIFF", "BMP"]
SIGNATURES = (b"\x89PNG", b"\xff\xd8\xff", b"GIF87a", b"GIF89a", b"II*\0", b"MM\0*")


def is_image(value: object) -> bool:
    if isinstance(value, bytes):
        return (
            value.startswith(SIGNATURES)
            or value[:4] + value[8:12] == b"RIFFWEBP"
            or value[:2] + value[6:10] == b"BM\0\0\0\0"
        )
    return isinstance(value, dict) and value.keys() == {"b64"}


def as_displayed(image: PIL.Image.Image, row: int) -> PIL.Image.Image:
    """Pillow's `convert` would clip 16 bits to white, and show the colour of transparent pixels."""
    import PIL.Image
    import PIL.ImageOps

    # Before Pillow 10.3, a PNG of 16 bits has the mode I.
    is_deep = image.mode.startswith("I;16") or (image.mode, image.format) == ("I", "PNG")
    image = PIL.ImageOps.exif_transpose(image)
    if is_deep:
        return PIL.Image.fromarray((numpy.asarray(image) / 257).round().astype("uint8"))
    if image.mode in ("I", "F"):
        low, high = image.getextrema()
        if low < 0 or high > 255 or image.mode == "F" and 0 < high <= 1:
            raise BadRow(
                row,
                f" has 32-bit pixels from {low} to {high}, whose scale is unknown: send 8 or 16"
                " bits",
            )
    if image.mode not in ("RGBA", "LA", "PA") and "transparency" not in image.info:
        return image
    image = image.convert("RGBA")
    flat = PIL.Image.alpha_composite(PIL.Image.new("RGBA", image.size, "white"), image)
    # A white drawing would vanish on white.
    if flat.convert("L").getextrema()[0] == 255 and image.getchannel("A").getbbox():
        return PIL.Image.alpha_composite(PIL.Image.new("RGBA", image.size, "black"), image)
    return flat


def decode(value: Json, row: int) -> PIL.Image.Image:
    try:
        import PIL.Image
    except ImportError:
        raise BadInput(
            "the model takes no images, because pillow is not among its requirements"
        ) from None
    try:
        content = (
            value
            if isinstance(value, bytes)
            else base64.b64decode(value["b64"] if is_image(value) else value)
        )
        image = PIL.Image.open(io.BytesIO(content), formats=FORMATS)
        if image.width * image.height > PIXELS_MAX:
            raise ValueError
        return as_displayed(image, row).convert("RGB")
    except (OSError, ValueError, TypeError, SyntaxError, PIL.Image.DecompressionBombError):
        raise BadRow(
            row,
            f" must be a whole PNG, JPEG, GIF, WebP, TIFF or BMP image of at most {PIXELS_MAX}"
            f" pixels, not {shown(value)}",
        ) from None


def pixels(value: Json, row: int, column: Column, dtype: numpy.dtype) -> numpy.ndarray:
    """One row of a tensor, with the channels where its shape has them."""
    shape = column.shape
    if len(shape) != 3 or not {shape[0], shape[2]} & {1, 3}:
        raise BadInput(
            f"input {shown(column.name)} takes no image, because its shape in the schema is"
            f" {shape}, not like [3, 224, 224]"
        )
    if column.image is None and dtype != "uint8":
        raise BadInput(
            "the model's file does not say how pixels were scaled in training. Give input"
            f" {shown(column.name)} `image: {{divisor: 255}}` in the schema, with `mean` and `std`"
            " if they were used"
        )
    channels, height, width = shape if shape[0] in (1, 3) else (shape[2], *shape[:2])
    image = decode(value, row).convert("L" if channels == 1 else "RGB")
    bilinear, scaling = 2, column.image or {}
    array = numpy.atleast_3d(
        image.resize(
            (width if width > 0 else image.width, height if height > 0 else image.height), bilinear
        )
    )
    array = (array / scaling.get("divisor", 1) - scaling.get("mean", 0)) / scaling.get("std", 1)
    return array.transpose(2, 0, 1) if shape[0] in (1, 3) else array


def sample(shade: int) -> dict[str, str]:
    import PIL.Image

    file = io.BytesIO()
    PIL.Image.new("RGB", (16, 16), (shade, 255 - shade, 128)).save(file, "PNG")
    return {"b64": base64.b64encode(file.getvalue()).decode()}


class Images(SingleValues):
    """The model gets a list of RGB images."""

    def __init__(self) -> None:
        super().__init__("image", Kind.IMAGE)

    def batches(self, rows: Rows) -> list[Batch]:
        return [
            Batch(
                [decode(value, index) for index, value in enumerate(self._values(rows))], len(rows)
            )
        ]

    def sample(self, source: random.Random) -> Json:
        return sample(source.randrange(256))

"""Draws the chart of docs/reference/BENCHMARKS.md, in which every value is a cost."""

from dataclasses import dataclass
from html import escape

WIDTH: int = 940
LEFT: int = 400
TOP: int = 64
ROW_HEIGHT: int = 28
LONGEST_BAR: int = 350


@dataclass(frozen=True)
class Bar:
    measurement: str
    peer: str
    ratio: float


def label(x: float, y: int, text: str, anchor: str = "start") -> str:
    return f'<text x="{x:.0f}" y="{y}" text-anchor="{anchor}">{escape(text)}</text>'


def draw(bars: list[Bar]) -> str:
    scale: float = LONGEST_BAR / max(1.0, *(bar.ratio for bar in bars))
    bottom: int = TOP + ROW_HEIGHT * len(bars)
    parts: list[str] = [
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{bottom + 12}" font-family="sans-serif" font-size="13">',
        '<rect width="100%" height="100%" fill="white"/>',
        label(WIDTH / 2, 24, "Keelson's cost divided by its peer's (shorter is better)", "middle"),
        label(LEFT + scale, TOP - 12, "peer = 1", "middle"),
    ]
    for index, bar in enumerate(bars):
        y: int = TOP + ROW_HEIGHT * index
        colour: str = "#2b6cb0" if bar.ratio <= 1 else "#c05621"
        parts += [
            label(LEFT - 10, y + 14, bar.measurement, "end"),
            f'<rect x="{LEFT}" y="{y}" width="{bar.ratio * scale:.0f}" height="18" fill="{colour}"/>',
            label(LEFT + LONGEST_BAR + 12, y + 14, f"{bar.ratio:.2f} × {bar.peer}"),
        ]
    parts.append(f'<path d="M{LEFT + scale:.0f} {TOP - 6}V{bottom}" stroke="black" stroke-dasharray="4"/>')
    return "\n".join([*parts, "</svg>\n"])

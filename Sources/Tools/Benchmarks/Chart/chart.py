"""Draws docs/reference/benchmarks.svg from results.csv, in which every value is a cost."""

import csv
from dataclasses import dataclass
from html import escape
from pathlib import Path

HERE: Path = Path(__file__).resolve().parent
CHART: Path = HERE.parents[3] / "docs/reference/benchmarks.svg"
WIDTH: int = 920
LEFT: int = 380
TOP: int = 64
ROW_HEIGHT: int = 28
LONGEST_BAR: int = 350


@dataclass(frozen=True)
class Result:
    measurement: str
    peer: str
    ratio: float


def read_results(path: Path) -> list[Result]:
    with path.open(encoding="utf-8", newline="") as file:
        return [
            Result(row["measurement"], row["peer"], float(row["keelson_value"]) / float(row["peer_value"]))
            for row in csv.DictReader(file)
        ]


def label(x: float, y: int, text: str, anchor: str = "start") -> str:
    return f'<text x="{x:.0f}" y="{y}" text-anchor="{anchor}">{escape(text)}</text>'


def draw(results: list[Result]) -> str:
    scale: float = LONGEST_BAR / max(1.0, *(result.ratio for result in results))
    bottom: int = TOP + ROW_HEIGHT * len(results)
    parts: list[str] = [
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{bottom + 12}" font-family="sans-serif" font-size="13">',
        '<rect width="100%" height="100%" fill="white"/>',
        label(WIDTH / 2, 24, "Keelson's cost divided by its peer's (shorter is better)", "middle"),
        label(LEFT + scale, TOP - 12, "peer = 1", "middle"),
    ]
    for index, result in enumerate(results):
        y: int = TOP + ROW_HEIGHT * index
        colour: str = "#2b6cb0" if result.ratio <= 1 else "#c05621"
        parts += [
            label(LEFT - 10, y + 14, result.measurement, "end"),
            f'<rect x="{LEFT}" y="{y}" width="{result.ratio * scale:.0f}" height="18" fill="{colour}"/>',
            label(LEFT + LONGEST_BAR + 12, y + 14, f"{result.ratio:.2f} × {result.peer}"),
        ]
    parts.append(f'<path d="M{LEFT + scale:.0f} {TOP - 6}V{bottom}" stroke="black" stroke-dasharray="4"/>')
    return "\n".join([*parts, "</svg>\n"])


if __name__ == "__main__":
    CHART.write_text(draw(read_results(HERE / "results.csv")), encoding="utf-8")

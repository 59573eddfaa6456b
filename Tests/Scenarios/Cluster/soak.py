"""Judges the samples of soak.sh: the last quarter of the rounds must be no higher than the third."""

import statistics
import sys
from collections import Counter, defaultdict
from pathlib import Path

# Growth that is noise: a share of the value, and an amount. Memory and disk are in KiB.
ALLOWED = {"memory": (0.05, 2048), "disk": (0.05, 2048), "descriptors": (0, 8), "series": (0, 100)}

# The value in each round. A process or directory that does not exist in a round counts as 0 there.
samples: dict[tuple[str, str], Counter[int]] = defaultdict(Counter)
for line in Path(sys.argv[1]).read_text().splitlines():
    number, quantity, subject, value = line.split()
    samples[quantity, subject][int(number)] += int(value)

count = max(max(rounds) for rounds in samples.values())
growing = False
for (quantity, subject), rounds in sorted(samples.items()):
    values = [rounds[index + 1] for index in range(count)]
    quarters = [statistics.median(values[count * n // 4:count * (n + 1) // 4]) for n in range(4)]
    share, amount = ALLOWED[quantity]
    is_judged = int(sys.argv[2]) >= 30 or quantity in ("descriptors", "series")
    grows = is_judged and quarters[3] > quarters[2] * (1 + share) + amount
    growing |= grows
    print(f"{quantity:12}{subject:20}", *(f"{quarter:9.0f}" for quarter in quarters), "GROWS" if grows else "")
sys.exit(growing)

"""Puts numbered keys through the JSON gateway of any member that answers, and checks them later.

Usage: writer.py write FILE URL...; writer.py check FILE URL. FILE has a line for each acknowledged write.
"""

import base64
import http.client
import itertools
import json
import sys
import time
import urllib.request

ERRORS = (OSError, http.client.HTTPException, ValueError)


def encoded(text):
    return base64.b64encode(text.encode()).decode()


def call(url, method, body, timeout=2):
    with urllib.request.urlopen(f"{url}/v3/{method}", json.dumps(body).encode(), timeout=timeout) as answer:
        return json.load(answer)


def put(url, key):
    """The revision, or None without an acknowledgement."""
    try:
        return call(url, "kv/put", {"key": encoded(key), "value": encoded(key)}, timeout=0.5)["header"]["revision"]
    except ERRORS:
        return None


def lost(url, acknowledged):
    """The acknowledged keys that a member lacks, or has with another revision."""
    found = call(url, "kv/range", {"key": encoded("w/"), "range_end": encoded("w0")}).get("kvs", [])
    stored = {base64.b64decode(each["key"]).decode(): each["mod_revision"] for each in found}
    return sorted(acknowledged.items() - stored.items())


def main(verb, path, *urls):
    if verb == "check":
        with open(path) as lines:
            acknowledged = dict(line.split()[:2] for line in lines if line.endswith("\n"))
        missing = lost(urls[0], acknowledged)
        sys.exit(f"{len(missing)} writes are lost, such as {missing[0]}" if missing else not acknowledged)
    with open(path, "a", buffering=1) as lines:
        for number, url in enumerate(itertools.cycle(urls)):
            if revision := put(url, f"w/{number}"):
                print(f"w/{number}", revision, f"{time.monotonic():.2f}", file=lines)
            time.sleep(0.02)


if __name__ == "__main__":
    main(*sys.argv[1:])

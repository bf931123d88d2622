"""Long checks with each installed etcd: `python -m tests.lab.reality [compare] [demos] [prediction]`.

`prediction` needs a quiet machine. It fails if a row with many clients is more than 30 % from its prediction.
"""

from __future__ import annotations

import json
import subprocess
import sys

from raftlab.lab.cluster import installed_etcds
from raftlab.lab.demos import DEMOS

ETCD = [sys.executable, "-m", "raftlab", "etcd"]


def compare(etcd: str) -> bool:
    return not subprocess.call([*ETCD, "compare", etcd])


def demos(etcd: str) -> bool:
    return not subprocess.call([*ETCD, "demo", *DEMOS, etcd])


def prediction(etcd: str) -> bool:
    result = json.loads(subprocess.check_output([*ETCD, "bench", "--format=json", etcd]))
    print(result["title"])
    errors = []
    for row in result["rows"]:
        load, measured = row["load"], row["measured"]["per_second"]
        error = row["predicted"]["per_second"] / measured - 1
        errors += [error] if load["clients"] > 1 else []
        print(f"{load['kind']:>12} x{load['clients']:<5} {measured:7,.0f}/s  prediction {error:+.0%}")
    return max(map(abs, errors)) <= 0.3


if __name__ == "__main__":
    checks = {check.__name__: check for check in (compare, demos, prediction)}
    if not installed_etcds():
        print("Skipped: etcd is not installed.")
    passed = [checks[name](f"--etcd={etcd}") for name in sys.argv[1:] or checks for etcd in installed_etcds()]
    sys.exit(not all(passed))

"""Runs on the first node of the lab that ./run in this directory starts."""

import argparse
import pickle
import sys
from dataclasses import dataclass, field
from pathlib import Path

import storage_hazards
import storage_lab as lab
from storage_model import Model

SAVED = Path("/var/tmp/storage-progress")


@dataclass
class Progress:
    """What a later run on the same lab continues from."""

    passed: set[str] = field(default_factory=set)
    model: Model | None = None
    bystander: bytearray = field(default_factory=bytearray)


def run(options: argparse.Namespace, progress: Progress) -> None:
    thin = options.pool == "thin"
    if "deploy" not in progress.passed:
        lab.deploy(thin)
        progress.passed.add("deploy")
    for hazard in [] if options.no_hazards or progress.model else storage_hazards.sequence(thin):
        if hazard.__name__ not in {*progress.passed, *options.skip}:
            hazard()
            progress.passed.add(hazard.__name__)
            lab.say(f"ok {hazard.__name__}")
    if not progress.model:
        progress.model, progress.bystander = Model(options.seed, thin), lab.read("blue")
    model = progress.model
    while model.steps < options.operations:
        model.step()
        lab.say(f"ok {model.steps} {model.operation}")
    lab.compare(model.volumes | {"blue": progress.bystander})
    lab.say(f"{options.pool}: both replicas match the model after {dict(model.counts)}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("pool", choices=("thick", "thin"))
    parser.add_argument("--operations", type=int, default=200)
    parser.add_argument("--seed", type=int, default=1, help="determines the operations; the exact moment of a kill varies")
    parser.add_argument("--no-hazards", action="store_true", help="skip the fixed sequences")
    parser.add_argument("--skip", action="append", default=[], metavar="NAME", help="skip one fixed sequence")
    options = parser.parse_args()
    progress = pickle.loads(SAVED.read_bytes()) if SAVED.exists() else Progress()
    try:
        run(options, progress)
    except lab.Failure as failure:
        sys.exit(f"FAILED: {failure}\n{lab.sh('lvs; cat /proc/drbd; crm_mon -1rf || true')}")
    finally:
        with SAVED.open("wb") as file:
            pickle.dump(progress, file, protocol=5)  # earlier ones copy each bytearray


if __name__ == "__main__":
    main()

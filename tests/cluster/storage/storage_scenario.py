"""Runs on the first node of the lab that ./run in this directory starts."""

import argparse
import sys
import time

import storage_hazards
import storage_lab as lab
from storage_model import Model


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("pool", choices=("thick", "thin"))
    parser.add_argument("--operations", type=int, default=200)
    parser.add_argument("--seed", type=int, default=1, help="determines the operations; the exact moment of a kill varies")
    parser.add_argument("--no-hazards", action="store_true", help="skip the fixed sequences")
    options = parser.parse_args()
    thin, began = options.pool == "thin", time.monotonic()
    if not lab.sh("pidof corosync || true"):
        lab.deploy(thin)
    for hazard in [] if options.no_hazards else storage_hazards.sequence(thin):
        hazard()
        print(f"[{time.monotonic() - began:4.0f} s] ok {hazard.__name__}")
    model, bystander = Model(options.seed, thin), lab.read("blue")
    for number in range(1, options.operations + 1):
        model.step(f"{options.seed}x{number}")
        print(f"[{time.monotonic() - began:4.0f} s] ok {number} {model.operation}")
    lab.compare({"blue": bystander})
    print(f"{options.pool}, seed {options.seed}: both replicas match the model after {dict(model.counts)}")


if __name__ == "__main__":
    try:
        main()
    except lab.Failure as failure:
        sys.exit(f"FAILED: {failure}\n{lab.sh('lvs; cat /proc/drbd; crm_mon -1rf || true')}")

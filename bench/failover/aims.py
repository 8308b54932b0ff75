"""The aims for twinsite's agents, each relative to another measurement of the same run."""

import statistics

Results = dict[str, dict[str, list[dict[str, float]]]]  # agents, event, round, phase

OF_STOCK_AGENTS = {"guest killed": 1 / 4, "planned move": 1.0, "LUN under load": 1 / 15}
AFTER_DETECTION = {"compute host": 3.0, "storage host": 4.5}  # seconds
AT_REST = {f"{event} during migration": event for event in AFTER_DETECTION}
MORE_THAN_AT_REST = 5.0  # seconds
PARTS_OF_DRAIN = ("LUN under load", "planned move")
DRAINS = ("drain", "standby")
EVENTS = (*OF_STOCK_AGENTS, *AFTER_DETECTION, *AT_REST, *DRAINS)


def median_pause(results: Results, agents: str, event: str) -> float:
    return statistics.median(sample["pause"] for sample in results[agents][event])


def judged(value: float, unit: str, aim: float) -> str:
    return f"{value:.3f} {unit} (aim {aim:.3g}: {'met' if value <= aim else 'missed'})"


def verdict(results: Results, event: str) -> str:
    ours, pause = results["twinsite"], median_pause(results, "twinsite", event)
    if event in AFTER_DETECTION:
        recovery = statistics.median(sample["pause"] - sample["notice"] for sample in ours[event])
        return judged(recovery, "s after detection", AFTER_DETECTION[event])
    if event in AT_REST and AT_REST[event] in ours:
        return judged(pause - median_pause(results, "twinsite", AT_REST[event]), "s more than at rest", MORE_THAN_AT_REST)
    if event in OF_STOCK_AGENTS and event in results.get("usual", {}):
        return judged(pause / median_pause(results, "usual", event), "of the stock agents' pause", OF_STOCK_AGENTS[event])
    if event in DRAINS and all(part in ours for part in PARTS_OF_DRAIN):
        parts = sum(median_pause(results, "twinsite", part) for part in PARTS_OF_DRAIN)
        return judged(pause / parts, "of one LUN move and one migration", 1)
    return "the aim's reference was not measured"

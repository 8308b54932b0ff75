"""Applies the pass criteria of a single fault to boot-sector guests."""

from collections.abc import Callable, Iterable

from .counter import Counter
from .lab import Lab, require
from .pauses import Pauses
from .planned_work import come_to_rest


def measure(lab: Lab, guests: Iterable[str], title: str, action: Callable[[], None], may_restart: Iterable[str] = (),
            may_boot: Iterable[str] = ()) -> None:
    """ACTION causes the fault, and ends it once the guests have recovered. The measurement includes the failback."""
    counters = [Counter(lab, name) for name in guests]
    boots = {each.name: each.boots() for each in counters}
    hosts = lab.hosts.boot_ids()
    with Pauses(guests) as pauses:
        action()
        come_to_rest(lab)
        for each in counters:
            each.verify()
    restarts = {each.name: each.boots() - boots[each.name] for each in counters if each.boots() != boots[each.name]}
    booted = {name for name, old, new in zip(lab.layout.nodes, hosts, lab.hosts.boot_ids()) if old != new}
    print(f"\nRESULT {title}: pauses {', '.join(f'{name} {pause:.1f} s' for name, pause in pauses.longest.items())}; "
          f"restarts {restarts or 0}; hosts fenced {sorted(booted - set(may_boot)) or 0}; no write lost", flush=True)
    require(set(restarts) <= set(may_restart) and max(restarts.values(), default=1) == 1, f"restarts: {restarts}")
    require(booted <= set(may_boot), f"fenced: {sorted(booted)}")

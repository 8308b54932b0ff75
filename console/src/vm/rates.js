/**
 * The load between two readings. There is none across a restart or a migration, which reset the counters.
 * A counter that libvirt omitted gives NaN.
 * @param {LoadCounters} before
 * @param {LoadCounters} now
 * @returns {Omit<LoadSample, "time"> | null}
 */
export function ratesBetween(before, now) {
    const seconds = (now.time_ms - before.time_ms) / 1000;
    /** @param {"cpu_seconds" | "disk_mib" | "network_mib"} key */
    const rateOf = key => ((now[key] ?? NaN) - (before[key] ?? NaN)) / seconds;
    const rates = {
        cpus: rateOf("cpu_seconds"),
        memory_mib: now.memory_mib ?? NaN,
        disk_mib_s: rateOf("disk_mib"),
        network_mib_s: rateOf("network_mib"),
    };
    return before.node !== now.node || seconds <= 0 || Object.values(rates).some(rate => rate < 0) ? null : rates;
}

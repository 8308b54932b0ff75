/**
 * The load between two readings. There is none across a restart or a migration, which reset the counters.
 * @param {LoadCounters} before
 * @param {LoadCounters} now
 * @returns {Omit<LoadSample, "time"> | null}
 */
export function ratesBetween(before, now) {
    const seconds = (now.time_ms - before.time_ms) / 1000;
    const rates = {
        cpus: (now.cpu_seconds - before.cpu_seconds) / seconds,
        memory_mib: now.memory_mib,
        disk_mib_s: (now.disk_mib - before.disk_mib) / seconds,
        network_mib_s: (now.network_mib - before.network_mib) / seconds,
    };
    return before.node !== now.node || seconds <= 0 || Object.values(rates).some(rate => rate < 0) ? null : rates;
}

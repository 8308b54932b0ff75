// The JSON documents of twinsite and of the task runner, as far as the console reads them.

interface Finding { code: string; severity: string; where: string; problem: string; remedy: string; caused_by?: string }

interface Host {
    name: string; id: number; site: string; state: string; roles: string[]; pdus: string[];
    used_mib: number; usable_mib: number | null;
}

interface Replica { node: string; state: string; running: boolean; pool_used_percent?: number }

interface StoragePath { host: string; node: string; ip: string; fabric: number; state: string }

interface Lun {
    name: string; home: string; site: string; place: string; promoted_on: string; copies: Replica[];
    size_mib: number | null; converged: boolean; resync_percent?: number; behind_kib?: number;
    paths?: StoragePath[]; datastore: boolean; datastore_used_percent?: number;
    disabled: boolean; trouble: string; degraded: string; outage: string;
}

interface Vm {
    name: string; home: string; site: string; place: string; node: string; state: string;
    memory_mib: number | null; cpus: number | null; volumes: string[]; last_backup?: number;
    last_restore_test?: number; last_offsite_backup?: number; tags?: string[];
    apart_from_lun: boolean; disabled: boolean; degraded: string; outage: string;
}

interface Guest { name: string; node: string; addresses: string[] | null; used_cpus: number | null; used_memory_mib: number | null }

interface Loss { kind: string; name: string; verdict: string; displaced_mib: number; free_mib: number; reason: string }

interface Status {
    cluster: string; node: string; verdict: string; quorate: boolean; dc: string;
    isolation: string; witness: string; backup_to: string;
    sites: string[]; nodes: Host[]; pdus: { name: string; site: string }[]; luns: Lun[]; vms: Vm[];
    findings: Finding[]; not_compared?: string[];
    capacity: { known: boolean; losses: Loss[]; largest_vm_that_may_be_added_mib: Record<string, number> };
    quorum: { votes: number; expected_votes: number; witness: boolean; links: { node_id: number; connected: boolean }[] } | null;
    arbiter?: { answers: boolean; witness: boolean };
}

interface VmOutcome { vm: string; fate: string; from: string; to: string; reason: string }
interface LunOutcome { lun: string; fate: string; promoted_on: string[]; reason: string }
interface Outcome { vms: VmOutcome[]; luns: LunOutcome[]; needs_go_live: boolean; remarks?: string[] }
interface Prediction extends Outcome { failed_nodes: string[]; quorum_lost?: boolean; after_go_live?: Outcome }

interface VmDetails {
    on_node_since: number | null; addresses?: string[] | null;
    disks: { volume: string; size_mib: number | null; devices: string[] }[];
    networks: { name: string; mac: string }[] | null;
    hardware: { kind: string; device: string; value: string }[];
    hardware_error?: string;
    pending?: { kind: string; device: string; from: string; to: string }[];
    failures: { node: string; action: string; reason: string }[];
}

interface LoadSample {
    time: number; cpus: number; memory_mib: number; disk_mib_s: number; network_mib_s: number;
    disk_iops?: number; disk_latency_ms?: number;
}
interface LoadCounters {
    node: string; time_ms: number;
    cpu_seconds: number | null; memory_mib: number | null; disk_mib: number | null; network_mib: number | null;
}

interface Snapshot { of: string; name: string; taken: number; volume: string; node: string; state: string }
interface Backup { backup: number; subject?: string; taken: number; consistency: string; disks: { name: string; bytes: number }[] }
interface Volume {
    name: string; lun: string; size_mib: number | null; allocated_mib?: number | null;
    vms: string[]; clients?: string[]; role: string;
}
interface Pool { name: string; pool: string; pool_size_mib?: number; pool_free_mib?: number; pool_error?: string }
interface HistoryEvent { time_ms: number; node: string; kind: string; text: string; user: string; result: string; error: string }

interface Plan {
    steps?: { node: string; step: string; destructive: boolean; would: string[]; state: string }[];
    plan?: string; effects?: { text: string; risk: boolean }[]; details?: string[]; error?: { code: string; message: string };
    luns?: { lun?: string; loss?: string }[];
    messages?: string[]; warnings?: string[]; findings?: Finding[];
    preflight?: { node: string; subject: string; verdict: string; text: string }[];
}

interface TaskEvent { node?: string; step?: string; activity?: string; message?: string; warning?: string }
interface Task {
    id: string; title: string; args: string[]; user: string; started: number; state: string; error: string; code?: string;
    events: TaskEvent[]; findings: Finding[];
    transfer: {
        transfer: string; done_bytes: number; total_bytes: number; bytes_per_second: number; seconds_left: number | null;
    } | null;
}

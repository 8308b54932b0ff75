# shellcheck shell=bash
# Sourced by ./run: announces and times the phases of a command.

upcoming=()

duration() { printf '%d:%02d' $(($1 / 60)) $(($1 % 60)); }

plan() { upcoming=("$@"); } # PHASE...

next_phase() {
    local later
    current=${upcoming[0]}
    upcoming=("${upcoming[@]:1}")
    printf -v later '%s, ' "${upcoming[@]}"
    printf '\n== %s (at %s)%s\n' "$current" "$(duration $SECONDS)" "${upcoming[0]:+; still to come: ${later%, }}"
}

phase() { # COMMAND...
    local began=$SECONDS
    next_phase
    "$@"
    printf '== %s took %s\n' "$current" "$(duration $((SECONDS - began)))"
}

# Runs COMMAND until finish_background, in a process group that ends with this script.
start_background() { # LOG COMMAND...
    background_log=$1
    mkdir -p "$(dirname "$1")"
    set -m
    (
        set +m
        SECONDS=0
        "${@:2}"
        echo "prepared in the background in $(duration $SECONDS)"
    ) </dev/null >"$1" 2>&1 &
    background=$!
    set +m
    trap 'kill -- "-$background" 2>/dev/null || true' EXIT
}

finish_background() {
    local status=0
    tail -n +1 --follow --sleep-interval=0.1 --pid="$background" "$background_log"
    wait "$background" || status=$?
    trap - EXIT
    return $status
}

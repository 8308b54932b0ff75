# Plays the story $1 inside the cached root. DRBD's kernel is drbd-replay; Pacemaker's own tools work
# on a CIB file; node attributes are only written down.
set -Eeu
trap 'echo "failed: ${BASH_SOURCE[*]##*/}: lines $LINENO ${BASH_LINENO[*]}"; tail -n 20 /tmp/said $replay/changes /tmp/attributes' ERR
export PATH=/twinsite-bin:$PATH CIB_file=/tmp/cib.xml
replay=/run/drbd-replay
notes=/run/twinsite/mirror

load_replay() {
    mkdir -p $replay/real /run/proc /run/drbd /usr/libexec/twinsite
    cp -r /recorded $replay/recorded
    mv /usr/sbin/drbdadm $replay/real/
    ln -sf /usr/bin/drbd-replay /usr/sbin/drbdadm
    ln -sf /usr/bin/drbd-replay /usr/sbin/drbdsetup
    ln -sf /twinsite-bin/drbd-handler /usr/libexec/twinsite/
    echo 'global { usage-count no; }' >/etc/drbd.d/global_common.conf
    printf '#!/bin/sh\necho "$*" >>/tmp/attributes; cat /tmp/accepted\n' >/usr/sbin/attrd_updater
    touch /tmp/said /tmp/attributes /tmp/accepted $replay/changes
    mount -t tmpfs shm /dev/shm
    mount -t proc proc /run/proc
    mount -t tmpfs proc /proc
    ln -s /run/proc/[a-z]* /proc/
    cp --remove-destination /recorded/proc-drbd.txt /proc/drbd
    drbd-replay enter down
}

begin() { # TOPOLOGY NODE
    node=$2 topology=/files/$1.json
    hostname "$node"
    twinsite --topology "$topology" render --format drbd >/etc/drbd.d/all.res
    twinsite --topology "$topology" render --format cib >$CIB_file
    cluster -u rz1-a -u rz1-b -u rz2-a -u rz2-b
    sed -i '1s/<cib /<cib dc-uuid="2" /' $CIB_file
}

cluster() { crm_simulate -x $CIB_file -S -q true "$@" -O $CIB_file >/tmp/said 2>&1; }
# Lost, and not fenced.
lose_node() { crm_simulate -x $CIB_file -q true -f "$1" -I $CIB_file >/tmp/said 2>&1; }

# A Corosync of one node that holds VOTES of the four, for the link watcher to listen to.
# It has the id of rz1-a, because votes count from a membership that the promoted peer was in.
membership() {
    cat >/etc/corosync/corosync.conf <<END
totem {
    version: 2
    cluster_name: replay
    transport: udpu
}
system {
    sched_rr: no
    move_to_root_cgroup: no
}
quorum {
    provider: corosync_votequorum
    expected_votes: 4
}
nodelist {
    node {
        name: $node
        nodeid: 1
        ring0_addr: 127.0.0.1
        quorum_votes: $1
    }
}
END
    corosync -f >/tmp/said 2>&1 &
    eventually sh -c 'corosync-quorumtool -s 2>&1 | grep -q "Total votes"'
}

# A state is named by its number: the recording of this node is taken.
state() { basename "$(ls $replay/recorded/"$1"*".$node.json")" .json; }
enter() { drbd-replay enter "$(state "$1")"; }
on() { drbd-replay on "$1" "$(state "$2")"; }
# For what was not recorded. NAME FROM CHANGE...: see derive.py.
derive() { python3 /replay/derive.py "$replay/recorded/$(state "$2")" "$replay/recorded/$1.$node" "${@:3}"; }

exits() { # CODE COMMAND...
    local code=0
    "${@:2}" >/tmp/said 2>&1 || code=$?
    [ $code = "$1" ] || { echo "exit code $code, not $1"; false; }
}
agent() { # ACTION CODE
    OCF_RESOURCE_INSTANCE=mirror_red OCF_RESKEY_drbd_resource=red OCF_RESKEY_wfc_timeout=0 \
        OCF_RESKEY_CRM_meta_on_node=$node OCF_RESKEY_CRM_meta_timeout=40000 exits "$2" mirror "$1"
}
# EVENT PEER_NODE_ID CODE, called as the kernel calls it.
handler() { DRBD_PEER_NODE_ID=$2 exits "$3" timeout 40 drbdadm "$1" red; }
# What it leaves behind after ten minutes without a proof.
handler_gave_up() { printf '1 1\nthe peer is lost and not yet fenced\n' >$notes/red.fence; }
accept_loss() { echo "value=\"$(date +%s)\"" >/tmp/accepted; }
check_live() { twinsite --topology "$topology" check --live >/tmp/said 2>&1 || true; }

same() { [ "$1" = "$2" ] || { echo "\"$1\", not \"$2\""; false; }; }
not() { ! "$@"; }
said() { grep -qF -- "$1" /tmp/said; }
told() { grep -qF -- "$1" /tmp/attributes; }
noted() { grep -qs -- "$2" "$notes/red.$1"; }
score() { same "$(crm_attribute -q -N "$node" -n master-mirror_red -l reboot -G)" "$1"; }
bans() { same "$(grep -o 'id="twinsite-mirror-fence-[^"]*' $CIB_file | cut -d- -f4- | sort | xargs)" "$*"; }
# All that the kernel was told to do since the last look.
changes() { same "$(paste -sd, $replay/changes)" "$*"; : >$replay/changes; }
eventually() {
    local end=$((SECONDS + 30))
    until "$@"; do [ $SECONDS -lt $end ]; sleep 0.1; done
}

load_replay
. "$1"

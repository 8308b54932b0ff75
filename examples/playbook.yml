# Creates a volume and a VM on it, with Ansible's built-in modules only.
#
#     ansible-playbook --inventory rz1-a, --user root playbook.yml [--check]
#
# Any member of the cluster will do. A second run changes nothing.
- name: Provide a VM
  hosts: all[0]
  gather_facts: false
  vars:
    vm: web
    volume: rz1/web
    size: 20G
    memory: 2G
    image: /root/debian.qcow2
    mode: "{{ '--dry-run' if ansible_check_mode else '--yes' }}"
  tasks:
    - name: Create the volume
      ansible.builtin.command:
        argv: [twinsite, --json, volume, add, "{{ volume }}", --size, "{{ size }}", --if-missing, "{{ mode }}"]
      check_mode: false # twinsite has its own
      register: volume_result
      changed_when: (volume_result.stdout | from_json).would_change | default(false, true)

    - name: Create the VM
      ansible.builtin.command:
        argv: [twinsite, --json, vm, add, "{{ vm }}", --lun, "{{ volume }}", --memory, "{{ memory }}",
               --bridge, br0, --image, "{{ image }}", --if-missing, "{{ mode }}"]
      when: not (ansible_check_mode and volume_result.changed) # it cannot be planned without its volume
      check_mode: false
      register: vm_result
      changed_when: (vm_result.stdout | from_json).would_change | default(false, true)

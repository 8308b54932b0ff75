<domain type="xen">
  <name>pv</name>
  <memory unit="MiB">256</memory>
  <vcpu>1</vcpu>
  <os>
    <type arch="x86_64" machine="xenpv">xen</type>
    <kernel>/usr/lib/grub-xen/grub-x86_64-xen.bin</kernel>
  </os>
  <devices>
    <disk device="disk" type="block">
      <driver name="phy" type="raw"/>
      <target dev="xvda" bus="xen"/>
      <source dev="/dev/disk/by-id/dm-uuid-mpath-3600140512260090e8f55e10896eb5aeb"/>
    </disk>
    <interface type="bridge">
      <source bridge="br0"/>
      <model type="netfront"/>
      <mac address="52:54:00:00:00:09"/>
    </interface>
    <console type="pty"/>
  </devices>
  <uuid>6f1c2a54-7d0b-4c3e-9a11-52e8b0c4d7a9</uuid>
</domain>

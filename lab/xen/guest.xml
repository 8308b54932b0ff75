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
      <source dev="/dev/vda"/>
    </disk>
    <interface type="bridge">
      <source bridge="br0"/>
      <model type="netfront"/>
    </interface>
    <console type="pty"/>
  </devices>
</domain>

<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="6" num_updates="0" admin_epoch="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="cib-bootstrap-options-concurrent-fencing" name="concurrent-fencing" value="true"/>
        <nvpair id="cib-bootstrap-options-no-quorum-policy" name="no-quorum-policy" value="freeze"/>
        <nvpair id="cib-bootstrap-options-fence-reaction" name="fence-reaction" value="panic"/>
        <nvpair id="cib-bootstrap-options-placement-strategy.twinsite" name="placement-strategy" value="balanced"/>
        <nvpair id="cib-bootstrap-options-load-threshold" name="load-threshold" value="1000%"/>
        <nvpair id="cib-bootstrap-options-transition-delay" name="transition-delay" value="300ms"/>
        <nvpair id="cib-bootstrap-options-migration-limit" name="migration-limit" value="2"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="rz1-a">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-site.twinsite" name="site" value="rz1"/>
        </instance_attributes>
        <utilization id="nodes-1-utilization">
          <nvpair id="nodes-1-utilization-hv_memory.twinsite" name="hv_memory" value="122880"/>
        </utilization>
      </node>
      <node id="2" uname="rz1-b">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-site.twinsite" name="site" value="rz1"/>
        </instance_attributes>
        <utilization id="nodes-2-utilization">
          <nvpair id="nodes-2-utilization-hv_memory.twinsite" name="hv_memory" value="122880"/>
        </utilization>
      </node>
      <node id="3" uname="rz2-a">
        <instance_attributes id="nodes-3">
          <nvpair id="nodes-3-site.twinsite" name="site" value="rz2"/>
        </instance_attributes>
        <utilization id="nodes-3-utilization">
          <nvpair id="nodes-3-utilization-hv_memory.twinsite" name="hv_memory" value="122880"/>
        </utilization>
      </node>
      <node id="4" uname="rz2-b">
        <instance_attributes id="nodes-4">
          <nvpair id="nodes-4-site.twinsite" name="site" value="rz2"/>
        </instance_attributes>
        <utilization id="nodes-4-utilization">
          <nvpair id="nodes-4-utilization-hv_memory.twinsite" name="hv_memory" value="122880"/>
        </utilization>
      </node>
    </nodes>
    <resources>
      <primitive id="fence_rz1-a" class="stonith" type="fence_netpdu">
        <instance_attributes id="fence_rz1-a-instance_attributes">
          <nvpair id="fence_rz1-a-instance_attributes-ip.twinsite" name="ip" value="10.77.1.31"/>
          <nvpair id="fence_rz1-a-instance_attributes-model.twinsite" name="model" value="auto"/>
          <nvpair id="fence_rz1-a-instance_attributes-snmp_version.twinsite" name="snmp_version" value="3"/>
          <nvpair id="fence_rz1-a-instance_attributes-username.twinsite" name="username" value="fencer"/>
          <nvpair id="fence_rz1-a-instance_attributes-snmp_auth_prot.twinsite" name="snmp_auth_prot" value="SHA-256"/>
          <nvpair id="fence_rz1-a-instance_attributes-snmp_priv_prot.twinsite" name="snmp_priv_prot" value="AES"/>
          <nvpair id="fence_rz1-a-instance_attributes-snmp_sec_level.twinsite" name="snmp_sec_level" value="authPriv"/>
          <nvpair id="fence_rz1-a-instance_attributes-password_file.twinsite" name="password_file" value="/etc/twinsite/pdu-rz1.secret"/>
          <nvpair id="fence_rz1-a-instance_attributes-snmp_priv_passwd_file.twinsite" name="snmp_priv_passwd_file" value="/etc/twinsite/pdu-rz1.secret"/>
          <nvpair id="fence_rz1-a-instance_attributes-plug.twinsite" name="plug" value="1,2"/>
          <nvpair id="fence_rz1-a-instance_attributes-pcmk_host_list.twinsite" name="pcmk_host_list" value="rz1-a"/>
          <nvpair id="fence_rz1-a-instance_attributes-pcmk_host_check.twinsite" name="pcmk_host_check" value="static-list"/>
          <nvpair id="fence_rz1-a-instance_attributes-pcmk_host_argument.twinsite" name="pcmk_host_argument" value="none"/>
        </instance_attributes>
        <operations>
          <op id="fence_rz1-a-monitor-interval-60s" name="monitor" interval="60s" timeout="30s"/>
        </operations>
        <meta_attributes id="fence_rz1-a-meta_attributes">
          <nvpair id="fence_rz1-a-meta_attributes-resource-stickiness.twinsite" name="resource-stickiness" value="100"/>
          <nvpair id="fence_rz1-a-meta_attributes-failure-timeout.twinsite" name="failure-timeout" value="60s"/>
        </meta_attributes>
      </primitive>
      <primitive id="fence_rz1-b" class="stonith" type="fence_netpdu">
        <instance_attributes id="fence_rz1-b-instance_attributes">
          <nvpair id="fence_rz1-b-instance_attributes-ip.twinsite" name="ip" value="10.77.1.31"/>
          <nvpair id="fence_rz1-b-instance_attributes-model.twinsite" name="model" value="auto"/>
          <nvpair id="fence_rz1-b-instance_attributes-snmp_version.twinsite" name="snmp_version" value="3"/>
          <nvpair id="fence_rz1-b-instance_attributes-username.twinsite" name="username" value="fencer"/>
          <nvpair id="fence_rz1-b-instance_attributes-snmp_auth_prot.twinsite" name="snmp_auth_prot" value="SHA-256"/>
          <nvpair id="fence_rz1-b-instance_attributes-snmp_priv_prot.twinsite" name="snmp_priv_prot" value="AES"/>
          <nvpair id="fence_rz1-b-instance_attributes-snmp_sec_level.twinsite" name="snmp_sec_level" value="authPriv"/>
          <nvpair id="fence_rz1-b-instance_attributes-password_file.twinsite" name="password_file" value="/etc/twinsite/pdu-rz1.secret"/>
          <nvpair id="fence_rz1-b-instance_attributes-snmp_priv_passwd_file.twinsite" name="snmp_priv_passwd_file" value="/etc/twinsite/pdu-rz1.secret"/>
          <nvpair id="fence_rz1-b-instance_attributes-plug.twinsite" name="plug" value="3,4"/>
          <nvpair id="fence_rz1-b-instance_attributes-pcmk_host_list.twinsite" name="pcmk_host_list" value="rz1-b"/>
          <nvpair id="fence_rz1-b-instance_attributes-pcmk_host_check.twinsite" name="pcmk_host_check" value="static-list"/>
          <nvpair id="fence_rz1-b-instance_attributes-pcmk_host_argument.twinsite" name="pcmk_host_argument" value="none"/>
        </instance_attributes>
        <operations>
          <op id="fence_rz1-b-monitor-interval-60s" name="monitor" interval="60s" timeout="30s"/>
        </operations>
        <meta_attributes id="fence_rz1-b-meta_attributes">
          <nvpair id="fence_rz1-b-meta_attributes-resource-stickiness.twinsite" name="resource-stickiness" value="100"/>
          <nvpair id="fence_rz1-b-meta_attributes-failure-timeout.twinsite" name="failure-timeout" value="60s"/>
        </meta_attributes>
      </primitive>
      <primitive id="fence_rz2-a" class="stonith" type="fence_netpdu">
        <instance_attributes id="fence_rz2-a-instance_attributes">
          <nvpair id="fence_rz2-a-instance_attributes-ip.twinsite" name="ip" value="10.77.1.32"/>
          <nvpair id="fence_rz2-a-instance_attributes-model.twinsite" name="model" value="auto"/>
          <nvpair id="fence_rz2-a-instance_attributes-snmp_version.twinsite" name="snmp_version" value="3"/>
          <nvpair id="fence_rz2-a-instance_attributes-username.twinsite" name="username" value="fencer"/>
          <nvpair id="fence_rz2-a-instance_attributes-snmp_auth_prot.twinsite" name="snmp_auth_prot" value="SHA-256"/>
          <nvpair id="fence_rz2-a-instance_attributes-snmp_priv_prot.twinsite" name="snmp_priv_prot" value="AES"/>
          <nvpair id="fence_rz2-a-instance_attributes-snmp_sec_level.twinsite" name="snmp_sec_level" value="authPriv"/>
          <nvpair id="fence_rz2-a-instance_attributes-password_file.twinsite" name="password_file" value="/etc/twinsite/pdu-rz2.secret"/>
          <nvpair id="fence_rz2-a-instance_attributes-snmp_priv_passwd_file.twinsite" name="snmp_priv_passwd_file" value="/etc/twinsite/pdu-rz2.secret"/>
          <nvpair id="fence_rz2-a-instance_attributes-plug.twinsite" name="plug" value="1,2"/>
          <nvpair id="fence_rz2-a-instance_attributes-pcmk_host_list.twinsite" name="pcmk_host_list" value="rz2-a"/>
          <nvpair id="fence_rz2-a-instance_attributes-pcmk_host_check.twinsite" name="pcmk_host_check" value="static-list"/>
          <nvpair id="fence_rz2-a-instance_attributes-pcmk_host_argument.twinsite" name="pcmk_host_argument" value="none"/>
        </instance_attributes>
        <operations>
          <op id="fence_rz2-a-monitor-interval-60s" name="monitor" interval="60s" timeout="30s"/>
        </operations>
        <meta_attributes id="fence_rz2-a-meta_attributes">
          <nvpair id="fence_rz2-a-meta_attributes-resource-stickiness.twinsite" name="resource-stickiness" value="100"/>
          <nvpair id="fence_rz2-a-meta_attributes-failure-timeout.twinsite" name="failure-timeout" value="60s"/>
        </meta_attributes>
      </primitive>
      <primitive id="fence_rz2-b" class="stonith" type="fence_netpdu">
        <instance_attributes id="fence_rz2-b-instance_attributes">
          <nvpair id="fence_rz2-b-instance_attributes-ip.twinsite" name="ip" value="10.77.1.32"/>
          <nvpair id="fence_rz2-b-instance_attributes-model.twinsite" name="model" value="auto"/>
          <nvpair id="fence_rz2-b-instance_attributes-snmp_version.twinsite" name="snmp_version" value="3"/>
          <nvpair id="fence_rz2-b-instance_attributes-username.twinsite" name="username" value="fencer"/>
          <nvpair id="fence_rz2-b-instance_attributes-snmp_auth_prot.twinsite" name="snmp_auth_prot" value="SHA-256"/>
          <nvpair id="fence_rz2-b-instance_attributes-snmp_priv_prot.twinsite" name="snmp_priv_prot" value="AES"/>
          <nvpair id="fence_rz2-b-instance_attributes-snmp_sec_level.twinsite" name="snmp_sec_level" value="authPriv"/>
          <nvpair id="fence_rz2-b-instance_attributes-password_file.twinsite" name="password_file" value="/etc/twinsite/pdu-rz2.secret"/>
          <nvpair id="fence_rz2-b-instance_attributes-snmp_priv_passwd_file.twinsite" name="snmp_priv_passwd_file" value="/etc/twinsite/pdu-rz2.secret"/>
          <nvpair id="fence_rz2-b-instance_attributes-plug.twinsite" name="plug" value="3,4"/>
          <nvpair id="fence_rz2-b-instance_attributes-pcmk_host_list.twinsite" name="pcmk_host_list" value="rz2-b"/>
          <nvpair id="fence_rz2-b-instance_attributes-pcmk_host_check.twinsite" name="pcmk_host_check" value="static-list"/>
          <nvpair id="fence_rz2-b-instance_attributes-pcmk_host_argument.twinsite" name="pcmk_host_argument" value="none"/>
        </instance_attributes>
        <operations>
          <op id="fence_rz2-b-monitor-interval-60s" name="monitor" interval="60s" timeout="30s"/>
        </operations>
        <meta_attributes id="fence_rz2-b-meta_attributes">
          <nvpair id="fence_rz2-b-meta_attributes-resource-stickiness.twinsite" name="resource-stickiness" value="100"/>
          <nvpair id="fence_rz2-b-meta_attributes-failure-timeout.twinsite" name="failure-timeout" value="60s"/>
        </meta_attributes>
      </primitive>
      <clone id="mirror_red-clone">
        <primitive id="mirror_red" class="ocf" provider="twinsite" type="mirror">
          <instance_attributes id="mirror_red-instance_attributes">
            <nvpair id="mirror_red-instance_attributes-drbd_resource.twinsite" name="drbd_resource" value="red"/>
            <nvpair id="mirror_red-instance_attributes-service_addresses.twinsite" name="service_addresses" value="10.77.2.101%storage0"/>
          </instance_attributes>
          <operations>
            <op id="mirror_red-start-interval-0s" name="start" interval="0s" timeout="60s"/>
            <op id="mirror_red-promote-interval-0s" name="promote" interval="0s" timeout="60s"/>
            <op id="mirror_red-demote-interval-0s" name="demote" interval="0s" timeout="60s"/>
            <op id="mirror_red-stop-interval-0s" name="stop" interval="0s" timeout="100s"/>
            <op id="mirror_red-notify-interval-0s" name="notify" interval="0s" timeout="30s"/>
            <op id="mirror_red-monitor-interval-9s" name="monitor" interval="9s" timeout="20s" role="Promoted"/>
            <op id="mirror_red-monitor-interval-11s" name="monitor" interval="11s" timeout="20s" role="Unpromoted"/>
          </operations>
        </primitive>
        <meta_attributes id="mirror_red-clone-meta_attributes">
          <nvpair id="mirror_red-clone-meta_attributes-promotable.twinsite" name="promotable" value="true"/>
          <nvpair id="mirror_red-clone-meta_attributes-promoted-max" name="promoted-max" value="1"/>
          <nvpair id="mirror_red-clone-meta_attributes-promoted-node-max" name="promoted-node-max" value="1"/>
          <nvpair id="mirror_red-clone-meta_attributes-clone-max" name="clone-max" value="2"/>
          <nvpair id="mirror_red-clone-meta_attributes-clone-node-max" name="clone-node-max" value="1"/>
          <nvpair id="mirror_red-clone-meta_attributes-notify.twinsite" name="notify" value="true"/>
          <nvpair id="mirror_red-clone-meta_attributes-interleave.twinsite" name="interleave" value="true"/>
          <nvpair id="mirror_red-clone-meta_attributes-resource-stickiness.twinsite" name="resource-stickiness" value="1"/>
          <nvpair id="mirror_red-clone-meta_attributes-migration-threshold.twinsite" name="migration-threshold" value="3"/>
          <nvpair id="mirror_red-clone-meta_attributes-failure-timeout.twinsite" name="failure-timeout" value="300s"/>
          <nvpair id="mirror_red-clone-meta_attributes-site.twinsite" name="site" value="rz1"/>
        </meta_attributes>
      </clone>
      <group id="lun_red">
        <primitive id="address_red" class="ocf" provider="twinsite" type="vip">
          <instance_attributes id="address_red-instance_attributes">
            <nvpair id="address_red-instance_attributes-ip.twinsite" name="ip" value="10.77.2.101"/>
            <nvpair id="address_red-instance_attributes-cidr_netmask.twinsite" name="cidr_netmask" value="24"/>
            <nvpair id="address_red-instance_attributes-nic.twinsite" name="nic" value="storage0"/>
            <nvpair id="address_red-instance_attributes-service_port.twinsite" name="service_port" value="3260"/>
          </instance_attributes>
          <operations>
            <op id="address_red-start-interval-0s" name="start" interval="0s" timeout="30s"/>
            <op id="address_red-stop-interval-0s" name="stop" interval="0s" timeout="30s"/>
            <op id="address_red-monitor-interval-10s" name="monitor" interval="10s" timeout="20s"/>
          </operations>
          <meta_attributes id="address_red-meta_attributes">
            <nvpair id="address_red-meta_attributes-resource-stickiness.twinsite" name="resource-stickiness" value="0"/>
            <nvpair id="address_red-meta_attributes-migration-threshold.twinsite" name="migration-threshold" value="3"/>
            <nvpair id="address_red-meta_attributes-failure-timeout.twinsite" name="failure-timeout" value="300s"/>
          </meta_attributes>
        </primitive>
        <primitive id="target_red" class="ocf" provider="twinsite" type="iscsi-target">
          <instance_attributes id="target_red-instance_attributes">
            <nvpair id="target_red-instance_attributes-iqn.twinsite" name="iqn" value="iqn.2026-11.com.example:red"/>
            <nvpair id="target_red-instance_attributes-luns.twinsite" name="luns" value="0=/dev/drbd0 1=/dev/drbd1 2=/dev/drbd4"/>
            <nvpair id="target_red-instance_attributes-portals.twinsite" name="portals" value="10.77.2.101:3260"/>
            <nvpair id="target_red-instance_attributes-implementation.twinsite" name="implementation" value="lio"/>
            <nvpair id="target_red-instance_attributes-grant_lun.twinsite" name="grant_lun" value="2"/>
          </instance_attributes>
          <operations>
            <op id="target_red-start-interval-0s" name="start" interval="0s" timeout="60s"/>
            <op id="target_red-stop-interval-0s" name="stop" interval="0s" timeout="100s"/>
            <op id="target_red-monitor-interval-10s" name="monitor" interval="10s" timeout="20s"/>
          </operations>
          <meta_attributes id="target_red-meta_attributes">
            <nvpair id="target_red-meta_attributes-resource-stickiness.twinsite" name="resource-stickiness" value="0"/>
            <nvpair id="target_red-meta_attributes-migration-threshold.twinsite" name="migration-threshold" value="3"/>
            <nvpair id="target_red-meta_attributes-failure-timeout.twinsite" name="failure-timeout" value="300s"/>
          </meta_attributes>
        </primitive>
      </group>
      <clone id="mirror_blue-clone">
        <primitive id="mirror_blue" class="ocf" provider="twinsite" type="mirror">
          <instance_attributes id="mirror_blue-instance_attributes">
            <nvpair id="mirror_blue-instance_attributes-drbd_resource.twinsite" name="drbd_resource" value="blue"/>
            <nvpair id="mirror_blue-instance_attributes-service_addresses.twinsite" name="service_addresses" value="10.77.2.102%storage0"/>
          </instance_attributes>
          <operations>
            <op id="mirror_blue-start-interval-0s" name="start" interval="0s" timeout="60s"/>
            <op id="mirror_blue-promote-interval-0s" name="promote" interval="0s" timeout="60s"/>
            <op id="mirror_blue-demote-interval-0s" name="demote" interval="0s" timeout="60s"/>
            <op id="mirror_blue-stop-interval-0s" name="stop" interval="0s" timeout="100s"/>
            <op id="mirror_blue-notify-interval-0s" name="notify" interval="0s" timeout="30s"/>
            <op id="mirror_blue-monitor-interval-9s" name="monitor" interval="9s" timeout="20s" role="Promoted"/>
            <op id="mirror_blue-monitor-interval-11s" name="monitor" interval="11s" timeout="20s" role="Unpromoted"/>
          </operations>
        </primitive>
        <meta_attributes id="mirror_blue-clone-meta_attributes">
          <nvpair id="mirror_blue-clone-meta_attributes-promotable.twinsite" name="promotable" value="true"/>
          <nvpair id="mirror_blue-clone-meta_attributes-promoted-max" name="promoted-max" value="1"/>
          <nvpair id="mirror_blue-clone-meta_attributes-promoted-node-max" name="promoted-node-max" value="1"/>
          <nvpair id="mirror_blue-clone-meta_attributes-clone-max" name="clone-max" value="2"/>
          <nvpair id="mirror_blue-clone-meta_attributes-clone-node-max" name="clone-node-max" value="1"/>
          <nvpair id="mirror_blue-clone-meta_attributes-notify.twinsite" name="notify" value="true"/>
          <nvpair id="mirror_blue-clone-meta_attributes-interleave.twinsite" name="interleave" value="true"/>
          <nvpair id="mirror_blue-clone-meta_attributes-resource-stickiness.twinsite" name="resource-stickiness" value="1"/>
          <nvpair id="mirror_blue-clone-meta_attributes-migration-threshold.twinsite" name="migration-threshold" value="3"/>
          <nvpair id="mirror_blue-clone-meta_attributes-failure-timeout.twinsite" name="failure-timeout" value="300s"/>
          <nvpair id="mirror_blue-clone-meta_attributes-site.twinsite" name="site" value="rz2"/>
        </meta_attributes>
      </clone>
      <group id="lun_blue">
        <primitive id="address_blue" class="ocf" provider="twinsite" type="vip">
          <instance_attributes id="address_blue-instance_attributes">
            <nvpair id="address_blue-instance_attributes-ip.twinsite" name="ip" value="10.77.2.102"/>
            <nvpair id="address_blue-instance_attributes-cidr_netmask.twinsite" name="cidr_netmask" value="24"/>
            <nvpair id="address_blue-instance_attributes-nic.twinsite" name="nic" value="storage0"/>
            <nvpair id="address_blue-instance_attributes-service_port.twinsite" name="service_port" value="3260"/>
          </instance_attributes>
          <operations>
            <op id="address_blue-start-interval-0s" name="start" interval="0s" timeout="30s"/>
            <op id="address_blue-stop-interval-0s" name="stop" interval="0s" timeout="30s"/>
            <op id="address_blue-monitor-interval-10s" name="monitor" interval="10s" timeout="20s"/>
          </operations>
          <meta_attributes id="address_blue-meta_attributes">
            <nvpair id="address_blue-meta_attributes-resource-stickiness.twinsite" name="resource-stickiness" value="0"/>
            <nvpair id="address_blue-meta_attributes-migration-threshold.twinsite" name="migration-threshold" value="3"/>
            <nvpair id="address_blue-meta_attributes-failure-timeout.twinsite" name="failure-timeout" value="300s"/>
          </meta_attributes>
        </primitive>
        <primitive id="target_blue" class="ocf" provider="twinsite" type="iscsi-target">
          <instance_attributes id="target_blue-instance_attributes">
            <nvpair id="target_blue-instance_attributes-iqn.twinsite" name="iqn" value="iqn.2026-11.com.example:blue"/>
            <nvpair id="target_blue-instance_attributes-luns.twinsite" name="luns" value="0=/dev/drbd2 1=/dev/drbd3 2=/dev/drbd5"/>
            <nvpair id="target_blue-instance_attributes-portals.twinsite" name="portals" value="10.77.2.102:3260"/>
            <nvpair id="target_blue-instance_attributes-implementation.twinsite" name="implementation" value="lio"/>
            <nvpair id="target_blue-instance_attributes-grant_lun.twinsite" name="grant_lun" value="2"/>
          </instance_attributes>
          <operations>
            <op id="target_blue-start-interval-0s" name="start" interval="0s" timeout="60s"/>
            <op id="target_blue-stop-interval-0s" name="stop" interval="0s" timeout="100s"/>
            <op id="target_blue-monitor-interval-10s" name="monitor" interval="10s" timeout="20s"/>
          </operations>
          <meta_attributes id="target_blue-meta_attributes">
            <nvpair id="target_blue-meta_attributes-resource-stickiness.twinsite" name="resource-stickiness" value="0"/>
            <nvpair id="target_blue-meta_attributes-migration-threshold.twinsite" name="migration-threshold" value="3"/>
            <nvpair id="target_blue-meta_attributes-failure-timeout.twinsite" name="failure-timeout" value="300s"/>
          </meta_attributes>
        </primitive>
      </group>
      <primitive id="vm_rot" class="ocf" provider="twinsite" type="vm">
        <instance_attributes id="vm_rot-instance_attributes">
          <nvpair id="vm_rot-instance_attributes-config.twinsite" name="config" value="/etc/twinsite/vm/rot.xml"/>
          <nvpair id="vm_rot-instance_attributes-grant_targets.twinsite" name="grant_targets" value="iqn.2026-11.com.example:blue iqn.2026-11.com.example:red"/>
        </instance_attributes>
        <operations>
          <op id="vm_rot-start-interval-0s" name="start" interval="0s" timeout="120s"/>
          <op id="vm_rot-stop-interval-0s" name="stop" interval="0s" timeout="180s"/>
          <op id="vm_rot-monitor-interval-10s" name="monitor" interval="10s" timeout="30s"/>
          <op id="vm_rot-migrate_to-interval-0s" name="migrate_to" interval="0s" timeout="1800s"/>
          <op id="vm_rot-migrate_from-interval-0s" name="migrate_from" interval="0s" timeout="120s"/>
        </operations>
        <meta_attributes id="vm_rot-meta_attributes">
          <nvpair id="vm_rot-meta_attributes-allow-migrate.twinsite" name="allow-migrate" value="true"/>
          <nvpair id="vm_rot-meta_attributes-resource-stickiness.twinsite" name="resource-stickiness" value="10"/>
          <nvpair id="vm_rot-meta_attributes-migration-threshold.twinsite" name="migration-threshold" value="3"/>
          <nvpair id="vm_rot-meta_attributes-failure-timeout.twinsite" name="failure-timeout" value="600s"/>
          <nvpair id="vm_rot-meta_attributes-priority.twinsite" name="priority" value="10"/>
          <nvpair id="vm_rot-meta_attributes-site.twinsite" name="site" value="rz1"/>
        </meta_attributes>
        <utilization id="vm_rot-utilization">
          <nvpair id="vm_rot-utilization-hv_memory.twinsite" name="hv_memory" value="32768"/>
        </utilization>
      </primitive>
      <primitive id="vm_rosa" class="ocf" provider="twinsite" type="vm">
        <instance_attributes id="vm_rosa-instance_attributes">
          <nvpair id="vm_rosa-instance_attributes-config.twinsite" name="config" value="/etc/twinsite/vm/rosa.xml"/>
          <nvpair id="vm_rosa-instance_attributes-grant_targets.twinsite" name="grant_targets" value="iqn.2026-11.com.example:blue iqn.2026-11.com.example:red"/>
        </instance_attributes>
        <operations>
          <op id="vm_rosa-start-interval-0s" name="start" interval="0s" timeout="120s"/>
          <op id="vm_rosa-stop-interval-0s" name="stop" interval="0s" timeout="180s"/>
          <op id="vm_rosa-monitor-interval-10s" name="monitor" interval="10s" timeout="30s"/>
          <op id="vm_rosa-migrate_to-interval-0s" name="migrate_to" interval="0s" timeout="1800s"/>
          <op id="vm_rosa-migrate_from-interval-0s" name="migrate_from" interval="0s" timeout="120s"/>
        </operations>
        <meta_attributes id="vm_rosa-meta_attributes">
          <nvpair id="vm_rosa-meta_attributes-allow-migrate.twinsite" name="allow-migrate" value="true"/>
          <nvpair id="vm_rosa-meta_attributes-resource-stickiness.twinsite" name="resource-stickiness" value="10"/>
          <nvpair id="vm_rosa-meta_attributes-migration-threshold.twinsite" name="migration-threshold" value="3"/>
          <nvpair id="vm_rosa-meta_attributes-failure-timeout.twinsite" name="failure-timeout" value="600s"/>
          <nvpair id="vm_rosa-meta_attributes-priority.twinsite" name="priority" value="5"/>
          <nvpair id="vm_rosa-meta_attributes-site.twinsite" name="site" value="rz1"/>
        </meta_attributes>
        <utilization id="vm_rosa-utilization">
          <nvpair id="vm_rosa-utilization-hv_memory.twinsite" name="hv_memory" value="16384"/>
        </utilization>
      </primitive>
      <primitive id="vm_blau" class="ocf" provider="twinsite" type="vm">
        <instance_attributes id="vm_blau-instance_attributes">
          <nvpair id="vm_blau-instance_attributes-config.twinsite" name="config" value="/etc/twinsite/vm/blau.xml"/>
          <nvpair id="vm_blau-instance_attributes-grant_targets.twinsite" name="grant_targets" value="iqn.2026-11.com.example:blue iqn.2026-11.com.example:red"/>
        </instance_attributes>
        <operations>
          <op id="vm_blau-start-interval-0s" name="start" interval="0s" timeout="120s"/>
          <op id="vm_blau-stop-interval-0s" name="stop" interval="0s" timeout="180s"/>
          <op id="vm_blau-monitor-interval-10s" name="monitor" interval="10s" timeout="30s"/>
          <op id="vm_blau-migrate_to-interval-0s" name="migrate_to" interval="0s" timeout="1800s"/>
          <op id="vm_blau-migrate_from-interval-0s" name="migrate_from" interval="0s" timeout="120s"/>
        </operations>
        <meta_attributes id="vm_blau-meta_attributes">
          <nvpair id="vm_blau-meta_attributes-allow-migrate.twinsite" name="allow-migrate" value="true"/>
          <nvpair id="vm_blau-meta_attributes-resource-stickiness.twinsite" name="resource-stickiness" value="10"/>
          <nvpair id="vm_blau-meta_attributes-migration-threshold.twinsite" name="migration-threshold" value="3"/>
          <nvpair id="vm_blau-meta_attributes-failure-timeout.twinsite" name="failure-timeout" value="600s"/>
          <nvpair id="vm_blau-meta_attributes-priority.twinsite" name="priority" value="10"/>
          <nvpair id="vm_blau-meta_attributes-site.twinsite" name="site" value="rz2"/>
        </meta_attributes>
        <utilization id="vm_blau-utilization">
          <nvpair id="vm_blau-utilization-hv_memory.twinsite" name="hv_memory" value="32768"/>
        </utilization>
      </primitive>
      <primitive id="vm_cyan" class="ocf" provider="twinsite" type="vm">
        <instance_attributes id="vm_cyan-instance_attributes">
          <nvpair id="vm_cyan-instance_attributes-config.twinsite" name="config" value="/etc/twinsite/vm/cyan.xml"/>
          <nvpair id="vm_cyan-instance_attributes-grant_targets.twinsite" name="grant_targets" value="iqn.2026-11.com.example:blue iqn.2026-11.com.example:red"/>
        </instance_attributes>
        <operations>
          <op id="vm_cyan-start-interval-0s" name="start" interval="0s" timeout="120s"/>
          <op id="vm_cyan-stop-interval-0s" name="stop" interval="0s" timeout="180s"/>
          <op id="vm_cyan-monitor-interval-10s" name="monitor" interval="10s" timeout="30s"/>
          <op id="vm_cyan-migrate_to-interval-0s" name="migrate_to" interval="0s" timeout="1800s"/>
          <op id="vm_cyan-migrate_from-interval-0s" name="migrate_from" interval="0s" timeout="120s"/>
        </operations>
        <meta_attributes id="vm_cyan-meta_attributes">
          <nvpair id="vm_cyan-meta_attributes-allow-migrate.twinsite" name="allow-migrate" value="true"/>
          <nvpair id="vm_cyan-meta_attributes-resource-stickiness.twinsite" name="resource-stickiness" value="10"/>
          <nvpair id="vm_cyan-meta_attributes-migration-threshold.twinsite" name="migration-threshold" value="3"/>
          <nvpair id="vm_cyan-meta_attributes-failure-timeout.twinsite" name="failure-timeout" value="600s"/>
          <nvpair id="vm_cyan-meta_attributes-priority.twinsite" name="priority" value="5"/>
          <nvpair id="vm_cyan-meta_attributes-site.twinsite" name="site" value="rz2"/>
        </meta_attributes>
        <utilization id="vm_cyan-utilization">
          <nvpair id="vm_cyan-utilization-hv_memory.twinsite" name="hv_memory" value="16384"/>
        </utilization>
      </primitive>
      <clone id="twinsite-rank-online-clone">
        <primitive id="twinsite-rank-online" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="twinsite-rank-online-monitor-interval-10s" name="monitor" interval="10s" timeout="20s"/>
          </operations>
        </primitive>
        <meta_attributes id="twinsite-rank-online-clone-meta_attributes">
          <nvpair id="twinsite-rank-online-clone-meta_attributes-clone-max" name="clone-max" value="0"/>
        </meta_attributes>
      </clone>
      <clone id="twinsite-rank-lun_red-clone">
        <primitive id="twinsite-rank-lun_red" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="twinsite-rank-lun_red-monitor-interval-10s" name="monitor" interval="10s" timeout="20s"/>
          </operations>
        </primitive>
        <meta_attributes id="twinsite-rank-lun_red-clone-meta_attributes">
          <nvpair id="twinsite-rank-lun_red-clone-meta_attributes-clone-max" name="clone-max" value="0"/>
        </meta_attributes>
      </clone>
      <clone id="twinsite-rank-lun_blue-clone">
        <primitive id="twinsite-rank-lun_blue" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="twinsite-rank-lun_blue-monitor-interval-10s" name="monitor" interval="10s" timeout="20s"/>
          </operations>
        </primitive>
        <meta_attributes id="twinsite-rank-lun_blue-clone-meta_attributes">
          <nvpair id="twinsite-rank-lun_blue-clone-meta_attributes-clone-max" name="clone-max" value="0"/>
        </meta_attributes>
      </clone>
    </resources>
    <constraints>
      <rsc_location id="twinsite-not-on-victim-fence_rz1-a" rsc="fence_rz1-a" node="rz1-a" score="-INFINITY"/>
      <rsc_location id="twinsite-not-on-victim-fence_rz1-b" rsc="fence_rz1-b" node="rz1-b" score="-INFINITY"/>
      <rsc_location id="twinsite-not-on-victim-fence_rz2-a" rsc="fence_rz2-a" node="rz2-a" score="-INFINITY"/>
      <rsc_location id="twinsite-not-on-victim-fence_rz2-b" rsc="fence_rz2-b" node="rz2-b" score="-INFINITY"/>
      <rsc_location id="twinsite-replicas-mirror_red-clone" rsc="mirror_red-clone">
        <rule id="twinsite-replicas-mirror_red-clone-rule" boolean-op="and" score="-INFINITY">
          <expression id="twinsite-replicas-mirror_red-clone-rule-expr" attribute="#uname" operation="ne" value="rz1-a"/>
          <expression id="twinsite-replicas-mirror_red-clone-rule-expr-1" attribute="#uname" operation="ne" value="rz2-a"/>
        </rule>
      </rsc_location>
      <rsc_location id="twinsite-home-mirror_red-clone" rsc="mirror_red-clone">
        <rule id="twinsite-home-mirror_red-clone-rule" role="Promoted" score="200">
          <expression id="twinsite-home-mirror_red-clone-rule-expr" attribute="site" operation="eq" value="rz1"/>
        </rule>
      </rsc_location>
      <rsc_location id="twinsite-storage-only-lun_red" rsc="lun_red">
        <rule id="twinsite-storage-only-lun_red-rule" boolean-op="and" score="-INFINITY">
          <expression id="twinsite-storage-only-lun_red-rule-expr" attribute="#uname" operation="ne" value="rz1-a"/>
          <expression id="twinsite-storage-only-lun_red-rule-expr-1" attribute="#uname" operation="ne" value="rz2-a"/>
        </rule>
      </rsc_location>
      <rsc_colocation id="twinsite-colocate-lun_red" rsc="lun_red" with-rsc="mirror_red-clone" with-rsc-role="Promoted" score="INFINITY" node-attribute="site"/>
      <rsc_order id="twinsite-order-lun_red" first="mirror_red-clone" first-action="promote" then="lun_red" then-action="start" kind="Mandatory"/>
      <rsc_location id="twinsite-replicas-mirror_blue-clone" rsc="mirror_blue-clone">
        <rule id="twinsite-replicas-mirror_blue-clone-rule" boolean-op="and" score="-INFINITY">
          <expression id="twinsite-replicas-mirror_blue-clone-rule-expr" attribute="#uname" operation="ne" value="rz1-a"/>
          <expression id="twinsite-replicas-mirror_blue-clone-rule-expr-1" attribute="#uname" operation="ne" value="rz2-a"/>
        </rule>
      </rsc_location>
      <rsc_location id="twinsite-home-mirror_blue-clone" rsc="mirror_blue-clone">
        <rule id="twinsite-home-mirror_blue-clone-rule" role="Promoted" score="200">
          <expression id="twinsite-home-mirror_blue-clone-rule-expr" attribute="site" operation="eq" value="rz2"/>
        </rule>
      </rsc_location>
      <rsc_location id="twinsite-storage-only-lun_blue" rsc="lun_blue">
        <rule id="twinsite-storage-only-lun_blue-rule" boolean-op="and" score="-INFINITY">
          <expression id="twinsite-storage-only-lun_blue-rule-expr" attribute="#uname" operation="ne" value="rz1-a"/>
          <expression id="twinsite-storage-only-lun_blue-rule-expr-1" attribute="#uname" operation="ne" value="rz2-a"/>
        </rule>
      </rsc_location>
      <rsc_colocation id="twinsite-colocate-lun_blue" rsc="lun_blue" with-rsc="mirror_blue-clone" with-rsc-role="Promoted" score="INFINITY" node-attribute="site"/>
      <rsc_order id="twinsite-order-lun_blue" first="mirror_blue-clone" first-action="promote" then="lun_blue" then-action="start" kind="Mandatory"/>
      <rsc_location id="twinsite-home-vm_rot" rsc="vm_rot">
        <rule id="twinsite-home-vm_rot-rule" score="100">
          <expression id="twinsite-home-vm_rot-rule-expr" attribute="site" operation="eq" value="rz1"/>
        </rule>
      </rsc_location>
      <rsc_location id="twinsite-host-vm_rot" rsc="vm_rot" node="rz1-a" score="20"/>
      <rsc_location id="twinsite-refuge-away-vm_rot" rsc="vm_rot" node="rz2-b" score="1"/>
      <rsc_colocation id="twinsite-colocate-vm_rot-lun_red" rsc="vm_rot" with-rsc="address_red" node-attribute="site" score="500" influence="false"/>
      <rsc_order id="twinsite-start-vm_rot-lun_red" first="lun_red" then="vm_rot" kind="Mandatory" symmetrical="false"/>
      <rsc_order id="twinsite-stop-vm_rot-lun_red" first="vm_rot" first-action="stop" then="lun_red" then-action="stop" kind="Optional" symmetrical="false"/>
      <rsc_location id="twinsite-home-vm_rosa" rsc="vm_rosa">
        <rule id="twinsite-home-vm_rosa-rule" score="100">
          <expression id="twinsite-home-vm_rosa-rule-expr" attribute="site" operation="eq" value="rz1"/>
        </rule>
      </rsc_location>
      <rsc_location id="twinsite-host-vm_rosa" rsc="vm_rosa" node="rz1-b" score="20"/>
      <rsc_location id="twinsite-refuge-away-vm_rosa" rsc="vm_rosa" node="rz2-a" score="1"/>
      <rsc_colocation id="twinsite-colocate-vm_rosa-lun_red" rsc="vm_rosa" with-rsc="address_red" node-attribute="site" score="500" influence="false"/>
      <rsc_order id="twinsite-start-vm_rosa-lun_red" first="lun_red" then="vm_rosa" kind="Mandatory" symmetrical="false"/>
      <rsc_order id="twinsite-stop-vm_rosa-lun_red" first="vm_rosa" first-action="stop" then="lun_red" then-action="stop" kind="Optional" symmetrical="false"/>
      <rsc_location id="twinsite-home-vm_blau" rsc="vm_blau">
        <rule id="twinsite-home-vm_blau-rule" score="100">
          <expression id="twinsite-home-vm_blau-rule-expr" attribute="site" operation="eq" value="rz2"/>
        </rule>
      </rsc_location>
      <rsc_location id="twinsite-host-vm_blau" rsc="vm_blau" node="rz2-a" score="20"/>
      <rsc_location id="twinsite-refuge-away-vm_blau" rsc="vm_blau" node="rz1-b" score="1"/>
      <rsc_colocation id="twinsite-colocate-vm_blau-lun_blue" rsc="vm_blau" with-rsc="address_blue" node-attribute="site" score="500" influence="false"/>
      <rsc_order id="twinsite-start-vm_blau-lun_blue" first="lun_blue" then="vm_blau" kind="Mandatory" symmetrical="false"/>
      <rsc_order id="twinsite-stop-vm_blau-lun_blue" first="vm_blau" first-action="stop" then="lun_blue" then-action="stop" kind="Optional" symmetrical="false"/>
      <rsc_location id="twinsite-home-vm_cyan" rsc="vm_cyan">
        <rule id="twinsite-home-vm_cyan-rule" score="100">
          <expression id="twinsite-home-vm_cyan-rule-expr" attribute="site" operation="eq" value="rz2"/>
        </rule>
      </rsc_location>
      <rsc_location id="twinsite-host-vm_cyan" rsc="vm_cyan" node="rz2-b" score="20"/>
      <rsc_location id="twinsite-refuge-away-vm_cyan" rsc="vm_cyan" node="rz1-a" score="1"/>
      <rsc_colocation id="twinsite-colocate-vm_cyan-lun_blue" rsc="vm_cyan" with-rsc="address_blue" node-attribute="site" score="500" influence="false"/>
      <rsc_order id="twinsite-start-vm_cyan-lun_blue" first="lun_blue" then="vm_cyan" kind="Mandatory" symmetrical="false"/>
      <rsc_order id="twinsite-stop-vm_cyan-lun_blue" first="vm_cyan" first-action="stop" then="lun_blue" then-action="stop" kind="Optional" symmetrical="false"/>
      <rsc_location id="twinsite-yield-rz1-a" rsc-pattern="^(vm_rot)$">
        <rule id="twinsite-yield-rz1-a.rule" boolean-op="or" score="-18">
          <expression id="twinsite-yield-rz1-a.settled" attribute="twinsite-settled" operation="eq" value="rz1-a-2f64df1d"/>
          <expression id="twinsite-yield-rz1-a.moved" attribute="twinsite-moved-%1" operation="eq" value="rz1-a"/>
          <rule id="twinsite-yield-rz1-a.not-ready" boolean-op="and">
            <expression id="twinsite-yield-rz1-a.host" attribute="#uname" operation="eq" value="rz1-a"/>
            <rule id="twinsite-yield-rz1-a.states" boolean-op="or">
              <expression id="twinsite-yield-rz1-a.settling" attribute="twinsite-readiness" operation="eq" value="settling"/>
              <expression id="twinsite-yield-rz1-a.unready" attribute="twinsite-readiness" operation="eq" value="unready"/>
            </rule>
          </rule>
        </rule>
      </rsc_location>
      <rsc_location id="twinsite-yield-rz1-b" rsc-pattern="^(vm_rosa)$">
        <rule id="twinsite-yield-rz1-b.rule" boolean-op="or" score="-18">
          <expression id="twinsite-yield-rz1-b.settled" attribute="twinsite-settled" operation="eq" value="rz1-b-e92de501"/>
          <expression id="twinsite-yield-rz1-b.moved" attribute="twinsite-moved-%1" operation="eq" value="rz1-b"/>
          <rule id="twinsite-yield-rz1-b.not-ready" boolean-op="and">
            <expression id="twinsite-yield-rz1-b.host" attribute="#uname" operation="eq" value="rz1-b"/>
            <rule id="twinsite-yield-rz1-b.states" boolean-op="or">
              <expression id="twinsite-yield-rz1-b.settling" attribute="twinsite-readiness" operation="eq" value="settling"/>
              <expression id="twinsite-yield-rz1-b.unready" attribute="twinsite-readiness" operation="eq" value="unready"/>
            </rule>
          </rule>
        </rule>
      </rsc_location>
      <rsc_location id="twinsite-yield-rz2-a" rsc-pattern="^(vm_blau)$">
        <rule id="twinsite-yield-rz2-a.rule" boolean-op="or" score="-18">
          <expression id="twinsite-yield-rz2-a.settled" attribute="twinsite-settled" operation="eq" value="rz2-a-f6ab5f5e"/>
          <expression id="twinsite-yield-rz2-a.moved" attribute="twinsite-moved-%1" operation="eq" value="rz2-a"/>
          <rule id="twinsite-yield-rz2-a.not-ready" boolean-op="and">
            <expression id="twinsite-yield-rz2-a.host" attribute="#uname" operation="eq" value="rz2-a"/>
            <rule id="twinsite-yield-rz2-a.states" boolean-op="or">
              <expression id="twinsite-yield-rz2-a.settling" attribute="twinsite-readiness" operation="eq" value="settling"/>
              <expression id="twinsite-yield-rz2-a.unready" attribute="twinsite-readiness" operation="eq" value="unready"/>
            </rule>
          </rule>
        </rule>
      </rsc_location>
      <rsc_location id="twinsite-yield-rz2-b" rsc-pattern="^(vm_cyan)$">
        <rule id="twinsite-yield-rz2-b.rule" boolean-op="or" score="-18">
          <expression id="twinsite-yield-rz2-b.settled" attribute="twinsite-settled" operation="eq" value="rz2-b-e1499a0d"/>
          <expression id="twinsite-yield-rz2-b.moved" attribute="twinsite-moved-%1" operation="eq" value="rz2-b"/>
          <rule id="twinsite-yield-rz2-b.not-ready" boolean-op="and">
            <expression id="twinsite-yield-rz2-b.host" attribute="#uname" operation="eq" value="rz2-b"/>
            <rule id="twinsite-yield-rz2-b.states" boolean-op="or">
              <expression id="twinsite-yield-rz2-b.settling" attribute="twinsite-readiness" operation="eq" value="settling"/>
              <expression id="twinsite-yield-rz2-b.unready" attribute="twinsite-readiness" operation="eq" value="unready"/>
            </rule>
          </rule>
        </rule>
      </rsc_location>
      <rsc_location id="twinsite-readiness-usable" rsc-pattern="^(vm_blau|vm_cyan|vm_rosa|vm_rot)$">
        <rule id="twinsite-readiness-usable.rule" boolean-op="and" score="3">
          <expression id="twinsite-readiness-usable.expr" attribute="twinsite-readiness" operation="ne" value="unready"/>
        </rule>
      </rsc_location>
      <rsc_location id="twinsite-readiness-uplink" rsc-pattern="^(vm_blau|vm_cyan|vm_rosa|vm_rot)$">
        <rule id="twinsite-readiness-uplink.rule" boolean-op="and" score="1400">
          <expression id="twinsite-readiness-uplink.expr" attribute="twinsite-uplink" operation="ne" value="lost"/>
        </rule>
      </rsc_location>
      <rsc_colocation id="twinsite-rank-lun_red.online" rsc="twinsite-rank-lun_red-clone" with-rsc="twinsite-rank-online-clone" with-rsc-role="Promoted" score="999999"/>
      <rsc_location id="twinsite-rank-lun_red.site" rsc="twinsite-rank-lun_red-clone">
        <rule id="twinsite-rank-lun_red.rule" score="-500" boolean-op="or">
          <expression id="twinsite-rank-lun_red.0" attribute="master-mirror_red" operation="not_defined"/>
          <expression id="twinsite-rank-lun_red.1" attribute="master-mirror_red" operation="lt" value="10000" type="number"/>
          <expression id="twinsite-rank-lun_red.2" attribute="mirror-failback-red" operation="defined"/>
          <expression id="twinsite-rank-lun_red.3" attribute="fail-count-address_red#start_0" operation="defined"/>
          <expression id="twinsite-rank-lun_red.4" attribute="fail-count-target_red#start_0" operation="defined"/>
        </rule>
      </rsc_location>
      <rsc_colocation id="twinsite-rank-vm_rot" rsc="vm_rot" with-rsc="twinsite-rank-lun_red-clone" with-rsc-role="Promoted" score="999999" node-attribute="site"/>
      <rsc_colocation id="twinsite-rank-vm_rosa" rsc="vm_rosa" with-rsc="twinsite-rank-lun_red-clone" with-rsc-role="Promoted" score="999999" node-attribute="site"/>
      <rsc_colocation id="twinsite-rank-lun_blue.online" rsc="twinsite-rank-lun_blue-clone" with-rsc="twinsite-rank-online-clone" with-rsc-role="Promoted" score="999999"/>
      <rsc_location id="twinsite-rank-lun_blue.site" rsc="twinsite-rank-lun_blue-clone">
        <rule id="twinsite-rank-lun_blue.rule" score="-500" boolean-op="or">
          <expression id="twinsite-rank-lun_blue.0" attribute="master-mirror_blue" operation="not_defined"/>
          <expression id="twinsite-rank-lun_blue.1" attribute="master-mirror_blue" operation="lt" value="10000" type="number"/>
          <expression id="twinsite-rank-lun_blue.2" attribute="mirror-failback-blue" operation="defined"/>
          <expression id="twinsite-rank-lun_blue.3" attribute="fail-count-address_blue#start_0" operation="defined"/>
          <expression id="twinsite-rank-lun_blue.4" attribute="fail-count-target_blue#start_0" operation="defined"/>
        </rule>
      </rsc_location>
      <rsc_colocation id="twinsite-rank-vm_blau" rsc="vm_blau" with-rsc="twinsite-rank-lun_blue-clone" with-rsc-role="Promoted" score="999999" node-attribute="site"/>
      <rsc_colocation id="twinsite-rank-vm_cyan" rsc="vm_cyan" with-rsc="twinsite-rank-lun_blue-clone" with-rsc-role="Promoted" score="999999" node-attribute="site"/>
    </constraints>
    <tags>
      <tag id="twinsite">
        <obj_ref id="fence_rz1-a"/>
        <obj_ref id="fence_rz1-b"/>
        <obj_ref id="fence_rz2-a"/>
        <obj_ref id="fence_rz2-b"/>
        <obj_ref id="mirror_red-clone"/>
        <obj_ref id="lun_red"/>
        <obj_ref id="mirror_blue-clone"/>
        <obj_ref id="lun_blue"/>
        <obj_ref id="vm_rot"/>
        <obj_ref id="vm_rosa"/>
        <obj_ref id="vm_blau"/>
        <obj_ref id="vm_cyan"/>
        <obj_ref id="twinsite-rank-online-clone"/>
        <obj_ref id="twinsite-rank-lun_red-clone"/>
        <obj_ref id="twinsite-rank-lun_blue-clone"/>
      </tag>
    </tags>
  </configuration>
  <status/>
</cib>

<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>twinsite</short>
  <description>A node of a twinsite cluster: Corosync, Pacemaker Remote, DRBD, iSCSI with volume grants, NFS and live migration.</description>
  <port protocol="udp" port="5405-5412"/>
  <port protocol="tcp" port="3121"/>
  <port protocol="tcp" port="7788-7899"/>
  <port protocol="tcp" port="3260-3299"/>
  <port protocol="tcp" port="2049"/>
  <port protocol="tcp" port="16514"/>
  <port protocol="tcp" port="49152-49215"/>
</service>

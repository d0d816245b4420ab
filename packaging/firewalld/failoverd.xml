<?xml version="1.0" encoding="utf-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<service>
  <short>failoverd</short>
  <description>Members of a failoverd cluster exchange heartbeats over UDP. The TCP port is in use only while a new member joins.</description>
  <port protocol="udp" port="7360"/>
  <port protocol="tcp" port="7360"/>
</service>

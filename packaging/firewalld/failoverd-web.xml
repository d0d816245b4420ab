<?xml version="1.0" encoding="utf-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<service>
  <short>failoverd-web</short>
  <description>The dashboard, metrics and health checks of failoverd. The web server has no passwords and no encryption, so admit only trusted hosts.</description>
  <port protocol="tcp" port="7361"/>
</service>

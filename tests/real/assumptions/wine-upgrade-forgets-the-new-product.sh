#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: with RemoveExistingProducts after InstallFinalize, one of its documented places, version
# 2 of an MSI replaces version 1, and version 3 replaces version 2.
# Actual: in wine, removing version 1 also removes the record that version 2 has that UpgradeCode.
# Version 3 finds nothing to replace, and both stay installed.
# Seen with wine 8.0~repack-4 and wixl 0.101+repack-1 of Debian 12.
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need wixl
need_wine

cat >try.wxs <<'TXT'
<Wix xmlns="http://schemas.microsoft.com/wix/2006/wi">
  <Product Id="*" UpgradeCode="11111111-2222-4333-8444-555555555555" Version="$(var.n).0.0"
      Name="try$(var.n)" Manufacturer="none" Language="1033">
    <Package Compressed="yes" InstallScope="perMachine"/>
    <Media Id="1" Cabinet="try.cab" EmbedCab="yes"/>
    <Upgrade Id="11111111-2222-4333-8444-555555555555">
      <UpgradeVersion Property="OLDER" Minimum="0.0.0" Maximum="$(var.n).0.0"/>
    </Upgrade>
    <Directory Id="TARGETDIR" Name="SourceDir">
      <Directory Id="ProgramFiles64Folder">
        <Component Id="one" Guid="11111111-2222-4333-8444-666666666666" Win64="yes">
          <File Id="text" Source="try.wxs"/>
        </Component>
      </Directory>
    </Directory>
    <Feature Id="whole"><ComponentRef Id="one"/></Feature>
    <InstallExecuteSequence><RemoveExistingProducts Sequence="6700"/></InstallExecuteSequence>
  </Product>
</Wix>
TXT
for n in 1 2 3; do
	wixl --arch x64 -D n=$n -o $n.msi try.wxs
	wine msiexec /i $n.msi /qn </dev/null >/dev/null 2>&1
done
wine reg query 'HKLM\SOFTWARE\Microsoft\Windows\CurrentVersion\Uninstall' /s </dev/null >out 2>&1
installed=$(grep DisplayName out | grep -o 'try[0-9]' | sort | xargs)
echo "installed: $installed"
[ "$installed" = "try2 try3" ]

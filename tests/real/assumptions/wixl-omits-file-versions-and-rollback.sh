#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: like WiX, wixl records the version of a program in the File table, and makes a rollback
# action of Execute="rollback", or else refuses it.
# Actual: it exits with 0, the version is empty, and the action is an immediate one (type 18, not
# 1298), which runs in every installation. Both can be mended afterwards with `msibuild -q`.
# Seen with wixl and msitools 0.101+repack-1 of Debian 12.
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need wixl msiinfo clang-22 x86_64-w64-mingw32-windres

echo '1 VERSIONINFO FILEVERSION 1,2,3,0 {}' | x86_64-w64-mingw32-windres -O coff -o version.o
echo 'int main(void) { return 0; }' >try.c
compile -o try.exe try.c version.o
cat >try.wxs <<'TXT'
<Wix xmlns="http://schemas.microsoft.com/wix/2006/wi">
  <Product Id="*" UpgradeCode="11111111-2222-4333-8444-555555555555" Version="1.2.3" Name="try"
      Manufacturer="try" Language="1033">
    <Package Compressed="yes"/>
    <Media Id="1" Cabinet="try.cab" EmbedCab="yes"/>
    <Directory Id="TARGETDIR" Name="SourceDir">
      <Component Id="one" Guid="11111111-2222-4333-8444-666666666666">
        <File Id="program" Source="try.exe"/>
      </Component>
    </Directory>
    <Feature Id="whole"><ComponentRef Id="one"/></Feature>
    <CustomAction Id="undo" FileKey="program" ExeCommand="x" Execute="rollback" Impersonate="yes"/>
  </Product>
</Wix>
TXT
wixl -o try.msi try.wxs
file=$(msiinfo export try.msi File | grep ^program | cut -f 3,5 | tr '\t' :)
type=$(msiinfo export try.msi CustomAction | grep ^undo | cut -f 2)
echo "file and version: $file; type of the action: $type"
[ "$file" = try.exe: ] && [ "$type" = 18 ]

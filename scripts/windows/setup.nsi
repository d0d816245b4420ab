; SPDX-License-Identifier: Apache-2.0
; failoverd-setup.exe: the programs, the service, a first configuration, PATH and the firewall. With
; /S it asks nothing. Exit code 2: it failed, and setup.log beside the program says why; a daemon
; that ran before still runs. Exit code 3: the directory was refused, and nothing was written there.
;
; An upgrade stops nothing: the running program keeps its file under another name until the new one
; has taken over. Uninstalling keeps configuration, key and state, unless it is given /PURGE.
Unicode true
Target amd64-unicode
!include FileFunc.nsh
!include LogicLib.nsh
!include WinMessages.nsh

Name "failoverd ${VERSION}"
OutFile "${OUTPUT}"
RequestExecutionLevel admin
InstallDir "$PROGRAMFILES64\failoverd"
!define ENTRY "Software\Microsoft\Windows\CurrentVersion\Uninstall\failoverd"
InstallDirRegKey HKLM "${ENTRY}" InstallLocation
ShowInstDetails show
ShowUninstDetails show
Page directory
Page instfiles
UninstPage uninstConfirm
UninstPage instfiles

Var Place ; of the configuration
Var Old   ; the file of the program that runs

; $0: the exit code of failoverd, or "error", which as a number would be 0. What it says is in
; setup.log beside it, for who asked for silence.
!macro failoverd WORDS
	nsExec::ExecToStack '"$INSTDIR\failoverd.exe" ${WORDS}'
	Pop $0
	Pop $1
	DetailPrint "failoverd ${WORDS}: $1"
	FileOpen $2 "$INSTDIR\setup.log" a
	FileSeek $2 0 END
	FileWrite $2 "failoverd ${WORDS}: exit code $0$\r$\n$1"
	FileClose $2
!macroend

!macro find_place
	ReadEnvStr $Place ProgramData
	StrCpy $Place "$Place\failoverd"
!macroend

; $0: the command line of the service; "": there is none.
!macro read_service
	ReadRegStr $0 HKLM "SYSTEM\CurrentControlSet\Services\failoverd" ImagePath
!macroend

!macro fail TEXT
	DetailPrint "${TEXT}"
	SetErrorLevel 2
	Abort "${TEXT}"
!macroend

; --- PATH, which may be longer than a string of NSIS: it is worked on in memory of its own, with a
; semicolon on both sides of each directory

!define ENVIRONMENT "SYSTEM\CurrentControlSet\Control\Session Manager\Environment"
!define HKLM -2147483646
!define PATH_BYTES 131072
!define ANY_TEXT 0x10000006 ; RRF_RT_REG_SZ, RRF_RT_REG_EXPAND_SZ, RRF_NOEXPAND
!define EXPANDED 2          ; REG_EXPAND_SZ

; $1: that memory. $2: where $INSTDIR is in it, or 0.
!macro open_path
	System::Alloc ${PATH_BYTES}
	Pop $1
	System::Call 'kernel32::lstrcpyW(p r1, w ";")'
	IntPtrOp $2 $1 + 2
	System::Call 'advapi32::RegGetValueW(p ${HKLM}, w "${ENVIRONMENT}", w "Path", i ${ANY_TEXT}, \
		p 0, p r2, *i ${PATH_BYTES} - 1024) i.r0'
	System::Call 'kernel32::lstrcatW(p r1, w ";")'
	System::Call 'shlwapi::StrStrIW(p r1, w ";$INSTDIR;") p.r2'
!macroend

; Writes it without the semicolons at its ends, unless it could not be read.
!macro close_path
	${If} $0 = 0
		System::Call 'kernel32::lstrlenW(p r1) i.r3'
		IntOp $3 $3 * 2
		IntPtrOp $4 $1 + $3
		IntPtrOp $4 $4 - 2
		System::Call '*$4(&i2 0)'
		IntPtrOp $4 $1 + 2
		IntOp $3 $3 - 2
		System::Call 'advapi32::RegSetKeyValueW(p ${HKLM}, w "${ENVIRONMENT}", w "Path", \
			i ${EXPANDED}, p r4, i r3)'
		SendMessage ${HWND_BROADCAST} ${WM_SETTINGCHANGE} 0 "STR:Environment" /TIMEOUT=1000
	${EndIf}
!macroend

Function AddToPath
	!insertmacro open_path
	${If} $2 P= 0
		System::Call 'kernel32::lstrcatW(p r1, w "$INSTDIR;")'
		!insertmacro close_path
	${EndIf}
	System::Free $1
FunctionEnd

Function un.RemoveFromPath
	!insertmacro open_path
	${If} $2 P<> 0
		StrLen $3 ";$INSTDIR"
		IntOp $3 $3 * 2
		IntPtrOp $3 $2 + $3
		System::Call 'kernel32::lstrlenW(p r3) i.r4'
		IntOp $4 $4 * 2
		IntOp $4 $4 + 2
		System::Call 'ntdll::memmove(p r2, p r3, p r4)'
		!insertmacro close_path
	${EndIf}
	System::Free $1
FunctionEnd

; --- installing

; $2: a program, without its ending. One that runs cannot be replaced, but renamed. The files of
; earlier upgrades go, except one that still runs: a guard stays the program that it is until the
; service is started again.
Function SetAside
	StrCpy $1 0
	${Do}
		IntOp $1 $1 + 1
		StrCpy $Old "$INSTDIR\$2.$1.old"
		Delete $Old
	${LoopWhile} ${FileExists} $Old
	Rename "$INSTDIR\$2.exe" $Old
FunctionEnd

Function Begin
	!insertmacro failoverd "service install"
	${If} $0 != 0
		!insertmacro fail "The service could not be installed."
	${EndIf}
	${If} ${FileExists} "$Place\failoverd.ini"
		!insertmacro failoverd "service start"
		${If} $0 != 0
			!insertmacro fail "The service is installed, but it does not start."
		${EndIf}
	${Else}
		CopyFiles /SILENT "$INSTDIR\example.ini" "$Place\failoverd.ini"
		DetailPrint "Next: failoverd keygen, edit $Place\failoverd.ini, failoverd check, failoverd service start"
	${EndIf}
FunctionEnd

Function Upgrade
	!insertmacro failoverd "status"
	${If} $0 = 4 ; it does not run
		Return
	${EndIf}
	!insertmacro failoverd "reload"
	${If} $0 != 0
		Delete "$INSTDIR\failoverd.exe"
		Rename $Old "$INSTDIR\failoverd.exe"
		!insertmacro fail "The daemon continues with the old program."
	${EndIf}
FunctionEnd

; Nothing is written to the directory or run from it before this. The program that checks it runs
; from the installer's own directory.
Function CheckDirectory
	InitPluginsDir
	File "/oname=$PLUGINSDIR\failoverd.exe" "${PROGRAM}"
	nsExec::ExecToLog '"$PLUGINSDIR\failoverd.exe" internal directory "$INSTDIR\."'
	Pop $0
	${If} $0 != 0
		SetErrorLevel 3
		Abort "Choose a directory that only administrators can change."
	${EndIf}
FunctionEnd

Section
	Call CheckDirectory
	!insertmacro find_place
	SetOutPath "$INSTDIR"
	Delete "$INSTDIR\setup.log"
	StrCpy $2 failoverd-tools
	Call SetAside
	Delete /REBOOTOK $Old
	StrCpy $2 failoverd-web
	Call SetAside
	Delete /REBOOTOK $Old
	StrCpy $2 failoverd
	Call SetAside
	ClearErrors
	File "/oname=failoverd.exe" "${PROGRAM}"
	File "/oname=failoverd-tools.exe" "${TOOLS}"
!ifdef WEB
	File "/oname=failoverd-web.exe" "${WEB}"
!endif
	File "/oname=example.ini" "${EXAMPLE}"
	File "/oname=verify.ps1" "${VERIFY}"
	File "/oname=export-wsfc.ps1" "${EXPORT}"
	File "/oname=fence_hyperv.ps1" "${HYPERV}"
	; Under the name failoverd.ps1, PowerShell would run it in place of the program.
	File "/oname=completion.ps1" "${COMPLETION}"
	${If} ${Errors}
		!insertmacro fail "The program could not be written."
	${EndIf}
	; Datagrams of others; a port of your own needs a rule of your own.
	nsExec::Exec '"$SYSDIR\netsh.exe" advfirewall firewall show rule name=failoverd'
	Pop $0
	${If} $0 != 0
		nsExec::Exec '"$SYSDIR\netsh.exe" advfirewall firewall add rule name=failoverd dir=in action=allow protocol=UDP localport=7360'
		Pop $0
	${EndIf}
	Call AddToPath

	WriteUninstaller "$INSTDIR\uninstall.exe"
	WriteRegStr HKLM "${ENTRY}" DisplayName failoverd
	WriteRegStr HKLM "${ENTRY}" DisplayVersion "${VERSION}"
	WriteRegStr HKLM "${ENTRY}" InstallLocation "$INSTDIR"
	WriteRegStr HKLM "${ENTRY}" UninstallString '"$INSTDIR\uninstall.exe"'
	WriteRegStr HKLM "${ENTRY}" QuietUninstallString '"$INSTDIR\uninstall.exe" /S'

	!insertmacro read_service
	${If} $0 == ""
		Call Begin
	${Else}
		Call Upgrade
	${EndIf}
	Delete /REBOOTOK $Old
SectionEnd

; --- uninstalling

; Not by default: a member that is installed again needs its key, and its state holds its promises.
Function un.RemoveData
	Delete "$Place\failoverd*.log"
	RMDir /r "$Place\run"
	${GetParameters} $0
	ClearErrors
	${GetOptions} $0 "/PURGE" $1
	${If} ${Errors}
		DetailPrint "Configuration, key and state are kept in $Place"
	${Else}
		RMDir /r "$Place"
	${EndIf}
FunctionEnd

Section Uninstall
	!insertmacro find_place
	!insertmacro read_service
	${If} $0 != ""
		!insertmacro failoverd "service stop" ; hands the roles over
		${If} $0 != 0
			!insertmacro fail "The service does not stop: nothing was removed."
		${EndIf}
		!insertmacro failoverd "service uninstall"
	${EndIf}
	!insertmacro failoverd "cleanup" ; of what an earlier daemon left
	nsExec::Exec '"$SYSDIR\netsh.exe" advfirewall firewall delete rule name=failoverd'
	Pop $0
	Call un.RemoveFromPath
	DeleteRegKey HKLM "${ENTRY}"
	Call un.RemoveData
	Delete "$INSTDIR\failoverd.*"
	Delete /REBOOTOK "$INSTDIR\failoverd-tools.*"
	Delete /REBOOTOK "$INSTDIR\failoverd-web.*"
	Delete "$INSTDIR\setup.log"
	Delete "$INSTDIR\example.ini"
	Delete "$INSTDIR\verify.ps1"
	Delete "$INSTDIR\export-wsfc.ps1"
	Delete "$INSTDIR\fence_hyperv.ps1"
	Delete "$INSTDIR\completion.ps1"
	Delete "$INSTDIR\uninstall.exe"
	RMDir "$INSTDIR"
SectionEnd

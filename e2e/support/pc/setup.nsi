; SPDX-License-Identifier: Apache-2.0
; The probe's installer, or with -DPATCH its patch. Each page takes Enter.
Target ${TARGET}
Name "Probe"
OutFile "${OUT}"
InstallDir "$PROGRAMFILES64\Probe"
Page directory
Page instfiles
Section
  SetOutPath $INSTDIR
  SetRegView 64
  File probe.exe
!ifdef PATCH
  WriteRegStr HKLM "Software\Probe" "Patch" "1.1"
!else
  File /oname=engine.dll probe.exe
  WriteRegStr HKLM "Software\Probe" "Path" $INSTDIR
  CreateShortcut "$DESKTOP\Probe.lnk" "$INSTDIR\probe.exe" "key"
!endif
SectionEnd

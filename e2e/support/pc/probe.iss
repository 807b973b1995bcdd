; SPDX-License-Identifier: Apache-2.0
; The probe as an Inno Setup file that asks a question even when it runs unattended. With /DPATCH, its patch, which asks
; nothing, and proposes another folder.
[Setup]
AppName=Probe
AppVersion=1.0
DefaultDirName={sd}\Elsewhere
UsePreviousAppDir=no
ArchitecturesInstallIn64BitMode=x64
[Files]
Source: probe.exe; DestDir: {app}
Source: probe.exe; DestDir: {app}; DestName: engine.dll
#ifdef PATCH
Source: probe.exe; DestDir: {app}; DestName: probe2.exe
[Registry]
Root: HKLM; Subkey: Software\Probe; ValueType: string; ValueName: Patch; ValueData: 1.1
#else
[Registry]
Root: HKLM; Subkey: Software\Probe; ValueType: string; ValueName: Path; ValueData: {app}
[Icons]
Name: {commondesktop}\Probe; Filename: {app}\probe.exe; Parameters: key
[Code]
procedure CurStepChanged(Step: TSetupStep);
begin
  if Step = ssPostInstall then MsgBox('Please register the game.', mbInformation, MB_OK);
end;
#endif

; SPDX-License-Identifier: Apache-2.0
; A DOSBox game in the layout of GOG's offline installers. Each language has its own CAVE.COM.
[Setup]
AppName=Cave Diver
AppVersion=1.0
DefaultDirName={sd}\GOG Games\Cave Diver
DisableProgramGroupPage=yes
[Languages]
Name: en; MessagesFile: compiler:Default.isl
Name: de; MessagesFile: compiler:Languages\German.isl
Name: ru; MessagesFile: compiler:Languages\Russian.isl
[Files]
Source: probe.exe; DestDir: {app}\DOSBOX; DestName: DOSBox.exe
Source: goggame-7.info; DestDir: {app}
Source: dosbox_cave.conf; DestDir: {app}\__support\app
Source: Disc.iso; DestDir: {app}
Source: blue.com; DestDir: {app}\Data; DestName: CAVE.COM; Languages: en
Source: green.com; DestDir: {app}\Data; DestName: CAVE.COM; Languages: de
Source: red.com; DestDir: {app}\Data; DestName: CAVE.COM; Languages: ru
Source: goggame-7.info; DestDir: {userdocs}\Cave Diver; DestName: user.ini
[Registry]
Root: HKLM; Subkey: Software\Cave Diver; ValueType: string; ValueName: Path; ValueData: {app}
[Icons]
Name: {commondesktop}\Cave Diver; Filename: {app}\DOSBOX\DOSBox.exe; Parameters: "-conf ""..\dosbox_cave.conf"""
[Code]
// GOG's installers carry out goggame-ID.script at this point.
procedure CurStepChanged(Step: TSetupStep);
begin
  // Long enough for a window to be noticed, if it had one.
  if Step = ssInstall then Sleep(3000);
  if Step = ssPostInstall then
    FileCopy(ExpandConstant('{app}\__support\app\dosbox_cave.conf'), ExpandConstant('{app}\dosbox_cave.conf'), False);
end;

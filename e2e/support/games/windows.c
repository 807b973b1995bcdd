// SPDX-License-Identifier: Apache-2.0
// A Windows game that saves when its window is closed, to drive C: and to the registry. Its argument is the name of its
// files. It also creates NAME-playing.txt when it runs, and NAME-typed.txt when it gets a key.

#include <stdio.h>
#include <windows.h>

static const char* name;

static void writeFile(const char* suffix, const char* text) {
  char path[MAX_PATH];
  snprintf(path, sizeof path, "C:\\%s-%s.txt", name, suffix);
  FILE* file = fopen(path, "wb");
  fputs(text, file);
  fclose(file);
}

static LRESULT CALLBACK onMessage(HWND window, UINT message, WPARAM first, LPARAM second) {
  if (message == WM_KEYDOWN) writeFile("typed", "");
  if (message == WM_CLOSE) {
    writeFile("saved", "saved\n");
    RegSetValueA(HKEY_CURRENT_USER, "Software\\SavedGame", REG_SZ, "level 9", 0);
    ExitProcess(0);
  }
  return DefWindowProcA(window, message, first, second);
}

int WINAPI WinMain(HINSTANCE instance, HINSTANCE previous, LPSTR arguments, int show) {
  name = arguments;
  RegisterClassA(&(WNDCLASSA){.lpfnWndProc = onMessage, .hInstance = instance, .lpszClassName = "game"});
  CreateWindowA("game", name, WS_OVERLAPPEDWINDOW | WS_VISIBLE, 0, 0, 300, 200, 0, 0, instance, 0);
  writeFile("playing", "");
  for (MSG message; GetMessageA(&message, 0, 0, 0);) DispatchMessageA(&message);
  return 0;
}

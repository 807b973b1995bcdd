// SPDX-License-Identifier: Apache-2.0
// A Windows game that is blue, and yellow while A is held. It fails unless level.txt is in its working folder.

#include <stdio.h>
#include <windows.h>
#include <xinput.h>

static LRESULT CALLBACK onMessage(HWND window, UINT message, WPARAM first, LPARAM second) {
  if (message == WM_TIMER) {
    XINPUT_STATE state = {0};
    XInputGetState(0, &state);
    RECT area;
    GetClientRect(window, &area);
    HDC canvas = GetDC(window);
    SetDCBrushColor(canvas, (state.Gamepad.wButtons & XINPUT_GAMEPAD_A) != 0 ? RGB(255, 255, 0) : RGB(0, 0, 255));
    FillRect(canvas, &area, GetStockObject(DC_BRUSH));
    ReleaseDC(window, canvas);
  }
  if (message == WM_CLOSE) ExitProcess(0);
  return DefWindowProcA(window, message, first, second);
}

int WINAPI WinMain(HINSTANCE instance, HINSTANCE previous, LPSTR arguments, int show) {
  if (fopen("level.txt", "r") == NULL) {
    perror("level.txt");
    return 1;
  }
  RegisterClassA(&(WNDCLASSA){.lpfnWndProc = onMessage, .hInstance = instance, .lpszClassName = "game"});
  HWND window = CreateWindowA("game", "game", WS_OVERLAPPEDWINDOW | WS_VISIBLE, 0, 0, 600, 400, 0, 0, instance, 0);
  SetTimer(window, 1, 50, 0);
  for (MSG message; GetMessageA(&message, 0, 0, 0);) DispatchMessageA(&message);
  return 0;
}

// SPDX-License-Identifier: Apache-2.0
// A full-screen Direct3D 9 game for tests of display modes. It is blue, with a white square in each corner and a red one
// where it was last clicked. Its arguments are modes, such as 800x600, and a right click goes on to the next.
// `desktop` is a borderless window on a desktop of the original size. It exits if a mode is not listed at 60 Hz.

#define COBJMACROS
#include <windows.h>

#include <d3d9.h>
#include <stdio.h>

static int wanted = 1;
static POINT click = {-999, -999};

static void fail(const char* why) {
  fprintf(stderr, "%s: %s\n", __argv[wanted], why);
  exit(3);
}

static int isListed(UINT width, UINT height) {
  DEVMODEA mode = {.dmSize = sizeof mode};
  for (int i = 0; EnumDisplaySettingsA(0, i, &mode); i++)
    if (mode.dmPelsWidth == width && mode.dmPelsHeight == height && mode.dmDisplayFrequency == 60) return 1;
  return 0;
}

/** Like many games, it restores the mode even if it has not changed it. Loading then takes a moment. */
static void leaveFullScreen(HWND window, int width, int height) {
  if (ChangeDisplaySettingsA(0, 0) != DISP_CHANGE_SUCCESSFUL) fail("not restored");
  SetWindowPos(window, 0, 0, 0, width, height, SWP_NOZORDER);
  Sleep(2000);
}

static void square(IDirect3DDevice9* device, int x, int y, int side, DWORD colour) {
  D3DRECT place = {x, y, x + side, y + side};
  IDirect3DDevice9_Clear(device, 1, &place, D3DCLEAR_TARGET, colour, 0, 0);
}

static LRESULT CALLBACK onMessage(HWND window, UINT message, WPARAM first, LPARAM second) {
  if (message == WM_LBUTTONDOWN) click = (POINT){LOWORD(second), HIWORD(second)};
  if (message == WM_RBUTTONUP && wanted < __argc - 1) wanted++;
  if (message == WM_CLOSE) ExitProcess(0);
  return DefWindowProcA(window, message, first, second);
}

int WINAPI WinMain(HINSTANCE self, HINSTANCE previous, LPSTR line, int show) {
  const int desktopWidth = GetSystemMetrics(SM_CXSCREEN), desktopHeight = GetSystemMetrics(SM_CYSCREEN);
  RegisterClassA(&(WNDCLASSA){.lpfnWndProc = onMessage, .lpszClassName = "modes", .hCursor = LoadCursor(0, IDC_ARROW)});
  HWND window = 0;
  IDirect3DDevice9* device = 0;
  for (int shown = 0, width, height;; Sleep(200)) {
    for (MSG message; PeekMessageA(&message, 0, 0, 0, PM_REMOVE);) DispatchMessageA(&message);
    if (shown != wanted) {
      shown = wanted, width = desktopWidth, height = desktopHeight, click.x = -999;
      int isFull = sscanf(__argv[shown], "%dx%d", &width, &height) == 2;
      if (isFull && !isListed(width, height)) fail("not listed");
      if (!window) window = CreateWindowA("modes", "Modes", WS_VISIBLE | WS_POPUP, 0, 0, width, height, 0, 0, self, 0);
      D3DPRESENT_PARAMETERS mode = {width, height, D3DFMT_X8R8G8B8, 1, .SwapEffect = D3DSWAPEFFECT_DISCARD,
                                    .hDeviceWindow = window, .Windowed = !isFull,
                                    .FullScreen_RefreshRateInHz = isFull ? 60 : 0};
      if (device ? IDirect3DDevice9_Reset(device, &mode)
                 : IDirect3D9_CreateDevice(Direct3DCreate9(D3D_SDK_VERSION), 0, D3DDEVTYPE_HAL, window,
                                           D3DCREATE_HARDWARE_VERTEXPROCESSING, &mode, &device))
        fail("refused");
      if (!isFull) leaveFullScreen(window, width, height);
    }
    int side = height / 10, mark = height / 30;
    IDirect3DDevice9_Clear(device, 0, 0, D3DCLEAR_TARGET, 0xff, 0, 0);
    for (int i = 0; i < 4; i++) square(device, i % 2 * (width - side), i / 2 * (height - side), side, 0xffffff);
    if (click.x >= 0) square(device, click.x - mark / 2, click.y - mark / 2, mark, 0xff0000);
    IDirect3DDevice9_Present(device, 0, 0, 0, 0);
  }
}

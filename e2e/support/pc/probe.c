// SPDX-License-Identifier: Apache-2.0
// A Direct3D game for tests. It plays a tone, and is blue, or green while A is held. Each corner has a white square.
// A row of seven lamps shows its saves in Documents, AppData, the registry and beside its program, then its installer's
// key, its patch's key, and whether DXVK draws. A lamp is black for 0, red for 1 and yellow for more. B adds one to each
// save. X overwrites its own library and one of Windows, and deletes the installer's key. Y crashes.
// Arguments: full=WxH (Direct3D 11) or d3d9=WxH for exclusive full screen, need=FILE, rw=FILE (opens it for writing, and
// writes nothing), and key (needs the installer's key).

#define COBJMACROS
#define INITGUID
#include <windows.h>

#include <d3d11.h>
#include <d3d9.h>
#include <shlobj.h>
#include <stdio.h>
#include <xinput.h>

enum { LAMPS = 7, SQUARES = LAMPS + 4, SIDE = 48, FRAME_MS = 50 };
static const DWORD COLOURS[] = {0xff000000, 0xffff0000, 0xffffff00, 0xffffffff};
static char saves[3][MAX_PATH];
static DWORD lamps[LAMPS];
static int width = 640, height = 360, isResized;

static void fail(const char* why) {
  fprintf(stderr, "%s\n", why);
  exit(3);
}

static const char* argument(const char* name) {
  for (int i = 1; i < __argc; i++)
    if (strncmp(__argv[i], name, strlen(name)) == 0) return __argv[i] + strlen(name);
  return NULL;
}

static DWORD hasValue(const char* name) {
  return RegGetValueA(HKEY_LOCAL_MACHINE, "Software\\Probe", name, RRF_RT_ANY | RRF_SUBKEY_WOW6464KEY, 0, 0, 0) == 0;
}

static void load(void) {
  for (int i = 0; i < 3; i++) {
    WIN32_FILE_ATTRIBUTE_DATA file = {0};
    GetFileAttributesExA(saves[i], GetFileExInfoStandard, &file);
    lamps[i == 2 ? 3 : i] = file.nFileSizeLow;
  }
  DWORD size = sizeof(DWORD);
  RegGetValueA(HKEY_CURRENT_USER, "Software\\Probe", "Level", RRF_RT_DWORD, 0, &lamps[2], &size);
  lamps[4] = hasValue("Path");
  lamps[5] = hasValue("Patch");
  lamps[6] = GetModuleHandleA("wined3d.dll") == NULL;
}

static void save(void) {
  for (int i = 0; i < 3; i++) {
    FILE* file = fopen(saves[i], "ab");
    if (file) fputc('x', file), fclose(file);
  }
  DWORD level = lamps[2] + 1;
  RegSetKeyValueA(HKEY_CURRENT_USER, "Software\\Probe", "Level", REG_DWORD, &level, sizeof level);
}

static void overwrite(const char* path) {
  SetFileAttributesA(path, FILE_ATTRIBUTE_NORMAL);
  FILE* file = fopen(path, "wb");
  if (!file && (DeleteFileA(path) || MoveFileA(path, "C:\\old.dll"))) file = fopen(path, "wb");
  if (file) fputs("broken", file), fclose(file);
}

static void vandalize(void) {
  overwrite("C:\\windows\\system32\\d3dx9_43.dll");
  overwrite("engine.dll");
  RegDeleteTreeA(HKEY_LOCAL_MACHINE, "Software\\Probe");
}

static void findSaves(void) {
  for (int i = 0; i < 2; i++) {
    SHGetFolderPathA(0, i == 0 ? CSIDL_PERSONAL : CSIDL_APPDATA, 0, 0, saves[i]);
    CreateDirectoryA(strcat(saves[i], "\\Probe"), 0);
    strcat(saves[i], "\\slot.sav");
  }
  GetModuleFileNameA(0, saves[2], MAX_PATH);
  strcpy(strrchr(saves[2], '\\'), "\\slot.sav");
}

static D3DRECT square(int at) {
  int corner = at - LAMPS;
  int x = corner < 0 ? width * (at + 1) / (LAMPS + 1) - SIDE / 2 : corner % 2 * (width - SIDE);
  int y = corner < 0 ? height / 4 - SIDE / 2 : corner / 2 * (height - SIDE);
  return (D3DRECT){x, y, x + SIDE, y + SIDE};
}

static int colourOf(int at) { return at < LAMPS ? min(lamps[at], 2) : 3; }

static void draw9(HWND window, int isPressed) {
  static IDirect3DDevice9* device;
  D3DPRESENT_PARAMETERS mode = {width, height, D3DFMT_X8R8G8B8, 1, .SwapEffect = D3DSWAPEFFECT_DISCARD,
                                .hDeviceWindow = window};
  if (!device && IDirect3D9_CreateDevice(Direct3DCreate9(D3D_SDK_VERSION), 0, D3DDEVTYPE_HAL, window,
                                         D3DCREATE_HARDWARE_VERTEXPROCESSING, &mode, &device))
    fail("no Direct3D 9 device");
  IDirect3DDevice9_Clear(device, 0, 0, D3DCLEAR_TARGET, isPressed ? 0xff00 : 0xff, 0, 0);
  for (int i = 0; i < SQUARES; i++) {
    D3DRECT place = square(i);
    IDirect3DDevice9_Clear(device, 1, &place, D3DCLEAR_TARGET, COLOURS[colourOf(i)], 0, 0);
  }
  IDirect3DDevice9_Present(device, 0, 0, 0, 0);
}

static void draw11(HWND window, int isPressed) {
  static const DXGI_FORMAT format = DXGI_FORMAT_B8G8R8A8_UNORM;
  static IDXGISwapChain* chain;
  static ID3D11Device* device;
  static ID3D11DeviceContext* context;
  static ID3D11Texture2D *back, *tiles[4];
  static ID3D11RenderTargetView* view;
  if (!chain) {
    DXGI_SWAP_CHAIN_DESC mode = {{width, height, {60, 1}, format}, {1}, DXGI_USAGE_RENDER_TARGET_OUTPUT, 2, window,
                                 !argument("full="), 0, DXGI_SWAP_CHAIN_FLAG_ALLOW_MODE_SWITCH};
    if (FAILED(D3D11CreateDeviceAndSwapChain(0, D3D_DRIVER_TYPE_HARDWARE, 0, 0, 0, 0, D3D11_SDK_VERSION, &mode, &chain,
                                             &device, 0, &context)))
      fail("no Direct3D 11 device");
    for (int i = 0; i < 4; i++) {
      DWORD pixels[SIDE * SIDE];
      for (int at = 0; at < SIDE * SIDE; at++) pixels[at] = COLOURS[i];
      D3D11_TEXTURE2D_DESC tile = {SIDE, SIDE, 1, 1, format, {1}};
      D3D11_SUBRESOURCE_DATA data = {pixels, SIDE * 4};
      ID3D11Device_CreateTexture2D(device, &tile, &data, &tiles[i]);
    }
  }
  if (isResized || !view) {
    if (view) ID3D11RenderTargetView_Release(view), ID3D11Texture2D_Release(back);
    isResized = 0;
    IDXGISwapChain_ResizeBuffers(chain, 0, 0, 0, 0, DXGI_SWAP_CHAIN_FLAG_ALLOW_MODE_SWITCH);
    IDXGISwapChain_GetBuffer(chain, 0, &IID_ID3D11Texture2D, (void**)&back);
    ID3D11Device_CreateRenderTargetView(device, (void*)back, 0, &view);
    D3D11_TEXTURE2D_DESC size;
    ID3D11Texture2D_GetDesc(back, &size);
    width = size.Width, height = size.Height;
    fprintf(stderr, "buffer %dx%d\n", width, height), fflush(stderr);
  }
  float background[] = {0, isPressed, !isPressed, 1};
  ID3D11DeviceContext_ClearRenderTargetView(context, view, background);
  for (int i = 0; i < SQUARES; i++) {
    D3DRECT place = square(i);
    ID3D11DeviceContext_CopySubresourceRegion(context, (void*)back, 0, place.x1, place.y1, 0, (void*)tiles[colourOf(i)],
                                              0, 0);
  }
  IDXGISwapChain_Present(chain, 1, 0);
}

static void playTone(void) {
  static short tone[4800];
  static WAVEHDR loop = {(char*)tone, sizeof tone, .dwFlags = WHDR_BEGINLOOP | WHDR_ENDLOOP, .dwLoops = 1000000};
  for (int i = 0; i < 4800; i++) tone[i] = i / 50 % 2 ? 6000 : -6000;
  WAVEFORMATEX format = {WAVE_FORMAT_PCM, 1, 48000, 96000, 2, 16};
  HWAVEOUT wave;
  if (waveOutOpen(&wave, WAVE_MAPPER, &format, 0, 0, 0) != 0) return;
  waveOutPrepareHeader(wave, &loop, sizeof loop);
  waveOutWrite(wave, &loop, sizeof loop);
}

static LRESULT CALLBACK onMessage(HWND window, UINT message, WPARAM first, LPARAM second) {
  if (message == WM_SIZE) isResized = 1;
  if (message == WM_CLOSE) ExitProcess(0);
  return DefWindowProcA(window, message, first, second);
}

int WINAPI WinMain(HINSTANCE self, HINSTANCE previous, LPSTR line, int show) {
  if (argument("need=") && !fopen(argument("need="), "rb")) fail("a data file is missing");
  if (argument("rw=") && !fopen(argument("rw="), "r+b")) fail("a data file does not open");
  if (argument("key") && !hasValue("Path")) fail("the game is not installed");
  const char* size = argument("full=") ? argument("full=") : argument("d3d9=");
  if (size) sscanf(size, "%dx%d", &width, &height);
  RegisterClassA(&(WNDCLASSA){.lpfnWndProc = onMessage, .lpszClassName = "probe", .hCursor = LoadCursor(0, IDC_ARROW)});
  DWORD style = WS_VISIBLE | (size ? WS_POPUP : WS_OVERLAPPEDWINDOW);
  HWND window = CreateWindowA("probe", "Probe", style, 0, 0, width, height, 0, 0, self, 0);
  findSaves();
  playTone();
  for (WORD before = 0;; Sleep(FRAME_MS)) {
    for (MSG message; PeekMessageA(&message, 0, 0, 0, PM_REMOVE);) DispatchMessageA(&message);
    XINPUT_STATE pad = {0};
    XInputGetState(0, &pad);
    WORD pressed = pad.Gamepad.wButtons & ~before;
    before = pad.Gamepad.wButtons;
    if (pressed & XINPUT_GAMEPAD_B) save();
    if (pressed & XINPUT_GAMEPAD_X) vandalize();
    if (pressed & XINPUT_GAMEPAD_Y) *(volatile int*)8 = 1;
    load();
    (argument("d3d9=") ? draw9 : draw11)(window, (before & XINPUT_GAMEPAD_A) != 0);
  }
}

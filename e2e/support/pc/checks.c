// SPDX-License-Identifier: Apache-2.0
// A Windows program that needs what Windows has besides Direct3D. Its window covers the screen, and it adds its results
// to Documents\report.txt. Its arguments:
//   video=FILE   loops it in the next quarter of the screen
//   sound=FILE   loops it
//   open=FILE    reports whether DirectShow can play it
//   dll=NAME     reports whose library it gets
//   japanese     draws the cross-shaped character for "ten" three times, on green if it finds its Shift JIS folder
//   field        shows a text field on blue, and reports its text at each Enter
#define COBJMACROS
#define STRSAFE_NO_DEPRECATE
#include <windows.h>
#include <dshow.h>
#include <shlobj.h>
#include <stdio.h>

static HWND window, field;
static int width, height, videos, loops, is_japanese;
static IGraphBuilder *looping[8];
static COLORREF background;

static void report(const char *subject, const char *result) {
  char path[MAX_PATH];
  SHGetFolderPathA(0, CSIDL_PERSONAL, 0, 0, path);
  FILE *file = fopen(lstrcatA(path, "\\report.txt"), "ab");
  fprintf(file, "%s: %s\n", subject, result);
  fclose(file);
}

static void *part_of(IGraphBuilder *graph, const IID *kind) {
  void *part = 0;
  IGraphBuilder_QueryInterface(graph, kind, &part);
  return part;
}

static IGraphBuilder *open_media(const char *name) {
  WCHAR wide[MAX_PATH];
  IGraphBuilder *graph;
  MultiByteToWideChar(CP_ACP, 0, name, -1, wide, MAX_PATH);
  CoCreateInstance(&CLSID_FilterGraph, 0, CLSCTX_INPROC_SERVER, &IID_IGraphBuilder, (void **)&graph);
  report(name, IGraphBuilder_RenderFile(graph, wide, 0) == S_OK ? "opens" : "fails");
  return graph;
}

static void play(const char *name, int is_video) {
  IGraphBuilder *graph = looping[loops++] = open_media(name);
  if (is_video) {
    IVideoWindow *video = part_of(graph, &IID_IVideoWindow);
    IVideoWindow_put_Owner(video, (OAHWND)window);
    IVideoWindow_put_WindowStyle(video, WS_CHILD | WS_CLIPSIBLINGS);
    IVideoWindow_SetWindowPosition(video, videos % 2 * width / 2, videos / 2 * height / 2, width / 2, height / 2);
    videos++;
  }
  IMediaControl_Run((IMediaControl *)part_of(graph, &IID_IMediaControl));
}

static void rewind_ended(void) {
  for (int i = 0; i < loops; i++) {
    LONG code;
    if (IMediaEvent_WaitForCompletion((IMediaEvent *)part_of(looping[i], &IID_IMediaEvent), 0, &code) == S_OK)
      IMediaPosition_put_CurrentPosition((IMediaPosition *)part_of(looping[i], &IID_IMediaPosition), 0);
  }
}

// As games do: in a Japanese font by its English name, by its Japanese name, and in the font of dialogs.
static void draw_japanese(HDC canvas) {
  const char *fonts[] = {"MS Gothic", "\x82\x6c\x82\x72 \x82\x6f\x83\x53\x83\x56\x83\x62\x83\x4e", "Tahoma"};
  SetTextColor(canvas, RGB(255, 255, 255));
  SetBkMode(canvas, TRANSPARENT);
  for (int i = 0; i < 3; i++) {
    HFONT font = CreateFontA(-width / 4, 0, 0, 0, FW_BOLD, 0, 0, 0, DEFAULT_CHARSET, 0, 0, 0, 0, fonts[i]);
    HGDIOBJ before = SelectObject(canvas, font);
    TextOutA(canvas, i * width / 3 + 10, 20, "\x8f\x5c", 2);
    DeleteObject(SelectObject(canvas, before));
  }
}

static void carry_out(const char *word) {
  const char *value = strchr(word, '=') ? strchr(word, '=') + 1 : "";
  if (!strncmp(word, "video=", 6) || !strncmp(word, "sound=", 6))
    play(value, word[0] == 'v');
  else if (!strncmp(word, "open=", 5))
    open_media(value);
  else if (!strncmp(word, "dll=", 4)) {
    HMODULE library = LoadLibraryA(value);
    report(value, !library ? "missing" : GetProcAddress(library, "OfTheGame") ? "the game's" : "Wine's");
  } else if (!strcmp(word, "japanese")) {
    is_japanese = 1;
    background = GetFileAttributesA("\x83\x66\x81\x5b\x83\x5e\\a.txt") == INVALID_FILE_ATTRIBUTES ? 0x0000ff : 0x00ff00;
  } else if (!strcmp(word, "field")) {
    field = CreateWindowW(L"EDIT", L"", WS_CHILD | WS_VISIBLE | ES_AUTOHSCROLL, 10, 10, width - 20, 30, window, 0, 0, 0);
    background = 0xff0000;
    SetFocus(field);
  }
}

static void report_field(void) {
  WCHAR wide[1000];
  char utf8[4000];
  GetWindowTextW(field, wide, 1000);
  WideCharToMultiByte(CP_UTF8, 0, wide, -1, utf8, sizeof utf8, 0, 0);
  report("typed", utf8);
  SetWindowTextW(field, L"");
}

static LRESULT CALLBACK handle(HWND to, UINT message, WPARAM w, LPARAM l) {
  if (message == WM_TIMER) rewind_ended();
  if (message == WM_SETFOCUS && field) SetFocus(field);
  if (message == WM_DESTROY) ExitProcess(0);
  if (message != WM_PAINT) return DefWindowProcW(to, message, w, l);
  PAINTSTRUCT paint;
  HDC canvas = BeginPaint(to, &paint);
  SetDCBrushColor(canvas, background);
  FillRect(canvas, &paint.rcPaint, GetStockObject(DC_BRUSH));
  if (is_japanese) draw_japanese(canvas);
  EndPaint(to, &paint);
  return 0;
}

int main(int count, char **words) {
  CoInitialize(0);
  width = GetSystemMetrics(SM_CXSCREEN);
  height = GetSystemMetrics(SM_CYSCREEN);
  RegisterClassW(&(WNDCLASSW){.lpfnWndProc = handle, .lpszClassName = L"checks"});
  window = CreateWindowW(L"checks", L"Checks", WS_POPUP | WS_VISIBLE | WS_CLIPCHILDREN, 0, 0, width, height, 0, 0, 0, 0);
  for (int i = 1; i < count; i++) carry_out(words[i]);
  InvalidateRect(window, 0, FALSE);
  SetTimer(window, 1, 300, 0);
  for (MSG message; GetMessageW(&message, 0, 0, 0);) {
    if (message.message == WM_CHAR && message.wParam == '\r' && field) report_field();
    TranslateMessage(&message);
    DispatchMessageW(&message);
  }
  return 0;
}

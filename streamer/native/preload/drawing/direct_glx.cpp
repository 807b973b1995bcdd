// SPDX-License-Identifier: Apache-2.0
#include "direct_glx.h"

#include "direct_sender.h"
#include "gl_converter.h"
#include "hooks.h"
#include "imports.h"

#include <pthread.h>

namespace nestri::drawing {
namespace {

constexpr int glxDoubleBuffer = 5;
constexpr int glxConfigId = 0x8013;
constexpr int glxRgbaType = 0x8014;
constexpr int glxWidth = 0x801D;
constexpr int glxHeight = 0x801E;

/// Recursive, because a game may close its display from the handler of an error that one of our calls has met.
pthread_mutex_t mutex = PTHREAD_RECURSIVE_MUTEX_INITIALIZER_NP;
DirectSender sender("NESTRI_DIRECT_OPENGL");
GlConverter::GetProcAddress getProcAddress = nullptr;
bool readsFront = false;
bool drawsFront = false;

/// Our context, for the windows of one display that have one configuration.
struct Context {
  void* display;
  int configId;
  /// Null if it cannot convert.
  void* handle;
  GlConverter converter;
  /// The window for which the encoder's approval holds.
  Surface compared;
  /// The window whose last frame was not swapped.
  Surface unswapped;
} own{};
/// The display that tells us when it is closed.
void* watchedDisplay = nullptr;
bool hasXError = false;

template <typename Function>
Function* glx(const char* name) {
  return reinterpret_cast<Function*>(getProcAddress(name));
}

template <typename Function>
Function* xlib(const char* name) {
  return reinterpret_cast<Function*>(findLoaded(name));
}

/// Runs `work` with our context on the game's current window. False if either fails.
template <typename Work>
bool inOwnContext(Surface window, Work work) {
  auto* const makeCurrent = glx<int(void*, Surface, Surface, void*)>("glXMakeContextCurrent");
  void* const ofGame = glx<void*()>("glXGetCurrentContext")();
  const Surface readByGame = glx<Surface()>("glXGetCurrentReadDrawable")();
  // Another context sees only finished drawing.
  glx<void()>("glFinish")();
  const bool isDone = makeCurrent(own.display, window, window, own.handle) != 0 && work();
  makeCurrent(own.display, window, readByGame, ofGame);
  return isDone;
}

void destroyContext() {
  if (own.handle != nullptr)
    glx<void(void*, void*)>("glXDestroyContext")(own.display, own.handle);
  own.handle = nullptr;
}

/// Games that restart their video open a new display, often at the old one's address.
int forgetDisplay(void* display, void*) {
  pthread_mutex_lock(&mutex);
  if (own.display == display) {
    sender.disconnect();
    destroyContext();
    own = {};
  }
  watchedDisplay = nullptr;
  pthread_mutex_unlock(&mutex);
  return 0;
}

bool watch(void* display) {
  if (watchedDisplay == display)
    return true;
  // The extension's number is the first member of XExtCodes.
  const int* const extension = xlib<int*(void*)>("XAddExtension")(display);
  if (extension == nullptr)
    return false;
  xlib<void*(void*, int, decltype(&forgetDisplay))>("XESetCloseDisplay")(display, *extension, forgetDisplay);
  watchedDisplay = display;
  return true;
}

/// Null for a window with one buffer, whose drawing needs no swap to show.
void* createContext() {
  const int wanted[] = {glxConfigId, own.configId, 0};
  int count = 0;
  void** const configs = glx<void**(void*, int, const int*, int*)>("glXChooseFBConfig")(own.display, 0, wanted, &count);
  if (configs == nullptr)
    return nullptr;
  void* const config = configs[0];
  xlib<int(void*)>("XFree")(static_cast<void*>(configs));
  int hasTwoBuffers = 0;
  glx<int(void*, void*, int, int*)>("glXGetFBConfigAttrib")(own.display, config, glxDoubleBuffer, &hasTwoBuffers);
  auto* const create = glx<void*(void*, void*, int, void*, int)>("glXCreateNewContext");
  return hasTwoBuffers == 0 ? nullptr : create(own.display, config, glxRgbaType, nullptr, 1);
}

/// Xlib ends a game at an error, which a full card would cause here. So errors go to us meanwhile.
void openContext(Surface window) {
  using Handler = int (*)(void*, void*);
  auto* const setHandler = xlib<Handler(Handler)>("XSetErrorHandler");
  auto* const sync = xlib<int(void*, int)>("XSync");
  sync(own.display, 0);
  hasXError = false;
  const Handler ofGame = setHandler([](void*, void*) { return static_cast<int>(hasXError = true); });
  own.handle = watch(own.display) ? createContext() : nullptr;
  const bool isOpen = own.handle != nullptr && inOwnContext(window, [] { return own.converter.open(getProcAddress); });
  sync(own.display, 0);
  if (!isOpen || hasXError) {
    destroyContext();
    sync(own.display, 0);
  }
  setHandler(ofGame);
}

unsigned attributeOf(void* display, Surface window, int attribute) {
  unsigned value = 0;
  glx<void(void*, Surface, int, unsigned*)>("glXQueryDrawable")(display, window, attribute, &value);
  return value;
}

/// Whether our context fits the game's current one.
bool prepareContext(void* display, Surface window) {
  int configId = 0;
  void* const ofGame = glx<void*()>("glXGetCurrentContext")();
  glx<int(void*, void*, int, int*)>("glXQueryContext")(display, ofGame, glxConfigId, &configId);
  // Mesa knows none for a context that was made from a visual.
  if (configId <= 0)
    configId = static_cast<int>(attributeOf(display, window, glxConfigId));
  if (own.display != display || own.configId != configId) {
    destroyContext();
    own = {.display = display, .configId = configId};
    if (configId > 0)
      openContext(window);
  }
  return own.handle != nullptr;
}

bool isCurrent(void* display, Surface window) {
  return glx<Surface()>("glXGetCurrentDrawable")() == window && glx<void*()>("glXGetCurrentDisplay")() == display;
}

void selectBuffer(bool& usesFront, unsigned buffer) {
  // GL_FRONT_LEFT, GL_FRONT and GL_FRONT_AND_BACK; then GL_BACK_LEFT and GL_BACK. Others are not a window's.
  const bool isFront = buffer == 0x0400 || buffer == 0x0404 || buffer == 0x0408;
  if (!isFront && buffer != 0x0402 && buffer != 0x0405)
    return;
  pthread_mutex_lock(&mutex);
  usesFront = isFront;
  if (isFront && own.unswapped != 0 && isCurrent(own.display, own.unswapped)) {
    sender.disconnect();
    inOwnContext(own.unswapped, [] { return own.converter.copyToFront(), true; });
    own.unswapped = 0;
  }
  pthread_mutex_unlock(&mutex);
}

void linkedReadBuffer(unsigned buffer) {
  Wrappers<selectReadBuffer>::callLinked("glReadBuffer", buffer);
}

void linkedDrawBuffer(unsigned buffer) {
  Wrappers<selectDrawBuffer>::callLinked("glDrawBuffer", buffer);
}

/// For games that are linked against OpenGL. An export would also replace the pointers of these names that others have.
[[gnu::constructor]] void hookLinkedCalls() {
  if (!sender.isOffered())
    return;
  redirectOpenGlImport("glReadBuffer", reinterpret_cast<void*>(linkedReadBuffer));
  redirectOpenGlImport("glDrawBuffer", reinterpret_cast<void*>(linkedDrawBuffer));
}

/// Needs the mutex.
bool convertAndPublish(void* display, Surface window) {
  if (readsFront || drawsFront || !isCurrent(display, window) || !sender.isWanted())
    return false;
  const direct::Offer size{attributeOf(display, window, glxWidth), attributeOf(display, window, glxHeight)};
  uint8_t* const frame = sender.memoryFor(size);
  if (frame != nullptr && !sender.isApproved()) {
    own.compared = prepareContext(display, window) ? window : 0;
    // The game may have loaded its renderer since it started.
    hookLinkedCalls();
  }
  if (frame != nullptr && own.compared == window && own.display == display &&
      inOwnContext(window, [&] { return own.converter.convert(size, frame); }))
    return sender.publish();
  sender.disconnect();
  return false;
}

}  // namespace

bool sendDirectly(const void* swap, void* display, Surface drawable) {
  if (!sender.isOffered() || pthread_mutex_trylock(&mutex) != 0)
    return false;
  if (getProcAddress == nullptr)
    getProcAddress = reinterpret_cast<GlConverter::GetProcAddress>(findBeside(swap, "glXGetProcAddressARB"));
  const bool isSent = getProcAddress != nullptr && convertAndPublish(display, drawable);
  own.unswapped = isSent ? drawable : 0;
  pthread_mutex_unlock(&mutex);
  return isSent;
}

void selectReadBuffer(void (*real)(unsigned), unsigned buffer) {
  selectBuffer(readsFront, buffer);
  real(buffer);
}

void selectDrawBuffer(void (*real)(unsigned), unsigned buffer) {
  selectBuffer(drawsFront, buffer);
  real(buffer);
}

}  // namespace nestri::drawing

// SPDX-License-Identifier: Apache-2.0
#include "sound.h"

namespace nestri::view {
namespace {

constexpr int kRateHz = 48'000;
constexpr int kSurroundChannels = 6;
constexpr uint32_t kMostQueuedSamples = 120 * SoundTrimmer::kSamplesPerMs;

}  // namespace

Result<void> Speaker::open() {
  if (SDL_InitSubSystem(SDL_INIT_AUDIO) != 0)
    return fail("ERR_SOUND", SDL_GetError());
  return openDevice(2);
}

Result<void> Speaker::openDevice(int channels) {
  channels_ = channels;
  const SDL_AudioSpec wanted{
      .freq = kRateHz, .format = AUDIO_S16LSB, .channels = static_cast<Uint8>(channels), .samples = 512};
  // Closed first, because a card without a sound server can be opened only once.
  SDL_CloseAudioDevice(device_);
  device_ = SDL_OpenAudioDevice(nullptr, SDL_FALSE, &wanted, nullptr, 0);
  if (device_ == 0)
    return fail("ERR_SOUND", SDL_GetError());
  SDL_PauseAudioDevice(device_, SDL_FALSE);
  return {};
}

bool Speaker::hasSurround() {
  if (const char* channels = SDL_getenv("SDL_AUDIO_CHANNELS"))
    return SDL_atoi(channels) >= kSurroundChannels;
  SDL_AudioSpec device{};
  return SDL_GetDefaultAudioInfo(nullptr, &device, SDL_FALSE) == 0 && device.channels >= kSurroundChannels;
}

void Speaker::play(Bytes samples, int channels) {
  if (channels != channels_ && !openDevice(channels))
    return;
  if (device_ == 0 || isMuted)
    return;
  const auto sampleBytes = static_cast<uint32_t>(channels) * 2;
  uint32_t queued = SDL_GetQueuedAudioSize(device_) / sampleBytes;
  if (queued > kMostQueuedSamples) {
    SDL_ClearQueuedAudio(device_);
    queued = 0;
  }
  if (trimmer_.skips(queued, static_cast<uint32_t>(samples.size()) / sampleBytes))
    return;
  SDL_QueueAudio(device_, samples.data(), static_cast<Uint32>(samples.size()));
}

Microphone::~Microphone() {
  if (device_ != 0)
    SDL_CloseAudioDevice(device_);
}

Result<void> Microphone::open(std::function<void(Bytes)> onPacket, OnError onError) {
  const std::string text = "appsrc name=in is-live=true format=time do-timestamp=true "
                           "caps=audio/x-raw,format=S16LE,rate=48000,channels=1,layout=interleaved ! opusenc "
                           "audio-type=voice bitrate=32000 frame-size=20";
  if (auto parsed = pipeline_.parse(text + kOutlet, std::move(onError)); !parsed)
    return parsed;
  source_ = elementOf(pipeline_.get(), "in");
  listenTo(pipeline_.get(), [onPacket](SamplePtr sample) {
    GstBuffer* packet = gst_sample_get_buffer(sample.get());
    if (!GST_BUFFER_FLAG_IS_SET(packet, GST_BUFFER_FLAG_HEADER))
      withBytes(packet, onPacket);
  });
  SDL_AudioSpec wanted{
      .freq = kRateHz, .format = AUDIO_S16LSB, .channels = 1, .samples = 960, .userdata = source_.get()};
  wanted.callback = [](void* source, Uint8* bytes, int length) {
    gst_app_src_push_buffer(GST_APP_SRC(source), gst_buffer_new_memdup(bytes, static_cast<gsize>(length)));
  };
  device_ = SDL_OpenAudioDevice(nullptr, SDL_TRUE, &wanted, nullptr, 0);
  if (device_ == 0)
    return fail("ERR_SOUND", SDL_GetError());
  const auto playing = pipeline_.play();
  SDL_PauseAudioDevice(device_, SDL_FALSE);
  return playing;
}

}  // namespace nestri::view

# SPDX-License-Identifier: Apache-2.0
"""Streams with moonlight-common-c, the protocol core of the apps. It has one stream per process."""

import ctypes
import time
from collections.abc import Callable
from typing import Any

from settings import CHANNEL_MASKS, VIDEO_FORMATS, Launch, Settings, video_formats
from sound import Sound
from video import Frame, Video
from wheel_modules import load

DIRECT_SUBMIT = 0x1
# With this capability, the core asks for sound in 10 ms packets.
SLOW_OPUS_DECODER = 0x8
AUDIO_CONFIGURATION_MARK = 0xCA
ENCRYPT_ALL = -1
REC_709 = 1
KEY_FRAME = 1

_session = load("stream").StreamingSession()
ffi, library = _session._ffi, _session._lib
# The same library. moonlight-python declares only some of its functions.
undeclared = ctypes.CDLL(load("stream")._find_shared_lib())
undeclared.LiGetMicroseconds.restype = ctypes.c_uint64

LAUNCH_QUERY: str = _session.get_launch_query_params()


class Stream:
    video: Video
    sound: Sound

    def __init__(self, launch: Launch, settings: Settings, emit: Callable[[dict[str, object]], None]) -> None:
        """Returns once the stream has started."""
        self._settings = settings
        self._emit = emit
        self._failed_stage = 0
        # cffi frees whatever only C points to.
        self._kept: list[object] = []
        parts = (self._server(launch), self._configuration(launch), self._listener(), self._screen(), self._speakers())
        code = library.LiStartConnection(*parts, ffi.NULL, 0, ffi.NULL, 0)
        if code != 0:
            stage = ffi.string(library.LiGetStageName(self._failed_stage)).decode()
            raise ConnectionError(f"{stage} failed with error {code}")
        self._is_open = True

    def close(self) -> None:
        if self._is_open:
            self._is_open = False
            library.LiStopConnection()

    def send(self, function: str, values: list[int | str]) -> None:
        """Calls one of the core's input functions."""
        code = getattr(undeclared, function)(*(value.encode() if isinstance(value, str) else value for value in values))
        if code != 0:
            raise ConnectionError(f"{function} failed with error {code}")

    def request_key_frame(self) -> None:
        if self._is_open:
            library.LiRequestIdrFrame()

    def _new(self, kind: str, **fields: object) -> Any:
        self._kept.append(fields)
        return ffi.new(f"{kind} *", fields)

    def _server(self, launch: Launch) -> Any:
        return self._new(
            "SERVER_INFORMATION",
            address=ffi.new("char[]", launch.address.encode()),
            serverInfoAppVersion=ffi.new("char[]", launch.app_version.encode()),
            serverInfoGfeVersion=ffi.new("char[]", launch.gfe_version.encode()),
            rtspSessionUrl=ffi.new("char[]", launch.session_url.encode()),
            serverCodecModeSupport=launch.codec_support,
        )

    def _configuration(self, launch: Launch) -> Any:
        settings = self._settings
        channels = settings["channels"]
        return self._new(
            "STREAM_CONFIGURATION",
            width=settings["widthPixels"],
            height=settings["heightPixels"],
            fps=settings["framerate"],
            bitrate=settings["bitrateKbps"],
            packetSize=settings["packetBytes"],
            audioConfiguration=CHANNEL_MASKS[channels] << 16 | channels << 8 | AUDIO_CONFIGURATION_MARK,
            supportedVideoFormats=video_formats(settings),
            colorSpace=REC_709,
            encryptionFlags=ENCRYPT_ALL,
            remoteInputAesKey=launch.key,
            remoteInputAesIv=launch.iv,
        )

    def _listener(self) -> Any:
        def on_failure(stage: int, _code: int) -> None:
            self._failed_stage = stage

        def on_rumble(pad: int, strong: int, weak: int) -> None:
            self._emit({"type": "rumble", "pad": pad, "strong": strong, "weak": weak})

        return self._new(
            "CONNECTION_LISTENER_CALLBACKS",
            stageFailed=ffi.callback("void(int, int)", on_failure),
            connectionTerminated=ffi.callback("void(int)", lambda code: self._emit({"type": "ended", "code": code})),
            rumble=ffi.callback("void(unsigned short, unsigned short, unsigned short)", on_rumble),
            # A callback in Python cannot be variadic. warnx(3) formats to standard error.
            logMessage=ffi.cast("void *", ctypes.cast(ctypes.CDLL(None).warnx, ctypes.c_void_p).value),
        )

    def _screen(self) -> Any:
        def set_up(video_format: int, *_: object) -> int:
            codec = next(name for name, bit in VIDEO_FORMATS.items() if bit == video_format)
            self.video = Video(codec, self._settings["decodes"])
            self._clock_offset_ms = min(clock_offset_ms() for _ in range(10))
            return 0

        return self._new(
            "DECODER_RENDERER_CALLBACKS",
            setup=ffi.callback("int(int, int, int, int, void *, int)", set_up, error=-1),
            submitDecodeUnit=ffi.callback("int(DECODE_UNIT *)", self._on_frame),
            capabilities=DIRECT_SUBMIT,
        )

    def _on_frame(self, unit: Any) -> int:
        pieces: list[bytes] = []
        entry = unit.bufferList
        while entry:
            pieces.append(ffi.unpack(entry.data, entry.length))
            entry = entry.next
        frame = Frame(
            number=unit.frameNumber,
            atUnixMs=unit.enqueueTimeUs / 1000 + self._clock_offset_ms,
            rtpTimestamp=unit.rtpTimestamp,
            bytes=unit.fullLength,
            isKey=unit.frameType == KEY_FRAME,
            isDecoded=False,
        )
        self.video.submit(frame, b"".join(pieces))
        return 0

    def _speakers(self) -> Any:
        def set_up(_configuration: int, opus: Any, *_: object) -> int:
            mapping = bytes(opus.mapping)[: opus.channelCount]
            self.sound = Sound(opus.streams, opus.coupledStreams, mapping, opus.samplesPerFrame)
            return 0

        def on_packet(data: Any, length: int) -> None:
            if self._settings["decodes"]:
                self.sound.decode(ffi.unpack(data, length) if data else b"")

        return self._new(
            "AUDIO_RENDERER_CALLBACKS",
            init=ffi.callback("int(int, OPUS_MULTISTREAM_CONFIGURATION *, void *, int)", set_up, error=-1),
            decodeAndPlaySample=ffi.callback("void(char *, int)", on_packet),
            capabilities=DIRECT_SUBMIT | (SLOW_OPUS_DECODER if self._settings["audioPacketMs"] == 10 else 0),
        )


def clock_offset_ms() -> float:
    """From the core's clock to Unix time. It is too large if the thread is interrupted between the two readings."""
    core_us: int = undeclared.LiGetMicroseconds()
    return time.time() * 1000 - core_us / 1000

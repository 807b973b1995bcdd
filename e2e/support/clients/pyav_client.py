# SPDX-License-Identifier: Apache-2.0
"""pyav_client.py URL TOKEN: publishes FFmpeg's test picture and a tone by its WHIP muxer, until SIGTERM. The FFmpeg in
PyAV is built with GnuTLS, like that of most distributions."""

import signal
import sys

import av

url, token = sys.argv[1:3]
signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
graph = "testsrc2=size=640x480:rate=30,realtime[out0];sine=sample_rate=48000[out1]"
with av.open(graph, format="lavfi") as source, av.open(url, "w", "whip", {"authorization": token}) as relay:
    settings = {"profile": "baseline", "preset": "ultrafast", "tune": "zerolatency", "g": "30"}
    video = relay.add_stream("libx264", rate=30, options=settings, width=640, height=480)
    audio = relay.add_stream("libopus", rate=48000, layout="stereo")
    for frame in source.decode():
        relay.mux((video if isinstance(frame, av.VideoFrame) else audio).encode(frame))

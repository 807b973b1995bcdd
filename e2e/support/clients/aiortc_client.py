# SPDX-License-Identifier: Apache-2.0
"""aiortc_client.py whep|whip URL TOKEN [MIME_TYPE]: plays a room, or publishes a plain picture and silence, with aiortc's
defaults. Prints each kind of media when 30 of its frames are decoded. Ends its session on SIGTERM."""

import asyncio
import signal
import sys
from urllib.parse import urljoin
from urllib.request import Request, urlopen

from aiortc import AudioStreamTrack, RTCConfiguration, RTCPeerConnection, RTCRtpSender, RTCSessionDescription
from aiortc import VideoStreamTrack

way, url, token = sys.argv[1:4]


def ask(method, address, body=None):
    headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/sdp"}
    return urlopen(Request(address, body, headers, method=method))


async def tell(track):
    for _ in range(30):
        await track.recv()
    print(track.kind, flush=True)


async def main():
    ended = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, ended.set)
    # Without a list it would ask a public STUN server.
    peer = RTCPeerConnection(RTCConfiguration(iceServers=[]))
    if way == "whep":
        peer.addTransceiver("video", "recvonly")
        peer.addTransceiver("audio", "recvonly")
        peer.on("track", tell)
    else:
        codecs = [one for one in RTCRtpSender.getCapabilities("video").codecs if one.mimeType == sys.argv[4]]
        peer.addTransceiver(VideoStreamTrack(), "sendonly").setCodecPreferences(codecs)
        peer.addTransceiver(AudioStreamTrack(), "sendonly")
    await peer.setLocalDescription(await peer.createOffer())
    made = ask("POST", url, peer.localDescription.sdp.encode())
    await peer.setRemoteDescription(RTCSessionDescription(made.read().decode(), "answer"))
    await ended.wait()
    ask("DELETE", urljoin(url, made.headers["Location"]))
    await peer.close()


asyncio.run(main())

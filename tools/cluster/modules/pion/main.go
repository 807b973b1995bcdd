// SPDX-License-Identifier: Apache-2.0
// pion-client whep|whip URL TOKEN [FILE.ivf]: plays a room, or publishes a file of VP8 over and over, with pion's
// defaults. Prints each kind of media when 30 of its packets have come. Ends its session on SIGTERM.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/pion/webrtc/v4"
	"github.com/pion/webrtc/v4/pkg/media"
	"github.com/pion/webrtc/v4/pkg/media/ivfreader"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func ask(method, url, token, body string, status int) (*http.Response, string) {
	request := must(http.NewRequest(method, url, strings.NewReader(body)))
	request.Header.Set("Authorization", "Bearer "+token)
	request.Header.Set("Content-Type", "application/sdp")
	response := must(http.DefaultClient.Do(request))
	defer response.Body.Close()
	text := string(must(io.ReadAll(response.Body)))
	if response.StatusCode != status {
		log.Fatal(method, " was answered with ", response.Status, ": ", text)
	}
	return response, text
}

func play(peer *webrtc.PeerConnection) {
	receiving := webrtc.RTPTransceiverInit{Direction: webrtc.RTPTransceiverDirectionRecvonly}
	must(peer.AddTransceiverFromKind(webrtc.RTPCodecTypeVideo, receiving))
	must(peer.AddTransceiverFromKind(webrtc.RTPCodecTypeAudio, receiving))
	peer.OnTrack(func(track *webrtc.TrackRemote, _ *webrtc.RTPReceiver) {
		for range 30 {
			if _, _, err := track.ReadRTP(); err != nil {
				return
			}
		}
		fmt.Println(track.Kind())
	})
}

func publish(peer *webrtc.PeerConnection, path string) {
	codec := webrtc.RTPCodecCapability{MimeType: webrtc.MimeTypeVP8}
	track := must(webrtc.NewTrackLocalStaticSample(codec, "video", "pion"))
	must(peer.AddTrack(track))
	go func() {
		const period = time.Second / 30
		for {
			file := must(os.Open(path))
			reader, _, err := ivfreader.NewWith(file)
			check(err)
			for frame, _, err := reader.ParseNextFrame(); err == nil; frame, _, err = reader.ParseNextFrame() {
				check(track.WriteSample(media.Sample{Data: frame, Duration: period}))
				time.Sleep(period)
			}
			check(file.Close())
		}
	}()
}

func main() {
	ended, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	url, token := os.Args[2], os.Args[3]
	peer := must(webrtc.NewPeerConnection(webrtc.Configuration{}))
	if os.Args[1] == "whep" {
		play(peer)
	} else {
		publish(peer, os.Args[4])
	}
	gathered := webrtc.GatheringCompletePromise(peer)
	check(peer.SetLocalDescription(must(peer.CreateOffer(nil))))
	<-gathered
	made, answer := ask(http.MethodPost, url, token, peer.LocalDescription().SDP, http.StatusCreated)
	check(peer.SetRemoteDescription(webrtc.SessionDescription{Type: webrtc.SDPTypeAnswer, SDP: answer}))
	<-ended.Done()
	ask(http.MethodDelete, must(made.Location()).String(), token, "", http.StatusOK)
}

# SPDX-License-Identifier: Apache-2.0
# NestriGame: one game of a library. npm run generate writes the last field, spec.room, from nestriroom.yaml.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: nestrigames.nestri.io
spec:
  group: nestri.io
  scope: Namespaced
  names:
    kind: NestriGame
    listKind: NestriGameList
    plural: nestrigames
    singular: nestrigame
    shortNames: [ng]
    categories: [nestri]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - {name: Title, type: string, jsonPath: .spec.title, description: What the library calls it.}
        - {name: Home, type: string, jsonPath: .spec.home.of, description: Whose saved games it uses.}
        - {name: Groups, type: string, jsonPath: .spec.groups, priority: 1, description: Who sees it.}
        - {name: Sessions, type: integer, jsonPath: .status.sessions, description: People who play it now.}
        - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status', description: Whether a library offers it.}
        - {name: Reason, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason', description: Why or why not.}
        - {name: Obstacle, type: string, jsonPath: '.status.conditions[?(@.type=="Obstacle")].reason', description: What keeps it from starting.}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          type: object
          description: A game of a library. Each person who presses Play gets a NestriRoom that is made from it. Its cover is the ConfigMap NAME-cover, or on one machine NAME.jpg, .png or .webp beside the file.
          required: [spec]
          x-kubernetes-validations:
            - rule: size(self.metadata.name) <= 63
              message: metadata.name must have at most 63 characters
          properties:
            apiVersion: {type: string, description: nestri.io/v1alpha1}
            kind: {type: string, description: NestriGame}
            metadata: {type: object}
            status:
              type: object
              description: What the operator has found.
              default: {observedGeneration: -1}
              properties:
                observedGeneration: {type: integer, format: int64, minimum: -1, description: Generation of the spec that this status is about; -1 until the operator has seen the game.}
                sessions: {type: integer, format: int32, minimum: 0, description: Rooms of this game.}
                conditions:
                  type: array
                  description: Accepted says whether a room can be made of it, and Ready whether a library also offers it. Stalled appears when Accepted is false. Obstacle is there while the cluster lacks something for it, or its last start has failed. Confined says whether its sandbox fields are enforced.
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, reason, lastTransitionTime]
                    properties:
                      type: {type: string, maxLength: 316, description: "Accepted, Stalled, Confined, Obstacle or Ready."}
                      status: {type: string, enum: ["True", "False", Unknown], description: Whether it holds.}
                      reason: {type: string, minLength: 1, maxLength: 1024, description: "Accepted, Listed, NoLibrary, HostHome, InvalidSpec, MissingFile or NoSandboxProfile. Confined and Obstacle have the reasons of rooms."}
                      message: {type: string, maxLength: 32768, description: "The cause, and what to do."}
                      lastTransitionTime: {type: string, format: date-time, description: When the status last changed.}
                      observedGeneration: {type: integer, format: int64, minimum: 0, description: Generation of the spec that it is about.}
            spec:
              type: object
              description: What the game is.
              required: [title, room]
              x-kubernetes-validations:
                - rule: self.title.matches('[^ ]')
                  message: title must not be blank
                  fieldPath: .title
                - rule: "!has(self.home.name) || self.home.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')"
                  message: home.name must consist of lower-case letters, digits and hyphens, and begin and end with a letter or digit, e.g. steam
                  fieldPath: .home.name
                - rule: self.home.of == 'person' || !has(self.home.name)
                  message: home.name needs home.of person
                  fieldPath: .home.name
                - rule: self.home.of == 'none' || self.room.storage.saves.existingClaim == ''
                  message: room.storage.saves.existingClaim is shared by all players, and needs home.of none
                  fieldPath: .room.storage.saves.existingClaim
                - rule: self.room.session.visibility == 'private' && self.room.session.accessGeneration == 0
                  message: the library decides who joins a session; leave room.session.visibility and accessGeneration out
                  fieldPath: .room.session
              properties:
                title: {type: string, maxLength: 120, description: What the library calls it.}
                system: {type: string, maxLength: 40, description: "What it was made for, e.g. Game Boy. The library filters by it."}
                description: {type: string, maxLength: 2000, description: Plain text for the game's page.}
                needsKeyboard: {type: boolean, description: Whether the library warns that a gamepad is not enough to play it.}
                collect:
                  type: array
                  maxItems: 16
                  items: {type: string, minLength: 1, maxLength: 200}
                  description: "Files that a tester's session hands to the host when it ends, such as logs and dumps. A path begins in the game's folder, with ~/ in its home, or with C:/ in a Windows game's drive. * and ? match within a name, and ** any folders."
                  x-kubernetes-validations:
                    - rule: self.all(path, path.matches('^(~/|[Cc]:/|[^/~%$])') && !path.matches('^[^Cc]:|^.:[^/]') && !path.matches('(^|/)[.][.](/|$)'))
                      message: each path to collect begins in the game's folder (logs/*.txt), in its home (~/crash.dmp) or on a Windows game's drive (C:/users/*/AppData/game.log), and has no .. in it
                    - rule: self.all(path, !path.contains('\\'))
                      message: write the paths to collect with /, also those of a Windows game
                groups:
                  type: array
                  maxItems: 16
                  default: []
                  items: {type: string, minLength: 1, maxLength: 63}
                  description: Who sees it, beside hosts. Empty means everybody who is signed in. Case does not count. An entry like adults + family asks for both groups.
                home:
                  type: object
                  default: {}
                  description: Where its saved games are.
                  properties:
                    of:
                      type: string
                      enum: [person, none, host]
                      default: person
                      description: person gives each player one home for all games; none keeps nothing; host runs in the host's home directory without a sandbox, on one machine only.
                    name: {type: string, maxLength: 14, description: "Gives each player a second home, HANDLE--NAME, for the games that name it."}
                    size:
                      type: string
                      maxLength: 32
                      pattern: ^[1-9][0-9]*(Mi|Gi|Ti|M|G|T)$
                      default: 20Gi
                      description: Size of the home's volume.
                    storageClassName: {type: string, maxLength: 253, description: "Storage class of the home's volume, used when it is made."}
                # Generated from here on; do not edit.
                room:
                  type: object
                  description: The spec of a NestriRoom, without suspend, ttlSecondsAfterSuspended, storage.home and the choice of a relay. Here runner.onExit is end by default, video.codec is the host's choice for the library (at first h264), input.keyboardLayout is that of the player's device, and a session has no saves volume of its own. A size, frame rate or bitrate that is set does not follow the player's screen.
                  x-kubernetes-validations:
                    - rule: self.flavor != 'custom' || self.capture == 'test' || size(self.runner.launchCommand) > 0
                      message: flavor custom needs runner.launchCommand
                      fieldPath: .runner.launchCommand
                    - rule: self.video.encoder.type != 'hardware' || self.video.encoder.fallback != 'deny' || self.gpu.mode != 'none'
                      message: a hardware encoder without fallback needs a GPU; set gpu.mode, or video.encoder.fallback to allow
                      fieldPath: .gpu.mode
                    - rule: "!(has(self.pipeline.zeroCopy) ? self.pipeline.zeroCopy : false) || (self.video.encoder.type == 'hardware' && !self.pipeline.softwareRender)"
                      message: pipeline.zeroCopy needs video.encoder.type hardware and no pipeline.softwareRender
                      fieldPath: .pipeline.zeroCopy
                    - rule: self.video.bitDepth == 8 || (has(self.video.codec) && (self.video.codec == 'h265' || self.video.codec == 'av1'))
                      message: video.bitDepth 10 needs video.codec h265 or av1
                      fieldPath: .video.bitDepth
                    - rule: "(has(self.video.maxBitrateKbps) ? self.video.maxBitrateKbps : 8000) >= (has(self.video.bitrateKbps) ? self.video.bitrateKbps : 6000)"
                      message: video.maxBitrateKbps must be at least bitrateKbps
                      fieldPath: .video.maxBitrateKbps
                    - rule: "(has(self.video.bitrateKbps) ? self.video.bitrateKbps : 6000) >= self.video.minBitrateKbps"
                      message: video.minBitrateKbps must be at most bitrateKbps
                      fieldPath: .video.minBitrateKbps
                    - rule: self.audio.maxBitrateKbps >= self.audio.bitrateKbps
                      message: audio.maxBitrateKbps must be at least bitrateKbps
                      fieldPath: .audio.maxBitrateKbps
                    - rule: self.gpu.cardPath == '' || (self.gpu.vendor == 'auto' && self.gpu.name == '' && self.gpu.index == -1)
                      message: gpu.cardPath names one GPU already; leave vendor, name and index out
                      fieldPath: .gpu.cardPath
                    - rule: self.gpu.resourceClaimTemplateName == '' || self.gpu.allocation != 'extendedResource'
                      message: gpu.resourceClaimTemplateName needs gpu.allocation auto or resourceClaim
                      fieldPath: .gpu.resourceClaimTemplateName
                      reason: FieldValueForbidden
                    - rule: self.gpu.resourceName == '' || self.gpu.allocation != 'resourceClaim'
                      message: gpu.resourceName needs gpu.allocation auto or extendedResource
                      fieldPath: .gpu.resourceName
                      reason: FieldValueForbidden
                    - rule: self.session.seats <= self.session.maxParticipants
                      message: session.seats must be at most maxParticipants
                      fieldPath: .session.seats
                    - rule: self.session.maxDurationSeconds == 0 || self.session.maxDurationSeconds >= 60
                      message: session.maxDurationSeconds must be 0 (no limit) or at least 60
                      fieldPath: .session.maxDurationSeconds
                    - rule: self.storage.saves.existingClaim == '' || self.storage.saves.enabled
                      message: storage.saves.existingClaim needs storage.saves.enabled
                      fieldPath: .storage.saves.existingClaim
                      reason: FieldValueForbidden
                    - rule: "!has(self.storage.library.image) || (self.storage.library.existingClaim == '' && self.storage.library.readOnly)"
                      message: storage.library.image is read-only, and takes the place of a games volume; leave existingClaim and readOnly out
                      fieldPath: .storage.library.image
                      reason: FieldValueForbidden
                    - rule: "!has(self.storage.library.image) || !has(self.storage.folders) || size(self.storage.folders) == 0"
                      message: a game sees all of storage.library.image; leave storage.folders out
                      fieldPath: .storage.folders
                      reason: FieldValueForbidden
                  properties:
                    flavor:
                      type: string
                      enum:
                        - auto
                        - demo
                        - custom
                        - steam
                        - heroic
                        - lutris
                        - retroarch
                        - windows
                      default: auto
                      description: What the room runs. auto is custom if runner.launchCommand is set, and demo otherwise; demo is a free game that needs neither GPU nor account; custom runs runner.launchCommand; windows runs it with a Wine prefix for that game alone, and with DXVK.
                    capture:
                      type: string
                      enum:
                        - auto
                        - test
                        - x11
                        - wayland
                        - pipewire
                      default: auto
                      description: Where the video comes from. auto uses the best that the runner has; test is a moving test pattern without a game; pipewire means wayland.
                    runner:
                      type: object
                      default: {}
                      description: The program and its container.
                      properties:
                        image:
                          type: string
                          maxLength: 512
                          default: ""
                          description: Container image. It must be built FROM a Nestri runner image and keep its ENTRYPOINT; name the game in launchCommand. Empty uses the flavor's image from the operator's configuration. Not used without a cluster.
                        imagePullPolicy:
                          type: string
                          enum:
                            - IfNotPresent
                            - Always
                            - Never
                          default: IfNotPresent
                          description: When the image is pulled. A tag that moves, such as latest, needs Always. Not used without a cluster.
                        imagePullSecrets:
                          type: array
                          maxItems: 8
                          description: Secrets of the room's namespace with registry credentials, in addition to images.pullSecrets of the chart. Not used without a cluster.
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                          items:
                            type: object
                            required:
                              - name
                            properties:
                              name:
                                type: string
                                maxLength: 253
                                pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                description: Name of the Secret.
                        launchCommand:
                          type: array
                          maxItems: 32
                          default: []
                          items:
                            type: string
                            maxLength: 1024
                          description: Program and arguments, without a shell. Empty uses the flavor's own command.
                        workingDirectory:
                          type: string
                          maxLength: 1024
                          pattern: ^[^\x00-\x1f]*$
                          default: ""
                          description: Folder in which the game starts, for games that open their files by relative paths. A program such as ./game is looked for there. ~ is the home folder. Empty is the home folder too, or the folder of storage.library.image if neither launchCommand nor env names that folder.
                        onExit:
                          type: string
                          enum:
                            - restart
                            - end
                          default: end
                          description: What happens when the game quits. end ends the room; on a cluster it sleeps until a player presses Play.
                        logGameOutput:
                          type: boolean
                          description: Whether the game's output goes into the runner's log, as text and at most 50 lines a second.
                        allowSandbox:
                          type: boolean
                          default: false
                          description: Whether the game may build a sandbox of its own, as Proton does in Heroic and Lutris. Such a pod does not pass Pod Security restricted. The flavor steam always may.
                        acceptSteamLicense:
                          type: boolean
                          default: false
                          description: Whether you accept Steam's licence, so that its installer does not ask in the room.
                        env:
                          type: array
                          maxItems: 64
                          default: []
                          description: Environment of the game.
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                          items:
                            type: object
                            required:
                              - name
                            x-kubernetes-validations:
                              - rule: "!(self.name.startsWith('NESTRI_') || self.name in ['RELAY_URL', 'RESOLUTION', 'FRAMERATE', 'DISPLAY', 'PATH', 'LD_PRELOAD'])"
                                message: names that start with NESTRI_, and RELAY_URL, RESOLUTION, FRAMERATE, DISPLAY, PATH and LD_PRELOAD, belong to the runner
                                fieldPath: .name
                              - rule: "!(has(self.value) && has(self.valueFrom))"
                                message: at most one of value and valueFrom may be set
                            properties:
                              name:
                                type: string
                                maxLength: 128
                                pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                                description: Name of the variable.
                              value:
                                type: string
                                maxLength: 4096
                                description: Its value.
                              valueFrom:
                                type: object
                                description: Takes the value from a Secret or ConfigMap of the namespace, as in a pod's spec. Not possible without a cluster.
                                properties:
                                  secretKeyRef:
                                    type: object
                                    required:
                                      - name
                                      - key
                                    description: A key of a Secret.
                                    properties:
                                      name:
                                        type: string
                                        maxLength: 253
                                        description: Name of the Secret.
                                      key:
                                        type: string
                                        maxLength: 253
                                        description: Key in it.
                                      optional:
                                        type: boolean
                                        description: Whether it may be absent.
                                  configMapKeyRef:
                                    type: object
                                    required:
                                      - name
                                      - key
                                    description: A key of a ConfigMap.
                                    properties:
                                      name:
                                        type: string
                                        maxLength: 253
                                        description: Name of the ConfigMap.
                                      key:
                                        type: string
                                        maxLength: 253
                                        description: Key in it.
                                      optional:
                                        type: boolean
                                        description: Whether it may be absent.
                    display:
                      type: object
                      default: {}
                      description: Size and rate of the picture.
                      properties:
                        widthPixels:
                          type: integer
                          format: int32
                          minimum: 320
                          maximum: 7680
                          multipleOf: 2
                          description: Width of the desktop and of the video; even, because 4:2:0 video halves it.
                        heightPixels:
                          type: integer
                          format: int32
                          minimum: 240
                          maximum: 4320
                          multipleOf: 2
                          description: Height of the desktop and of the video; even, because 4:2:0 video halves it.
                        framerate:
                          type: integer
                          format: int32
                          minimum: 5
                          maximum: 240
                          description: Frames per second.
                        refreshRateHz:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 500
                          default: 0
                          description: Refresh rate of the desktop, and so the frame rate of games with vertical sync. 0 means 60, or framerate if that is higher.
                        maxGameFps:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 1000
                          description: The most frames a second that the game may draw, also without vertical sync. 0 lifts the limit. If it is not set, the limit is 125, or the refresh rate if that is higher.
                        followPlayer:
                          type: boolean
                          default: false
                          description: Whether desktop and video take the size and shape of the first player's window, with at most widthPixels times heightPixels pixels.
                        pixelArt:
                          type: boolean
                          description: Whether the video is enlarged without smoothing. Give such a game twice its own width and height.
                        aspectRatio:
                          type: string
                          maxLength: 5
                          pattern: ^[1-9][0-9]?:[1-9][0-9]?$
                          description: Shape to which the desktop is stretched if the game's pixels are not square, e.g. "4:3". The video then keeps its size on a slow connection. Ignored with followPlayer.
                    video:
                      type: object
                      default: {}
                      description: How the picture is encoded.
                      properties:
                        codec:
                          type: string
                          enum:
                            - h264
                            - h265
                            - av1
                            - vp8
                          description: Video codec. Most browsers decode h264; h265 needs nestri view or a browser with a hardware decoder.
                        encoder:
                          type: object
                          default: {}
                          description: Which encoder is used.
                          properties:
                            type:
                              type: string
                              enum:
                                - hardware
                                - software
                              default: hardware
                              description: Kind of encoder to try first.
                            name:
                              type: string
                              maxLength: 64
                              pattern: ^([A-Za-z0-9][A-Za-z0-9_-]*)?$
                              default: ""
                              description: GStreamer element to use, e.g. nvh264enc or x264enc. Empty chooses the best one that works.
                            fallback:
                              type: string
                              enum:
                                - allow
                                - deny
                              default: allow
                              description: Whether to use another encoder if the wanted one does not work. deny fails the room instead. The status has the reason in both cases.
                        rateControl:
                          type: string
                          enum:
                            - cbr
                            - vbr
                            - cqp
                          default: cbr
                          description: Constant bitrate, variable bitrate up to maxBitrateKbps, or constant quality.
                        cqp:
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 51
                          default: 26
                          description: Quantizer, used only with rateControl cqp. Lower is better and larger.
                        bitDepth:
                          type: integer
                          format: int32
                          enum:
                            - 8
                            - 10
                          default: 8
                          description: Bits per colour sample. 10 needs codec h265 or av1, and gives smoother gradients.
                        h264Profile:
                          type: string
                          enum:
                            - baseline
                            - high
                          description: Profile of a GPU's H.264. high is sharper at the same bitrate, but Firefox and Safari refuse it. A change applies from the next runner.
                        preferredFormat:
                          type: string
                          enum:
                            - h264
                            - h264-high
                            - h265
                            - av1
                            - vp8
                          description: The room starts with codec, and moves to this format when its players can decode it and the GPU encodes it. A library sets it if the device that starts a session lacks the game's codec.
                        matchDevice:
                          type: boolean
                          description: Sends AV1, H.265 or H.264 High instead of codec if the GPU passes a trial of it and the players' devices decode it in hardware. In a NestriGame, it also sets each session's hardwareMode from the player's screen, but keeps the values that the game sets. It is on by default, but then keeps a codec or h264Profile that the file sets. Does nothing without a hardware encoder.
                        hardwareMode:
                          type: object
                          required:
                            - widthPixels
                            - heightPixels
                            - framerate
                            - bitrateKbps
                            - maxBitrateKbps
                          description: Replaces the size and frame rate of display, and the bitrates, if a hardware encoder passes its trial.
                          x-kubernetes-validations:
                            - rule: self.maxBitrateKbps >= self.bitrateKbps
                              message: video.hardwareMode.maxBitrateKbps must be at least bitrateKbps
                              fieldPath: .maxBitrateKbps
                          properties:
                            widthPixels:
                              type: integer
                              format: int32
                              minimum: 320
                              maximum: 7680
                              multipleOf: 2
                              description: Width of the desktop and of the video.
                            heightPixels:
                              type: integer
                              format: int32
                              minimum: 240
                              maximum: 4320
                              multipleOf: 2
                              description: Height of the desktop and of the video.
                            framerate:
                              type: integer
                              format: int32
                              minimum: 5
                              maximum: 240
                              description: Frames per second.
                            bitrateKbps:
                              type: integer
                              format: int32
                              minimum: 100
                              maximum: 200000
                              description: Bitrate at which the encoder starts.
                            maxBitrateKbps:
                              type: integer
                              format: int32
                              minimum: 100
                              maximum: 200000
                              description: Highest bitrate.
                        adaptiveResolution:
                          type: boolean
                          default: true
                          description: Scales the video down while the connection is too slow for its size. The desktop keeps its size. A change applies from the next runner.
                        maxSize:
                          type: string
                          maxLength: 9
                          pattern: ^[1-9][0-9]{2,3}x[1-9][0-9]{2,3}$
                          description: Largest video that a Moonlight app can ask for, and that matchDevice chooses in a library, e.g. 1920x1080. Only the number of pixels counts. By default it is the desktop's size, which limits matchDevice only if the game sets it.
                        secondRendition:
                          type: boolean
                          default: true
                          description: Runs a second encoder while a viewer's connection is too slow for the first seat's stream. If false, the one stream follows the slowest seated player. A change applies from the next runner.
                        bitrateKbps:
                          type: integer
                          format: int32
                          minimum: 100
                          maximum: 200000
                          description: Bitrate at which the encoder starts. Changed bitrates apply from the next runner.
                        maxBitrateKbps:
                          type: integer
                          format: int32
                          minimum: 100
                          maximum: 200000
                          description: Highest bitrate, used when the player's link allows it.
                        minBitrateKbps:
                          type: integer
                          format: int32
                          minimum: 100
                          maximum: 200000
                          default: 500
                          description: Lowest bitrate, used when the player's link is slow.
                        latencyControl:
                          type: string
                          enum:
                            - lowest-latency
                            - highest-quality
                          default: lowest-latency
                          description: What the encoder is optimised for.
                        keyframeIntervalSeconds:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 60
                          default: 0
                          description: Time between periodic key frames. 0 makes them only on demand, when a viewer joins or loses a frame.
                    audio:
                      type: object
                      default: {}
                      description: How the sound is captured and encoded.
                      properties:
                        captureMethod:
                          type: string
                          enum:
                            - pipewire
                            - pulseaudio
                            - alsa
                            - none
                          description: The room's own sound server. alsa is pulseaudio for games that use ALSA; none streams no sound.
                        microphone:
                          type: boolean
                          default: false
                          description: Whether the room's programs can hear players' microphones. Browsers allow this only on pages with HTTPS.
                        codec:
                          type: string
                          enum:
                            - opus
                          default: opus
                          description: Audio codec.
                        rateControl:
                          type: string
                          enum:
                            - cbr
                            - vbr
                          default: cbr
                          description: Constant or variable bitrate.
                        bitrateKbps:
                          type: integer
                          format: int32
                          minimum: 6
                          maximum: 510
                          default: 128
                          description: Audio bitrate.
                        maxBitrateKbps:
                          type: integer
                          format: int32
                          minimum: 6
                          maximum: 510
                          default: 192
                          description: Peak bitrate with rateControl vbr. At least bitrateKbps.
                        channels:
                          type: integer
                          format: int32
                          enum:
                            - 1
                            - 2
                            - 6
                          default: 2
                          description: Audio channels; 6 is 5.1 sound.
                        frameMs:
                          type: integer
                          format: int32
                          enum:
                            - 5
                            - 10
                          default: 10
                          description: Length of an Opus frame. A library with a Moonlight gateway always uses 5, with rateControl cbr. With both, libopus 1.3 (Debian 12) separates left and right poorly.
                    pipeline:
                      type: object
                      default: {}
                      description: Memory paths between renderer and encoder.
                      properties:
                        zeroCopy:
                          type: boolean
                          description: Hands frames from the GPU's renderer to its encoder without a copy. Needs a hardware encoder.
                        autoZeroCopy:
                          type: boolean
                          description: Uses zero copy if the GPU passes a trial of it, and copies frames otherwise. It is on by default, unless the file sets zeroCopy to false. Does nothing without a hardware encoder, or with zeroCopy.
                        softwareRender:
                          type: boolean
                          default: false
                          description: Renders the desktop on the CPU even if there is a GPU.
                    gpu:
                      type: object
                      default: {}
                      description: The GPU that the room asks for.
                      properties:
                        mode:
                          type: string
                          enum:
                            - exclusive
                            - shared
                            - none
                            - auto
                          default: exclusive
                          description: Whether the room gets a GPU of its own, a share of one, or none and encodes on the CPU. auto takes a GPU if one is free at the start, and the CPU otherwise. Without a cluster all but none mean that a GPU is used if there is one.
                        vendor:
                          type: string
                          enum:
                            - auto
                            - nvidia
                            - amd
                            - intel
                          default: auto
                          description: Maker of the GPU. On a cluster, auto takes one that has a free GPU.
                        name:
                          type: string
                          maxLength: 128
                          pattern: ^([!-~]([ -~]*[!-~])?)?$
                          default: ""
                          description: Part of the GPU's model name, in upper or lower case. Empty accepts any.
                        index:
                          type: integer
                          format: int32
                          minimum: -1
                          maximum: 15
                          default: -1
                          description: Index among the GPUs that fit vendor and name; -1 prefers a discrete card.
                        cardPath:
                          type: string
                          maxLength: 64
                          pattern: ^(/dev/dri/(card|renderD)[0-9]+)?$
                          default: ""
                          description: Device node of the GPU, e.g. /dev/dri/renderD128. Empty chooses by vendor, name and index.
                        count:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 8
                          default: 1
                          description: How many GPUs the room gets on a cluster.
                        minMemoryMiB:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 1048576
                          default: 0
                          description: Minimum memory of the GPU in MiB; 0 accepts any. With mode shared and a DRA driver, the room books this much of its card. If the driver shares cards by memory, 0 books 4096.
                        allocation:
                          type: string
                          enum:
                            - auto
                            - extendedResource
                            - resourceClaim
                          default: auto
                          description: How the cluster hands out the GPU, by a device plugin's resource or by a resource claim (DRA).
                        resourceName:
                          type: string
                          maxLength: 253
                          default: ""
                          description: Extended resource to ask for, e.g. nvidia.com/gpu.shared. Empty uses the vendor's.
                        resourceClaimTemplateName:
                          type: string
                          maxLength: 253
                          default: ""
                          description: ResourceClaimTemplate of the namespace to use. Empty makes one.
                        runtimeClassName:
                          type: string
                          maxLength: 253
                          default: ""
                          description: RuntimeClass of the pod. Empty uses the vendor's from the operator's configuration.
                    session:
                      type: object
                      default: {}
                      description: Who may take part, and for how long.
                      properties:
                        maxParticipants:
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 10000
                          default: 64
                          description: Maximum number of viewers at the same time, including players.
                        seats:
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 16
                          default: 1
                          description: Maximum number of players who send input at the same time.
                        visibility:
                          type: string
                          enum:
                            - private
                            - public
                          default: private
                          description: Whether the relay's room list shows the room to callers without a link. Joining needs a link in both cases.
                        accessGeneration:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 2147483647
                          default: 0
                          description: Raising it revokes all earlier links and disconnects their viewers. On a cluster, a new room needs no higher value than a deleted one of the same name, whose links never open it.
                        pauseWithoutPlayers:
                          type: boolean
                          default: false
                          description: Whether the game's processes are stopped while no player is in a seat. Leave it off for online games and downloads.
                        idleTimeoutSeconds:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 604800
                          description: How long a room on a cluster may have no viewers, or no video, before it is suspended; 0 never suspends it. In a library, a value other than 0 is also how long a paused game waits, which is one hour if the game sets none.
                        spectatorTimeoutSeconds:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 604800
                          default: 0
                          description: How long a room on a cluster may have spectators but no player before it is suspended; 0 sets no limit.
                        maxDurationSeconds:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 604800
                          default: 0
                          description: Maximum length of one session, at least 60; 0 sets no limit.
                        startTimeoutSeconds:
                          type: integer
                          format: int32
                          minimum: 10
                          maximum: 3600
                          default: 300
                          description: How long the room may take to become ready once its pod has a node.
                        maxQueueSeconds:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 604800
                          default: 0
                          description: How long the pod may wait for a node, for example until a GPU is free; 0 waits forever.
                        terminationGracePeriodSeconds:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 3600
                          default: 30
                          description: How long the game has to save and end.
                        restartPolicy:
                          type: string
                          enum:
                            - Never
                            - BeforeReady
                            - Always
                          default: BeforeReady
                          description: When a failed runner pod is replaced.
                    disruption:
                      type: object
                      default: {}
                      description: What the cluster may do to a running room.
                      properties:
                        evictionSafe:
                          type: string
                          enum:
                            - Never
                            - OnUpgrade
                            - Always
                          default: Never
                          description: When the runner may be evicted. With Never, a drain waits while people are in the room, see docs/maintenance.md. Autoscalers evict it only with Always. A drain may always evict a paused ROM whose state is on a volume.
                    storage:
                      type: object
                      default: {}
                      description: Volumes of the room. Without a cluster only home and folders matter.
                      properties:
                        folders:
                          type: array
                          maxItems: 512
                          description: Folders and files that the game sees besides its own folder. On a cluster, they are paths below storage.library.mountPath, and hide the rest of the games volume.
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - path
                          items:
                            type: object
                            required:
                              - path
                            properties:
                              path:
                                type: string
                                maxLength: 1024
                                pattern: ^~?/[^\x00-\x1f]*$
                                description: An absolute path, or one that starts with ~/ for your home directory.
                              readOnly:
                                type: boolean
                                default: true
                                description: Whether the game can only read it.
                        files:
                          type: array
                          maxItems: 16
                          description: Keys of ConfigMaps and Secrets of the namespace, as read-only files in /etc/game. Players may be able to read them. Those of the operator and the chart are refused. Not possible without a cluster.
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys:
                            - name
                          items:
                            type: object
                            required:
                              - name
                            x-kubernetes-validations:
                              - rule: has(self.configMapKeyRef) != has(self.secretKeyRef)
                                message: a file needs either configMapKeyRef or secretKeyRef
                            properties:
                              name:
                                type: string
                                maxLength: 253
                                pattern: ^\.?[A-Za-z0-9_][-._A-Za-z0-9 ]*$
                                description: Name of the file.
                              configMapKeyRef:
                                type: object
                                required:
                                  - name
                                  - key
                                description: A key of a ConfigMap.
                                properties:
                                  name:
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                    description: Name of the ConfigMap.
                                  key:
                                    type: string
                                    maxLength: 253
                                    pattern: ^[-._a-zA-Z0-9]+$
                                    description: Key in it.
                              secretKeyRef:
                                type: object
                                required:
                                  - name
                                  - key
                                description: A key of a Secret.
                                properties:
                                  name:
                                    type: string
                                    maxLength: 253
                                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                                    description: Name of the Secret.
                                  key:
                                    type: string
                                    maxLength: 253
                                    pattern: ^[-._a-zA-Z0-9]+$
                                    description: Key in it.
                        saves:
                          type: object
                          default: {}
                          description: Home folder of the game, kept over suspension.
                          properties:
                            enabled:
                              type: boolean
                              default: true
                              description: Whether the home folder is kept on a volume.
                            existingClaim:
                              type: string
                              maxLength: 253
                              default: ""
                              description: PersistentVolumeClaim to use. Empty makes one.
                            size:
                              type: string
                              maxLength: 32
                              pattern: ^[1-9][0-9]*(Mi|Gi|Ti|M|G|T)$
                              default: 10Gi
                              description: Size of the new volume.
                            storageClassName:
                              type: string
                              maxLength: 253
                              description: Storage class of the volume. If it is missing, the cluster's default is used.
                            retain:
                              type: boolean
                              default: true
                              description: Whether the volume outlives the room. Switching it on keeps an existing volume; switching it off affects only a volume that is created later.
                            mountPath:
                              type: string
                              maxLength: 256
                              pattern: ^/[^\x00-\x1f:]+$
                              default: /home/nestri
                              description: Where it is mounted, or home in its place.
                        library:
                          type: object
                          default: {}
                          description: The games volume, with installed games that rooms share, or an image with one game's files.
                          properties:
                            existingClaim:
                              type: string
                              maxLength: 253
                              default: ""
                              description: PersistentVolumeClaim with the files. Empty mounts none.
                            image:
                              type: string
                              maxLength: 512
                              pattern: ^[A-Za-z0-9\[][!-~]*$
                              description: Container image with the game's files, as nestri push makes it, in place of existingClaim. Each new runner pulls it, with runner.imagePullSecrets. It needs Kubernetes 1.35, or the feature gate ImageVolume. Not possible without a cluster.
                            mirrorMiB:
                              type: integer
                              format: int32
                              minimum: 0
                              maximum: 65536
                              description: How much of the game's folder is copied into the home for a session, so that the game can change those files. If it is not set, 256; with the flavor windows, up to 512 by the game's size. With 0, the game cannot save beside its files.
                            readOnly:
                              type: boolean
                              default: true
                              description: Whether the game can only read it.
                            mountPath:
                              type: string
                              maxLength: 256
                              pattern: ^/[^\x00-\x1f:]+$
                              default: /games
                              description: Where it is mounted.
                    pod:
                      type: object
                      description: What service meshes, policies and cost tools need to see on the runner pod. A change applies to the next runner.
                      properties:
                        labels:
                          type: object
                          maxProperties: 32
                          default: {}
                          additionalProperties:
                            type: string
                            maxLength: 63
                          description: More labels. They replace none of the operator's, and names that begin with nestri.io/ are left out.
                        annotations:
                          type: object
                          maxProperties: 32
                          default: {}
                          additionalProperties:
                            type: string
                            maxLength: 4096
                          description: More annotations, by the same rules.
                        serviceAccountName:
                          type: string
                          maxLength: 253
                          default: ""
                          description: Service account, whose token is not mounted. Empty uses the namespace's default.
                    scheduling:
                      type: object
                      default: {}
                      description: Where the runner pod may run on a cluster.
                      properties:
                        nodeSelector:
                          type: object
                          maxProperties: 32
                          default: {}
                          additionalProperties:
                            type: string
                            maxLength: 63
                          description: Labels that the node must have.
                        tolerations:
                          type: array
                          maxItems: 32
                          default: []
                          description: Taints that the pod tolerates, as in a pod's spec.
                          items:
                            type: object
                            properties:
                              key:
                                type: string
                                maxLength: 316
                                description: Key of the taint.
                              operator:
                                type: string
                                enum:
                                  - Exists
                                  - Equal
                                description: How the value is compared.
                              value:
                                type: string
                                maxLength: 63
                                description: Value of the taint.
                              effect:
                                type: string
                                enum:
                                  - NoSchedule
                                  - PreferNoSchedule
                                  - NoExecute
                                description: Effect of the taint.
                              tolerationSeconds:
                                type: integer
                                format: int64
                                description: Seconds for which a NoExecute taint is tolerated.
                        affinity:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                          description: Affinity of the pod, as in a pod's spec.
                        priorityClassName:
                          type: string
                          maxLength: 253
                          default: ""
                          description: PriorityClass of the pod.
                        queueName:
                          type: string
                          maxLength: 253
                          default: ""
                          description: Kueue LocalQueue that the pod waits in.
                        schedulerName:
                          type: string
                          maxLength: 253
                          default: ""
                          description: Scheduler of the pod. Empty uses the cluster's.
                    sandbox:
                      type: object
                      description: What the game can reach. On one machine, a room with this field runs in the sandbox. On a cluster, every game is confined, and the condition Confined says what cannot be enforced.
                      properties:
                        enforce:
                          type: boolean
                          description: Has no effect, because a cluster always applies network and storage.folders.
                        network:
                          type: string
                          enum:
                            - none
                            - internet
                            - host
                          description: What the game can connect to. internet leaves out the LAN and this machine; host includes them. If it is not set, it is internet, or on one machine what --network says.
                    resources:
                      type: object
                      default: {}
                      description: CPU and memory of the runner's container on a cluster. A limit of memory that the file sets also applies in the sandbox of npm start.
                      properties:
                        requests:
                          type: object
                          maxProperties: 16
                          default:
                            cpu: "2"
                            memory: 4Gi
                          description: What is reserved. Requests that leave memory out keep its default, unless its limit is changed.
                          additionalProperties:
                            x-kubernetes-int-or-string: true
                            anyOf:
                              - type: integer
                              - type: string
                            maxLength: 32
                            pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$
                        limits:
                          type: object
                          maxProperties: 16
                          description: What the pod must not exceed. Limits that leave memory out keep its default, if the request for memory fits into that.
                          additionalProperties:
                            x-kubernetes-int-or-string: true
                            anyOf:
                              - type: integer
                              - type: string
                            maxLength: 32
                            pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$
                    input:
                      type: object
                      default: {}
                      description: How input reaches the game.
                      properties:
                        gamepads:
                          type: integer
                          format: int32
                          minimum: 0
                          maximum: 16
                          default: 1
                          description: How many gamepads are plugged in before the game starts, for games that look for them only once. Players' gamepads take them over; further ones are plugged in as they come.
                        gamepadMapping:
                          type: array
                          maxItems: 16
                          description: Turns gamepads into keys and pointer, for games that read no gamepad. One entry for each seat; the last also serves all further seats. The game does not see a mapped gamepad.
                          items:
                            type: object
                            description: The mapping of one seat. If it binds nothing, the game gets that seat's gamepads.
                            properties:
                              preset:
                                type: string
                                enum:
                                  - none
                                  - arrows
                                  - wasd
                                  - mouse
                                  - two-players
                                description: Ready-made bindings to start from (docs/gamepads.md).
                              bindings:
                                type: array
                                maxItems: 64
                                description: They replace what the preset binds to the same controls.
                                items:
                                  type: object
                                  description: What one control does.
                                  required:
                                    - control
                                    - to
                                  properties:
                                    control:
                                      type: string
                                      enum:
                                        - south
                                        - east
                                        - west
                                        - north
                                        - leftShoulder
                                        - rightShoulder
                                        - back
                                        - start
                                        - guide
                                        - leftStick
                                        - rightStick
                                        - up
                                        - down
                                        - left
                                        - right
                                        - leftTrigger
                                        - rightTrigger
                                        - leftStickUp
                                        - leftStickDown
                                        - leftStickLeft
                                        - leftStickRight
                                        - rightStickUp
                                        - rightStickDown
                                        - rightStickLeft
                                        - rightStickRight
                                      description: A button, a trigger, or a direction of a stick. On an Xbox gamepad, south is A, east B, west X and north Y.
                                    to:
                                      type: array
                                      maxItems: 4
                                      items:
                                        type: string
                                        enum:
                                          - KeyA
                                          - KeyB
                                          - KeyC
                                          - KeyD
                                          - KeyE
                                          - KeyF
                                          - KeyG
                                          - KeyH
                                          - KeyI
                                          - KeyJ
                                          - KeyK
                                          - KeyL
                                          - KeyM
                                          - KeyN
                                          - KeyO
                                          - KeyP
                                          - KeyQ
                                          - KeyR
                                          - KeyS
                                          - KeyT
                                          - KeyU
                                          - KeyV
                                          - KeyW
                                          - KeyX
                                          - KeyY
                                          - KeyZ
                                          - Digit0
                                          - Digit1
                                          - Digit2
                                          - Digit3
                                          - Digit4
                                          - Digit5
                                          - Digit6
                                          - Digit7
                                          - Digit8
                                          - Digit9
                                          - F1
                                          - F2
                                          - F3
                                          - F4
                                          - F5
                                          - F6
                                          - F7
                                          - F8
                                          - F9
                                          - F10
                                          - F11
                                          - F12
                                          - ArrowUp
                                          - ArrowDown
                                          - ArrowLeft
                                          - ArrowRight
                                          - Enter
                                          - Escape
                                          - Space
                                          - Tab
                                          - Backspace
                                          - ShiftLeft
                                          - ShiftRight
                                          - ControlLeft
                                          - ControlRight
                                          - AltLeft
                                          - AltRight
                                          - Insert
                                          - Delete
                                          - Home
                                          - End
                                          - PageUp
                                          - PageDown
                                          - Pause
                                          - Backquote
                                          - Minus
                                          - Equal
                                          - BracketLeft
                                          - BracketRight
                                          - Backslash
                                          - IntlBackslash
                                          - Semicolon
                                          - Quote
                                          - Comma
                                          - Period
                                          - Slash
                                          - Numpad0
                                          - Numpad1
                                          - Numpad2
                                          - Numpad3
                                          - Numpad4
                                          - Numpad5
                                          - Numpad6
                                          - Numpad7
                                          - Numpad8
                                          - Numpad9
                                          - NumpadAdd
                                          - NumpadSubtract
                                          - NumpadMultiply
                                          - NumpadDivide
                                          - NumpadDecimal
                                          - NumpadEnter
                                          - MouseLeft
                                          - MouseRight
                                          - MouseMiddle
                                          - WheelUp
                                          - WheelDown
                                          - PointerUp
                                          - PointerDown
                                          - PointerLeft
                                          - PointerRight
                                      description: Keys by their position, as KeyboardEvent.code names them, mouse buttons, or directions of wheel and pointer. All are held together. An empty list unbinds the control.
                        uinput:
                          type: boolean
                          default: true
                          description: Whether the pod asks for the cluster's input device, if there is one. Keyboard and mouse also work without it.
                        keyboardLayout:
                          type: string
                          maxLength: 64
                          pattern: ^[a-z][A-Za-z0-9_]*(\([A-Za-z0-9_-]+\))?$
                          description: Layout of the game's keyboard, as XKB names it, with a variant in brackets, e.g. de, fr or us(intl). Keys are sent by their position, so choose the layout of the players.
                        clipboard:
                          type: boolean
                          default: true
                          description: Whether players can paste text into the room's programs and copy text out of them.

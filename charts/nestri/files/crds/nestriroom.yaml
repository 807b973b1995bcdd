# SPDX-License-Identifier: Apache-2.0
# NestriRoom: one game in one room. This file is the source of truth: the TypeScript types, the defaults of the runner's
# environment and docs/configuration.md are generated from it (npm run generate), and `npm start` validates with it.
# Enum values are the tokens of the runner's environment, so that a value here is the value there.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: nestrirooms.nestri.io
spec:
  group: nestri.io
  scope: Namespaced
  names:
    kind: NestriRoom
    listKind: NestriRoomList
    plural: nestrirooms
    singular: nestriroom
    shortNames: [nr]
    categories: [nestri]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
        # A room is one runner. The scale is there so that the disruption controller can count the runners of rooms, which
        # it does by the scale of a pod's owner: a PodDisruptionBudget with maxUnavailable covers rooms as it covers
        # Deployments.
        scale:
          specReplicasPath: .spec.replicas
          statusReplicasPath: .status.replicas
          labelSelectorPath: .status.selector
      selectableFields:
        - jsonPath: .spec.relayRef.name
        - jsonPath: .status.phase
        - jsonPath: .status.nodeName
      additionalPrinterColumns:
        - {name: Phase, type: string, jsonPath: .status.phase, description: Summary of the conditions}
        - {name: Flavor, type: string, jsonPath: .spec.flavor, description: What the room runs}
        - {name: Width, type: integer, jsonPath: .spec.display.widthPixels, priority: 1, description: Width of the picture in pixels}
        - {name: Height, type: integer, jsonPath: .spec.display.heightPixels, priority: 1, description: Height of the picture in pixels}
        - {name: FPS, type: integer, jsonPath: .spec.display.framerate, description: Frames per second}
        - {name: GPU, type: string, jsonPath: .spec.gpu.mode, description: How the room uses a GPU}
        - {name: Relay, type: string, jsonPath: .status.relay.name, description: NestriRelay that carries the room}
        - {name: Node, type: string, jsonPath: .status.nodeName, priority: 1, description: Node of the runner}
        - {name: Viewers, type: integer, jsonPath: .status.participants.count, description: Viewers in the room}
        - {name: Encoder, type: string, jsonPath: .status.encoder.name, priority: 1, description: Encoder that is really used}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp, description: Time since the room was made}
        # New columns go last, because scripts count columns.
        - {name: Reason, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason', description: "What the room waits for, or Ready"}
        - {name: Person, type: string, jsonPath: '.metadata.labels.nestri\.io/person', priority: 1, description: Owner of a library's session}
        - {name: Game, type: string, jsonPath: '.metadata.labels.nestri\.io/game', priority: 1, description: NestriGame of a library's session}
        - {name: Relay-Pod, type: string, jsonPath: .status.relay.pod, priority: 1, description: Relay pod that carries the room}
        - {name: Renderer, type: string, jsonPath: .status.encoder.renderer, priority: 1, description: "GPU that draws the game, or software"}
        - {name: CPU-Reason, type: string, jsonPath: .status.encoder.cpuReason, priority: 1, description: Why the CPU draws or encodes}
        - {name: Game-State, type: string, jsonPath: '.status.conditions[?(@.type=="GameRunning")].reason', priority: 1, description: Whether the game has a window and stays up}
        - {name: Crashes, type: integer, jsonPath: .status.gameCrashes.count, priority: 1, description: Crashes of the game in this session}
      schema:
        openAPIV3Schema:
          type: object
          description: One game in one room, streamed to any number of viewers.
          required: [spec]
          x-kubernetes-validations:
            - rule: size(self.metadata.name) <= 63
              message: metadata.name must have at most 63 characters
            - rule: >-
                !has(oldSelf.status) || !has(oldSelf.status.timestamps) || !has(oldSelf.status.timestamps.scheduledAt)
                || (has(self.spec.storage.saves.storageClassName) ? self.spec.storage.saves.storageClassName : '')
                == (has(oldSelf.spec.storage.saves.storageClassName) ? oldSelf.spec.storage.saves.storageClassName : '')
              message: storage.saves.storageClassName cannot change once the room has run, because a volume keeps its class; name another volume in storage.saves.existingClaim
              fieldPath: .spec.storage.saves.storageClassName
              reason: FieldValueForbidden
            - rule: >-
                !has(oldSelf.status) || !has(oldSelf.status.epoch) || oldSelf.status.epoch == 0
                || self.spec.storage.saves.retain || !oldSelf.spec.storage.saves.retain
              message: storage.saves.retain cannot be switched off once the room has run, because the volume may hold saved games; delete the PersistentVolumeClaim yourself
              fieldPath: .spec.storage.saves.retain
              reason: FieldValueForbidden
          properties:
            apiVersion:
              type: string
              description: nestri.io/v1alpha1
            kind:
              type: string
              description: NestriRoom
            metadata:
              type: object
            spec:
              type: object
              description: What the room should be.
              x-kubernetes-validations:
                - rule: self.flavor != 'custom' || self.capture == 'test' || size(self.runner.launchCommand) > 0
                  message: flavor custom needs runner.launchCommand
                  fieldPath: .runner.launchCommand
                - rule: self.video.encoder.type != 'hardware' || self.video.encoder.fallback != 'deny' || self.gpu.mode != 'none'
                  message: a hardware encoder without fallback needs a GPU; set gpu.mode, or video.encoder.fallback to allow
                  fieldPath: .gpu.mode
                - rule: '!self.pipeline.zeroCopy || (self.video.encoder.type == ''hardware'' && !self.pipeline.softwareRender)'
                  message: pipeline.zeroCopy needs video.encoder.type hardware and no pipeline.softwareRender
                  fieldPath: .pipeline.zeroCopy
                - rule: self.video.bitDepth == 8 || (has(self.video.codec) && (self.video.codec == 'h265' || self.video.codec == 'av1'))
                  message: video.bitDepth 10 needs video.codec h265 or av1
                  fieldPath: .video.bitDepth
                - rule: self.video.maxBitrateKbps >= self.video.bitrateKbps
                  message: video.maxBitrateKbps must be at least bitrateKbps
                  fieldPath: .video.maxBitrateKbps
                - rule: self.video.bitrateKbps >= self.video.minBitrateKbps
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
                - rule: '(self.relayURL == '''' ? 0 : 1) + (self.relayRef.name == '''' ? 0 : 1) + (size(self.relaySelector.matchLabels) == 0 ? 0 : 1) <= 1'
                  message: at most one of relayRef, relaySelector and relayURL may be set
                - rule: self.relayRef.namespace == '' || self.relayRef.name != ''
                  message: relayRef.namespace needs relayRef.name
                  fieldPath: .relayRef.name
                  reason: FieldValueRequired
                - rule: self.relayTokenSecret.name == '' || self.relayURL != ''
                  message: relayTokenSecret is for relayURL; a NestriRelay's tokens are made by the operator
                  fieldPath: .relayTokenSecret.name
                  reason: FieldValueForbidden
                - rule: self.storage.saves.existingClaim == '' || self.storage.saves.enabled
                  message: storage.saves.existingClaim needs storage.saves.enabled
                  fieldPath: .storage.saves.existingClaim
                  reason: FieldValueForbidden
                - rule: '!has(self.storage.library.image) || (self.storage.library.existingClaim == '''' && self.storage.library.readOnly)'
                  message: storage.library.image is read-only, and takes the place of a games volume; leave existingClaim and readOnly out
                  fieldPath: .storage.library.image
                  reason: FieldValueForbidden
                - rule: '!has(self.storage.library.image) || !has(self.storage.folders) || size(self.storage.folders) == 0'
                  message: a game sees all of storage.library.image; leave storage.folders out
                  fieldPath: .storage.folders
                  reason: FieldValueForbidden
                - rule: '!has(self.storage.home) || self.storage.saves.existingClaim == '''''
                  message: storage.home takes the place of the room's own saves; leave storage.saves.existingClaim out, or storage.home
                  fieldPath: .storage.saves.existingClaim
                  reason: FieldValueForbidden
                - rule: '!quantity(self.storage.saves.size).isLessThan(quantity(oldSelf.storage.saves.size))'
                  message: storage.saves.size can only grow, because a volume cannot shrink
                  fieldPath: .storage.saves.size
                - rule: self.session.accessGeneration >= oldSelf.session.accessGeneration
                  message: session.accessGeneration can only rise, because a lower one would make void links good again
                  fieldPath: .session.accessGeneration
              properties:
                replicas:
                  type: integer
                  format: int32
                  enum: [1]
                  default: 1
                  description: Always 1, because a room is one runner. The field lets a PodDisruptionBudget count rooms. To end the runner, set suspend.
                suspend:
                  type: boolean
                  default: false
                  description: True ends the runner and keeps the saved games; false starts it again.
                ttlSecondsAfterSuspended:
                  type: integer
                  format: int32
                  minimum: 60
                  description: The operator deletes the room once it has been suspended for this long, counted at the earliest from when it first saw this field. Retained saved games stay.
                flavor:
                  type: string
                  enum: [auto, demo, custom, steam, heroic, lutris, retroarch, windows]
                  default: auto
                  description: What the room runs. auto is custom if runner.launchCommand is set, and demo otherwise; demo is a free game that needs neither GPU nor account; custom runs runner.launchCommand; windows runs it with a Wine prefix for that game alone, and with DXVK.
                capture:
                  type: string
                  enum: [auto, test, x11, wayland, pipewire]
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
                      enum: [IfNotPresent, Always, Never]
                      default: IfNotPresent
                      description: When the image is pulled. A tag that moves, such as latest, needs Always. Not used without a cluster.
                    imagePullSecrets:
                      type: array
                      maxItems: 8
                      description: Secrets of the room's namespace with registry credentials, in addition to images.pullSecrets of the chart. Not used without a cluster.
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys: [name]
                      items:
                        type: object
                        required: [name]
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
                      items: {type: string, maxLength: 1024}
                      description: Program and arguments, without a shell. Empty uses the flavor's own command.
                    workingDirectory:
                      type: string
                      maxLength: 1024
                      pattern: ^[^\x00-\x1f]*$
                      default: ""
                      description: Folder in which the game starts, for games that open their files by relative paths. A program such as ./game is looked for there. ~ is the home folder. Empty is the home folder too, or the folder of storage.library.image if neither launchCommand nor env names that folder.
                    onExit:
                      type: string
                      enum: [restart, end]
                      default: restart
                      description: What happens when the game quits. end ends the room; on a cluster it sleeps until a player presses Play.
                    logGameOutput:
                      # It has no default, because a running operator of 0.3.0 would take that for a change of every room.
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
                      x-kubernetes-list-map-keys: [name]
                      items:
                        type: object
                        required: [name]
                        x-kubernetes-validations:
                          - rule: '!(self.name.startsWith(''NESTRI_'') || self.name in [''RELAY_URL'', ''RESOLUTION'', ''FRAMERATE'', ''DISPLAY'', ''PATH'', ''LD_PRELOAD''])'
                            message: names that start with NESTRI_, and RELAY_URL, RESOLUTION, FRAMERATE, DISPLAY, PATH and LD_PRELOAD, belong to the runner
                            fieldPath: .name
                          - rule: '!(has(self.value) && has(self.valueFrom))'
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
                                required: [name, key]
                                description: A key of a Secret.
                                properties:
                                  name: {type: string, maxLength: 253, description: "Name of the Secret."}
                                  key: {type: string, maxLength: 253, description: "Key in it."}
                                  optional: {type: boolean, description: "Whether it may be absent."}
                              configMapKeyRef:
                                type: object
                                required: [name, key]
                                description: A key of a ConfigMap.
                                properties:
                                  name: {type: string, maxLength: 253, description: "Name of the ConfigMap."}
                                  key: {type: string, maxLength: 253, description: "Key in it."}
                                  optional: {type: boolean, description: "Whether it may be absent."}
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
                      default: 1280
                      description: Width of the desktop and of the video; even, because 4:2:0 video halves it.
                    heightPixels:
                      type: integer
                      format: int32
                      minimum: 240
                      maximum: 4320
                      multipleOf: 2
                      default: 720
                      description: Height of the desktop and of the video; even, because 4:2:0 video halves it.
                    framerate:
                      type: integer
                      format: int32
                      minimum: 5
                      maximum: 240
                      default: 60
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
                      enum: [h264, h265, av1, vp8]
                      default: h264
                      description: Video codec. Most browsers decode h264; h265 needs nestri view or a browser with a hardware decoder.
                    encoder:
                      type: object
                      default: {}
                      description: Which encoder is used.
                      properties:
                        type:
                          type: string
                          enum: [hardware, software]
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
                          enum: [allow, deny]
                          default: allow
                          description: Whether to use another encoder if the wanted one does not work. deny fails the room instead. The status has the reason in both cases.
                    rateControl:
                      type: string
                      enum: [cbr, vbr, cqp]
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
                      enum: [8, 10]
                      default: 8
                      description: Bits per colour sample. 10 needs codec h265 or av1, and gives smoother gradients.
                    h264Profile:
                      type: string
                      enum: [baseline, high]
                      default: baseline
                      description: Profile of a GPU's H.264. high is sharper at the same bitrate, but Firefox and Safari refuse it. A change applies from the next runner.
                    preferredFormat:
                      type: string
                      enum: [h264, h264-high, h265, av1, vp8]
                      description: The room starts with codec, and moves to this format when its players can decode it and the GPU encodes it. A library sets it if the device that starts a session lacks the game's codec.
                    matchDevice:
                      type: boolean
                      description: Sends AV1, H.265 or H.264 High instead of codec if the GPU passes a trial of it and the players' devices decode it in hardware. In a NestriGame, it also sets each session's hardwareMode from the player's screen, but keeps the values that the game sets. It is on by default, but then keeps a codec or h264Profile that the file sets. Does nothing without a hardware encoder.
                    hardwareMode:
                      type: object
                      required: [widthPixels, heightPixels, framerate, bitrateKbps, maxBitrateKbps]
                      description: Replaces the size and frame rate of display, and the bitrates, if a hardware encoder passes its trial.
                      x-kubernetes-validations:
                        - rule: self.maxBitrateKbps >= self.bitrateKbps
                          message: video.hardwareMode.maxBitrateKbps must be at least bitrateKbps
                          fieldPath: .maxBitrateKbps
                      properties:
                        widthPixels: {type: integer, format: int32, minimum: 320, maximum: 7680, multipleOf: 2, description: "Width of the desktop and of the video."}
                        heightPixels: {type: integer, format: int32, minimum: 240, maximum: 4320, multipleOf: 2, description: "Height of the desktop and of the video."}
                        framerate: {type: integer, format: int32, minimum: 5, maximum: 240, description: "Frames per second."}
                        bitrateKbps: {type: integer, format: int32, minimum: 100, maximum: 200000, description: "Bitrate at which the encoder starts."}
                        maxBitrateKbps: {type: integer, format: int32, minimum: 100, maximum: 200000, description: "Highest bitrate."}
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
                      default: 6000
                      description: Bitrate at which the encoder starts. Changed bitrates apply from the next runner.
                    maxBitrateKbps:
                      type: integer
                      format: int32
                      minimum: 100
                      maximum: 200000
                      default: 8000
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
                      enum: [lowest-latency, highest-quality]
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
                      enum: [pipewire, pulseaudio, alsa, none]
                      default: pipewire
                      description: The room's own sound server. alsa is pulseaudio for games that use ALSA; none streams no sound.
                    microphone:
                      type: boolean
                      default: false
                      description: Whether the room's programs can hear players' microphones. Browsers allow this only on pages with HTTPS.
                    codec:
                      type: string
                      enum: [opus]
                      default: opus
                      description: Audio codec.
                    rateControl:
                      type: string
                      enum: [cbr, vbr]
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
                      enum: [1, 2, 6]
                      default: 2
                      description: Audio channels; 6 is 5.1 sound.
                    frameMs:
                      type: integer
                      format: int32
                      enum: [5, 10]
                      default: 10
                      description: Length of an Opus frame. A library with a Moonlight gateway always uses 5, with rateControl cbr. With both, libopus 1.3 (Debian 12) separates left and right poorly.
                pipeline:
                  type: object
                  default: {}
                  description: Memory paths between renderer and encoder.
                  properties:
                    zeroCopy:
                      type: boolean
                      default: false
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
                      enum: [exclusive, shared, none, auto]
                      default: exclusive
                      description: Whether the room gets a GPU of its own, a share of one, or none and encodes on the CPU. auto takes a GPU if one is free at the start, and the CPU otherwise. Without a cluster all but none mean that a GPU is used if there is one.
                    vendor:
                      type: string
                      enum: [auto, nvidia, amd, intel]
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
                      enum: [auto, extendedResource, resourceClaim]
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
                relayRef:
                  type: object
                  default: {}
                  description: The NestriRelay that carries the room.
                  properties:
                    name:
                      type: string
                      maxLength: 253
                      default: ""
                      description: Name of a NestriRelay. Empty uses the one on the runner's node or the least loaded.
                    namespace:
                      type: string
                      maxLength: 63
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?)?$
                      default: ""
                      description: Its namespace. Empty is the room's own; another one works if the relay's allowedNamespaces is all.
                relaySelector:
                  type: object
                  default: {}
                  description: Which NestriRelays may carry the room.
                  properties:
                    matchLabels:
                      type: object
                      maxProperties: 16
                      default: {}
                      additionalProperties: {type: string, maxLength: 63}
                      description: Labels that the relay must have.
                relayURL:
                  type: string
                  maxLength: 512
                  pattern: ^(wss?://[^\s]+)?$
                  default: ""
                  description: Address of a relay outside the cluster, e.g. wss://relay.example.org.
                relayTokenSecret:
                  type: object
                  default: {}
                  description: Runner token for the relay of relayURL.
                  properties:
                    name:
                      type: string
                      maxLength: 253
                      default: ""
                      description: Secret in the room's namespace with the token. Empty if the relay is open and needs none.
                    key:
                      type: string
                      minLength: 1
                      maxLength: 253
                      pattern: ^[-._a-zA-Z0-9]+$
                      default: token
                      description: Key in the Secret.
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
                      enum: [private, public]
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
                      default: 900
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
                      enum: [Never, BeforeReady, Always]
                      default: BeforeReady
                      description: When a failed runner pod is replaced.
                disruption:
                  type: object
                  default: {}
                  description: What the cluster may do to a running room.
                  properties:
                    evictionSafe:
                      type: string
                      enum: [Never, OnUpgrade, Always]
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
                      x-kubernetes-list-map-keys: [path]
                      items:
                        type: object
                        required: [path]
                        properties:
                          path:
                            type: string
                            maxLength: 1024
                            pattern: ^~?/[^\x00-\x1f]*$
                            description: An absolute path, or one that starts with ~/ for your home directory.
                          readOnly: {type: boolean, default: true, description: "Whether the game can only read it."}
                    files:
                      type: array
                      maxItems: 16
                      description: Keys of ConfigMaps and Secrets of the namespace, as read-only files in /etc/game. Players may be able to read them. Those of the operator and the chart are refused. Not possible without a cluster.
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys: [name]
                      items:
                        type: object
                        required: [name]
                        x-kubernetes-validations:
                          - rule: has(self.configMapKeyRef) != has(self.secretKeyRef)
                            message: a file needs either configMapKeyRef or secretKeyRef
                        properties:
                          name: {type: string, maxLength: 253, pattern: '^\.?[A-Za-z0-9_][-._A-Za-z0-9 ]*$', description: "Name of the file."}
                          configMapKeyRef:
                            type: object
                            required: [name, key]
                            description: A key of a ConfigMap.
                            properties:
                              name: {type: string, maxLength: 253, pattern: '^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$', description: "Name of the ConfigMap."}
                              key: {type: string, maxLength: 253, pattern: '^[-._a-zA-Z0-9]+$', description: "Key in it."}
                          secretKeyRef:
                            type: object
                            required: [name, key]
                            description: A key of a Secret.
                            properties:
                              name: {type: string, maxLength: 253, pattern: '^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$', description: "Name of the Secret."}
                              key: {type: string, maxLength: 253, pattern: '^[-._a-zA-Z0-9]+$', description: "Key in it."}
                    saves:
                      type: object
                      default: {}
                      description: Home folder of the game, kept over suspension.
                      properties:
                        enabled: {type: boolean, default: true, description: "Whether the home folder is kept on a volume."}
                        existingClaim: {type: string, maxLength: 253, default: "", description: "PersistentVolumeClaim to use. Empty makes one."}
                        size:
                          type: string
                          maxLength: 32
                          pattern: ^[1-9][0-9]*(Mi|Gi|Ti|M|G|T)$
                          default: 10Gi
                          description: Size of the new volume.
                        storageClassName: {type: string, maxLength: 253, description: "Storage class of the volume. If it is missing, the cluster's default is used."}
                        retain: {type: boolean, default: true, description: "Whether the volume outlives the room. Switching it on keeps an existing volume; switching it off affects only a volume that is created later."}
                        mountPath:
                          type: string
                          maxLength: 256
                          pattern: ^/[^\x00-\x1f:]+$
                          default: /home/nestri
                          description: Where it is mounted, or home in its place.
                    home:
                      type: object
                      required: [name]
                      description: Home folder of a person, which several rooms use one after another. It takes the place of saves.
                      x-kubernetes-validations:
                        - rule: self.name.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')
                          message: name must consist of lower-case letters, digits and hyphens, and begin and end with a letter or digit, e.g. ada
                          fieldPath: .name
                      properties:
                        name: {type: string, maxLength: 63, description: "Whose home it is, e.g. ada. Rooms of the namespace that give the same name share it."}
                        size:
                          type: string
                          maxLength: 32
                          pattern: ^[1-9][0-9]*(Mi|Gi|Ti|M|G|T)$
                          default: 20Gi
                          description: Size of the volume. It grows to the largest size that a room asks for, and never shrinks.
                        storageClassName: {type: string, maxLength: 253, description: "Storage class of the volume, used when it is made. If it is missing, the cluster's default is used."}
                    library:
                      type: object
                      default: {}
                      description: The games volume, with installed games that rooms share, or an image with one game's files.
                      properties:
                        existingClaim: {type: string, maxLength: 253, default: "", description: "PersistentVolumeClaim with the files. Empty mounts none."}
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
                        readOnly: {type: boolean, default: true, description: "Whether the game can only read it."}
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
                      additionalProperties: {type: string, maxLength: 63}
                      description: More labels. They replace none of the operator's, and names that begin with nestri.io/ are left out.
                    annotations:
                      type: object
                      maxProperties: 32
                      default: {}
                      additionalProperties: {type: string, maxLength: 4096}
                      description: More annotations, by the same rules.
                    serviceAccountName: {type: string, maxLength: 253, default: "", description: "Service account, whose token is not mounted. Empty uses the namespace's default."}
                scheduling:
                  type: object
                  default: {}
                  description: Where the runner pod may run on a cluster.
                  properties:
                    nodeSelector:
                      type: object
                      maxProperties: 32
                      default: {}
                      additionalProperties: {type: string, maxLength: 63}
                      description: Labels that the node must have.
                    tolerations:
                      type: array
                      maxItems: 32
                      default: []
                      description: Taints that the pod tolerates, as in a pod's spec.
                      items:
                        type: object
                        properties:
                          key: {type: string, maxLength: 316, description: "Key of the taint."}
                          operator: {type: string, enum: [Exists, Equal], description: "How the value is compared."}
                          value: {type: string, maxLength: 63, description: "Value of the taint."}
                          effect: {type: string, enum: [NoSchedule, PreferNoSchedule, NoExecute], description: "Effect of the taint."}
                          tolerationSeconds: {type: integer, format: int64, description: "Seconds for which a NoExecute taint is tolerated."}
                    affinity:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      description: Affinity of the pod, as in a pod's spec.
                    priorityClassName: {type: string, maxLength: 253, default: "", description: "PriorityClass of the pod."}
                    queueName: {type: string, maxLength: 253, default: "", description: "Kueue LocalQueue that the pod waits in."}
                    schedulerName: {type: string, maxLength: 253, default: "", description: "Scheduler of the pod. Empty uses the cluster's."}
                sandbox:
                  type: object
                  description: What the game can reach. On one machine, a room with this field runs in the sandbox. On a cluster, every game is confined, and the condition Confined says what cannot be enforced.
                  properties:
                    enforce:
                      type: boolean
                      description: Has no effect, because a cluster always applies network and storage.folders.
                    network:
                      type: string
                      enum: [none, internet, host]
                      description: What the game can connect to. internet leaves out the LAN and this machine; host includes them. If it is not set, it is internet, or on one machine what --network says.
                resources:
                  type: object
                  default: {}
                  description: CPU and memory of the runner's container on a cluster. A limit of memory that the file sets also applies in the sandbox of npm start.
                  properties:
                    requests:
                      type: object
                      maxProperties: 16
                      default: {cpu: "2", memory: 4Gi}
                      description: What is reserved. Requests that leave memory out keep its default, unless its limit is changed.
                      additionalProperties:
                        x-kubernetes-int-or-string: true
                        anyOf: [{type: integer}, {type: string}]
                        maxLength: 32
                        pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$
                    limits:
                      type: object
                      maxProperties: 16
                      default: {memory: 8Gi}
                      description: What the pod must not exceed. Limits that leave memory out keep its default, if the request for memory fits into that.
                      additionalProperties:
                        x-kubernetes-int-or-string: true
                        anyOf: [{type: integer}, {type: string}]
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
                            enum: [none, arrows, wasd, mouse, two-players]
                            description: Ready-made bindings to start from (docs/gamepads.md).
                          bindings:
                            type: array
                            maxItems: 64
                            description: They replace what the preset binds to the same controls.
                            items:
                              type: object
                              description: What one control does.
                              required: [control, to]
                              properties:
                                control:
                                  type: string
                                  enum:
                                    [south, east, west, north, leftShoulder, rightShoulder, back, start, guide,
                                    leftStick, rightStick, up, down, left, right, leftTrigger, rightTrigger,
                                    leftStickUp, leftStickDown, leftStickLeft, leftStickRight, rightStickUp,
                                    rightStickDown, rightStickLeft, rightStickRight]
                                  description: A button, a trigger, or a direction of a stick. On an Xbox gamepad, south is A, east B, west X and north Y.
                                to:
                                  type: array
                                  maxItems: 4
                                  items:
                                    type: string
                                    enum:
                                      [KeyA, KeyB, KeyC, KeyD, KeyE, KeyF, KeyG, KeyH, KeyI, KeyJ, KeyK, KeyL, KeyM,
                                      KeyN, KeyO, KeyP, KeyQ, KeyR, KeyS, KeyT, KeyU, KeyV, KeyW, KeyX, KeyY, KeyZ,
                                      Digit0, Digit1, Digit2, Digit3, Digit4, Digit5, Digit6, Digit7, Digit8, Digit9,
                                      F1, F2, F3, F4, F5, F6, F7, F8, F9, F10, F11, F12, ArrowUp, ArrowDown,
                                      ArrowLeft, ArrowRight, Enter, Escape, Space, Tab, Backspace, ShiftLeft,
                                      ShiftRight, ControlLeft, ControlRight, AltLeft, AltRight, Insert, Delete, Home,
                                      End, PageUp, PageDown, Pause, Backquote, Minus, Equal, BracketLeft,
                                      BracketRight, Backslash, IntlBackslash, Semicolon, Quote, Comma, Period, Slash,
                                      Numpad0, Numpad1, Numpad2, Numpad3, Numpad4, Numpad5, Numpad6, Numpad7, Numpad8,
                                      Numpad9, NumpadAdd, NumpadSubtract, NumpadMultiply, NumpadDivide, NumpadDecimal,
                                      NumpadEnter, MouseLeft, MouseRight, MouseMiddle, WheelUp, WheelDown, PointerUp,
                                      PointerDown, PointerLeft, PointerRight]
                                  description: Keys by their position, as KeyboardEvent.code names them, mouse buttons, or directions of wheel and pointer. All are held together. An empty list unbinds the control.
                    uinput:
                      type: boolean
                      default: true
                      description: Whether the pod asks for the cluster's input device, if there is one. Keyboard and mouse also work without it.
                    keyboardLayout:
                      type: string
                      maxLength: 64
                      pattern: '^[a-z][A-Za-z0-9_]*(\([A-Za-z0-9_-]+\))?$'
                      default: us
                      description: Layout of the game's keyboard, as XKB names it, with a variant in brackets, e.g. de, fr or us(intl). Keys are sent by their position, so choose the layout of the players.
                    clipboard:
                      type: boolean
                      default: true
                      description: Whether players can paste text into the room's programs and copy text out of them.
            status:
              type: object
              description: What the room is. Written by the operator alone.
              default:
                observedGeneration: -1
                conditions:
                  - type: Ready
                    status: Unknown
                    reason: NotObserved
                    message: no operator has seen the room yet. If this continues, check that the operator runs, and that operator.watchNamespaces of the chart is empty or names this namespace.
                    lastTransitionTime: "1970-01-01T00:00:00Z"
              properties:
                observedGeneration: {type: integer, format: int64, minimum: -1, description: "Generation of the spec that this status describes; -1 until the operator has seen the room."}
                phase:
                  type: string
                  enum: [Pending, Queued, Scheduling, Starting, Ready, Streaming, Idle, Suspending, Suspended, Draining, Failed, Terminating]
                  description: Summary of the conditions, for people; programs read the conditions.
                epoch: {type: integer, format: int64, minimum: 0, description: "Number of the runner. Each new one has a higher number, and the relay refuses older ones."}
                roomID: {type: string, maxLength: 26, description: "ULID of the room's life on its relay."}
                joinURL: {type: string, maxLength: 2048, description: "Address of the room's page, without a token. The links that admit people are in the Secret inviteSecretName."}
                inviteSecretName: {type: string, maxLength: 253, description: "Secret with the links for players and spectators."}
                relay:
                  type: object
                  description: The relay pod that carries the room.
                  properties:
                    name: {type: string, maxLength: 253, description: "NestriRelay; empty for a relay outside the cluster."}
                    namespace: {type: string, maxLength: 63, description: "Its namespace."}
                    pod: {type: string, maxLength: 253, description: "Its pod."}
                    url: {type: string, maxLength: 512, description: "RELAY_URL of the runner."}
                access:
                  type: object
                  description: The relay whose key signs the room's links. It stays while the room sleeps, and only that relay can wake it.
                  properties:
                    relay: {type: string, maxLength: 253, description: "NestriRelay."}
                    namespace: {type: string, maxLength: 63, description: "Its namespace."}
                    pod: {type: string, maxLength: 253, description: "The relay pod whose address is in the links."}
                    removedLinks:
                      type: array
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                      description: Links of removed viewers. An entry is dropped when the access generation passes it.
                      items:
                        type: object
                        required: [id, generation]
                        properties:
                          id: {type: string, maxLength: 11, pattern: "^[A-Za-z0-9_-]{11}$", description: "Hash of the link's token."}
                          generation: {type: integer, format: int64, minimum: 0, description: "Access generation of the link."}
                pod:
                  type: object
                  description: The runner pod, once it has a node.
                  properties:
                    name: {type: string, maxLength: 253, description: "Name of the pod."}
                    uid: {type: string, maxLength: 64, description: "Its uid; tells it from an earlier pod of the same name."}
                nodeName: {type: string, maxLength: 253, description: "Node of the runner."}
                imageDigest: {type: string, maxLength: 200, description: "Digest of the image that the runner's container was started from."}
                gameImage:
                  type: object
                  description: The build of the game that the session's last runner got from storage.library.image.
                  properties:
                    reference: {type: string, maxLength: 512, description: "The image as the runner's pod names it."}
                    digest: {type: string, maxLength: 200, description: "Its digest. For a tag in a pod of release 0.4.0, the image's id on its node."}
                gpu:
                  type: object
                  description: The GPU that was asked for and how.
                  properties:
                    vendor: {type: string, maxLength: 64, description: "Maker of the GPU."}
                    resource: {type: string, maxLength: 253, description: "Extended resource or device class."}
                    allocation: {type: string, enum: [extendedResource, resourceClaim], description: "What hands the GPU out."}
                    claimName: {type: string, maxLength: 253, description: "Resource claim of the pod."}
                encoder:
                  type: object
                  description: The encoder that was really taken.
                  properties:
                    name: {type: string, maxLength: 64, description: "GStreamer element."}
                    codec: {type: string, maxLength: 16, description: "Codec."}
                    h264Profile: {type: string, maxLength: 16, description: "For H.264: baseline or high."}
                    zeroCopy: {type: boolean, description: "Whether no frame was copied by the CPU on its way."}
                    copyReason: {type: string, maxLength: 500, description: "Why frames are copied although the room asks for zero copy."}
                    directFrames: {type: boolean, description: "True while the game hands its frames directly to the encoder, and not through Xvfb; otherwise absent. An interruption shows only after 15 s."}
                    copies:
                      type: array
                      maxItems: 8
                      items: {type: string, maxLength: 64}
                      description: "Stages in which the CPU copies every frame."
                    capture: {type: string, maxLength: 16, description: "Where the video comes from."}
                    renderer: {type: string, maxLength: 500, description: "What draws the desktop: a GPU in the words of its driver, or software."}
                    direct3d: {type: string, maxLength: 500, description: "For the flavor windows: whether DXVK, WineD3D, vkd3d or Proton draws Direct3D, and on what or why."}
                    drawing:
                      type: array
                      maxItems: 6
                      description: "Which kinds of games the GPU draws, by a trial frame of each. Kinds whose shared libraries the image lacks are left out."
                      items:
                        type: object
                        required: [api, bits, onGPU]
                        properties:
                          api: {type: string, maxLength: 16, description: "OpenGL (through GLX), EGL or Vulkan."}
                          bits: {type: integer, format: int32, description: "The word size of the program: 64 or 32."}
                          onGPU: {type: boolean, description: "Whether the GPU drew the frame."}
                          detail: {type: string, maxLength: 100, description: "The GPU as this API names it, or what draws instead and why."}
                    rendererReason: {type: string, maxLength: 500, description: "Why the CPU draws although the room may use a GPU."}
                    type: {type: string, enum: [hardware, software], description: "Whether a GPU or the CPU encodes."}
                    cpuReason: {type: string, maxLength: 1024, description: "Why the CPU draws or encodes, also if that is intended; absent if the GPU does both."}
                    fallbackReason: {type: string, maxLength: 500, description: "Why the wanted encoder was not used."}
                gameStarted: {type: boolean, description: "For a library's session: whether the game has shown its first window, or none is waited for. The condition Ready does not depend on it."}
                savedPause: {type: boolean, description: "The game is paused with its state on a volume, so the runner may be evicted."}
                gameOutput:
                  type: array
                  maxItems: 16
                  items: {type: string, maxLength: 300}
                  description: The last lines of a game whose failure ended the runner.
                gameCrashes:
                  type: object
                  description: Crashes of the game in this session; absent if there was none.
                  properties:
                    count: {type: integer, format: int32, minimum: 0, description: "Crashes under all runners of the session."}
                    underRunner: {type: integer, format: int32, minimum: 0, description: "Those of them under the present runner."}
                    lastAt: {type: string, format: date-time, description: "When the operator learned of the last one."}
                    lastExit: {type: string, maxLength: 500, description: "Its exit code or signal."}
                    lastOutput:
                      type: array
                      maxItems: 16
                      items: {type: string, maxLength: 300}
                      description: The game's last lines before it.
                participants:
                  type: object
                  description: Viewers in the room.
                  properties:
                    count: {type: integer, format: int32, minimum: 0, description: "Viewers now."}
                    max: {type: integer, format: int32, minimum: 0, description: "Viewers that the room allows."}
                queue:
                  type: object
                  description: Place among the rooms that wait for the same GPU; absent where the room does not wait.
                  properties:
                    position: {type: integer, format: int32, minimum: 1, description: "1 is next."}
                    length: {type: integer, format: int32, minimum: 1, description: "Rooms that wait."}
                    since: {type: string, format: date-time, description: "When the wait began."}
                timestamps:
                  type: object
                  description: When the session reached its steps.
                  properties:
                    queuedAt: {type: string, format: date-time, description: "Since when the room waits for a node, if it has changed to another vendor's GPU or to the CPU meanwhile."}
                    scheduledAt: {type: string, format: date-time, description: "When the runner got its node."}
                    startedAt: {type: string, format: date-time, description: "When the runner's container started."}
                    readyAt: {type: string, format: date-time, description: "When players could first join."}
                    lastActivityAt: {type: string, format: date-time, description: "When a viewer was last there."}
                    spectatorsOnlyAt: {type: string, format: date-time, description: "Since when there are spectators but no player, if spectatorTimeoutSeconds is set."}
                    nodeLostAt: {type: string, format: date-time, description: "When a node that may hold the room's volume was found lost. The start timeout begins six minutes later."}
                    suspendedAt: {type: string, format: date-time, description: "When the room was suspended."}
                restarts: {type: integer, format: int32, minimum: 0, description: "Runners of this session that were replaced."}
                accessGenerationOffset: {type: integer, format: int64, minimum: 0, description: "Added to spec.session.accessGeneration, so that the links of an earlier room of this name do not open this one."}
                resume: {type: string, maxLength: 63, description: "Last value of the annotation nestri.io/resume that started a session."}
                replicas: {type: integer, format: int32, minimum: 0, maximum: 1, description: "Runner pods: 1, or 0 while there is none."}
                selector: {type: string, maxLength: 512, description: "Label selector of the runner pod."}
                conditions:
                  type: array
                  maxItems: 16
                  description: Facts about the room, one per type.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, reason, lastTransitionTime]
                    properties:
                      type: {type: string, maxLength: 316, description: "What it is about."}
                      status: {type: string, enum: ["True", "False", Unknown], description: "Whether it is true."}
                      reason: {type: string, minLength: 1, maxLength: 1024, pattern: "^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$", description: "Why, as one word for programs."}
                      message: {type: string, maxLength: 32768, description: "Why, for people."}
                      lastTransitionTime: {type: string, format: date-time, description: "When the status last changed."}
                      observedGeneration: {type: integer, format: int64, minimum: 0, description: "Generation of the spec that it describes."}

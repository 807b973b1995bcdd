{{- $images := (.Values.prepull).images | default list }}
{{- range splitList "," (include "nestri.runnerImages" .) }}
{{- $pair := splitn "=" 2 . }}
{{- if has $pair._0 (($.Values.prepull).flavors | default list) }}{{ $images = append $images $pair._1 }}{{ end }}
{{- end }}
{{- if has "roms" ((.Values.prepull).flavors | default list) }}
{{- $images = append $images (include "nestri.romImage" . | required "prepull.flavors has roms, so images.roms must name an image") }}
{{- end }}
{{- /* A game's image has no program, so the first container mounts it. */}}
{{- $games := (.Values.prepull).games | default list | uniq }}
{{- if and $games (not $images) }}{{ $images = list (include "nestri.operatorImage" .) }}{{ end }}
{{- if $images }}
{{- $own := dict "app.kubernetes.io/name" "nestri-prepull" "app.kubernetes.io/instance" .Release.Name }}
{{- $labels := merge (dict) $own (include "nestri.labels" . | fromYaml) }}
{{- $nodes := merge (dict) (.Values.prepull.nodeSelector | default dict) (dict "kubernetes.io/os" "linux") }}
{{- with .Values.images.architecture }}{{ $nodes = merge $nodes (dict "kubernetes.io/arch" .) }}{{ end -}}
# A sleeping container for each image: the kubelet pulls it ahead, and never collects an image that is in use.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: {{ include "nestri.name" . }}-prepull
  namespace: {{ .Release.Namespace }}
  labels: {{- toYaml $labels | nindent 4 }}
spec:
  selector:
    matchLabels: {{- toYaml $own | nindent 6 }}
  updateStrategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 100%}}
  template:
    metadata:
      labels: {{- toYaml $labels | nindent 8 }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 1
      {{- include "nestri.pullSecrets" . | nindent 6 }}
      securityContext: {{- include "nestri.podSecurityContext" . | nindent 8 }}
      nodeSelector: {{ toJson $nodes }}
      tolerations: {{ .Values.prepull.tolerations | default list | toJson }}
      {{- include "nestri.affinity" (list . dict) | nindent 6 }}
      containers:
        {{- range $index, $image := uniq $images }}
        - name: image-{{ $index }}
          image: {{ quote $image }}
          imagePullPolicy: {{ $.Values.images.pullPolicy }}
          command: [sleep, infinity]
          securityContext: {{- include "nestri.securityContext" $ | nindent 12 }}
          resources: {{ include "nestri.helperResources" (list $ (fromYaml "{requests: {cpu: 1m, memory: 4Mi}, limits: {cpu: 100m, memory: 32Mi}}")) }}
          {{- if and $games (eq $index 0) }}
          volumeMounts:
            {{- range $at, $_ := $games }}
            - {name: game-{{ $at }}, mountPath: /games/{{ $at }}}
            {{- end }}
          {{- end }}
        {{- end }}
      {{- /* Before Kubernetes 1.37, Always would ask the registry about once a minute on every node. */}}
      {{- with $games }}
      volumes:
        {{- range $at, $game := . }}
        - {name: game-{{ $at }}, image: {reference: {{ quote $game }}, pullPolicy: IfNotPresent}}
        {{- end }}
      {{- end }}
{{- end }}

{{- if (.Values.portal).enabled }}
{{- /* Values that are reused from an older chart lack the defaults. */}}
{{- $portal := .Values.portal }}
{{- $relay := $portal.relay | default "nestri" }}
{{- $name := printf "%s-portal" (include "nestri.name" .) }}
{{- $namespace := include "nestri.portalNamespace" . }}
{{- if and .Values.operator.watchNamespaces (not (has $namespace .Values.operator.watchNamespaces)) }}
{{- fail "portal.namespace must be one of operator.watchNamespaces" }}
{{- end }}
{{- $own := dict "app.kubernetes.io/name" "nestri-portal" "app.kubernetes.io/instance" .Release.Name }}
{{- $labels := merge (dict) $own (include "nestri.labels" . | fromYaml) }}
{{- $metadata := dict "name" $name "namespace" $namespace "labels" $labels }}
{{- /* The account keeps the name that it has in 0.4.0, so that a running portal keeps its rights during an upgrade. */}}
{{- $account := merge (dict "name" (printf "%s-leader" $name)) $metadata }}
{{- $forOperator := merge (dict "name" (printf "%s-sessions" $name)) $metadata -}}
apiVersion: v1
kind: ServiceAccount
metadata: {{- toYaml $account | nindent 2 }}
automountServiceAccountToken: false
---
# The portal cannot create rooms. It writes wishes into one ConfigMap, and the operator checks them.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- toYaml $metadata | nindent 2 }}
rules:
  - {apiGroups: [nestri.io], resources: [nestrigames, nestrirooms, nestrirelays], verbs: [list, watch]}
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch]}
  # So that an invite does not hand over a home that exists.
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [list]}
  - {apiGroups: [""], resources: [configmaps], verbs: [get]}
  - {apiGroups: [""], resources: [configmaps], resourceNames: [{{ $relay }}-portal-sessions], verbs: [patch]}
  - {apiGroups: [""], resources: [secrets], resourceNames: [{{ $relay }}-portal-people, {{ $relay }}-portal-results], verbs: [get, patch]}
  - {apiGroups: [""], resources: [secrets], resourceNames: [{{ $relay }}-portal-key], verbs: [get]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [{{ $relay }}-portal], verbs: [get, patch, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- toYaml $metadata | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $account.name }}, namespace: {{ quote $namespace }}}
---
# The operator creates rooms and games, and deletes homes and covers, only in the library's namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- toYaml $forOperator | nindent 2 }}
rules:
  - {apiGroups: [nestri.io], resources: [nestrirooms, nestrigames], verbs: [create, patch, delete]}
  - {apiGroups: [""], resources: [persistentvolumeclaims, configmaps], verbs: [delete]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- toYaml $forOperator | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $forOperator.name }}}
subjects:
  - {kind: ServiceAccount, name: {{ include "nestri.serviceAccountName" . }}, namespace: {{ quote .Release.Namespace }}}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- toYaml $metadata | nindent 2 }}
  annotations:
    ignore-check.kube-linter.io/unset-cpu-requirements: a limit would only slow it down; portal.resources can set one
spec:
  # One portal holds the device codes and the relays' connections. Games go on while it is replaced.
  replicas: 1
  # Recreate would wait for a pod on a dead node. The Lease keeps the old and the new pod apart.
  strategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 1, maxSurge: 0}}
  selector:
    matchLabels: {{- toYaml $own | nindent 6 }}
  template:
    metadata:
      labels: {{- include "nestri.podLabels" (list . "nestri-portal" $portal.podLabels) | nindent 8 }}
      annotations: {{- merge (dict) ($portal.podAnnotations | default .Values.operator.podAnnotations) (dict "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes" "tmp") | toYaml | nindent 8 }}
    spec:
      serviceAccountName: {{ $account.name }}
      {{- with $portal.priorityClassName | default .Values.operator.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      automountServiceAccountToken: true
      enableServiceLinks: false
      {{- include "nestri.pullSecrets" . | nindent 6 }}
      securityContext: {{- include "nestri.podSecurityContext" . | nindent 8 }}
      {{- include "nestri.placement" . | nindent 6 }}
      containers:
        - name: portal
          image: {{ include "nestri.operatorImage" . }}
          imagePullPolicy: {{ .Values.images.pullPolicy }}
          args: [portal, {{ quote $relay }}]
          securityContext: {{- include "nestri.securityContext" . | nindent 12 }}
          env:
            - {name: NESTRI_NAMESPACE, value: {{ quote $namespace }}}
            - {name: NESTRI_POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: NESTRI_LEASE_NAME, value: {{ $relay }}-portal}
            {{- include "nestri.helperEnv" . | indent 12 }}
            {{- if .Values.networkPolicy.acceptUnenforced }}
            - {name: NESTRI_ACCEPT_UNENFORCED_NETWORK, value: "true"}
            {{- end }}
            {{- $oidc := $portal.oidc | default dict }}
            {{- $proxy := $portal.proxy | default dict }}
            {{- range $variable, $value := dict "URL" $portal.url "PLAYER_GROUPS" $portal.playerGroups "HOST_GROUPS" $portal.hostGroups
              "OIDC_ISSUER" $oidc.issuer "OIDC_CLIENT_ID" $oidc.clientID "OIDC_NAME" $oidc.name "OIDC_SCOPES" $oidc.scopes "OIDC_GROUPS_CLAIM" $oidc.groupsClaim
              "OIDC_AUTH_METHOD" $oidc.authMethod "OIDC_HTTP_PROXY" $oidc.httpProxy
              "PROXY_USER_HEADER" $proxy.userHeader "PROXY_NAME_HEADER" $proxy.nameHeader "PROXY_GROUPS_HEADER" $proxy.groupsHeader }}
            {{- with $value }}
            - {name: NESTRI_PORTAL_{{ $variable }}, value: {{ join "," . | quote }}}
            {{- end }}
            {{- end }}
            {{- range $variable, $secret := dict "OIDC_CLIENT" $oidc.secretName "PROXY" $proxy.secretName }}
            {{- with $secret }}
            - {name: NESTRI_PORTAL_{{ $variable }}_SECRET, valueFrom: {secretKeyRef: {name: {{ quote . }}, key: secret}}}
            {{- end }}
            {{- end }}
            {{- if (.Values.moonlight).enabled }}
            - {name: NESTRI_PORTAL_GATEWAY_SECRET, valueFrom: {secretKeyRef: {name: {{ include "nestri.moonlightSecret" . | quote }}, key: secret}}}
            {{- with .Values.moonlight.address }}
            - {name: NESTRI_PORTAL_GATEWAY_ADDRESS, value: {{ quote . }}}
            {{- end }}
            {{- end }}
            {{- if $oidc.caConfigMap }}
            - {name: NODE_EXTRA_CA_CERTS, value: /etc/nestri/oidc/ca.crt}
            {{- end }}
            {{- include "nestri.extraEnv" $portal.extraEnv | indent 12 }}
          ports:
            - {name: metrics, containerPort: 8080}
            - {name: probes, containerPort: 8081}
          livenessProbe:
            httpGet: {path: /healthz, port: probes}
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: probes}
            periodSeconds: 2
          resources: {{ $portal.resources | default .Values.operator.resources | toJson }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            {{- if $oidc.caConfigMap }}
            - {name: oidc-ca, mountPath: /etc/nestri/oidc, readOnly: true}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        {{- with $oidc.caConfigMap }}
        - name: oidc-ca
          # With `items`, the pod's events name a key that is missing.
          configMap: {name: {{ quote . }}, items: [{key: {{ $oidc.caKey | default "ca.crt" | quote }}, path: ca.crt}]}
        {{- end }}
{{- if or .Values.networkPolicy.enabled .Values.networkPolicy.rooms }}
---
# A pod that works on saved games answers the portal, and reaches nothing.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- merge (dict "name" (printf "%s-home-jobs" $name)) $metadata | toYaml | nindent 2 }}
  annotations:
    ignore-check.kube-linter.io/dangling-networkpolicy: the operator creates these pods
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: nestri-home-job, nestri.io/library: {{ quote $relay }}}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector: {matchLabels: {{ toJson $own }}}
      ports:
        - {port: 8090}
{{- end }}
---
# A collection's scanner answers the operator, and reaches nothing.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- merge (dict "name" (printf "%s-scanners" $name)) $metadata | toYaml | nindent 2 }}
  annotations:
    ignore-check.kube-linter.io/dangling-networkpolicy: the operator creates these pods
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: nestri-scanner}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: {{ quote .Release.Namespace }}}}
          podSelector: {matchLabels: {app.kubernetes.io/name: nestri-operator}}
      ports:
        - {port: 8091}
{{- if include "nestri.hasMonitor" (list . "relayPodMonitor" "PodMonitor") }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "nestri.monitorLabels" (list . "relayPodMonitor" "nestri-portal") | nindent 4 }}
spec:
  namespaceSelector: {matchNames: [{{ quote $namespace }}]}
  selector:
    matchLabels: {{- toYaml $own | nindent 6 }}
  podMetricsEndpoints:
    - {port: metrics, interval: {{ .Values.metrics.relayPodMonitor.interval }}}
{{- end }}
{{- end }}

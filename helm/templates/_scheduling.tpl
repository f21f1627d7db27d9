{{/* The fields that place a pod, and that the nodes share with the jobs. */}}
{{- define "raftdb.placement" -}}
{{- $fields := dict }}
{{- range $name := list "schedulerName" "priorityClassName" "nodeSelector" "tolerations" }}
{{- with index $.Values $name }}
{{- $_ := set $fields $name . }}
{{- end }}
{{- end }}
{{- toJson $fields }}
{{- end }}

{{/* All fields that place a node. */}}
{{- define "raftdb.scheduling" -}}
{{- $fields := include "raftdb.placement" . | fromJson }}
{{- with include "raftdb.affinity" . | fromJson }}
{{- $_ := set $fields "affinity" . }}
{{- end }}
{{- with include "raftdb.spreadConstraints" . | fromJsonArray }}
{{- $_ := set $fields "topologySpreadConstraints" . }}
{{- end }}
{{- with $fields }}{{ toYaml . }}{{ end }}
{{- end }}

{{/* The value `affinity` as JSON, with the term of `podAntiAffinity` ahead of its own terms. */}}
{{- define "raftdb.affinity" -}}
{{- $affinity := deepCopy (default dict .Values.affinity) }}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "raftdb.selectorLabels" . | fromYaml)) }}
{{- $field := "requiredDuringSchedulingIgnoredDuringExecution" }}
{{- if eq .Values.podAntiAffinity "soft" }}
{{- $field = "preferredDuringSchedulingIgnoredDuringExecution" }}
{{- $term = dict "weight" 100 "podAffinityTerm" $term }}
{{- end }}
{{- if has .Values.podAntiAffinity (list "soft" "hard") }}
{{- $terms := default dict $affinity.podAntiAffinity }}
{{- $_ := set $affinity "podAntiAffinity" (set $terms $field (prepend (default list (index $terms $field)) $term)) }}
{{- end }}
{{- toJson $affinity }}
{{- end }}

{{/* The topology spread constraints as JSON. One for zones or machines in the values replaces the chart's, because Kubernetes refuses duplicates. */}}
{{- define "raftdb.spreadConstraints" -}}
{{- $nodes := dict "matchLabels" (include "raftdb.selectorLabels" . | fromYaml) }}
{{- $zones := dict "maxSkew" 1 "topologyKey" "topology.kubernetes.io/zone" "whenUnsatisfiable" "ScheduleAnyway" "labelSelector" $nodes }}
{{- /* A machine with a taint, such as the control plane, would count as one that is always empty. */}}
{{- $machines := dict "maxSkew" 1 "topologyKey" "kubernetes.io/hostname" "whenUnsatisfiable" "DoNotSchedule" "nodeTaintsPolicy" "Honor" "labelSelector" $nodes }}
{{- $addsMachines := eq .Values.podAntiAffinity "spread" }}
{{- $addsZones := .Values.spreadOverZones }}
{{- $constraints := list }}
{{- range .Values.topologySpreadConstraints }}
{{- $constraints = append $constraints (set (deepCopy .) "labelSelector" (default $nodes .labelSelector)) }}
{{- if eq (toString .topologyKey) $zones.topologyKey }}
{{- $addsZones = false }}
{{- else if eq (toString .topologyKey) $machines.topologyKey }}
{{- $addsMachines = false }}
{{- end }}
{{- end }}
{{- if $addsMachines }}
{{- $constraints = prepend $constraints $machines }}
{{- end }}
{{- if $addsZones }}
{{- $constraints = prepend $constraints $zones }}
{{- end }}
{{- toJson $constraints }}
{{- end }}

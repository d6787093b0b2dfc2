{{- if .Values.stuck }}
# It never runs, so helm waits with its revision pending.
apiVersion: v1
kind: Pod
metadata: {name: stuck, annotations: {helm.sh/hook: pre-upgrade}}
spec: {nodeSelector: {place: nowhere}, containers: [{name: web, image: "{{ .Values.image }}"}]}
{{- end }}

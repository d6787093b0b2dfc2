# Whatever objects the values list, and a few that need a template.
{{- range .Values.objects }}
---
{{ toYaml . }}
{{- end }}
{{- if .Values.persistence }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
{{- end }}
{{- if .Values.random }}
---
apiVersion: v1
kind: Secret
metadata: {name: random}
stringData: {password: "{{ randAlphaNum 20 }}"}
{{- end }}
{{- if .Values.twice }}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: twice}
data: {a: first, a: last}
{{- end }}
{{- if .Values.broken }}
{{ fail "a value is missing" }}
{{- end }}

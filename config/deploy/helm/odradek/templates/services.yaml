# The bootstrap address for clients.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "odradek.name" . | quote }}
  labels: {{- include "odradek.selector" . | nindent 4 }}
spec:
  selector: {{- include "odradek.selector" . | nindent 4 }}
  ports:
    - { name: kafka, port: 9092, targetPort: kafka }
---
# The host name of each pod. The nodes must find each other before any of them is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "odradek.name" . }}-nodes
  labels: {{- include "odradek.selector" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "odradek.selector" . | nindent 4 }}
  ports:
    - { name: kafka, port: 9092, targetPort: kafka }
    - { name: controller, port: 9093, targetPort: controller }
    - { name: admin, port: 9644, targetPort: admin }

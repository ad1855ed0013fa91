{{- /* Helm leaves out a dependency whose condition is false. Without a condition, the value would have no effect. */}}
{{- if eq (toString .Values.enabled) "false" }}
{{- fail "enabled=false has no effect: name it as the condition of the dependency in the parent's Chart.yaml" }}
{{- end }}
{{- $nodes := int .Values.nodes }}
{{- $minIsr := min $nodes 2 -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "odradek.name" . | quote }}
  labels: {{- include "odradek.selector" . | nindent 4 }}
spec:
  replicas: {{ $nodes }}
  serviceName: {{ include "odradek.name" . }}-nodes
  # No node is ready without a majority of the quorum, so all start at once. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  selector:
    matchLabels: {{- include "odradek.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "odradek.selector" . | nindent 8 }}
    spec:
      # A service named kafka would add variables such as KAFKA_PORT, which the image reads as broker configs.
      enableServiceLinks: false
      {{- with .Values.serviceAccountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      # The broker does not call Kubernetes. A cloud's workload identity mounts a token of its own.
      automountServiceAccountToken: false
      # The broker gives up a graceful shutdown after two minutes.
      terminationGracePeriodSeconds: 130
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "odradek.selector" . | nindent 14 }}
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      volumes: {{ toJson .Values.volumes }}
      containers:
        - name: odradek
          image: {{ .Values.image | quote }}
          imagePullPolicy: {{ .Values.imagePullPolicy }}
          {{- with .Values.config }}
          args:
            {{- range $name, $value := . }}
            {{- /* Helm prints a large number with an exponent, and Kubernetes expands $(NAME). */}}
            {{- $text := ternary $value (toJson $value) (kindIs "string" $value) }}
            - {{ printf "%s=%s" $name $text | replace "$" "$$" | quote }}
            {{- end }}
          {{- end }}
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: KAFKA_NODE_ID
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" } }
            {{- $settings := dict
              "CLUSTER_ID" (include "odradek.clusterId" .)
              "KAFKA_PROCESS_ROLES" "broker,controller"
              "KAFKA_LISTENERS" "PLAINTEXT://:9092,CONTROLLER://:9093"
              "KAFKA_ADVERTISED_LISTENERS" (printf "PLAINTEXT://$(POD_NAME).%s:9092" (include "odradek.domain" .))
              "KAFKA_CONTROLLER_LISTENER_NAMES" "CONTROLLER"
              "KAFKA_CONTROLLER_QUORUM_VOTERS" (include "odradek.voters" .)
              "KAFKA_ODRADEK_QUORUM_BOOTSTRAP_UNANIMOUS" "true"
              "KAFKA_LOG_DIRS" "/var/lib/kafka/data/log"
              "KAFKA_ODRADEK_ADMIN_LISTENER" "0.0.0.0:9644"
              "KAFKA_DEFAULT_REPLICATION_FACTOR" $nodes
              "KAFKA_MIN_INSYNC_REPLICAS" $minIsr
              "KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR" $nodes
              "KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR" $nodes
              "KAFKA_TRANSACTION_STATE_LOG_MIN_ISR" $minIsr
              "KAFKA_SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR" $nodes
              "KAFKA_SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR" $minIsr
            }}
            {{- range $name, $value := $settings }}
            - { name: {{ $name }}, value: {{ quote $value }} }
            {{- end }}
            {{- range .Values.env }}
            - {{ toJson . }}
            {{- end }}
          ports:
            - { name: kafka, containerPort: 9092 }
            - { name: controller, containerPort: 9093 }
            - { name: admin, containerPort: 9644 }
          # A rolling update continues only when this probe has passed, and so waits for the ISR. It allows a day.
          startupProbe:
            httpGet: { path: /health/in-sync, port: admin }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 43200
          readinessProbe:
            httpGet: { path: /health/ready, port: admin }
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe:
            httpGet: { path: /health/live, port: admin }
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          resources: {{ toJson .Values.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            # The log directory is below the mount point, because the volume's root may contain lost+found.
            - { name: data, mountPath: /var/lib/kafka/data }
            {{- range .Values.volumeMounts }}
            - {{ toJson . }}
            {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size | quote }}

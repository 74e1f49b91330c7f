# How the simulated nodes, pods and volumes of the test cluster live.
#
# Left alone, a pod is Ready at once. A pod whose restartPolicy is Always then stays so; any other
# (that of a Job, or one made by hand) succeeds a second later. A deleted pod is gone after half a
# second, as if its containers had ended on the signal. A claim without a storage class of its own
# is bound at once.
#
# A pod that carries the annotation portcullis.dev/simulate behaves otherwise:
#
#   hang    Pending for good: its containers wait with reason ContainerCreating.
#   image   Pending for good: its containers wait with reason ImagePullBackOff.
#   fail    Its containers end with code 1. With restartPolicy Never the pod is Failed; else the
#           containers are restarted six times, one second apart, and stay in CrashLoopBackOff,
#           so a Job of either kind reaches its backoffLimit (up to 6).
#   unready Running, but never Ready: as with a readiness probe that fails.
#   slow    As without the annotation, but Ready only after 20 seconds, and a pod of a Job completed
#           20 seconds after that.
#
# These values write the states that kubelet 1.34 was seen to write:
#
#   crash          The containers are running, terminated with code 1 and waiting in turn. After two
#                  restarts they stay in CrashLoopBackOff. For pods that restart their containers.
#   oom            As crash, with code 137 and the reason OOMKilled.
#   init           As crash, for the last init container, which stays running after two restarts.
#                  Webservice and Sidekiq do so while the migrations fail.
#   liveness       Running and not ready, after three restarts with code 0. Only an event names the probe.
#   evict          Evicted for a full node, and stopped cleanly: Succeeded. Only an event has the reason.
#   evict-storage  Evicted for its own storage limit: Failed, and its containers and their logs are gone.
#   deadline       Killed at its activeDeadlineSeconds: Failed, with code 137.
#   lost           A ready pod whose node stops reporting: only the condition Ready changes.
#
# portcullis.dev/simulate-delay ("3s", "2m") sets the seconds of slow and the second before a fail.
#
# Put the annotations on the pod template. On a pod that exists they work too: "fail" and "unready"
# break a running one, and without the annotation a hanging or failing one goes on
# ("kubectl annotate pod NAME portcullis.dev/simulate-").
#
# For each object at most one stage may match: among several, kwok would pick one by chance.
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: node-ready
spec:
  resourceRef: {apiGroup: v1, kind: Node}
  selector:
    matchExpressions:
    - {key: '.status.conditions[]? | select(.type == "Ready") | .status', operator: NotIn, values: ["True"]}
  next:
    statusTemplate: |
      {{ $now := Now }}
      phase: Running
      conditions:
      {{ range NodeConditions }}
      - type: {{ .type | Quote }}
        status: {{ .status | Quote }}
        reason: {{ .reason | Quote }}
        message: {{ .message | Quote }}
        lastHeartbeatTime: {{ $now | Quote }}
        lastTransitionTime: {{ $now | Quote }}
      {{ end }}
      addresses:
      - {type: InternalIP, address: {{ NodeIP | Quote }}}
      - {type: Hostname, address: {{ NodeName | Quote }}}
      nodeInfo:
        architecture: amd64
        operatingSystem: linux
        bootID: ""
        machineID: ""
        systemUUID: ""
        osImage: simulated
        containerRuntimeVersion: {{ printf "kwok://%s" Version | Quote }}
        kernelVersion: simulated
        kubeletVersion: {{ printf "kwok-%s" Version | Quote }}
        kubeProxyVersion: {{ printf "kwok-%s" Version | Quote }}
---
# The kubelet's heartbeat lies in the node's lease, which kwok renews; this one only keeps the
# times in the conditions from growing old.
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: node-heartbeat
spec:
  resourceRef: {apiGroup: v1, kind: Node}
  selector:
    matchExpressions:
    - {key: '.status.conditions[]? | select(.type == "Ready") | .status', operator: In, values: ["True"]}
  delay:
    durationMilliseconds: 240000
  next:
    statusTemplate: |
      {{ $now := Now }}
      conditions:
      {{ range NodeConditions }}
      - type: {{ .type | Quote }}
        status: {{ .status | Quote }}
        reason: {{ .reason | Quote }}
        message: {{ .message | Quote }}
        lastHeartbeatTime: {{ $now | Quote }}
      {{ end }}
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: pod-ready
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
    - {key: '.metadata.deletionTimestamp', operator: DoesNotExist}
    - {key: '.metadata.annotations["portcullis.dev/simulate"]', operator: NotIn, values: [hang, image, fail, crash, oom, init, liveness, evict, evict-storage, deadline, lost]}
    - {key: '.status.phase', operator: In, values: [Pending, Running]}
    - {key: '.status.conditions[]? | select(.type == "Ready") | .status', operator: NotIn, values: ["True"]}
    # An unready pod stays as this stage has left it.
    - key: '.metadata.annotations["portcullis.dev/simulate"] == "unready" and .status.phase == "Running"'
      operator: NotIn
      values: ["true"]
  delay:
    durationFrom:
      expressionFrom: >-
        if .metadata.annotations["portcullis.dev/simulate"] == "slow"
        then .metadata.annotations["portcullis.dev/simulate-delay"] // "20s" else "0s" end
  next:
    statusTemplate: |
      {{ $now := Now }}
      {{ $ready := ne (default "" (index (default dict .metadata.annotations) "portcullis.dev/simulate")) "unready" }}
      phase: Running
      startTime: {{ $now | Quote }}
      conditions:
      {{ range list "PodReadyToStartContainers" "Initialized" "ContainersReady" "Ready" }}
      - type: {{ . }}
        lastTransitionTime: {{ $now | Quote }}
        {{ if or $ready (not (hasSuffix "Ready" .)) }}
        status: "True"
        reason: null
        message: null
        {{ else }}
        status: "False"
        reason: ContainersNotReady
        message: "containers with unready status: [{{ range $i, $c := $.spec.containers }}{{ if $i }} {{ end }}{{ $c.name }}{{ end }}]"
        {{ end }}
      {{ end }}
      {{ range .spec.readinessGates }}
      - {type: {{ .conditionType | Quote }}, status: "True", lastTransitionTime: {{ $now | Quote }}}
      {{ end }}
      {{ with .spec.initContainers }}
      initContainerStatuses:
      {{ range . }}
      - name: {{ .name | Quote }}
        image: {{ .image | Quote }}
        imageID: ""
        ready: true
        restartCount: 0
        {{ if eq (default "" .restartPolicy) "Always" }}
        started: true
        state: {running: {startedAt: {{ $now | Quote }}}}
        {{ else }}
        started: false
        state: {terminated: {exitCode: 0, reason: Completed, startedAt: {{ $now | Quote }}, finishedAt: {{ $now | Quote }}}}
        {{ end }}
      {{ end }}
      {{ end }}
      containerStatuses:
      {{ range .spec.containers }}
      - name: {{ .name | Quote }}
        image: {{ .image | Quote }}
        imageID: ""
        ready: {{ $ready }}
        started: true
        restartCount: 0
        state: {running: {startedAt: {{ $now | Quote }}}}
      {{ end }}
      {{ with NodeIPWith .spec.nodeName }}
      hostIP: {{ . | Quote }}
      hostIPs: [{ip: {{ . | Quote }}}]
      {{ end }}
      {{/* A pod that is ready again keeps its address: the API server refuses a second one. */}}
      {{ if not .status.podIP }}
      {{ with PodIPWith .spec.nodeName (default false .spec.hostNetwork) .metadata.uid .metadata.name .metadata.namespace }}
      podIP: {{ . | Quote }}
      podIPs: [{ip: {{ . | Quote }}}]
      {{ end }}
      {{ end }}
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: pod-complete
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
    - {key: '.metadata.deletionTimestamp', operator: DoesNotExist}
    - {key: '.metadata.annotations["portcullis.dev/simulate"]', operator: NotIn, values: [hang, image, fail, crash, oom, init, liveness, evict, evict-storage, deadline, lost]}
    - {key: '.spec.restartPolicy', operator: In, values: [Never, OnFailure]}
    - {key: '.status.phase', operator: In, values: [Running]}
    - {key: '.status.conditions[]? | select(.type == "Ready") | .status', operator: In, values: ["True"]}
  delay:
    durationFrom:
      expressionFrom: >-
        if .metadata.annotations["portcullis.dev/simulate"] == "slow"
        then .metadata.annotations["portcullis.dev/simulate-delay"] // "20s" else "1s" end
  next:
    statusTemplate: |
      {{ $now := Now }}
      phase: Succeeded
      conditions:
      {{ range list "ContainersReady" "Ready" }}
      - {type: {{ . }}, status: "False", reason: PodCompleted, lastTransitionTime: {{ $now | Quote }}}
      {{ end }}
      containerStatuses:
      {{ range .spec.containers }}
      - name: {{ .name | Quote }}
        image: {{ .image | Quote }}
        imageID: ""
        ready: false
        started: false
        restartCount: 0
        state: {terminated: {exitCode: 0, reason: Completed, startedAt: {{ $.status.startTime | Quote }}, finishedAt: {{ $now | Quote }}}}
      {{ end }}
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: pod-hang
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
    - {key: '.metadata.deletionTimestamp', operator: DoesNotExist}
    - {key: '.metadata.annotations["portcullis.dev/simulate"]', operator: In, values: [hang, image]}
    - {key: '.status.phase', operator: In, values: [Pending]}
    - {key: '.status.containerStatuses', operator: DoesNotExist}
  next:
    statusTemplate: |
      {{ $now := Now }}
      {{ $image := eq (index .metadata.annotations "portcullis.dev/simulate") "image" }}
      phase: Pending
      startTime: {{ $now | Quote }}
      conditions:
      - {type: Initialized, status: "True", lastTransitionTime: {{ $now | Quote }}}
      {{ range list "ContainersReady" "Ready" }}
      - type: {{ . }}
        status: "False"
        reason: ContainersNotReady
        message: "containers with unready status: [{{ range $i, $c := $.spec.containers }}{{ if $i }} {{ end }}{{ $c.name }}{{ end }}]"
        lastTransitionTime: {{ $now | Quote }}
      {{ end }}
      containerStatuses:
      {{ range .spec.containers }}
      - name: {{ .name | Quote }}
        image: {{ .image | Quote }}
        imageID: ""
        ready: false
        started: false
        restartCount: 0
        {{ if $image }}
        state: {waiting: {reason: ImagePullBackOff, message: {{ printf "Back-off pulling image %q" .image | Quote }}}}
        {{ else }}
        state: {waiting: {reason: ContainerCreating}}
        {{ end }}
      {{ end }}
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: pod-fail
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
    - {key: '.metadata.deletionTimestamp', operator: DoesNotExist}
    - {key: '.metadata.annotations["portcullis.dev/simulate"]', operator: In, values: [fail]}
    - {key: '.spec.restartPolicy', operator: In, values: [Never]}
    - {key: '.status.phase', operator: In, values: [Pending, Running]}
  delay:
    durationFrom:
      expressionFrom: '.metadata.annotations["portcullis.dev/simulate-delay"] // "1s"'
  next:
    statusTemplate: |
      {{ $now := Now }}
      phase: Failed
      startTime: {{ $now | Quote }}
      conditions:
      - {type: Initialized, status: "True", lastTransitionTime: {{ $now | Quote }}}
      {{ range list "ContainersReady" "Ready" }}
      - {type: {{ . }}, status: "False", reason: PodFailed, lastTransitionTime: {{ $now | Quote }}}
      {{ end }}
      containerStatuses:
      {{ range .spec.containers }}
      - name: {{ .name | Quote }}
        image: {{ .image | Quote }}
        imageID: ""
        ready: false
        started: false
        restartCount: 0
        state: {terminated: {exitCode: 1, reason: Error, startedAt: {{ $now | Quote }}, finishedAt: {{ $now | Quote }}}}
      {{ end }}
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: pod-crash
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
    - {key: '.metadata.deletionTimestamp', operator: DoesNotExist}
    - {key: '.metadata.annotations["portcullis.dev/simulate"]', operator: In, values: [fail]}
    - {key: '.spec.restartPolicy', operator: In, values: [Always, OnFailure]}
    - {key: '.status.phase', operator: In, values: [Pending, Running]}
    - {key: '(.status.containerStatuses[0].restartCount // 0) < 6', operator: In, values: ["true"]}
  delay:
    durationFrom:
      expressionFrom: >-
        if (.status.containerStatuses[0].restartCount // 0) == 0
        then .metadata.annotations["portcullis.dev/simulate-delay"] // "1s" else "1s" end
  next:
    statusTemplate: |
      {{ $now := Now }}
      {{ $restarts := 1 }}
      {{ with .status.containerStatuses }}
      {{ $restarts = add 1 (index . 0).restartCount }}
      {{ end }}
      phase: Running
      {{ if not .status.startTime }}
      startTime: {{ $now | Quote }}
      {{ end }}
      conditions:
      - {type: Initialized, status: "True", lastTransitionTime: {{ $now | Quote }}}
      {{ range list "ContainersReady" "Ready" }}
      - type: {{ . }}
        status: "False"
        reason: ContainersNotReady
        message: "containers with unready status: [{{ range $i, $c := $.spec.containers }}{{ if $i }} {{ end }}{{ $c.name }}{{ end }}]"
        lastTransitionTime: {{ $now | Quote }}
      {{ end }}
      containerStatuses:
      {{ range .spec.containers }}
      - name: {{ .name | Quote }}
        image: {{ .image | Quote }}
        imageID: ""
        ready: false
        started: false
        restartCount: {{ $restarts }}
        state: {waiting: {reason: CrashLoopBackOff, message: {{ printf "back-off restarting failed container=%s" .name | Quote }}}}
        lastState: {terminated: {exitCode: 1, reason: Error, startedAt: {{ $now | Quote }}, finishedAt: {{ $now | Quote }}}}
      {{ end }}
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: pod-crash-loop
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
    - {key: '.metadata.deletionTimestamp', operator: DoesNotExist}
    - {key: '.metadata.annotations["portcullis.dev/simulate"]', operator: In, values: [crash, oom]}
    - {key: '.status.phase', operator: In, values: [Pending, Running]}
    - key: '.status.containerStatuses[0] | (.restartCount // 0) >= 2 and .state.waiting != null'
      operator: NotIn
      values: ["true"]
  delay:
    durationMilliseconds: 300
  next:
    statusTemplate: |
      {{ $now := Now }}
      {{ $before := dict "restartCount" 0 "state" (dict) }}
      {{ with .status.containerStatuses }}{{ $before = first . }}{{ end }}
      {{ $oom := eq (index .metadata.annotations "portcullis.dev/simulate") "oom" }}
      {{ $exit := ternary "exitCode: 137, reason: OOMKilled" "exitCode: 1, reason: Error" $oom }}
      phase: Running
      conditions:
      {{ range list "ContainersReady" "Ready" }}
      - {type: {{ . }}, status: "False", reason: ContainersNotReady, lastTransitionTime: {{ $now | Quote }}}
      {{ end }}
      containerStatuses:
      {{ range .spec.containers }}
      - name: {{ .name | Quote }}
        image: {{ .image | Quote }}
        imageID: ""
        ready: false
        {{ if hasKey $before.state "running" }}
        restartCount: {{ $before.restartCount }}
        state: {terminated: { {{ $exit }}, startedAt: {{ $now | Quote }}, finishedAt: {{ $now | Quote }}}}
        lastState: {{ toJson $before.lastState }}
        {{ else if hasKey $before.state "terminated" }}
        restartCount: {{ $before.restartCount }}
        state: {waiting: {reason: CrashLoopBackOff, message: {{ printf "back-off 10s restarting failed container=%s pod=%s_%s(%s)" .name $.metadata.name $.metadata.namespace $.metadata.uid | Quote }}}}
        lastState: {terminated: { {{ $exit }}, startedAt: {{ $now | Quote }}, finishedAt: {{ $now | Quote }}}}
        {{ else }}
        restartCount: {{ add 1 $before.restartCount }}
        state: {running: {startedAt: {{ $now | Quote }}}}
        lastState: {terminated: { {{ $exit }}, startedAt: {{ $now | Quote }}, finishedAt: {{ $now | Quote }}}}
        {{ end }}
      {{ end }}
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: pod-init-loop
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
    - {key: '.metadata.deletionTimestamp', operator: DoesNotExist}
    - {key: '.metadata.annotations["portcullis.dev/simulate"]', operator: In, values: [init]}
    - {key: '.status.phase', operator: In, values: [Pending, Running]}
    - {key: '.spec.initContainers', operator: Exists}
    - key: '(.status.initContainerStatuses[-1].restartCount // 0) >= 2'
      operator: NotIn
      values: ["true"]
  delay:
    durationMilliseconds: 300
  next:
    statusTemplate: |
      {{ $now := Now }}
      {{ $before := dict "restartCount" 0 "state" (dict) }}
      {{ with .status.initContainerStatuses }}{{ $before = last . }}{{ end }}
      phase: Pending
      conditions:
      {{ range list "ContainersReady" "Ready" }}
      - {type: {{ . }}, status: "False", reason: ContainersNotReady, lastTransitionTime: {{ $now | Quote }}}
      {{ end }}
      - {type: Initialized, status: "False", reason: ContainersNotInitialized, lastTransitionTime: {{ $now | Quote }}}
      initContainerStatuses:
      {{ range .spec.initContainers }}
      - name: {{ .name | Quote }}
        image: {{ .image | Quote }}
        imageID: ""
        {{ if eq .name (last $.spec.initContainers).name }}
        ready: false
        {{ if hasKey $before.state "running" }}
        restartCount: {{ $before.restartCount }}
        state: {terminated: {exitCode: 1, reason: Error, startedAt: {{ $now | Quote }}, finishedAt: {{ $now | Quote }}}}
        lastState: {{ toJson $before.lastState }}
        {{ else if hasKey $before.state "terminated" }}
        restartCount: {{ $before.restartCount }}
        state: {waiting: {reason: CrashLoopBackOff, message: {{ printf "back-off 10s restarting failed container=%s pod=%s_%s(%s)" .name $.metadata.name $.metadata.namespace $.metadata.uid | Quote }}}}
        lastState: {terminated: {exitCode: 1, reason: Error, startedAt: {{ $now | Quote }}, finishedAt: {{ $now | Quote }}}}
        {{ else }}
        restartCount: {{ add 1 $before.restartCount }}
        state: {running: {startedAt: {{ $now | Quote }}}}
        lastState: {terminated: {exitCode: 1, reason: Error, startedAt: {{ $now | Quote }}, finishedAt: {{ $now | Quote }}}}
        {{ end }}
        {{ else }}
        ready: true
        restartCount: 0
        state: {terminated: {exitCode: 0, reason: Completed, startedAt: {{ $now | Quote }}, finishedAt: {{ $now | Quote }}}}
        {{ end }}
      {{ end }}
      containerStatuses:
      {{ range .spec.containers }}
      - name: {{ .name | Quote }}
        image: {{ .image | Quote }}
        imageID: ""
        ready: false
        restartCount: 0
        state: {waiting: {reason: PodInitializing}}
      {{ end }}
---
# An event of kwok is fixed text, so this one suits only a container named sidekiq.
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: pod-liveness
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
    - {key: '.metadata.deletionTimestamp', operator: DoesNotExist}
    - {key: '.metadata.annotations["portcullis.dev/simulate"]', operator: In, values: [liveness]}
    - {key: '.status.phase', operator: In, values: [Pending, Running]}
    - key: '(.status.containerStatuses[0].restartCount // 0) >= 3'
      operator: NotIn
      values: ["true"]
  next:
    event: {type: Normal, reason: Killing, message: "Container sidekiq failed liveness probe, will be restarted"}
    statusTemplate: |
      {{ $now := Now }}
      phase: Running
      conditions:
      {{ range list "ContainersReady" "Ready" }}
      - {type: {{ . }}, status: "False", reason: ContainersNotReady, lastTransitionTime: {{ $now | Quote }}}
      {{ end }}
      containerStatuses:
      {{ range .spec.containers }}
      - name: {{ .name | Quote }}
        image: {{ .image | Quote }}
        imageID: ""
        ready: false
        started: true
        restartCount: 3
        state: {running: {startedAt: {{ $now | Quote }}}}
        lastState: {terminated: {exitCode: 0, reason: Completed, startedAt: {{ $now | Quote }}, finishedAt: {{ $now | Quote }}}}
      {{ end }}
---
# The delay puts the failure into a later second than the start of the containers.
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: pod-unready
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
    - {key: '.metadata.deletionTimestamp', operator: DoesNotExist}
    - {key: '.metadata.annotations["portcullis.dev/simulate"]', operator: In, values: [unready]}
    - {key: '.status.phase', operator: In, values: [Pending, Running]}
    - {key: '.status.conditions[]? | select(.type == "Ready") | .status', operator: In, values: ["True"]}
    - {key: '.spec.restartPolicy', operator: In, values: [Always]}
  delay:
    durationMilliseconds: 1100
  next:
    statusTemplate: |
      {{ $now := Now }}
      conditions:
      {{ range list "ContainersReady" "Ready" }}
      - {type: {{ . }}, status: "False", reason: ContainersNotReady, lastTransitionTime: {{ $now | Quote }}}
      {{ end }}
      containerStatuses:
      {{ range .status.containerStatuses }}
      - name: {{ .name | Quote }}
        image: {{ .image | Quote }}
        imageID: ""
        ready: false
        started: true
        restartCount: {{ .restartCount }}
        state: {{ .state | toJson }}
      {{ end }}
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: pod-node-lost
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
    - {key: '.metadata.deletionTimestamp', operator: DoesNotExist}
    - {key: '.metadata.annotations["portcullis.dev/simulate"]', operator: In, values: [lost]}
    - {key: '.status.phase', operator: In, values: [Pending, Running]}
    - {key: '.status.conditions[]? | select(.type == "Ready") | .status', operator: In, values: ["True"]}
  next:
    statusTemplate: |
      {{ $now := Now }}
      conditions:
      - {type: Ready, status: "False", lastTransitionTime: {{ $now | Quote }}}
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: pod-evict
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
    - {key: '.metadata.deletionTimestamp', operator: DoesNotExist}
    - {key: '.metadata.annotations["portcullis.dev/simulate"]', operator: In, values: [evict]}
    - {key: '.status.phase', operator: In, values: [Pending, Running]}
  next:
    event: {type: Warning, reason: Evicted, message: "The node was low on resource: ephemeral-storage. "}
    statusTemplate: |
      {{ $now := Now }}
      phase: Succeeded
      conditions:
      {{ range list "ContainersReady" "Ready" }}
      - {type: {{ . }}, status: "False", reason: PodCompleted, lastTransitionTime: {{ $now | Quote }}}
      {{ end }}
      containerStatuses:
      {{ range .spec.containers }}
      - name: {{ .name | Quote }}
        image: {{ .image | Quote }}
        imageID: ""
        ready: false
        restartCount: 0
        state: {terminated: {exitCode: 0, reason: Completed, startedAt: {{ $now | Quote }}, finishedAt: {{ $now | Quote }}}}
      {{ end }}
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: pod-evict-storage
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
    - {key: '.metadata.deletionTimestamp', operator: DoesNotExist}
    - {key: '.metadata.annotations["portcullis.dev/simulate"]', operator: In, values: [evict-storage]}
    - {key: '.status.phase', operator: In, values: [Pending, Running]}
  next:
    statusTemplate: |
      {{ $now := Now }}
      phase: Failed
      reason: Evicted
      message: "Pod ephemeral local storage usage exceeds the total limit of containers 50Mi. "
      conditions:
      {{ range list "ContainersReady" "Ready" }}
      - {type: {{ . }}, status: "False", reason: PodFailed, lastTransitionTime: {{ $now | Quote }}}
      {{ end }}
      containerStatuses:
      {{ range .spec.containers }}
      - name: {{ .name | Quote }}
        image: {{ .image | Quote }}
        imageID: ""
        ready: false
        restartCount: 0
        state: {terminated: {exitCode: 137, reason: ContainerStatusUnknown, message: The container could not be located when the pod was terminated}}
      {{ end }}
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: pod-deadline
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
    - {key: '.metadata.deletionTimestamp', operator: DoesNotExist}
    - {key: '.metadata.annotations["portcullis.dev/simulate"]', operator: In, values: [deadline]}
    - {key: '.status.phase', operator: In, values: [Pending, Running]}
  next:
    statusTemplate: |
      {{ $now := Now }}
      phase: Failed
      reason: DeadlineExceeded
      message: Pod was active on the node longer than the specified deadline
      conditions:
      {{ range list "ContainersReady" "Ready" }}
      - {type: {{ . }}, status: "False", reason: PodFailed, lastTransitionTime: {{ $now | Quote }}}
      {{ end }}
      containerStatuses:
      {{ range .spec.containers }}
      - name: {{ .name | Quote }}
        image: {{ .image | Quote }}
        imageID: ""
        ready: false
        restartCount: 0
        state: {terminated: {exitCode: 137, reason: Error, startedAt: {{ $now | Quote }}, finishedAt: {{ $now | Quote }}}}
      {{ end }}
---
# A kubelet fails an evicted pod before it deletes it, and a Job with a podFailurePolicy waits for that. The weight puts this first.
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: pod-evicted
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
    - {key: '.metadata.deletionTimestamp', operator: Exists}
    - {key: '.status.phase', operator: In, values: [Pending, Running]}
    - {key: '.status.conditions.[] | select(.type == "DisruptionTarget") | .status', operator: In, values: ["True"]}
  weight: 1
  next:
    statusTemplate: |
      phase: Failed
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: pod-delete
spec:
  resourceRef: {apiGroup: v1, kind: Pod}
  selector:
    matchExpressions:
    - {key: '.metadata.deletionTimestamp', operator: Exists}
  delay:
    durationMilliseconds: 500
  next:
    delete: true
---
# A claim gets a volume that names it; the controller manager binds the two.
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: claim-provision
spec:
  resourceRef: {apiGroup: v1, kind: PersistentVolumeClaim}
  selector:
    matchExpressions:
    - {key: '.metadata.deletionTimestamp', operator: DoesNotExist}
    - {key: '.spec.storageClassName', operator: In, values: [simulated]}
    - {key: '.spec.volumeName', operator: DoesNotExist}
    - {key: '.status.phase', operator: In, values: [Pending]}
  steps:
  - apply:
      template: |
        apiVersion: v1
        kind: PersistentVolume
        metadata:
          name: pvc-{{ .metadata.uid }}
          annotations: {pv.kubernetes.io/provisioned-by: portcullis.dev/simulated}
        spec:
          accessModes: {{ .spec.accessModes | toJson }}
          capacity: {storage: {{ .spec.resources.requests.storage | Quote }}}
          volumeMode: {{ default "Filesystem" .spec.volumeMode }}
          persistentVolumeReclaimPolicy: Delete
          storageClassName: simulated
          claimRef:
            apiVersion: v1
            kind: PersistentVolumeClaim
            namespace: {{ .metadata.namespace | Quote }}
            name: {{ .metadata.name | Quote }}
            uid: {{ .metadata.uid | Quote }}
          hostPath: {path: /simulated/{{ .metadata.uid }}}
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: volume-delete
spec:
  resourceRef: {apiGroup: v1, kind: PersistentVolume}
  selector:
    matchExpressions:
    - {key: '.metadata.deletionTimestamp', operator: DoesNotExist}
    - {key: '.spec.storageClassName', operator: In, values: [simulated]}
    - {key: '.spec.persistentVolumeReclaimPolicy', operator: In, values: [Delete]}
    - {key: '.status.phase', operator: In, values: [Released]}
  steps:
  - delete: true

package objectcheck_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
)

// A problem is an error if the cluster certainly refuses the object, and a warning otherwise.
func TestCheckReportsFieldsThatTheAPIServerRefuses(t *testing.T) {
	clientSide := target{Method: deploy.MethodClientSide}
	argoCD := target{Method: deploy.MethodClientSide, SyncOptions: true}
	largeConfigMap := manifest("v1", "ConfigMap", "data: {a: "+strings.Repeat("x", 300_000)+"}")

	tests := []struct {
		name   string
		object string
		target target
		want   string // The start of the only problem's line "severity path text\n", or empty for none.
	}{
		{
			name:   "accepts a privileged container",
			object: pod(fields{container: "securityContext: {privileged: true}"}),
		},
		{
			name:   "refuses an enum value in the wrong case",
			object: pod(fields{container: "imagePullPolicy: always"}),
			want:   `error spec.containers[0].imagePullPolicy must be one of "Always"`,
		},
		{
			name:   "warns of an unknown enum value on a newer Kubernetes",
			object: pod(fields{container: "imagePullPolicy: Lazy"}),
			target: target{KubeVersion: "1.99.0"},
			want:   "warning spec.containers[0].imagePullPolicy",
		},
		{
			name:   "refuses a malformed quantity",
			object: pod(fields{container: "resources: {limits: {memory: 512MB}}"}),
			want:   "error spec.containers[0].resources.limits.memory must be a quantity",
		},
		{
			name:   "refuses a request above the limit",
			object: pod(fields{container: "resources: {limits: {cpu: 1}, requests: {cpu: 2}}"}),
			want:   "error spec.containers[0].resources.requests.cpu must be less",
		},
		{
			name: "refuses a map in place of a list",
			object: pod(fields{
				container: "volumeMounts: [{name: a, mountPath: /a}]",
				spec:      "volumes: {name: a}",
			}),
			want: "error spec.volumes must be a list, not a map\n",
		},
		{
			name: "refuses an invalid volume without blaming its mount",
			object: pod(fields{
				container: "volumeMounts: [{name: a, mountPath: /a}]",
				spec:      "volumes: [{name: a, secret: {}}]",
			}),
			want: "error spec.volumes[0].secret.secretName is required\n",
		},
		{
			name:   "refuses an unknown field",
			object: pod(fields{container: "comand: [a]"}),
			want:   "error spec.containers[0].comand is an unknown field; did you mean command?\n",
		},
		{
			name:   "warns of an unknown field that a client-side apply drops",
			object: pod(fields{container: "comand: [a]"}),
			target: clientSide,
			want:   "warning spec.containers[0].comand",
		},
		{
			name:   "warns of an unknown field that Flux drops",
			object: pod(fields{container: "comand: [a]"}),
			target: target{Normalizes: true},
			want:   "warning spec.containers[0].comand",
		},
		{
			name:   "refuses an unknown field that Flux keeps",
			object: manifest("rbac.authorization.k8s.io/v1", "Role", "rule: []"),
			target: target{Normalizes: true},
			want:   "error rule is an unknown field",
		},
		{
			name:   "refuses a duplicate variable",
			object: pod(fields{container: "env: [{name: A}, {name: A}]"}),
			want:   "error spec.containers[0].env[1].name occurs twice",
		},
		{
			name:   "warns of a duplicate variable in a client-side apply",
			object: pod(fields{container: "env: [{name: A}, {name: A}]"}),
			target: clientSide,
			want:   "warning spec.containers[0].env[1].name",
		},
		{
			name: "refuses ports that are equal after defaulting",
			object: pod(fields{
				container: "ports: [{containerPort: 53}, {containerPort: 53, protocol: TCP}]",
			}),
			want: "error spec.containers[0].ports[1].containerPort",
		},
		{
			name: "accepts one port with two protocols",
			object: pod(fields{
				container: "ports: [{containerPort: 53}, {containerPort: 53, protocol: SCTP}]",
			}),
		},
		{
			name:   "warns of a value behind a feature gate in a Deployment",
			object: workload("Deployment", "tolerations: [{key: a, operator: Gt, value: '1'}]"),
			want:   "warning spec.template.spec.tolerations[0].operator",
		},
		{
			name:   "warns of a value behind a feature gate in a StatefulSet",
			object: workload("StatefulSet", "tolerations: [{key: a, operator: Gt, value: '1'}]"),
			want:   "warning spec.template.spec.tolerations[0].operator",
		},
		{
			name:   "refuses a value that no feature gate allows",
			object: workload("StatefulSet", "tolerations: [{key: a, operator: exists}]"),
			want:   "error spec.template.spec.tolerations[0].operator",
		},
		{
			name: "warns of a newer rule if the version is only assumed",
			object: manifest("autoscaling/v2", "HorizontalPodAutoscaler",
				"spec: {maxReplicas: 2, scaleTargetRef: {apiVersion: v1, kind: Deployment, name: a}}"),
			target: target{VersionAssumed: true},
			want:   "warning spec.scaleTargetRef.apiVersion",
		},
		{
			name:   "warns of a node port outside the default range",
			object: manifest("v1", "Service", "spec: {type: NodePort, ports: [{port: 80, nodePort: 80}]}"),
			want:   "warning spec.ports[0].nodePort",
		},
		{
			name:   "accepts a headless Service without ports",
			object: manifest("v1", "Service", "spec: {clusterIP: None}"),
		},
		{
			name: "accepts a dual-stack Service",
			object: manifest("v1", "Service",
				"spec: {ipFamilyPolicy: RequireDualStack, ipFamilies: [IPv6, IPv4], ports: [{port: 80}]}"),
		},
		{
			name:   "accepts variables that are substituted later",
			object: pod(fields{spec: "dnsPolicy: '${DNS}', priority: '${N}'"}),
		},
		{
			name: "accepts a field that depends on a variable",
			object: manifest("v1", "Service",
				"spec: {type: '${T}', externalTrafficPolicy: Local, ports: [{port: 80}]}"),
		},
		{
			name:   "refuses a variable that is not substituted",
			object: pod(fields{spec: "dnsPolicy: '${DNS}'"}),
			target: target{Literal: true},
			want:   "error spec.dnsPolicy",
		},
		{
			name: "accepts stringData that SOPS encrypted",
			object: manifest("v1", "Secret",
				"type: kubernetes.io/dockerconfigjson, stringData: {.dockerconfigjson: 'ENC[x]'}, sops: {}"),
		},
		{
			name: "accepts data that SOPS encrypted",
			object: manifest("v1", "Secret",
				"type: kubernetes.io/tls, data: {tls.crt: 'ENC[x]', tls.key: 'ENC[x]'}, sops: {}"),
		},
		{
			name:   "refuses invalid base64 without showing it",
			object: manifest("v1", "Secret", "data: {a: hunter2!}"),
			want:   "error data.a must be base64\n",
		},
		{
			name:   "accepts a fragment without its required fields",
			object: manifest("apps/v1", "Deployment", "spec: {replicas: 2}"),
			target: target{Fragment: true},
		},
		{
			name:   "refuses an invalid label on a custom resource",
			object: "{apiVersion: example.com/v1, kind: A, metadata: {name: 'a:b', labels: {a.b/c: 1+2}}}",
			want:   `error metadata.labels["a.b/c"] must be`,
		},
		{
			name:   "refuses an object that is too large for a client-side apply",
			object: largeConfigMap,
			target: argoCD,
			want:   "error  does not fit",
		},
		{
			name: "accepts a large object that Argo CD replaces",
			object: strings.Replace(
				largeConfigMap,
				"name: a",
				"name: a, annotations: {argocd.argoproj.io/sync-options: 'Prune=false, Replace=true'}",
				1,
			),
			target: argoCD,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			problems := checkBuiltIn(t, parse(t, tt.object), tt.target)

			expectProblem(t, problems, tt.want)
		})
	}
}

func TestPodSecurityViolationIsReportedOnlyIfTheNamespaceEnforcesTheLevel(t *testing.T) {
	daemonSet := parse(t, workload("DaemonSet", "hostNetwork: true"))

	tests := []struct {
		mode, want string
	}{
		{mode: "enforce", want: `warning spec.template.spec violates Pod Security "baseline:latest"`},
		{mode: "audit"},
	}
	for _, tt := range tests {
		t.Run(tt.mode, func(t *testing.T) {
			namespaceLabels := map[string]string{"pod-security.kubernetes.io/" + tt.mode: "baseline"}

			expectProblem(t, objectcheck.CheckPodSecurity(daemonSet, namespaceLabels, target{}), tt.want)
		})
	}
}

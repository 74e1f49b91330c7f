package objectcheck_test

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/gitopscrds"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
)

type target = objectcheck.Target

func parse(t *testing.T, text string) *unstructured.Unstructured {
	t.Helper()
	u := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(text), u); err != nil {
		t.Fatal(err)
	}
	return u
}

func manifest(apiVersion, kind, body string) string {
	return "{apiVersion: " + apiVersion + ", kind: " + kind + ", metadata: {name: a}, " + body + "}"
}

func pod(container, spec string) string {
	return manifest("v1", "Pod", "spec: {containers: [{name: a, image: b, "+container+"}], "+spec+"}")
}

func workload(kind, spec string) string {
	return manifest("apps/v1", kind, "spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: a, image: b}], "+spec+"}}}")
}

// expect wants one problem that starts with the text, or none if the text is empty.
func expect(t *testing.T, problems []objectcheck.Problem, want string) {
	t.Helper()
	var lines []string
	for _, p := range problems {
		text := p.Fault(&unstructured.Unstructured{}).Text()
		lines = append(lines, p.Severity.String()+" "+p.Path.String()+" "+text+"$")
	}
	if got := strings.Join(lines, "\n"); len(lines) != min(1, len(want)) || !strings.HasPrefix(got, want) {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestCheck(t *testing.T) {
	const twice = "env: [{name: A}, {name: A}]"
	client, argo := target{Method: deploy.MethodClientSide}, target{Method: deploy.MethodClientSide, SyncOptions: true}
	large := manifest("v1", "ConfigMap", "data: {a: "+strings.Repeat("x", 300_000)+"}")
	for name, tc := range map[string]struct {
		object string
		target target
		want   string
	}{
		"privileged":       {pod("securityContext: {privileged: true}", ""), target{}, ""},
		"enum":             {pod("imagePullPolicy: always", ""), target{}, `error spec.containers[0].imagePullPolicy must be one of "Always"`},
		"newer enum":       {pod("imagePullPolicy: Lazy", ""), target{KubeVersion: "1.99.0"}, "warning spec.containers[0].imagePullPolicy"},
		"quantity":         {pod("resources: {limits: {memory: 512MB}}", ""), target{}, "error spec.containers[0].resources.limits.memory must be a quantity"},
		"over the limit":   {pod("resources: {limits: {cpu: 1}, requests: {cpu: 2}}", ""), target{}, "error spec.containers[0].resources.requests.cpu must be less"},
		"type":             {pod("volumeMounts: [{name: a, mountPath: /a}]", "volumes: {name: a}"), target{}, "error spec.volumes must be a list, not a map$"},
		"invalid volume":   {pod("volumeMounts: [{name: a, mountPath: /a}]", "volumes: [{name: a, secret: {}}]"), target{}, "error spec.volumes[0].secret.secretName is required$"},
		"unknown field":    {pod("comand: [a]", ""), target{}, "error spec.containers[0].comand is an unknown field; did you mean command?$"},
		"dropped field":    {pod("comand: [a]", ""), client, "warning spec.containers[0].comand"},
		"dropped by Flux":  {pod("comand: [a]", ""), target{Normalizes: true}, "warning spec.containers[0].comand"},
		"kept by Flux":     {manifest("rbac.authorization.k8s.io/v1", "Role", "rule: []"), target{Normalizes: true}, "error rule is an unknown field"},
		"duplicate":        {pod(twice, ""), target{}, "error spec.containers[0].env[1].name occurs twice"},
		"client duplicate": {pod(twice, ""), client, "warning spec.containers[0].env[1].name"},
		"default protocol": {pod("ports: [{containerPort: 53}, {containerPort: 53, protocol: TCP}]", ""), target{}, "error spec.containers[0].ports[1].containerPort"},
		"two protocols":    {pod("ports: [{containerPort: 53}, {containerPort: 53, protocol: SCTP}]", ""), target{}, ""},
		"feature gate":     {workload("Deployment", "tolerations: [{key: a, operator: Gt, value: '1'}]"), target{}, "warning spec.template.spec.tolerations[0].operator"},
		"gate in a set":    {workload("StatefulSet", "tolerations: [{key: a, operator: Gt, value: '1'}]"), target{}, "warning spec.template.spec.tolerations[0].operator"},
		"no gate":          {workload("StatefulSet", "tolerations: [{key: a, operator: exists}]"), target{}, "error spec.template.spec.tolerations[0].operator"},
		"newer rule": {manifest("autoscaling/v2", "HorizontalPodAutoscaler", "spec: {maxReplicas: 2, scaleTargetRef: {apiVersion: v1, kind: Deployment, name: a}}"),
			target{VersionAssumed: true}, "warning spec.scaleTargetRef.apiVersion"},
		"node port":        {manifest("v1", "Service", "spec: {type: NodePort, ports: [{port: 80, nodePort: 80}]}"), target{}, "warning spec.ports[0].nodePort"},
		"headless":         {manifest("v1", "Service", "spec: {clusterIP: None}"), target{}, ""},
		"dual stack":       {manifest("v1", "Service", "spec: {ipFamilyPolicy: RequireDualStack, ipFamilies: [IPv6, IPv4], ports: [{port: 80}]}"), target{}, ""},
		"variable":         {pod("", "dnsPolicy: '${DNS}', priority: '${N}'"), target{}, ""},
		"variable type":    {manifest("v1", "Service", "spec: {type: '${T}', externalTrafficPolicy: Local, ports: [{port: 80}]}"), target{}, ""},
		"literal":          {pod("", "dnsPolicy: '${DNS}'"), target{Literal: true}, "error spec.dnsPolicy"},
		"encrypted":        {manifest("v1", "Secret", "type: kubernetes.io/dockerconfigjson, stringData: {.dockerconfigjson: 'ENC[x]'}, sops: {}"), target{}, ""},
		"encrypted data":   {manifest("v1", "Secret", "type: kubernetes.io/tls, data: {tls.crt: 'ENC[x]', tls.key: 'ENC[x]'}, sops: {}"), target{}, ""},
		"secret not shown": {manifest("v1", "Secret", "data: {a: hunter2!}"), target{}, "error data.a must be base64$"},
		"fragment":         {manifest("apps/v1", "Deployment", "spec: {replicas: 2}"), target{Fragment: true}, ""},
		"custom metadata":  {"{apiVersion: example.com/v1, kind: A, metadata: {name: 'a:b', labels: {a.b/c: 1+2}}}", target{}, `error metadata.labels["a.b/c"] must be`},
		"large":            {large, argo, "error  does not fit"},
		"large replaced":   {strings.Replace(large, "name: a", "name: a, annotations: {argocd.argoproj.io/sync-options: 'Prune=false, Replace=true'}", 1), argo, ""},
		"removed":          {manifest("batch/v1beta1", "CronJob", ""), target{}, "error apiVersion batch/v1beta1 was removed in Kubernetes 1.25; use batch/v1$"},
		"perhaps removed":  {manifest("policy/v1beta1", "PodSecurityPolicy", ""), target{VersionAssumed: true}, "warning apiVersion"},
		"deprecated":       {manifest("autoscaling/v2beta2", "HorizontalPodAutoscaler", ""), target{KubeVersion: "v1.24.1-eks"}, "warning apiVersion autoscaling/v2beta2 is deprecated, and is removed in Kubernetes 1.26; use autoscaling/v2$"},
		"no successor yet": {manifest("batch/v1beta1", "CronJob", ""), target{KubeVersion: "1.23.0", VersionAssumed: true}, ""},
		"old successor":    {manifest("batch/v1beta1", "CronJob", ""), target{KubeVersion: "1.24.0", VersionAssumed: true}, "warning apiVersion batch/v1beta1 is deprecated"},
		"too new":          {manifest("policy/v1", "PodDisruptionBudget", ""), target{KubeVersion: "1.20.0"}, "error apiVersion policy/v1 needs Kubernetes 1.21"},
		"wrong group":      {manifest("v1", "deployment", ""), target{}, `error apiVersion "v1" has no kind deployment; use apiVersion apps/v1 and kind Deployment`},
		"namesake":         {manifest("serving.knative.dev/v1", "Service", "spec: 5"), target{}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			u := parse(t, tc.object)
			expect(t, slices.Concat(objectcheck.Check(t.Context(), u, tc.target), objectcheck.CheckAPIServed(u, tc.target)), tc.want)
		})
	}
}

func TestCheckCustom(t *testing.T) {
	crd := func(portType string) *definition.CRD {
		return definition.ReadCRD(parse(t, manifest("apiextensions.k8s.io/v1", "CustomResourceDefinition", `spec: {group: example.com, scope: Cluster, names: {kind: A},
  versions: [{name: v1, served: true, schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, required: [port],
  properties: {port: {type: `+portType+`}, host: {type: string, x-kubernetes-validations: [{rule: "self.endsWith('.com')", message: must end in .com}]}}}}}}}]}`)))
	}
	one := objectcheck.Schema{CRDs: []*definition.CRD{crd("string")}}
	for name, tc := range map[string]struct {
		version, spec string
		schema        objectcheck.Schema
		want          string
	}{
		"valid":    {"v1", "port: a", one, ""},
		"type":     {"v1", "port: 1", one, "error spec.port must be a string"},
		"two CRDs": {"v1", "port: 1", objectcheck.Schema{CRDs: []*definition.CRD{crd("string"), crd("integer")}}, ""},
		"rule":     {"v1", "port: a, host: a.org", one, "error spec.host must end in .com"},
		"variable": {"v1", "port: a, host: 'a.${TLD}'", one, ""},
		"required": {"v1", "", one, "error spec.port is required"},
		"mutated":  {"v1", "", objectcheck.Schema{CRDs: one.CRDs, Mutated: true}, "warning spec.port is required"},
		"version":  {"v2", "", one, "error apiVersion example.com/v2 is not served"},
	} {
		t.Run(name, func(t *testing.T) {
			u := parse(t, manifest("example.com/"+tc.version, "A", "spec: {"+tc.spec+"}"))
			u.SetNamespace("ignored")
			expect(t, objectcheck.CheckCustom(t.Context(), u, tc.schema, target{}), tc.want)
		})
	}
}

func TestBundledSchemas(t *testing.T) {
	bundle, err := gitopscrds.Open()
	if err != nil {
		t.Fatal(err)
	}
	release := func(version, spec string) string {
		return manifest("helm.toolkit.fluxcd.io/"+version, "HelmRelease", "spec: {chart: {spec: {chart: a, sourceRef: {kind: GitRepository, name: a}}}, "+spec+"}")
	}
	for object, want := range map[string]string{
		release("v2", "interval: 5min"):              "error spec.interval must be a duration",
		release("v2", "interval: 5m, valuse: {}"):    "error spec.valuse is not a field of HelmRelease; did you mean values?",
		release("v2beta1", "interval: 5m, novel: 1"): "warning spec.novel",
		release("v2beta1", "interval: 5m, postRenderers: [{kustomize: {patchesStrategicMerge: [{a: b}]}}]"):                                "",
		manifest("helm.toolkit.fluxcd.io/v2", "HelmRelease", "spec: {interval: 5m, chart: {kind: OCIRepository, spec: {url: 'oci://a'}}}"): "",
		manifest("argoproj.io/v1alpha1", "Application", "spec: {project: a, destination: {}, syncPolicy: {automated: true}}"):              "error spec.syncPolicy.automated",
	} {
		u := parse(t, object)
		crd, err := bundle.Lookup(u.GroupVersionKind().GroupKind())
		if err != nil {
			t.Fatal(err)
		}
		expect(t, objectcheck.CheckCustom(t.Context(), u, objectcheck.Schema{CRDs: []*definition.CRD{crd}, Bundled: true}, target{}), want)
	}
}

func TestPodSecurity(t *testing.T) {
	u := parse(t, workload("DaemonSet", "hostNetwork: true"))
	expect(t, objectcheck.CheckPodSecurity(u, map[string]string{"pod-security.kubernetes.io/enforce": "baseline"}, target{}), `warning spec.template.spec violates Pod Security "baseline:latest"`)
	expect(t, objectcheck.CheckPodSecurity(u, map[string]string{"pod-security.kubernetes.io/audit": "baseline"}, target{}), "")
}

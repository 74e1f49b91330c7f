package changes

import (
	"strings"
	"testing"
)

// checkAll compares the findings of whole repositories with what is expected.
func checkAll(t *testing.T, cases map[string]expectation) {
	t.Helper()
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.check(t, runOnNew(t, c.files, nil, "validate", "."))
		})
	}
}

func TestAWorkloadOfTheDistributionMayBeAppliedInPart(t *testing.T) {
	dns := func(namespace, spec string) string {
		return Object("apps/v1", "Deployment", "coredns, namespace: "+namespace, "spec: {selector: {matchLabels: {app: dns}}, "+spec+"}")
	}
	applied := func(text string) Files { return Manifests(Files{"apps/dns.yaml": text}) }
	const refused = "error FieldInvalid, error FieldInvalid"
	checkAll(t, map[string]expectation{
		"a part":               {applied(dns("kube-system", "replicas: 2")), "", ""},
		"a wrong field":        {applied(dns("kube-system", "replicas: two")), "error FieldInvalid", "spec.replicas"},
		"another namespace":    {applied(dns("web", "replicas: 2")), refused, "containers: is required"},
		"another name":         {applied(strings.Replace(dns("kube-system", "replicas: 2"), "coredns", "agent", 1)), refused, ""},
		"a template":           {applied(dns("kube-system", "template: {metadata: {labels: {app: dns}}}")), "error FieldInvalid", "containers: is required"},
		"misplaced containers": {applied(dns("kube-system", "containers: [{name: dns}]")), refused + ", warning FieldUnknown", ""},
		"client-side apply":    {Synced(dns("kube-system", "replicas: 2"), ""), refused, ""},
	})
}

func TestAHealthCheckNeedsNoNamespaceForAnObjectOfUnknownScope(t *testing.T) {
	checked := func(apiVersion, kind, metadata string) Files {
		check := "prune: true, healthChecks: [{apiVersion: " + apiVersion + ", kind: " + kind + ", name: cloud}]"
		return Files{
			"clusters/prod/sync.yaml": Cluster("prod") + Object("v1", "Namespace", "web", "") + Kustomization("apps", "./apps", check),
			"apps/cloud.yaml":         Object(apiVersion, kind, metadata, ""),
		}
	}
	checkAll(t, map[string]expectation{
		"no namespace": {checked("example.com/v1", "Plugin", "cloud"), "", ""},
		"a namespace":  {checked("example.com/v1", "Plugin", "cloud, namespace: web"), "warning DependencyMissing", "one in namespace web"},
		"one of a chart": {checked("example.com/v1", "Plugin", "cloud").With(Flux(Object("example.com/v1", "Plugin", "cloud", ""), "")).With(Files{
			"clusters/prod/apps.yaml": "", "apps/cloud.yaml": "", "clusters/prod/sync.yaml": checked("example.com/v1", "Plugin", "cloud")["clusters/prod/sync.yaml"],
		}), "warning DependencyMissing", "one in namespace web"},
		"a namespaced kind": {checked("v1", "ConfigMap", "cloud, namespace: web"), "warning DependencyMissing", "one in namespace web"},
	})
}

func TestARootChartThatInstallsItselfDoesNotConflictWithItsCopy(t *testing.T) {
	app := func(name, folder, namespace string) string {
		spec := strings.Replace(ApplicationSpec(folder, ""), "namespace: web", "namespace: "+namespace, 1)
		return Object("argoproj.io/v1alpha1", "Application", name+", namespace: {{ .Release.Namespace }}", "spec: "+spec)
	}
	root := func(more string) Files {
		return Chart(ConfigMap("")).With(Files{
			".git/config":              "[remote \"origin\"]\n\turl = https://git.example.com/fleet.git\n",
			"root/Chart.yaml":          "apiVersion: v2\nname: root\nversion: 1.0.0\n",
			"root/templates/apps.yaml": app("root", "root", "argocd") + app("web", "charts/web", "web") + more,
		})
	}
	checkAll(t, map[string]expectation{
		"a copy":              {root(""), "", ""},
		"another Application": {root(app("shop", "charts/web", "web")), "warning OwnerConflict", "Application argocd/(web|shop) renders too"},
	})
}

func TestAnotherTypeIsMinorIfTheChartSeemsToTakeIt(t *testing.T) {
	const (
		whole    = "all: {{ toYaml .Values.config | quote }}"
		byName   = "all: '{{ if .Values.config.cache }}on{{ end }}'"
		anyForm  = `all: '{{ range $k, $v := .Values.env }}{{ if kindIs "map" $v }}{{ $v.name }}{{ else }}{{ $k }}{{ end }}{{ end }}'`
		onlyMaps = "all: '{{ range $k, $v := .Values.env }}{{ $k }}{{ end }}'"
		both     = "env: [{name: ZONE, value: a}, {name: USER, value: b}]"
	)
	for name, c := range map[string]struct {
		data, values string
		minor        bool
	}{
		"passed on":            {whole, "config: {cache: {enabled: false}}", true},
		"read by name":         {byName, "config: {cache: {enabled: false}}", false},
		"all defaults listed":  {anyForm, both, true},
		"a default is lost":    {anyForm, "env: [{name: ZONE, value: a}]", false},
		"no sign of two forms": {onlyMaps, both, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			defaults := Files{"vendor/web/values.yaml": "config: {cache: false}\nenv: {ZONE: UTC, USER: web}\n"}
			checkMinor(t, inRegistry(ConfigMap(" "+c.data+" "), c.values).With(defaults), "TableReplaced", c.minor)
		})
	}
}

func TestARequiredValueMayComeFromAnEncryptedSecret(t *testing.T) {
	supplied := func(path string) Files {
		secret := InWeb("Secret", "login", "stringData: {key: 'ENC[AES256_GCM,data:YQ==,iv:YQ==,tag:YQ==,type:str]'}\nsops: {version: 3.9.0, mac: a}")
		from := "valuesFrom: [{kind: Secret, name: login, valuesKey: key, targetPath: " + path + "}]"
		return Flux(ConfigMap(`key: {{ required "set api.key" .Values.api.key }} `), from).With(Files{
			"charts/web/values.yaml":  "api: {key: '', user: ''}\n",
			"clusters/prod/apps.yaml": Object("v1", "Namespace", "web", "") + Kustomization("apps", "./apps", "prune: true, decryption: {provider: sops}"),
			"apps/login.yaml":         secret,
		})
	}
	checkAll(t, map[string]expectation{
		"that value":    {supplied("api.key"), "", "0 skipped\n"},
		"another value": {supplied("api.user"), "error RenderFailed", "set api.key"},
	})
}

func TestARootMayWaitForAnotherRoot(t *testing.T) {
	for dependency, want := range map[string]string{"setup": "", "steup": "warning DependencyMissing"} {
		files := Files{
			"clusters/a/root.yaml": Kustomization("a", "./clusters/a", "prune: true, dependsOn: [{name: "+dependency+"}]"),
			"setup/root.yaml":      Kustomization("setup", "./infrastructure", "prune: true"), "infrastructure/all.yaml": InWeb("ConfigMap", "a", ""),
		}
		if out := runOnNew(t, files, nil, "validate", "."); Findings(out) != want {
			t.Errorf("%s: want %q:\n%s", dependency, want, out)
		}
	}
}

func TestAParentReplacesTheVariablesInAPatchOfItsChild(t *testing.T) {
	const sealed = "spec: {encryptedData: {ZONE: AgB4}}"
	for written, want := range map[string]string{"${ZONE}": "", "$${ZONE}": "warning ManifestInvalid"} {
		patch := `patches: [{target: {kind: ConfigMap}, patch: '[{"op": "add", "path": "/data/zone", "value": "` + written + `"}]'}]`
		files := Files{
			"clusters/prod/sync.yaml": Cluster("prod") + Object("v1", "Namespace", "web", "") +
				Object("bitnami.com/v1alpha1", "SealedSecret", "settings, namespace: flux-system", sealed) +
				Kustomization("parent", "./parent", "prune: true, postBuild: {substituteFrom: [{kind: Secret, name: settings}]}"),
			"parent/child.yaml": Kustomization("child", "./child", "prune: true, postBuild: {substitute: {a: b}}, "+patch),
			"child/all.yaml":    InWeb("ConfigMap", "a", "data: {a: b}"),
		}
		if out := runOnNew(t, files, nil, "validate", "."); Findings(out) != want {
			t.Errorf("%s: want %q:\n%s", written, want, out)
		}
	}
}

package changes

import (
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// inRegistry returns a cluster with a release of a chart from a registry, which the folder vendor holds.
func inRegistry(template, values string) Files {
	release := Object("source.toolkit.fluxcd.io/v1", "HelmRepository", "shop, namespace: web", "spec: {type: oci, url: 'oci://charts.example.com'}") +
		Object("helm.toolkit.fluxcd.io/v2", "HelmRelease", "web, namespace: web", "spec:\n  interval: 1m\n"+
			"  chart: {spec: {chart: shop/web, version: 1.0.0, sourceRef: {kind: HelmRepository, name: shop}}}\n  values: {"+values+"}")
	return Manifests(Files{
		"apps/web.yaml":                    release,
		".portcullis.yaml":                 "version: 1\nexclude: [vendor]\n",
		"vendor/web/Chart.yaml":            "apiVersion: v2\nname: web\nversion: 1.0.0\n",
		"vendor/web/values.yaml":           "server: {replicas: 1, logLevel: info}\nworker: {logLevel: warn}\nsettings: {zone: a}\nbackup: {backupTarget: none, existingClaim: a}\nunread: 1\n",
		"vendor/web/templates/server.yaml": template,
	})
}

func server() string {
	return Object("apps/v1", "Deployment", "web-server", `spec:
  replicas: {{ .Values.server.replicas }}
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - name: web
        image: web
        args: [{{ .Values.server.logLevel }}, {{ .Values.worker.logLevel }}, {{ .Values.settings.zone }}, {{ .Values.backup.backupTarget }}]
        ports: [{name: http, containerPort: 80}]`)
}

// unknownKeys says for some keys that the chart of server does not read whether they are minor.
func unknownKeys() map[string]bool {
	return map[string]bool{
		"replicas: 1":                    true, // That of server is 1.
		"replicas: 2":                    false,
		"logLevel: info":                 false, // That of worker differs.
		"notary: {enabled: false}":       true,
		"suffix: a":                      true,
		"server: {replicsa: 1}":          false,
		"server: {logLevle: ''}":         false,
		"settings: {backupTarget: s3}":   false,
		"settings: {backupTarget: none}": true,
		"settings: {existingClaim: b}":   true, // That of backup is another claim.
		"unread: 2":                      false,
	}
}

func overview(t *testing.T, files Files, flags ...string) string {
	t.Helper()
	return runOnNew(t, files, nil, append([]string{"validate", ".", "--charts", "vendor"}, flags...)...)
}

func checkMinor(t *testing.T, files Files, code string, minor bool) {
	t.Helper()
	if out := overview(t, files, "--all-warnings"); Findings(out) != "warning "+code || strings.Contains(out, "left out") {
		t.Fatalf("want one %s with --all-warnings:\n%s", code, out)
	}
	out := overview(t, files)
	counted := strings.Contains(out, "minor warnings are left out: 1 (1 "+code+"); list them with --all-warnings")
	if counted != minor || (Findings(out) == "") != minor {
		t.Errorf("want minor = %v:\n%s", minor, out)
	}
}

func TestAnUnknownKeyIsMinorUnlessACorrectionChangesSomething(t *testing.T) {
	for values, minor := range unknownKeys() {
		t.Run(values, func(t *testing.T) {
			t.Parallel()
			checkMinor(t, inRegistry(server(), values), "UnknownValue", minor)
		})
	}
}

func TestAMistakeOfAPublisherIsMinor(t *testing.T) {
	service := Object("v1", "Service", "web, labels: {app: web}", "spec: {selector: {app: web}, ports: [{name: http, port: 80}]}")
	monitor := func(condition string) string {
		selecting := Object("monitoring.coreos.com/v1", "ServiceMonitor", "web", "spec: {selector: {matchLabels: {app: wbe}}, endpoints: [{port: http}]}")
		return server() + service + "{{ if " + condition + " }}\n" + selecting + "{{ end }}"
	}
	port := server() + Object("v1", "Service", "web", "spec: {selector: {app: web}, ports: [{port: 80, targetPort: {{ .Values.port | default \"https\" }}}]}")
	route := Object("networking.k8s.io/v1", "Ingress", "web, namespace: web", "spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}")
	patched := inRegistry(port, "")
	patched["apps/web.yaml"] += "  postRenderers: [{kustomize: {images: [{name: web, newTag: '2'}]}}]\n"
	own := Flux(port, "values: {server: {replicas: 1, logLevel: a}, worker: {logLevel: a}, settings: {zone: a}, backup: {backupTarget: a}}").With(Files{"vendor/README": "none"})
	for name, c := range map[string]struct {
		files Files
		code  string
		minor bool
	}{
		"a port":                     {inRegistry(port, ""), "ReferenceMissing", true},
		"a port with a route":        {inRegistry(port, "").With(Files{"apps/route.yaml": route}), "ReferenceMissing", false},
		"a port after a patch":       {patched, "ReferenceMissing", false},
		"a written port":             {inRegistry(port, "port: htp"), "ReferenceMissing", false},
		"a port of one's own chart":  {own, "ReferenceMissing", false},
		"the monitor of a component": {inRegistry(monitor(".Values.gateway"), "gateway: true"), "SelectorUnmatched", true},
		"a monitor that is wanted":   {inRegistry(monitor(".Values.serviceMonitor"), "serviceMonitor: true"), "SelectorUnmatched", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			checkMinor(t, c.files, c.code, c.minor)
		})
	}
}

func TestAWarningIsMinorIfNothingAppliesItsFile(t *testing.T) {
	const broken = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a\n"
	checkMinor(t, inRegistry(server(), "").With(Files{"notes/settings.yaml": broken}), "ManifestInvalid", true)
	misplaced := Object("v1", "ConfigMap", "a, namespace: web", "type: Opaque")
	leftover := Files{"old/kustomization.yaml": "resources: [a.yaml]\n", "old/a.yaml": misplaced}
	checkMinor(t, inRegistry(server(), "").With(leftover), "FieldUnknown", true)
	checkMinor(t, inRegistry(server(), "").With(Files{"apps/a.yaml": misplaced}), "FieldUnknown", false)
	policy := Object("image.toolkit.fluxcd.io/v1beta2", "ImageRepository", "a, namespace: web", "spec: {image: web, interval: 1h}")
	checkMinor(t, inRegistry(server(), "").With(Files{"old/images.yaml": policy}), "APINotServed", true)
	checkMinor(t, Files{"notes/settings.yaml": broken, "web.yaml": ConfigMap(""), "vendor/README": "none"}, "ManifestInvalid", false)
}

func TestMinorWarningsAreListedWhereSomeoneAsks(t *testing.T) {
	files := inRegistry(server(), "replicas: 1")
	configured := func(text string) Files {
		return files.With(Files{".portcullis.yaml": files[".portcullis.yaml"] + text})
	}
	change, _ := Run(t, inRegistry(server(), "<<|replicas: 1>>").Write(t), "validate", "--charts", "new/vendor")
	for name, c := range map[string]struct{ out, want string }{
		"--fail-on-warning": {overview(t, files, "--fail-on-warning"), "warning UnknownValue"},
		"a named file":      {runOnNew(t, files, nil, "validate", "apps/web.yaml", "--charts", "vendor"), "warning UnknownValue"},
		"a file beside all": {runOnNew(t, files, nil, "validate", ".", "apps/web.yaml", "--charts", "vendor"), "warning UnknownValue"},
		"a change":          {change, "warning UnknownValue"},
		"a severity":        {overview(t, configured("severity: {UnknownValue: warning}\n")), "warning UnknownValue"},
		"an error":          {overview(t, configured("severity: {UnknownValue: error}\n")), "error UnknownValue"},
		"an ignore":         {overview(t, configured("ignores: [{code: UnknownValue, reason: known}]\n")), ""},
	} {
		if Findings(c.out) != c.want || strings.Contains(c.out, "left out") {
			t.Errorf("%s: want %q and no note:\n%s", name, c.want, c.out)
		}
	}
}

func TestEveryWarningIsListedOrCounted(t *testing.T) {
	count := regexp.MustCompile(`minor warnings are left out: (\d+)`)
	keys := slices.Sorted(maps.Keys(unknownKeys()))
	for seed := range uint64(12) {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			t.Parallel()
			byName, minor := map[string]string{}, 0
			for _, i := range rand.New(rand.NewPCG(seed, 0)).Perm(len(keys))[:5] {
				name, _, _ := strings.Cut(keys[i], ":")
				byName[name] = keys[i]
			}
			for _, key := range byName {
				if unknownKeys()[key] {
					minor++
				}
			}
			files := inRegistry(server(), strings.Join(slices.Sorted(maps.Values(byName)), ", "))
			all, out, counted := overview(t, files, "--all-warnings"), overview(t, files), 0
			if found := count.FindStringSubmatch(out); found != nil {
				counted, _ = strconv.Atoi(found[1])
			}
			if listed := strings.Count(out, ": warning: "); counted != minor || listed+counted != strings.Count(all, ": warning: ") {
				t.Errorf("want %d minor warnings:\n%s\nall:\n%s", minor, out, all)
			}
		})
	}
}

func TestAFieldOfTheSyncPolicyAsAnOptionIsMinorIfItIsSetToo(t *testing.T) {
	for settings, minor := range map[string]bool{
		"automated: {selfHeal: true}, syncOptions: [selfHeal=true]":  true,
		"automated: {selfHeal: true}, syncOptions: [selfHeal=false]": false,
		"automated: {selfHeal: false}, syncOptions: [selfHeal=true]": false,
		"syncOptions: [selfHeal=true]":                               false,
	} {
		policy := "syncPolicy: {" + settings + "}"
		files := Files{"app.yaml": Application("web", "web", policy), "web/all.yaml": ConfigMap(""), "vendor/README": "none"}
		checkMinor(t, files, "FieldUnknown", minor)
		if out := overview(t, files, "--all-warnings"); !strings.Contains(out, "the field spec.syncPolicy.automated.selfHeal") {
			t.Errorf("the advice does not name the field:\n%s", out)
		}
	}
}

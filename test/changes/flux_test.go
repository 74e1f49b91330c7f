package changes

import (
	"regexp"
	"strings"
	"testing"
)

// underFlux adds the FluxInstance of a release of Flux to the cluster, with feature gates if there are any.
func underFlux(version, gates string, files Files) Files {
	return files.With(Files{"clusters/prod/flux.yaml": Object("fluxcd.controlplane.io/v1", "FluxInstance", "flux, namespace: flux-system",
		"spec: {distribution: {version: '"+version+"'}, kustomize: {patches: [{patch: '--feature-gates="+gates+"'}]}}")})
}

// addedApps returns a cluster to which the change adds a Kustomization of the folder apps.
func addedApps(spec string, files Files) Files {
	out := Files{"clusters/prod/sync.yaml": Cluster("prod"), "clusters/prod/apps.yaml": "<<|" + Kustomization("apps", "./apps", "prune: true, "+spec) + ">>"}
	for name, text := range files {
		out[name] = "<<|" + text + ">>"
	}
	return out
}

func TestWhatFluxRefuses(t *testing.T) {
	settings := func(rest string) Files {
		return Files{"apps/a.yaml": Object("v1", "ConfigMap", "settings, namespace: default", rest)}
	}
	manifest := func(text string) Files { return addedApps("", Files{"apps/a.yaml": text}) }
	homeless := Files{"apps/a.yaml": Object("v1", "ConfigMap", "a", "") + Object("v1", "ServiceAccount", "b", "")}
	undefined := addedApps("postBuild: {substitute: {A: a}}", settings("data: {a: '${B}'}"))
	repository := func(version, spec string) Files {
		return manifest(Object("source.toolkit.fluxcd.io/"+version, "HelmRepository", "charts, namespace: default", "spec: {interval: 1m, "+spec+"}"))
	}
	const https, sops = "url: 'https://charts.example.com'", "stringData: {a: 'ENC[AES256_GCM,data:YQ==,type:str]'}\nsops: {mac: a}"
	expression := func(spec string) Files { return addedApps(spec, settings("")) }
	ready := func(text string) Files {
		return expression("dependsOn: [{name: flux-system, readyExpr: '" + text + "'}]")
	}
	logo := Files{"apps/kustomization.yaml": "configMapGenerator: [{name: a, namespace: default, files: [a.zip]}]", "apps/a.zip": "a"}
	release := func(template, spec string) Files {
		return addedApps("", Files{"apps/web.yaml": Object("v1", "Namespace", "web", "") + "---\n" + HelmRelease("web", spec)}).With(Chart(template))
	}
	running := func(template, spec string) Files {
		return Flux(template, spec).With(Files{"apps/namespace.yaml": Object("v1", "Namespace", "web", "")})
	}
	unknownField := Object("v1", "ConfigMap", "a", "colour: red")
	twice := func(metadata string) string { return Object("v1", "ConfigMap", "a"+metadata, "data: {a: b, a: c}") }
	const hook = ", annotations: {helm.sh/hook: post-install}"
	crd := running("", "").With(Files{"charts/web/crds/a.yaml": CRD("example.com", "<<|a: {type: string}>>")})
	const invalid, mayBeInvalid = "error FieldInvalid", "warning FieldInvalid"
	for name, c := range map[string]struct {
		files      Files
		want, text string
	}{
		"no namespace, once":     {addedApps("", homeless), invalid, "the same holds for ServiceAccount b"},
		"no namespace in Flux's": {manifest(Object("source.toolkit.fluxcd.io/v1", "HelmRepository", "a", "spec: {"+https+"}")), invalid, "no default"},
		"no namespace, unknown":  {manifest(Object("example.com/v1", "Widget", "a", "")), "", ""},
		"suspended":              {addedApps("suspend: true", homeless), mayBeInvalid, "resumed"},
		"left-over Kustomization": {
			Files{"clusters/prod/sync.yaml": Cluster("prod"), "old/ks.yaml": "<<|" + Kustomization("apps", "./apps", "prune: true") + ">>"}.With(homeless),
			mayBeInvalid, "applied unchanged",
		},

		"encrypted ConfigMap": {addedApps("", settings("data: {a: 'ENC[AES256_GCM,data:YQ==,type:str]'}\nsops: {mac: a}")), "warning ManifestInvalid", "decrypt"},
		"key of an encrypted Secret": {addedApps("decryption: {provider: sops}", Files{
			"apps/a.yaml": Object("v1", "Secret", "a, namespace: default", strings.Replace(sops, "{a:", "{a b:", 1)),
		}), invalid, "a b"},
		"decryption disabled": {manifest(Object("v1", "Secret", "a, namespace: default, annotations: {kustomize.toolkit.fluxcd.io/decrypt: disabled}", sops)), "", ""},

		"undefined, unknown Flux": {undefined, "warning ManifestInvalid", "fluxVersion"},
		"undefined in 2.9":        {underFlux("2.9.x", "", undefined), "error ManifestInvalid", `"B"`},
		"undefined in 2.8":        {underFlux("2.8.x", "", undefined), "warning ManifestInvalid", "with nothing"},
		"undefined, gate on":      {underFlux("2.x", "StrictPostBuildSubstitutions=true", undefined), "error ManifestInvalid", ""},
		"undefined, gate off":     {underFlux("2.9.x", "StrictPostBuildSubstitutions=false", undefined), "warning ManifestInvalid", ""},
		"undefined, source filled later": {underFlux("2.9.x", "", addedApps("postBuild: {substitute: {A: a}, substituteFrom: [{kind: Secret, name: vars}]}",
			settings("data: {a: '${B}'}").With(Files{"clusters/prod/vars.yaml": Object("v1", "Secret", "vars, namespace: flux-system", "")}))),
			"warning ManifestInvalid", "more variables"},
		"invalid inline name":   {addedApps("postBuild: {substitute: {1st: a}}", settings("")), invalid, "1st"},
		"source made by hand":   {addedApps("postBuild: {substituteFrom: [{kind: Secret, name: vars}]}", settings("")), "", ""},
		"number through a name": {addedApps("postBuild: {substitute: {V: '1'}}", Files{"apps/a.yaml": Object("v1", "Namespace", "a, labels: {v: '${V}'}", "")}), mayBeInvalid, "labels"},

		"untyped expression": {ready("dep.status.ready"), invalid, "not bool"},
		"unknown variable":   {ready("status.ready == true"), invalid, "undeclared"},
		"valid expression":   {ready("dep.metadata.?labels.a.orValue(1) == self.metadata.generation"), "", ""},
		"health expression":  {expression("healthCheckExprs: [{apiVersion: v1, kind: Secret, current: 'data.a =='}]"), invalid, "current"},

		"removed API":         {underFlux("2.8.x", "", repository("v1beta2", https)), "error APINotServed", "use source.toolkit.fluxcd.io/v1"},
		"API still served":    {underFlux("2.7.x", "", repository("v1beta2", https)), "", ""},
		"API not served yet":  {underFlux("2.2.x", "", repository("v1", https)), "error APINotServed", "needs Flux 2.3"},
		"type without oci":    {repository("v1", https+", type: oci"), invalid, "oci://"},
		"unknown field":       {underFlux("2.9.x", "", expression("colour: red")), "error FieldUnknown", "colour"},
		"field of a new Flux": {underFlux("2.x", "", expression("colour: red")), "warning FieldUnknown", "newer"},

		"chart below the path": {addedApps("", settings("").With(Files{"apps/web/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n"})), "error ManifestInvalid", "a chart fails"},
		"archive left out":     {addedApps("", logo), "error ManifestInvalid", "a.zip"},
		"defaults replaced":    {addedApps("", logo.With(Files{"docs/.sourceignore": "*.md"})), "", ""},

		"source of another tenant": {release(Object("v1", "ConfigMap", "a", ""), "").With(Files{"clusters/prod/flux.yaml": Object(
			"fluxcd.controlplane.io/v1", "FluxInstance", "flux, namespace: flux-system", "spec: {distribution: {version: 2.x}, cluster: {multitenant: true}}",
		)}), invalid, "no-cross-namespace-refs"},

		"install in 2.8":       {underFlux("2.8.x", "", release(unknownField, "")), "error ObjectInvalid", "colour"},
		"install in 2.7":       {underFlux("2.7.x", "", release(unknownField, "")), "warning ObjectInvalid", "drops it"},
		"defaults of Helm 3":   {underFlux("2.9.x", "UseHelm3Defaults=true", release(unknownField, "")), "warning ObjectInvalid", "drops it"},
		"upgrade in 2.9":       {underFlux("2.9.x", "", running(Object("v1", "ConfigMap", "a", "<<|colour: red>>"), "")), "warning ObjectInvalid", "before 2.8"},
		"key twice":            {release(twice(""), ""), "error FieldDuplicate", "Flux refuses"},
		"key twice in a hook":  {underFlux("2.9.x", "", release(twice(hook), "")), "error FieldDuplicate", ""},
		"hooks left alone":     {underFlux("2.8.x", "", release(twice(hook), "")), "warning FieldDuplicate", ""},
		"CRD updated":          {underFlux("2.9.x", "", crd), "", ""},
		"CRD not updated":      {underFlux("2.7.x", "", crd), "warning CRDNotUpgraded", "up to date: disks"},
		"CRD of unknown Flux":  {crd, "warning CRDNotUpgraded", "before Flux 2.8"},
		"invalid common label": {release(Object("v1", "ConfigMap", "a", "")+Object("v1", "ConfigMap", "b", ""), "commonMetadata: {labels: {a: b c}}"), invalid, ""},
	} {
		t.Run(name, func(t *testing.T) {
			out, code := Run(t, c.files.Write(t), "validate")
			var got []string
			for _, found := range regexp.MustCompile(`(?ms): (error|warning): .*? \[(\w+)\]$`).FindAllStringSubmatch(out, -1) {
				got = append(got, found[1]+" "+found[2])
			}
			if strings.Join(got, ", ") != c.want || !strings.Contains(out, c.text) || code != strings.Count(c.want, "error") {
				t.Errorf("want %q with %q; exit code %d:\n%s", c.want, c.text, code, out)
			}
		})
	}
}

func TestWhatFluxRenders(t *testing.T) {
	template := Object("v1", "ConfigMap", "a", "data: {x: '{{ .Values.a.x }}', version: '{{ .Chart.Version }}'}")
	sources := Object("v1", "ConfigMap", "v, namespace: web", "data: {k: target, values.yaml: 'a: {x: file}'}")
	const target, file = "{kind: ConfigMap, name: v, valuesKey: k, targetPath: a.x}", "{kind: ConfigMap, name: v}"
	for name, c := range map[string]struct{ version, spec, want string }{
		"common metadata":            {"2.9.x", "commonMetadata: {annotations: {team: shop}}", "team: shop"},
		"values files":               {"2.9.x", "", "version: 1.0.0+1"},
		"a later file":               {"2.9.x", "valuesFrom: [" + target + ", " + file + "]", "x: file"},
		"a later file in 2.10":       {"2.10.x", "valuesFrom: [" + target + ", " + file + "]", "x: target"},
		"an earlier file":            {"2.9.x", "valuesFrom: [" + file + ", " + target + "]", "x: target"},
		"inline":                     {"2.9.x", "valuesFrom: [" + target + "]\n  values: {a: {x: inline}}", "x: target"},
		"inline, merged with a file": {"2.9.x", "valuesFrom: [" + file + ", " + target + "]\n  values: {a: {x: inline}}", "x: inline"},
	} {
		t.Run(name, func(t *testing.T) {
			release := HelmRelease("web", c.spec)
			if c.spec == "" {
				release = strings.Replace(release, "chart: ./charts/web,", "chart: ./charts/web, valuesFiles: [charts/web/values.yaml],", 1)
			}
			files := Flux(template, "").With(Files{"charts/web/values.yaml": "a: {x: default}", "apps/values.yaml": sources, "apps/web.yaml": "<<|" + release + ">>"})
			if out, _ := Run(t, underFlux(c.version, "", files).Write(t), "diff"); !strings.Contains(out, c.want) {
				t.Errorf("want %q:\n%s", c.want, out)
			}
		})
	}
}

package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestAGapHidesOnlyWhatItIsLikelyToProvide(t *testing.T) {
	reads := func(name, settings string) string {
		return PodOf("Deployment", name+", namespace: web", "volumes: [{name: s, configMap: {name: "+settings+"}}]")
	}
	beside := func(name, spec, more string) Files {
		vendor := strings.Replace(Kustomization(name, "./deploy", "prune: true, "+spec), "GitRepository, name: flux-system", "OCIRepository, name: artifact", 1) +
			Object("source.toolkit.fluxcd.io/v1", "OCIRepository", "artifact, namespace: flux-system", "spec: {interval: 1h, url: 'oci://registry.example.com/a'}")
		return fluxApps("prune: true", InWeb("ConfigMap", "till-options", "data: {a: b}")+added(reads("server", "till-settings"))+more).
			With(Files{"clusters/prod/vendor.yaml": vendor})
	}
	const missing = "warning ReferenceMissing"
	expectOfChanges(t, map[string]expectation{
		"unrelated":               {beside("snapshots", "", ""), missing, "unless it comes from a part of the cluster that was not built"},
		"in another namespace":    {beside("till", "targetNamespace: other", ""), missing, "cannot start; did you mean"},
		"in the namespace":        {beside("snapshots", "targetNamespace: web", ""), "", ""},
		"named after the object":  {beside("till", "", ""), "", ""},
		"named after the kind":    {beside("configs", "", ""), "", ""},
		"provides others of them": {beside("snapshots", "", reads("worker", "outside")), "", ""},
	})
}

func TestLostParameters(t *testing.T) {
	bound := func(resource, ref, parameter, spec string) Files {
		policy := admissionPolicy(resource, "true", "paramKind: {apiVersion: v1, kind: ConfigMap}", "paramRef: {"+ref+"}")
		return fluxApps(spec, policy+PodOf("Deployment", "server, namespace: web", "")+parameter)
	}
	const (
		denies, selects = "name: limits, namespace: web, parameterNotFoundAction: Deny", "selector: {matchLabels: {a: b}}, parameterNotFoundAction: Deny"
		blocked, warned = "error ReferenceMissing", "warning ReferenceMissing"
	)
	limits := func(metadata string) string { return InWeb("ConfigMap", "limits"+metadata, "") }
	labelled := limits(", labels: {a: b}")
	expectExactly(t, map[string]outcome{
		"deleted":          {bound("deployments", denies, removed(limits("")), "prune: true"), blocked, "such as those for Deployment web/server"},
		"selected":         {bound("deployments", selects, removed(labelled), "prune: true"), blocked, "the deletion of ConfigMap web/limits"},
		"another selected": {bound("deployments", selects, removed(labelled)+InWeb("ConfigMap", "more, labels: {a: b}", ""), "prune: true"), "", ""},
		"relabelled":       {bound("deployments", selects, limits(", labels: {a: <<b|c>>}"), "prune: true"), warned, "this change of ConfigMap web/limits"},
		"not pruned":       {bound("deployments", denies, removed(limits("")), "prune: false"), warned, "on a new cluster"},
		"kept": {
			bound("deployments", denies, removed(limits(annotations("kustomize.toolkit.fluxcd.io/prune: disabled"))), "prune: true"), "", "",
		},
		"nothing covered": {bound("cronjobs", denies, removed(limits("")), "prune: true"), warned, "denies every request"},
		"allowed":         {bound("deployments", strings.Replace(denies, "Deny", "Allow", 1), removed(limits("")), "prune: true"), warned, "checks nothing"},
		"never in Git":    {bound("deployments", denies, added(filler("more")), "prune: true"), "", ""},
	})
}

func TestASwitchToAnExistingSecretIsNoLostReference(t *testing.T) {
	template := onlyIf("not .Values.existing", InWeb("Secret", "own", "stringData: {a: b}")) +
		PodOf("Deployment", "server, namespace: web", `volumes: [{name: s, secret: {secretName: {{ .Values.existing | default "own" }} }}]`)
	expectExactly(t, map[string]outcome{"": {ChartInCluster(template, "values: {existing: <<''|by-hand>>}"), "", ""}})
}

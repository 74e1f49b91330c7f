package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestImmutableFields(t *testing.T) {
	const loss, mayLose, refused, mayRefuse = "error DataLoss", "warning DataLoss", "error UpdateRefused", "warning UpdateRefused"
	expectExactly(t, map[string]outcome{
		"plain Job":               {plain(Job("j, namespace: web", ""), "prune: true"), refused, "apps/plain.yaml:5"},
		"forced Job":              {plain(Job("j, namespace: web", ""), "prune: true, force: true"), "", ""},
		"forced claim":            {plain(Claim("data, namespace: web", "1Gi", "storageClassName: <<a|b>>"), "prune: true, force: true"), loss, "storageClassName"},
		"invalid Job repaired":    {Flux(strings.Replace(Job("j", ""), "Never", "<<never|Never>>", 1), ""), "", ""},
		"shell variable in a Job": {Flux(strings.Replace(Job("j", ""), "'a:<<1|2>>'", "a, args: ['${HOME}/<<a|b>>']", 1), ""), refused, ""},
		"expiring Job":            {Flux(Job("j", "ttlSecondsAfterFinished: 60"), ""), mayRefuse, ""},
		"Job with random name":    {Flux(Job("'j-{{ lower (randAlpha 12) }}'", ""), ""), "", ""},
		"default class named":     {Flux(Claim("data", "1Gi", "<<|storageClassName: a>>"), ""), mayRefuse, ""},
		"CRD of an unchanged release": {Flux(CRD("example.com", ""), "").With(Files{
			"apps/disk.yaml": Object("example.com/v1", "Disk", "d, namespace: web", "spec: {zone: <<a|b>>}"),
		}), refused, "zone is immutable"},
		"Argo Replace":          {Argo(Job("j"+SyncOptions("Replace=true"), ""), "web", prune), refused, "Force=true"},
		"Argo Force":            {Argo(Job("j"+SyncOptions("Force=true,Replace=true"), ""), "web", prune), "", ""},
		"Argo hook":             {Argo(Job("j, annotations: {argocd.argoproj.io/hook: PreSync}", ""), "web", prune), "", ""},
		"Argo hook that stays":  {Argo(Job("j"+annotations("argocd.argoproj.io/hook: Sync, argocd.argoproj.io/hook-delete-policy: HookFailed"), "")+ConfigMap("a: <<b|c>>"), "web", prune), refused, ""},
		"Argo Force, no resize": {Argo(Claim("data"+SyncOptions("Force=true,Replace=true"), "<<1|2>>Gi", "storageClassName: ''"), "web", prune), loss, "in every sync"},
		"Job of a new release":  {Flux(Job("j", ""), added("releaseName: shop")), "", ""},
		"Argo ignores the field": {Argo(Database("a", "pg", "<<1|2>>Gi", ""), "web", "syncPolicy: {syncOptions: [RespectIgnoreDifferences=true]}, "+
			"ignoreDifferences: [{group: apps, kind: StatefulSet, jsonPointers: [/spec/volumeClaimTemplates]}]"), "", ""},
	})
}

func TestForceAnnotation(t *testing.T) {
	changed := func(metadata string) Files {
		return fluxApps("prune: true", Claim("data, namespace: web"+metadata, "1Gi", "storageClassName: <<a|b>>"))
	}
	runStepCases(t, map[string]outcome{
		"enabled":      {changed(", annotations: {kustomize.toolkit.fluxcd.io/force: enabled}"), lost, "the force setting then deletes it with"},
		"disabled":     {changed(", annotations: {kustomize.toolkit.fluxcd.io/force: disabled}"), "error UpdateRefused", ""},
		"Argo CD":      {changed(SyncOptions("Force=true,Replace=true")), "error UpdateRefused", ""},
		"only created": {changed(", annotations: {kustomize.toolkit.fluxcd.io/force: enabled, kustomize.toolkit.fluxcd.io/ssa: IfNotPresent}"), "", ""},
	})
}

func TestUpdates(t *testing.T) {
	class := func(metadata, rest string) string {
		return Object("storage.k8s.io/v1", "StorageClass", metadata, "provisioner: example.com/disk\n"+rest)
	}
	growing := func(spec string) string { return Claim("data, namespace: web", "<<1Gi|2Gi>>", spec) }
	recreate := Workload("Deployment", "web, namespace: web", "a", "a", "<<|strategy: {type: Recreate}>>")
	scope := strings.Replace(CRD("example.com", ""), "Namespaced", "<<Namespaced|Cluster>>", 1)
	expectOutcomes(t, map[string]outcome{
		"invalid release under force": {Flux(growing(""), "<<|driftDetection: {mode: sometimes}>>").With(Files{
			"clusters/prod/apps.yaml": Kustomization("apps", "./apps", "prune: true, force: true"),
		}), "error FieldInvalid, warning DataLoss", ""},
		"crds folder":             {Flux("", "").With(Files{"charts/web/crds/a.yaml": scope, ".portcullis.yaml": "{version: 1, fluxVersion: '2.9'}"}), "error UpdateRefused", ""},
		"crds folder, skipped":    {Flux("", "upgrade: {crds: Skip}").With(Files{"charts/web/crds/a.yaml": scope}), "", ""},
		"class expands":           {plain(class("disk", "allowVolumeExpansion: true")+growing("storageClassName: disk"), "prune: true"), "", ""},
		"force keeps the claim":   {plain(class("disk", "")+growing("storageClassName: disk"), "prune: true, force: true"), "error UpdateRefused", "allowVolumeExpansion"},
		"default class":           {plain(class("disk"+annotations("storageclass.kubernetes.io/is-default-class: 'true'"), "")+growing(""), "prune: true"), "warning UpdateRefused", ""},
		"claim without a class":   {plain(growing("storageClassName: ''"), "prune: true"), "error UpdateRefused", ""},
		"Recreate, client-side":   {Argo(recreate, "web", prune), "", ""},
		"Recreate, under Helm":    {Flux(recreate, ""), "warning UpdateRefused", ""},
		"CRD of a chart":          {Flux(scope, ""), "error UpdateRefused", "spec.scope"},
		"CRD under force":         {plain(scope, "prune: true, force: true"), "error DataLoss", "spec.scope"},
		"stored version in chart": {Argo(strings.Replace(CRD("example.com", ""), "name: v1,", "name: <<v1|v2>>,", 1), "web", prune), "error UpdateRefused", "v1"},
	})
}

func TestForceDeletesWhatIsInvalid(t *testing.T) {
	release := func(force, template, spec string) Files {
		return Flux(dataClaim("")+template, spec).With(Files{"clusters/prod/apps.yaml": Kustomization("apps", "./apps", "prune: true, force: "+force)})
	}
	const badField, badLabel, broken = "<<|driftDetection: {mode: sometimes}>>", ", labels: {a: 'b c'}", "values: {broken: <<false|true>>}"
	runStepCases(t, map[string]outcome{
		"a field":            {release("true", "", badField), atRisk, "deletes it, and so PersistentVolumeClaim web/data"},
		"without force":      {release("false", "", badField), "", "FieldInvalid"},
		"a rule":             {release("true", "", added("upgrade: {strategy: {name: RemediateOnFailure, retryInterval: 1m}}")), atRisk, "RuleViolated"},
		"a label":            {fluxApps("prune: true, force: true", dataClaim(added(badLabel))), atRisk, "FieldInvalid"},
		"a label in a chart": {Argo(dataClaim(SyncOptions("Force=true")+added(badLabel)), "web", prune), atRisk, "ObjectInvalid"},
		"refused as well":    {fluxApps("prune: true, force: true", Claim("data, namespace: web"+added(badLabel), "1Gi", "storageClassName: <<a|b>>")), lost, "FieldInvalid"},
		"a rendered object":  {release("true", onlyIf(".Values.broken", InWeb("ConfigMap", "a"+badLabel, "")), broken), "", "ObjectInvalid"},
		"a failed render":    {release("true", onlyIf(".Values.broken", `{{ fail "no" }}`), broken), "", "RenderFailed"},
	})
}

func TestHelmHasNoForceAnnotation(t *testing.T) {
	verdict{Flux(Job("j", ""), ""), 1, "UpdateRefused", "add this annotation on"}.check(t)
}

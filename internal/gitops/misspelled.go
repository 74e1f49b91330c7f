package gitops

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// definedFields are the fields of the newest definitions that decide what is installed, by where they stand.
func definedFields(kind string) map[string]string {
	switch kind {
	case kindKustomization, kindComponent:
		return map[string]string{
			"helmCharts[]": "additionalValuesFiles apiVersions debug devel includeCRDs kubeVersion name nameTemplate namespace releaseName repo " +
				"skipHooks skipTests valuesFile valuesInline valuesMerge version",
			"helmGlobals": "chartHome configHome",
		}
	case kindApplicationSet:
		out := applicationFields("spec.template.spec")
		out["spec"] = "applyNestedSelectors generators goTemplate goTemplateOptions ignoreApplicationDifferences preservedFields strategy syncPolicy " +
			"template templatePatch"
		return out
	case kindApplication:
		return applicationFields("spec")
	}
	return map[string]string{
		"spec": "chart chartRef commonMetadata dependsOn driftDetection healthCheckExprs install interval kubeConfig maxHistory persistentClient " +
			"postRenderStrategy postRenderers releaseName rollback serviceAccountName storageNamespace suspend targetNamespace test timeout " +
			"uninstall upgrade values valuesFrom waitStrategy",
		"spec.chart": "kind metadata spec",
		"spec.chart.spec": "chart ignoreMissingValuesFiles interval reconcileStrategy sourceRef valuesFiles verify version " +
			"url ref layerSelector provider secretRef certSecretRef serviceAccountName insecure proxySecretRef timeout suspend ignore",
		"spec.valuesFrom[]": "kind literal name optional targetPath valuesKey",
	}
}

func applicationFields(spec string) map[string]string {
	const source = "chart directory helm kustomize name path plugin ref repoURL targetRevision"
	const helm = "apiVersions fileParameters ignoreMissingValueFiles kubeVersion namespace parameters passCredentials releaseName skipCrds " +
		"skipSchemaValidation skipTests valueFiles values valuesObject version"
	return map[string]string{
		spec:             "destination ignoreDifferences info project revisionHistoryLimit source sourceHydrator sources syncPolicy",
		spec + ".source": source, spec + ".source.helm": helm, spec + ".sources[]": source, spec + ".sources[].helm": helm,
		spec + ".source.helm.parameters[]": "forceString name value", spec + ".sources[].helm.parameters[]": "forceString name value",
	}
}

// typeOf returns the type that a field has, empty where no one mistakes it. What has another one is not read at all.
func typeOf(place, name string) string {
	place = strings.ReplaceAll(strings.TrimPrefix(place, "spec.template."), "sources[]", "source")
	return map[string]string{
		"spec.source": aMap, "spec.sources": aList, "spec.source.helm": aMap, "spec.source.targetRevision": aString, "spec.source.path": aString,
		"spec.source.helm.values": aString, "spec.source.helm.valuesObject": aMap, "spec.source.helm.valueFiles": aList,
		"spec.source.helm.parameters": aList, "spec.source.helm.parameters[].value": aString,
		"spec.chart": aMap, "spec.values": aMap, "spec.valuesFrom": aList, "spec.chart.spec.version": aString,
		"helmCharts[].valuesInline": aMap, "helmCharts[].version": aString, "helmCharts[].valuesFile": aString,
	}[place+"."+name]
}

const aMap, aList, aString = "a map", "a list", "a string"

func typeName(value any) string {
	switch value.(type) {
	case map[string]any:
		return aMap
	case []any:
		return aList
	case string:
		return aString
	case bool:
		return "a boolean"
	}
	return "a number"
}

// unknownField is about a field that a resource does not have: what is below it is lost. One that is close to no other may be one of a newer
// controller.
func unknownField(kind, field, near string) finding.Fault {
	if near != "" {
		return chartcheck.Fault(finding.Error, finding.FieldUnknown, field, "is not a field of "+kind+"; did you mean "+near+"?")
	}
	return chartcheck.Fault(finding.Warning, finding.FieldUnknown, field, "is not a known field of "+kind+", so it has no effect")
}

// misspelled returns what is wrong with the fields that decide what is installed.
func misspelled(u *unstructured.Unstructured) []finding.Fault {
	var out []finding.Fault
	if version := u.GroupVersionKind().Version; u.GetKind() == kindHelmRelease && version != "v2" {
		return nil // Older versions have other fields, such as valuesFile.
	}
	known := definedFields(u.GetKind())
	for _, place := range slices.Sorted(maps.Keys(known)) {
		names := strings.Fields(known[place])
		for field, table := range tablesAt(fields(u.Object), place) {
			for name, value := range table {
				if !slices.Contains(names, name) {
					out = append(out, unknownField(u.GetKind(), field+"."+name, schema.Nearest(name, names)))
				} else if wanted := typeOf(place, name); wanted != "" && value != nil && typeName(value) != wanted {
					out = append(out, chartcheck.Fault(finding.Error, finding.FieldInvalid, field+"."+name, "must be "+wanted+", not "+typeName(value)))
				}
			}
		}
	}
	slices.SortFunc(out, func(a, b finding.Fault) int { return strings.Compare(a.Field, b.Field) })
	return out
}

// tablesAt returns the maps that a place such as spec.sources[].helm stands for, by their fields.
func tablesAt(object fields, place string) map[string]fields {
	at := map[string]fields{"": object}
	for name := range strings.SplitSeq(place, ".") {
		next := map[string]fields{}
		name, isList := strings.CutSuffix(name, "[]")
		for field, table := range at {
			below := strings.TrimPrefix(field+"."+name, ".")
			if !isList {
				next[below] = table.sub(name)
				continue
			}
			for i, one := range table.maps(name) {
				next[item(below, i)] = one
			}
		}
		at = next
	}
	return at
}

package seeded

import "fmt"

// The edits of this file change the content of an object, a chart or its values. Each returns a description of
// what it did, or nothing if the fleet has no suitable target.

func bumpImage(f *fleet) string {
	_, target := f.item(deployment, statefulSet, job)
	if target == nil {
		return ""
	}
	target.tag = "2"
	return "bump the image of " + target.String()
}

func bumpPublished(f *fleet) string {
	r := pick(f, f.releases(isPublished))
	to := pick(f, versions()[1:])
	if r == nil {
		return ""
	}

	r.version = to.version
	if to.key != "persistence" && !f.oneIn(3) {
		r.renameKey("persistence", to.key)
		return "bump the chart to " + to.version + " and rename its key"
	}
	return "bump the chart to " + to.version
}

func editGitChart(f *fleet) string {
	releases := f.releases(inGit)
	if len(releases) == 0 {
		return ""
	}

	like := pick(f, versions()[1:])
	description := "make the chart in Git like " + like.version
	if like.key != f.chart.key && !f.oneIn(4) {
		description += ", rename its key"
		for _, r := range releases {
			r.renameKey(f.chart.key, like.key)
		}
	}
	if f.oneIn(3) {
		like.version = f.chart.version
		description += ", and keep its version"
	}

	like.keep = f.chart.keep
	f.chart = like
	return description
}

func editValues(f *fleet) string {
	r := pick(f, f.releases(anyRelease))
	if r == nil {
		return ""
	}

	change := pick(f, []struct {
		key   string
		value any
	}{
		{key: "tag", value: "2"},
		{key: "tag", value: "2"},
		{key: "tag", value: ""},
		{key: "replicas", value: 2},
		{key: "replicas", value: "two"},
		{key: "size", value: "4Gi"},
		{key: "size", value: "1Gi"},
		{key: "persistence", value: false},
	})
	r.values[change.key] = change.value
	return fmt.Sprintf("set %s to %#v in %s", change.key, change.value, r.valuesName)
}

// patchesByKind has valid patches, and some with a wrong type, a missing path or an immutable field.
var patchesByKind = map[string][]patch{
	deployment: {
		{op: "add", at: "/spec/replicas", value: 2},
		{op: "add", at: "/spec/replicas", value: "2"},
		{op: "replace", at: "/spec/template/spec/containers/0/image", value: "registry.example.com/web:3"},
		{op: "add", at: "/spec/template/spec/containers/0/env", value: []fields{{"name": "MODE", "value": "live"}}},
		{op: "replace", at: "/spec/template/spec/containers/1/image", value: "proxy:1"},
		{op: "replace", at: "/spec/template/metadata/labels/app", value: "other"},
	},
	claim: {
		{op: "replace", at: "/spec/resources/requests/storage", value: "4Gi"},
		{op: "replace", at: "/spec/accessModes/0", value: "ReadWriteMany"},
		{op: "add", at: "/metadata/labels", value: fields{"backup": "daily"}},
	},
	configMap: {
		{op: "replace", at: "/data/level", value: "debug"},
		{op: "add", at: "/data/port", value: 8080},
	},
}

func addPatch(f *fleet) string {
	u, target := f.item(deployment, claim, configMap)
	if target == nil || u.set != nil && u.patchesIn == inSpec || f.argo && !u.kustomize {
		return ""
	}
	p := pick(f, patchesByKind[target.kind])
	p.target = target
	u.patches = append(u.patches, p)
	return fmt.Sprintf("patch %s of %s to %v in %s", p.at, target, p.value, u.patchesIn)
}

func resize(f *fleet) string {
	_, target := f.item(claim, statefulSet)
	if target == nil {
		return ""
	}
	target.size = pick(f, []string{"1Gi", "4Gi", "4Gi"})
	return fmt.Sprintf("resize %s to %s", target, target.size)
}

func changeSelector(f *fleet) string {
	_, target := f.item(deployment, statefulSet)
	if target == nil {
		return ""
	}
	target.app += "-server"
	return "change the selector of " + target.String()
}

func changeStrategy(f *fleet) string {
	_, target := f.item(deployment)
	if target == nil || target.recreate {
		return ""
	}
	target.recreate = true
	return "give " + target.String() + " the strategy Recreate"
}

func addLabel(f *fleet) string {
	u := f.unit(func(u *unit) bool { return u.team == "" && (!f.argo || u.kustomize && u.set == nil) })
	if u == nil {
		return ""
	}
	u.team = "sales"
	return "give all objects of " + u.name + " a label"
}

package seeded

import "fmt"

func bumpImage(f *fleet) string {
	_, i := f.item(deployment, statefulSet, job)
	if i == nil {
		return ""
	}
	i.tag = "2"
	return "bump the image of " + i.String()
}

func bumpPublished(f *fleet) string {
	r, to := pick(f, f.releases(isPublished)), pick(f, versions()[1:])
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
	what := "make the chart in Git like " + like.version
	if like.key != f.chart.key && !f.oneIn(4) {
		what += ", rename its key"
		for _, r := range releases {
			r.renameKey(f.chart.key, like.key)
		}
	}
	if f.oneIn(3) {
		like.version, what = f.chart.version, what+", and keep its version"
	}
	like.keep = f.chart.keep
	f.chart = like
	return what
}

func editValues(f *fleet) string {
	r := pick(f, f.releases(anyRelease))
	if r == nil {
		return ""
	}
	change := pick(f, []struct {
		key   string
		value any
	}{{"tag", "2"}, {"tag", "2"}, {"tag", ""}, {"replicas", 2}, {"replicas", "two"}, {"size", "4Gi"}, {"size", "1Gi"}, {"persistence", false}})
	r.values[change.key] = change.value
	return fmt.Sprintf("set %s to %#v in %s", change.key, change.value, r.valuesName)
}

func addPatch(f *fleet) string {
	u, i := f.item(deployment, claim, configMap)
	if i == nil || u.set != nil && u.patchesIn == inSpec || f.argo && !u.kustomize {
		return ""
	}
	p := pick(f, map[string][]patch{
		deployment: {
			{i, "add", "/spec/replicas", 2}, {i, "add", "/spec/replicas", "2"}, {i, "replace", "/spec/template/spec/containers/0/image", "registry.example.com/web:3"},
			{i, "add", "/spec/template/spec/containers/0/env", []fields{{"name": "MODE", "value": "live"}}}, {i, "replace", "/spec/template/spec/containers/1/image", "proxy:1"},
			{i, "replace", "/spec/template/metadata/labels/app", "other"},
		},
		claim:     {{i, "replace", "/spec/resources/requests/storage", "4Gi"}, {i, "replace", "/spec/accessModes/0", "ReadWriteMany"}, {i, "add", "/metadata/labels", fields{"backup": "daily"}}},
		configMap: {{i, "replace", "/data/level", "debug"}, {i, "add", "/data/port", 8080}},
	}[i.kind])
	u.patches = append(u.patches, p)
	return fmt.Sprintf("patch %s of %s to %v in %s", p.at, i, p.value, u.patchesIn)
}

func resize(f *fleet) string {
	_, i := f.item(claim, statefulSet)
	if i == nil {
		return ""
	}
	i.size = pick(f, []string{"1Gi", "4Gi", "4Gi"})
	return fmt.Sprintf("resize %s to %s", i, i.size)
}

func changeSelector(f *fleet) string {
	_, i := f.item(deployment, statefulSet)
	if i == nil {
		return ""
	}
	i.app += "-server"
	return "change the selector of " + i.String()
}

func changeStrategy(f *fleet) string {
	_, i := f.item(deployment)
	if i == nil || i.recreate {
		return ""
	}
	i.recreate = true
	return "give " + i.String() + " the strategy Recreate"
}

func addLabel(f *fleet) string {
	u := f.unit(func(u *unit) bool { return u.team == "" && (!f.argo || u.kustomize && u.set == nil) })
	if u == nil {
		return ""
	}
	u.team = "sales"
	return "give all objects of " + u.name + " a label"
}

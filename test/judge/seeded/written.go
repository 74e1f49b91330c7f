package seeded

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/test/flux"
	"github.com/portcullis-operator/portcullis/test/judge"
)

// label continues the metadata of an object. Adding it is a harmless edit.
const label = ", labels: {a: b} "

// revisions matches the mark that changed puts into a text.
var revisions = regexp.MustCompile(`<<([^|]*)\|([^>]*)>>`)

// changed marks a text that differs between the two revisions. The texts cannot contain "|" or ">".
func changed(before, after string) string { return "<<" + before + "|" + after + ">>" }

// added marks a text that only the new revision has.
func added(text string) string { return changed("", text) }

// removed marks a text that only the old revision has.
func removed(text string) string { return changed(text, "") }

// written resolves the marks in files into two revisions. A file without content is left out.
func written(name string, files flux.Files) judge.Scenario {
	s := judge.Scenario{Name: name, Why: name, Origin: gitURL, Old: flux.Files{}, New: flux.Files{}}
	for file, text := range files {
		s.Old[file] = revisions.ReplaceAllString(text, "$1")
		s.New[file] = revisions.ReplaceAllString(text, "$2")
	}
	for _, revision := range []flux.Files{s.Old, s.New} {
		maps.DeleteFunc(revision, func(_, text string) bool { return text == "" })
	}
	return s
}

// claimText returns a claim. Further metadata may follow its name.
func claimText(name string) string {
	return "---\n{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: " + name + ", namespace: shop}, " +
		"spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}\n"
}

// workloadText returns the workload "web". Its braces are spaced so that the text is also a valid chart template.
func workloadText(kind, app, spec, pod string) string {
	return "---\n{apiVersion: apps/v1, kind: " + kind + ", metadata: {name: web, namespace: shop}, " +
		"spec: {" + spec + "selector: {matchLabels: {app: " + app + "} },\n" +
		"  template: {metadata: {labels: {app: " + app + "} }, spec: {" + pod +
		"containers: [{name: main, image: 'registry.example.com/web:1', " +
		"volumeMounts: [{name: data, mountPath: /data}]}]} } } }\n"
}

// webDeployment is a Deployment with the claim that it mounts. Each field in spec ends with ", ".
type webDeployment struct{ selector, spec, claim string }

func (d webDeployment) text() string {
	volumes := "volumes: [{name: data, persistentVolumeClaim: {claimName: " + d.claim + "} }], "
	return workloadText(deployment, d.selector, d.spec, volumes) + claimText(d.claim)
}

// webStatefulSet is a StatefulSet with one claim template. Each field in spec ends with ", ".
type webStatefulSet struct{ selector, spec, size string }

func (s webStatefulSet) text() string {
	template := "volumeClaimTemplates: [{metadata: {name: data}, " +
		"spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: " + s.size + "} } } }], "
	return workloadText(statefulSet, s.selector, s.spec+template, "")
}

// advised are changes whose findings offer a remedy, by name.
func advised() map[string]string {
	const (
		deleteWithSet    = "persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}, "
		deleteWhenScaled = "persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}, "
	)
	const other = "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: shop}}\n"
	return map[string]string{
		"selector": webDeployment{
			selector: changed("a", "b"),
			claim:    "data",
		}.text(),
		"recreate": webDeployment{
			selector: "a",
			spec:     added("strategy: {type: Recreate}, "),
			claim:    "data",
		}.text(),
		"claim-renamed": webDeployment{
			selector: "a",
			claim:    changed("data", "files"),
		}.text(),
		"claim-removed": other + removed(claimText("data")),
		"set-size": webStatefulSet{
			selector: "a",
			spec:     deleteWithSet,
			size:     changed("1", "2") + "Gi",
		}.text(),
		"set-selector": webStatefulSet{
			selector: changed("a", "b"),
			size:     "1Gi",
		}.text(),
		"set-scaled": webStatefulSet{
			selector: "a",
			spec:     "replicas: " + changed("2", "1") + ", " + deleteWhenScaled,
			size:     "1Gi",
		}.text(),
		"job": "{apiVersion: batch/v1, kind: Job, metadata: {name: migrate, namespace: shop},\n" +
			"  spec: {template: {spec: {restartPolicy: Never, " +
			"containers: [{name: main, image: 'registry.example.com/web:" + changed("1", "2") + "'}]} } } }\n",
	}
}

// WrittenFlux returns each advised change under a Kustomization and under a HelmRelease.
func WrittenFlux() []judge.Scenario {
	var all []judge.Scenario
	changes := advised()
	for _, name := range slices.Sorted(maps.Keys(changes)) {
		files := flux.Files{
			fluxRoot + "/apps.yaml": encode(fluxKustomization("apps", "apps", fields{"prune": true})),
			"apps/all.yaml":         changes[name],
		}
		new(fleet).writeFluxBase(files)
		all = append(all, written("kustomization-"+name, files))

		body := fields{"spec": new(release).helmReleaseSpec()}
		files["apps/all.yaml"] = encode(manifest("helm.toolkit.fluxcd.io/v2", helmRelease, namespace, "site", body))
		files["charts/web/Chart.yaml"] = "apiVersion: v2\nname: web\nversion: 1." + changed("0", "1") + ".0\n"
		files["charts/web/templates/all.yaml"] = changes[name]
		all = append(all, written("release-"+name, files))
	}
	return all
}

// WrittenArgoCD returns each advised change under an Application, roots that drop themselves, and sets that drop an
// Application.
func WrittenArgoCD() []judge.Scenario {
	withFinalizer := func(application fields) string {
		application["metadata"].(fields)["finalizers"] = []string{argoFinalizer}
		return encode(application)
	}

	root := application("root", applicationSpec(gitSource("clusters"), argoNamespace, true))
	spec := applicationSpec(gitSource("apps/store"), namespace, true)
	spec["syncPolicy"] = fields{
		"automated":   fields{"prune": true, "selfHeal": true},
		"syncOptions": []string{"ServerSideApply=true"},
	}
	base := flux.Files{
		"clusters/root.yaml":  encode(root),
		"clusters/store.yaml": withFinalizer(application("store", spec)),
		"apps/store/all.yaml": claimText("data"),
	}
	layout{}.writeShared(base, "clusters")
	with := func(name string, overrides flux.Files) judge.Scenario {
		files := maps.Clone(base)
		maps.Copy(files, overrides)
		return written(name, files)
	}

	set := func(policy applicationSet) flux.Files {
		policy.name = "fleet"
		policy.prune = true
		blog := &unit{name: "blog", path: "apps/blog", set: &policy}
		store := &unit{name: "store", path: "apps/store", set: &policy}
		before := encode(policy.manifest(&fleet{units: []*unit{blog, store}}))
		after := encode(policy.manifest(&fleet{units: []*unit{blog}}))
		return flux.Files{"clusters/store.yaml": changed(before, after), "apps/blog/all.yaml": claimText("posts")}
	}

	all := []judge.Scenario{
		with("root-drops-itself", flux.Files{"clusters/root.yaml": removed(encode(root))}),
		with("root-drops-itself-finalizer", flux.Files{"clusters/root.yaml": removed(withFinalizer(root))}),
		with("force-replace-self-heal", flux.Files{
			"clusters/store.yaml": strings.Replace(
				base["clusters/store.yaml"],
				"ServerSideApply=true",
				"PruneLast=true",
				1,
			),
			"apps/store/all.yaml": claimText("data, annotations: {"+syncOptions+": 'Force=true,Replace=true'}") +
				claimText("logs"+added(label)),
		}),
		with("application-renamed", flux.Files{
			"clusters/store.yaml": strings.NewReplacer(
				"name: store", "name: "+changed("store", "outlet"),
				"selfHeal: true", "selfHeal: false",
			).Replace(base["clusters/store.yaml"]),
			"apps/store/all.yaml": webDeployment{selector: "a", claim: "data"}.text(),
		}),
		with("set-drops-application", set(applicationSet{})),
		with("set-drops-application-preserved", set(applicationSet{preserve: true})),
		with("set-drops-application-create-update", set(applicationSet{policy: "create-update"})),
	}

	changes := advised()
	for _, name := range slices.Sorted(maps.Keys(changes)) {
		all = append(all, with("application-"+name, flux.Files{"apps/store/all.yaml": changes[name]}))
	}

	late := lateSpecs()
	for _, name := range slices.Sorted(maps.Keys(late)) {
		all = append(all, with("late-spec-"+name, late[name]))
	}

	forced := forcedClaims()
	for _, name := range slices.Sorted(maps.Keys(forced)) {
		all = append(all, with("forced-claim-"+name, forced[name]))
	}
	return all
}

// lateSpecs returns commits that change an Application, mostly by turning off its automated sync, and also its files.
// Those have a claim that every sync deletes.
func lateSpecs() map[string]flux.Files {
	automated := fields{"automated": fields{"prune": true}}
	change := func(before, after fields, objects string) flux.Files {
		store := func(policy fields) string {
			spec := applicationSpec(gitSource("apps/store"), namespace, true)
			spec["syncPolicy"] = policy
			return encode(application("store", spec))
		}
		return flux.Files{"clusters/store.yaml": changed(store(before), store(after)), "apps/store/all.yaml": objects}
	}

	turnedOff := func(objects string) flux.Files { return change(automated, fields{}, objects) }
	options := func(list string) string { return ", annotations: {" + syncOptions + ": '" + list + "'} " }
	removedConfigMap := func(metadata string) string {
		return removed("---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: a" + metadata + "} }\n")
	}

	forced := options("Force=true,Replace=true")
	hook := ", annotations: {argocd.argoproj.io/hook: Sync} "
	claim := claimText("data" + forced)
	edited := claimText("logs" + added(label))
	fewerPorts := "---\n{apiVersion: v1, kind: Service, metadata: {name: a" + options("Replace=true") + "}, " +
		"spec: {ports: [{name: a, port: 1}" + removed(", {name: b, port: 2}") + "]} }\n"
	ignoreExtraneous := ", annotations: {argocd.argoproj.io/compare-options: IgnoreExtraneous} "
	notPruning := fields{"automated": fields{"prune": false}}
	replacing := fields{"automated": fields{"prune": true}, "syncOptions": []string{"Replace=true"}}
	return map[string]flux.Files{
		"alone":                    turnedOff(claim),
		"edit":                     turnedOff(claim + edited),
		"options-removed":          turnedOff(claimText("data" + removed(forced))),
		"options-removed-and-edit": turnedOff(claimText("data"+removed(forced)) + edited),
		"hook":                     turnedOff(claimText("data"+hook) + edited),
		"hook-added":               turnedOff(claimText("data"+added(hook)) + edited),
		"label-removed":            turnedOff(claimText("data" + removed(label) + forced)),
		"other-label-removed":      turnedOff(claim + claimText("logs"+removed(label))),
		"port-removed":             turnedOff(claim + fewerPorts),
		"pruned":                   turnedOff(claim + removedConfigMap("")),
		"not-pruned":               turnedOff(claim + removedConfigMap(options("Prune=false"))),
		"extraneous":               turnedOff(claim + removedConfigMap(ignoreExtraneous)),

		"pruning-off": change(automated, notPruning, claim+removedConfigMap("")),
		"replace-off": change(replacing, fields{}, claimText("data"+added(label)+options("Force=true"))),
	}
}

// forcedClaims returns commits that edit another Application than the one whose syncs delete a claim. The root heals
// itself, so it reverts an edit of a live Application.
func forcedClaims() map[string]flux.Files {
	const settings = "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: shop}, " +
		"data: {a: '%s'} }\n"
	claim := claimText("data, annotations: {" + syncOptions + ": 'Force=true,Replace=true,Prune=false'} ")

	root := applicationSpec(gitSource("clusters"), argoNamespace, true)
	root["syncPolicy"] = fields{"automated": fields{"prune": true, "selfHeal": true}}

	source := gitSource("charts/store")
	source["helm"] = fields{"parameters": []fields{{"name": "commit", "value": "$ARGOCD_APP_REVISION"}}}
	withRevision := applicationSpec(source, namespace, true)
	withoutRevision := applicationSpec(gitSource("charts/store"), namespace, true)
	set := manifest("argoproj.io/v1alpha1", "ApplicationSet", argoNamespace, "stores", fields{"spec": fields{
		"generators": []fields{{"list": fields{"elements": []fields{{"name": "store"}}}}},
		"template":   fields{"metadata": fields{"name": "{{name}}"}, "spec": withRevision},
	}})

	blog := application("blog", applicationSpec(gitSource("apps/blog"), namespace, true))
	besideBlog := func(store fields, value string) flux.Files {
		return flux.Files{
			"clusters/root.yaml":              encode(application("root", root)),
			"clusters/store.yaml":             encode(store),
			"clusters/blog.yaml":              encode(blog),
			"apps/blog/all.yaml":              claimText("posts" + added(label)),
			"apps/store/all.yaml":             "",
			"charts/store/Chart.yaml":         "apiVersion: v2\nname: store\nversion: 1.0.0\n",
			"charts/store/templates/all.yaml": claim + fmt.Sprintf(settings, value),
		}
	}

	return map[string]flux.Files{
		"other-application": besideBlog(application("store", withoutRevision), "b"),
		"revision":          besideBlog(application("store", withRevision), "{{ .Values.commit }}"),
		"revision-of-a-set": besideBlog(set, "{{ .Values.commit }}"),
	}
}

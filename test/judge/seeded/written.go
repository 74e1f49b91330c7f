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

// revisions matches <<old|new>>.
var revisions = regexp.MustCompile(`<<([^|]*)\|([^>]*)>>`)

func written(name string, files flux.Files) judge.Scenario {
	s := judge.Scenario{Name: name, Why: name, Origin: gitURL, Old: flux.Files{}, New: flux.Files{}}
	for file, text := range files {
		s.Old[file], s.New[file] = revisions.ReplaceAllString(text, "$1"), revisions.ReplaceAllString(text, "$2")
	}
	for _, revision := range []flux.Files{s.Old, s.New} {
		maps.DeleteFunc(revision, func(_, text string) bool { return text == "" })
	}
	return s
}

func claimText(name string) string {
	return "---\n{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: " + name + ", namespace: shop}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}\n"
}

func workloadText(kind, app, spec, pod string) string {
	return "---\n{apiVersion: apps/v1, kind: " + kind + ", metadata: {name: web, namespace: shop}, spec: {" + spec + "selector: {matchLabels: {app: " + app + "} },\n" +
		"  template: {metadata: {labels: {app: " + app + "} }, spec: {" + pod + "containers: [{name: main, image: 'registry.example.com/web:1', volumeMounts: [{name: data, mountPath: /data}]}]} } } }\n"
}

// advised are changes whose findings offer a remedy, by name.
func advised() map[string]string {
	web := func(app, spec, claim string) string {
		return workloadText(deployment, app, spec, "volumes: [{name: data, persistentVolumeClaim: {claimName: "+claim+"} }], ") + claimText(claim)
	}
	set := func(app, spec, size string) string {
		template := "volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: " + size + "} } } }], "
		return workloadText(statefulSet, app, spec+template, "")
	}
	const other = "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: shop}}\n"
	return map[string]string{
		"selector":      web("<<a|b>>", "", "data"),
		"recreate":      web("a", "<<|strategy: {type: Recreate}, >>", "data"),
		"claim-renamed": web("a", "", "<<data|files>>"),
		"claim-removed": other + "<<" + claimText("data") + "|>>",
		"set-size":      set("a", "persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}, ", "<<1|2>>Gi"),
		"set-selector":  set("<<a|b>>", "", "1Gi"),
		"set-scaled":    set("a", "replicas: <<2|1>>, persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}, ", "1Gi"),
		"job": "{apiVersion: batch/v1, kind: Job, metadata: {name: migrate, namespace: shop},\n" +
			"  spec: {template: {spec: {restartPolicy: Never, containers: [{name: main, image: 'registry.example.com/web:<<1|2>>'}]} } } }\n",
	}
}

// WrittenFlux returns each advised change under a Kustomization and under a HelmRelease.
func WrittenFlux() []judge.Scenario {
	var all []judge.Scenario
	changes := advised()
	for _, name := range slices.Sorted(maps.Keys(changes)) {
		files := flux.Files{fluxRoot + "/apps.yaml": encode(fluxKustomization("apps", "apps", fields{"prune": true})), "apps/all.yaml": changes[name]}
		new(fleet).writeFluxBase(files)
		all = append(all, written("kustomization-"+name, files))

		files["apps/all.yaml"] = encode(manifest("helm.toolkit.fluxcd.io/v2", helmRelease, namespace, "site", fields{"spec": new(release).helmReleaseSpec()}))
		files["charts/web/Chart.yaml"], files["charts/web/templates/all.yaml"] = "apiVersion: v2\nname: web\nversion: 1.<<0|1>>.0\n", changes[name]
		all = append(all, written("release-"+name, files))
	}
	return all
}

// WrittenArgoCD returns each advised change under an Application, roots that drop themselves, and sets that drop an Application.
func WrittenArgoCD() []judge.Scenario {
	withFinalizer := func(application fields) string {
		application["metadata"].(fields)["finalizers"] = []string{argoFinalizer}
		return encode(application)
	}
	root, spec := application("root", applicationSpec(gitSource("clusters"), argoNamespace, true)), applicationSpec(gitSource("apps/store"), namespace, true)
	spec["syncPolicy"] = fields{"automated": fields{"prune": true, "selfHeal": true}, "syncOptions": []string{"ServerSideApply=true"}}
	base := flux.Files{"clusters/root.yaml": encode(root), "clusters/store.yaml": withFinalizer(application("store", spec)), "apps/store/all.yaml": claimText("data")}
	layout{}.writeShared(base, "clusters")
	with := func(name string, changed flux.Files) judge.Scenario {
		files := maps.Clone(base)
		maps.Copy(files, changed)
		return written(name, files)
	}
	set := func(policy applicationSet) flux.Files {
		policy.name, policy.prune = "fleet", true
		blog, store := &unit{name: "blog", path: "apps/blog", set: &policy}, &unit{name: "store", path: "apps/store", set: &policy}
		before, after := encode(policy.manifest(&fleet{units: []*unit{blog, store}})), encode(policy.manifest(&fleet{units: []*unit{blog}}))
		return flux.Files{"clusters/store.yaml": "<<" + before + "|" + after + ">>", "apps/blog/all.yaml": strings.ReplaceAll(claimText("data"), "data,", "posts,")}
	}
	all := []judge.Scenario{
		with("root-drops-itself", flux.Files{"clusters/root.yaml": "<<" + encode(root) + "|>>"}),
		with("root-drops-itself-finalizer", flux.Files{"clusters/root.yaml": "<<" + withFinalizer(root) + "|>>"}),
		with("force-replace-self-heal", flux.Files{
			"clusters/store.yaml": strings.Replace(base["clusters/store.yaml"], "ServerSideApply=true", "PruneLast=true", 1),
			"apps/store/all.yaml": claimText("data, annotations: {"+syncOptions+": 'Force=true,Replace=true'}") + claimText("logs<<|, labels: {a: b} >>"),
		}),
		with("application-renamed", flux.Files{
			"clusters/store.yaml": strings.NewReplacer("name: store", "name: <<store|outlet>>", "selfHeal: true", "selfHeal: false").Replace(base["clusters/store.yaml"]),
			"apps/store/all.yaml": strings.ReplaceAll(advised()["selector"], "<<a|b>>", "a"),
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

// lateSpecs returns commits that change an Application, mostly by turning off its automated sync, and also its files. Those have a
// claim that every sync deletes.
func lateSpecs() map[string]flux.Files {
	automated := fields{"automated": fields{"prune": true}}
	change := func(before, after fields, objects string) flux.Files {
		store := func(policy fields) string {
			spec := applicationSpec(gitSource("apps/store"), namespace, true)
			spec["syncPolicy"] = policy
			return encode(application("store", spec))
		}
		return flux.Files{"clusters/store.yaml": "<<" + store(before) + "|" + store(after) + ">>", "apps/store/all.yaml": objects}
	}
	turnedOff := func(objects string) flux.Files { return change(automated, fields{}, objects) }
	options := func(list string) string { return ", annotations: {" + syncOptions + ": '" + list + "'} " }
	removed := func(metadata string) string {
		return "<<---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: a" + metadata + "} }\n|>>"
	}
	forced, hook := options("Force=true,Replace=true"), ", annotations: {argocd.argoproj.io/hook: Sync} "
	claim, edited := claimText("data"+forced), claimText("logs<<|, labels: {a: b} >>")
	fewerPorts := "---\n{apiVersion: v1, kind: Service, metadata: {name: a" + options("Replace=true") + "}, " +
		"spec: {ports: [{name: a, port: 1}<<, {name: b, port: 2}|>>]} }\n"
	replacing := fields{"automated": fields{"prune": true}, "syncOptions": []string{"Replace=true"}}
	return map[string]flux.Files{
		"alone":                    turnedOff(claim),
		"edit":                     turnedOff(claim + edited),
		"options-removed":          turnedOff(claimText("data<<" + forced + "|>>")),
		"options-removed-and-edit": turnedOff(claimText("data<<"+forced+"|>>") + edited),
		"hook":                     turnedOff(claimText("data"+hook) + edited),
		"hook-added":               turnedOff(claimText("data<<|"+hook+">>") + edited),
		"label-removed":            turnedOff(claimText("data<<, labels: {a: b} |>>" + forced)),
		"other-label-removed":      turnedOff(claim + claimText("logs<<, labels: {a: b} |>>")),
		"port-removed":             turnedOff(claim + fewerPorts),
		"pruned":                   turnedOff(claim + removed("")),
		"not-pruned":               turnedOff(claim + removed(options("Prune=false"))),
		"extraneous":               turnedOff(claim + removed(", annotations: {argocd.argoproj.io/compare-options: IgnoreExtraneous} ")),
		"pruning-off":              change(automated, fields{"automated": fields{"prune": false}}, claim+removed("")),
		"replace-off":              change(replacing, fields{}, claimText("data<<|, labels: {a: b} >>"+options("Force=true"))),
	}
}

// forcedClaims returns commits that edit another Application than the one whose syncs delete a claim. The root heals
// itself, so it reverts an edit of a live Application.
func forcedClaims() map[string]flux.Files {
	const settings = "---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: shop}, data: {a: '%s'} }\n"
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

	besideBlog := func(store fields, value string) flux.Files {
		return flux.Files{
			"clusters/root.yaml":              encode(application("root", root)),
			"clusters/store.yaml":             encode(store),
			"clusters/blog.yaml":              encode(application("blog", applicationSpec(gitSource("apps/blog"), namespace, true))),
			"apps/blog/all.yaml":              claimText("posts<<|, labels: {a: b} >>"),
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

package seeded

import (
	"maps"
	"path"
	"slices"

	"github.com/portcullis-operator/portcullis/test/flux"
)

const (
	claim       = "PersistentVolumeClaim"
	configMap   = "ConfigMap"
	deployment  = "Deployment"
	statefulSet = "StatefulSet"
	job         = "Job"
	helmRelease = "HelmRelease"
	service     = "Service"
	widget      = "Widget"
)

// item is a manifest of a unit.
type item struct {
	kind, name, file string
	// suffix follows the name, and may be a variable.
	suffix                       string
	tag, size, app, key, setting string
	// kept has the annotation against pruning, and deletesClaims the retention policy Delete.
	kept, deletesClaims, recreate bool
	mounts                        *item
	release                       *release
	annotations                   fields
}

func newItem(kind, name string) *item {
	return &item{
		kind:        kind,
		name:        name,
		file:        name + ".yaml",
		tag:         "1",
		size:        "2Gi",
		app:         name,
		key:         "level",
		setting:     "info",
		annotations: fields{},
	}
}

func claimSpec(size string) fields {
	return fields{"accessModes": []string{"ReadWriteOnce"}, "resources": fields{"requests": fields{"storage": size}}}
}

// workload returns the spec of a Deployment, StatefulSet or Job.
func (i *item) workload() fields {
	container := fields{"name": "main", "image": "registry.example.com/web:" + i.tag}
	pod := fields{"containers": []fields{container}}
	labels := fields{"app": i.app}
	spec := fields{"template": fields{"metadata": fields{"labels": labels}, "spec": pod}}
	setIf(i.kind == job, pod, "restartPolicy", "Never")
	setIf(i.kind != job, spec, "selector", fields{"matchLabels": labels})
	setIf(i.recreate, spec, "strategy", fields{"type": "Recreate"})
	mounts := []fields{{"name": "data", "mountPath": "/data"}}
	setIf(i.mounts != nil || i.kind == statefulSet, container, "volumeMounts", mounts)
	if i.mounts != nil {
		claimName := i.mounts.name + i.mounts.suffix
		pod["volumes"] = []fields{{"name": "data", "persistentVolumeClaim": fields{"claimName": claimName}}}
	}

	claimTemplates := []fields{{"metadata": fields{"name": "data"}, "spec": claimSpec(i.size)}}
	setIf(i.kind == statefulSet, spec, "volumeClaimTemplates", claimTemplates)
	setIf(i.deletesClaims, spec, "persistentVolumeClaimRetentionPolicy", fields{"whenDeleted": "Delete"})
	return spec
}

// dialect is what Flux and Argo CD write differently in a folder.
type dialect struct{ keepKey, keepValue string }

func (i *item) manifest(ownNamespace string, d dialect) fields {
	var m fields
	switch name := i.name + i.suffix; i.kind {
	case claim:
		m = manifest("v1", i.kind, ownNamespace, name, fields{"spec": claimSpec(i.size)})
	case configMap:
		m = manifest("v1", i.kind, ownNamespace, name, fields{"data": fields{i.key: i.setting}})
	case service:
		spec := fields{"selector": fields{"app": i.app}, "ports": []fields{{"name": "http", "port": 80}}}
		m = manifest("v1", i.kind, ownNamespace, name, fields{"spec": spec})
	case widget:
		m = manifest(widgetGroup+"/v1", i.kind, ownNamespace, name, fields{"spec": fields{"zone": "a", "count": 1}})
	case job:
		m = manifest("batch/v1", i.kind, ownNamespace, name, fields{"spec": i.workload()})
	case helmRelease:
		spec := i.release.helmReleaseSpec()
		m = manifest("helm.toolkit.fluxcd.io/v2", i.kind, ownNamespace, name, fields{"spec": spec})
	default:
		m = manifest("apps/v1", i.kind, ownNamespace, name, fields{"spec": i.workload()})
	}

	annotations := fields{}
	setIf(i.kept, annotations, d.keepKey, d.keepValue)
	maps.Copy(annotations, i.annotations)
	setIf(len(annotations) > 0, m["metadata"].(fields), "annotations", annotations)
	return m
}

// patch is a JSON patch with one operation.
type patch struct {
	target *item
	op, at string
	value  any
}

func (u *unit) patchList() []fields {
	var list []fields
	for _, p := range u.patches {
		operation := fields{"op": p.op, "path": p.at, "value": p.value}
		target := fields{"kind": p.target.kind, "name": p.target.name + ".*"}
		list = append(list, fields{"target": target, "patch": "- " + indent(encode(operation))})
	}
	return list
}

// writeFolder writes the items of a unit. An overlay takes them from a base outside its folder.
func (u *unit) writeFolder(files flux.Files, d dialect) {
	folder := u.folder
	ownNamespace := ""
	if u.overlay {
		folder = "base/" + path.Base(u.folder)
	}
	if u.namespaceIn == inManifests {
		ownNamespace = namespace
	}

	resources := []string{}
	for _, i := range u.items {
		files[folder+"/"+i.file] = encode(i.manifest(ownNamespace, d))
		resources = append(resources, i.file)
	}
	if u.readme {
		files[u.folder+"/README.md"] = "The manifests of " + u.name + ".\n"
	}
	if u.leftBehind != "" {
		files[u.leftBehind+"/README.md"] = "Moved to " + u.folder + ".\n"
	}
	if !u.kustomize {
		return
	}
	if u.missing != "" && !slices.Contains(resources, u.missing) {
		resources = append(resources, u.missing)
	}

	kustomization := fields{
		"apiVersion": "kustomize.config.k8s.io/v1beta1",
		"kind":       "Kustomization",
		"resources":  resources,
	}
	if u.overlay {
		files[folder+"/kustomization.yaml"] = encode(kustomization)
		kustomization["resources"] = []string{"../../" + folder}
	}

	setIf(u.namespaceIn == inKustomization, kustomization, "namespace", namespace)
	setIf(u.patchesIn == inKustomization && len(u.patches) > 0, kustomization, "patches", u.patchList())
	setIf(u.prefix != "", kustomization, "namePrefix", u.prefix)
	files[u.folder+"/kustomization.yaml"] = encode(kustomization)
}

// remove takes an item out of a unit, with what refers to it.
func (u *unit) remove(gone *item) {
	u.items = slices.DeleteFunc(u.items, func(i *item) bool { return i == gone })
	u.patches = slices.DeleteFunc(u.patches, func(p patch) bool { return p.target == gone })
	for _, i := range u.items {
		if i.mounts == gone {
			i.mounts = nil
		}
	}
	gone.mounts = nil
}

func (i *item) String() string { return i.kind + " " + i.name }

package gitops

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// CauseOCI groups the sources that are not checked because they are artifacts and no charts.
const CauseOCI finding.Cause = "OCI artifact with manifests"

// application is what the sources of an Application have in common.
type application struct {
	resource *unstructured.Unstructured
	// field is where its spec was written.
	field string
	facts Facts
	// sources are all of them: values may come from the files of another one.
	sources []argosource.Source
	// generated says that an ApplicationSet makes it, which leaves marks for what is not known, and assumed that it may not do so.
	generated, assumed bool
	// inferred says that some of its parameters are taken from the names of files.
	inferred bool
	// partial says that the patch of its set may give it more fields.
	partial bool
	// remedy says how to replace its placeholders, where the configuration can.
	remedy string
	// built says that its Kustomize and directory sources are built with the repository.
	built bool
}

// isBuilt tells a resource of the repository from one that a chart renders.
func isBuilt(u *unstructured.Unstructured, facts Facts) bool {
	return facts.Resource(argocd.Group, u.GetKind(), u.GetNamespace(), u.GetName()) != nil
}

func (a application) hasMark(text string) bool { return a.generated && applicationset.HasMark(text) }

// releases returns one for each source that is a chart, and findings for the other sources.
func (a application) releases() (out []Release, faults []finding.Fault) {
	a.sources = argosource.Of(a.resource.Object, a.facts.Repository)
	faults = a.specFaults()
	for i, source := range a.sources {
		field := source.Field.Under(a.field)
		source.Tree.Assumed = source.Tree.Assumed || a.assumed
		if lacking := a.incomplete(source, field); len(lacking) > 0 {
			faults = append(faults, lacking...)
		} else if refused := refusals(source, field); len(refused) > 0 {
			faults = append(faults, refused...)
		} else if from, ok := a.chart(source); ok {
			release := a.release(source, field, from)
			if i+1 < len(a.sources) {
				release.replaceWith(ArgoCDOf(a.facts).ObjectsAfter(a.resource.Object, i))
			}
			out = append(out, release)
		} else if workTree(a.facts) != nil {
			faults = append(faults, a.unchecked(source, field)...)
		}
	}
	return out, faults
}

// refusals returns why Argo CD certainly generates nothing from a source.
func refusals(source argosource.Source, field string) []finding.Fault {
	var out layers
	for _, override := range source.Overrides {
		if override.Err != nil {
			out.invalidFile(field+".path", source.Tree.Label(override.File), override.Err)
		}
	}
	pathProblem, pathRemedy := refusedPath(source)

	switch {
	case source.Conflict != "":
		out.fault(finding.Error, finding.FieldInvalid, field+"."+string(source.Conflict), fmt.Sprintf("a source cannot have both %s and %s", source.Tool, source.Conflict))
	case pathProblem != "":
		f := chartcheck.Fault(finding.Error, finding.FieldInvalid, field+".path", pathProblem).Advise(pathRemedy)
		f.Value = finding.Digest(f.Text()) // The remedy has the path, which tells two errors apart.
		out.faults = append(out.faults, f)
	case errors.Is(source.Err, remote.ErrNoRevision):
		out.fault(finding.Error, finding.ReferenceMissing, field+".targetRevision", source.Err.Error())
		out.faults[len(out.faults)-1].NotServed = true
	case source.Tree.Files == nil || argosource.Undecided(source.Dir):
	case source.Tree.Lacks(source.Dir):
		out.fault(finding.Error, finding.ReferenceMissing, field+".path", fmt.Sprintf("folder %q not found", source.Tree.Label(source.Dir)))
	case isFile(source.Tree.Files, source.Dir):
		out.fault(finding.Error, finding.FieldInvalid, field+".path", fmt.Sprintf("%q is not a folder", source.Tree.Label(source.Dir)))
		out.advise("name its folder, and the file under directory.include")
	case source.Tool == argosource.Kustomize && !source.IsOverlay() && source.Tree.Lacks(path.Join(source.Dir, "kustomization.yaml")):
		out.fault(finding.Error, finding.ReferenceMissing, field+".path", fmt.Sprintf("folder %q has no kustomization.yaml", source.Tree.Label(source.Dir)))
	}
	return out.faults
}

func isFile(files fs.FS, name string) bool {
	info, err := fs.Stat(files, name)
	return err == nil && info.Mode().IsRegular()
}

// unchecked names a source that is no chart and is not built either.
func (a application) unchecked(source argosource.Source, field string) []finding.Fault {
	f, from := finding.Fault{Severity: finding.Warning, Code: finding.NotBuilt, Field: field + ".path"}, Source{}
	if source.Dir != "" {
		from = gitChart(source.Tree, source.Err, source.Dir)
	}
	const accept = `pipe its output to portcullis validate -, and add {code: NotBuilt, key: "*.plugin", reason: REASON} to "ignores" in .portcullis.yaml`
	switch {
	case source.Tool == argosource.Plugin:
		f.Field, f.Message, f.Unchecked, f.Remedy = field+".plugin", "a config management plugin generates its manifests", "plugin source", accept
	case source.IsOCI():
		f.Field, f.Message, f.Unchecked = field+".repoURL", "only charts are read from OCI artifacts", CauseOCI
	case source.Dir == "":
		return nil
	case source.Err == nil && a.hasMark(source.Dir): // The overlays and manifests that it may stand for are checked by themselves.
		return nil
	case from.Unresolved != "":
		f.Message, f.Unchecked, f.Remedy = from.Unresolved, cmp.Or(from.Cause, remote.Cause), from.Remedy
	case !a.built && (source.Tree.Key != "" || source.Tool == argosource.Kustomize && source.Options() != nil):
		f.Message, f.Unchecked = "other revisions and Kustomize options are built only for Applications in files", "source of a rendered Application"
	default:
		return nil
	}
	f.Message = "the source is not checked: " + f.Message
	return []finding.Fault{f}
}

// chart returns the chart of a source. False is a source of other manifests, or of files for the others.
func (a application) chart(source argosource.Source) (Source, bool) {
	if source.Tool != argosource.Helm && source.Tool != "" {
		return Source{}, false
	}
	spec := fields(source.Spec)
	url, name, revision := spec.text("repoURL"), spec.text("chart"), spec.text("targetRevision")
	for _, field := range []string{"repoURL", "chart", "path", "targetRevision"} {
		if text := spec.text(field); argosource.Undecided(text) && (field != "targetRevision" || source.Dir == "") {
			isChart := source.Tool == argosource.Helm || source.Dir != "" && (field != "path" || mayInstall(source.Tree.Files, source.Dir))
			return Source{Unresolved: field + " is " + text + ", which only Argo CD knows", Cause: CauseGenerator, Remedy: a.remedy}, isChart
		}
	}
	switch {
	case source.IsOCI() && (name == "" || name == path.Base(url)):
		return ociRevision(artifact(url), revision), name != "" || relative(spec.text("path")) == "."
	case name != "":
		if !strings.Contains(url, "://") {
			url = "oci://" + url
		}
		return Source{Repository: strings.TrimSuffix(url, "/"), Name: name, Version: revision}, true
	case source.Dir == "":
		return Source{}, false
	}
	return gitChart(source.Tree, source.Err, source.Dir), source.Tool == argosource.Helm
}

// ociRevision reads targetRevision of an oci:// source: a digest, a version range or a tag.
func ociRevision(source Source, revision string) Source {
	_, notVersion := semver.NewConstraint(revision)
	switch {
	case strings.Contains(revision, ":"):
		source.Digest = revision
	case notVersion == nil:
		source.Version = revision
	default:
		source.Tag = revision
	}
	return source
}

// mayInstall reports whether a folder whose name is partly known may hold a chart that is not checked by itself.
func mayInstall(files fs.FS, folder string) bool {
	if files == nil {
		return true
	}
	folders, err := fs.Glob(files, applicationset.Pattern(folder))
	return err != nil || len(folders) == 0 || slices.ContainsFunc(folders, func(name string) bool {
		return exists(files, path.Join(name, "Chart.yaml")) && !InstallsCharts(files, name)
	})
}

// relative returns a path below the root of a repository, which it never leaves.
func relative(name string) string { return cmp.Or(strings.TrimPrefix(path.Clean("/"+name), "/"), ".") }

func (a application) release(source argosource.Source, field string, from Source) Release {
	helm, destination := fields(source.Spec).sub("helm"), fields(a.resource.Object).sub("spec").sub("destination")
	return Release{
		Key: object.ReleaseKey{
			Name:      applicationset.Example(cmp.Or(helm.text("releaseName"), a.resource.GetName())),
			Namespace: applicationset.Example(cmp.Or(helm.text("namespace"), destination.text("namespace"), "default")),
		},
		Chart:       from,
		AsItIs:      helm == nil && from.Files != nil && from.Label == nil && len(from.subcharts()) > 0,
		Applier:     chartcheck.ArgoCD,
		Resource:    a.resource,
		KeepsLast:   true,
		SkipsCRDs:   helm.is("skipCrds"),
		SkipsSchema: helm.is("skipSchemaValidation"),
		KubeVersion: helm.text("kubeVersion"),
		APIVersions: helm.texts("apiVersions"),
		Fields:      chartcheck.Fields{Spec: field, Chart: field + "." + chartField(source.Spec)},
		ValuesField: field + ".helm.valuesObject",
		Unread:      a.unread(source),
		overrides:   source.Overrides,
		layers: func(c *chart.Chart, cache *Cache) layers {
			return argoValues{application: a, source: source, helm: helm, field: field + ".helm", chart: c, from: from}.layers(cache)
		},
	}
}

// chartField is where a source names its chart.
func chartField(source fields) string {
	if source.text("chart") != "" {
		return "chart"
	}
	return "path"
}

package lint

import (
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// layout tells how likely it is that a document without a known applier is applied.
type layout struct {
	// managed says that some document has a known applier.
	managed bool
	// releases are the folders with a chart or a resource of Flux or Argo CD.
	releases map[string]bool
}

func layoutOf(documents []*repo.Document) layout {
	l := layout{releases: map[string]bool{}}
	for _, d := range documents {
		l.managed = l.managed || d.AppliedBy() != nil
		if d.ChartFolder != "" || isGitOps(&d.Unstructured) {
			l.releases[path.Dir(d.File)] = true
		}
	}
	return l
}

// apart reports whether a file lies away from the releases of a repository that has some.
func (l layout) apart(d *repo.Document) bool {
	return d.File != "" && len(l.releases) > 0 && !l.releases[path.Dir(d.File)]
}

// IsSampleFolder reports whether a folder of that name usually holds files that no cluster gets.
func IsSampleFolder(name string) bool {
	return slices.Contains([]string{"tests", "testdata", "fixtures", "examples", "samples", "docs", "hack"}, name)
}

func isSample(file string) bool {
	return slices.ContainsFunc(strings.Split(path.Dir(file), "/"), IsSampleFolder)
}

// applies reports whether the document of an entry is meant for a cluster. Where a repository says what it applies, other
// files are examples, fixtures and leftovers.
func (inv *inventory) applies(e *Entry) bool {
	d, annotations := e.Document, e.Document.GetAnnotations()
	switch group := d.GroupVersionKind().Group; {
	case e.Parent != nil, d.Problem != nil, d.ChartFolder != "", d.GetKind() == "", d.GetAPIVersion() == "", strings.HasSuffix(group, "config.k8s.io"),
		annotations["config.kubernetes.io/local-config"] == "true", strings.EqualFold(annotations["kustomize.toolkit.fluxcd.io/ssa"], "ignore"),
		annotations["argocd.argoproj.io/hook"] == "Skip":
		return false
	case d.Built != nil, applierOf(d) != nil, isGitOps(&d.Unstructured):
		return true
	}
	return d.Object["metadata"] != nil && !inv.layout().managed && (!inv.layout().apart(d) || !isSample(d.File))
}

// withoutGuesses turns errors into warnings where nothing is known to apply a document as it is.
func (inv *inventory) withoutGuesses(d *repo.Document, problems []objectcheck.Problem) []objectcheck.Problem {
	if applierOf(d) != nil {
		return problems
	}
	if i := slices.IndexFunc(problems, func(p objectcheck.Problem) bool { return p.Missing }); i >= 0 { // It may be a patch.
		first := problems[i]
		problems = append(slices.DeleteFunc(problems, func(p objectcheck.Problem) bool {
			return p.Missing || (!p.Local && p.Code == finding.FieldInvalid)
		}), first)
	}
	for i, p := range problems {
		value, _ := values.Nearest(d.Object, p.Path)
		text, _ := value.(string)
		placeholder := strings.ContainsAny(text, "${<") || (strings.Contains(text, "_") && text == strings.ToUpper(text))
		if placeholder || p.Missing || (inv.layout().managed && !isGitOps(&d.Unstructured)) || inv.layout().apart(d) {
			problems[i] = p.Warn("this holds if the file is applied as it is")
		}
	}
	return problems
}

package fleet

import (
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/argoinstall"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// wildcardPattern matches the variable parts in the path of an ApplicationSet's files generator:
// "**/", "*", "?", a parameter such as "{{name}}", and a character class such as "[a-z]".
var wildcardPattern = regexp.MustCompile(`\*\*/|[*?]|\{+[^}]*\}+|\[[^\]]*\]`)

// selectDependents extends the focus from the documents in the user's paths to the documents that they affect.
// For example, naming the file of a ConfigMap also selects the HelmRelease that reads its values from it.
func (f *Focus) selectDependents() {
	f.selectReaders()
	f.selectAppliedDocuments()
}

// selectReaders selects the resources that refer to a selected document, or generate Applications from the paths.
func (f *Focus) selectReaders() {
	targets := f.referenceTargets()
	namesByCluster := map[string]map[string]bool{}
	for _, doc := range f.snapshot.Documents {
		if namesByCluster[doc.Cluster] == nil {
			namesByCluster[doc.Cluster] = f.selectedTargetNames(doc.Cluster, targets)
		}
	}

	// A Secret that registers a cluster with Argo CD is an input of ApplicationSets.
	hasClusterSecret := slices.ContainsFunc(f.snapshot.Documents, func(doc *repo.Document) bool {
		return f.selected[doc] && argoinstall.IsClusterSecret(doc.Object)
	})

	for _, doc := range f.snapshot.Documents {
		if f.selected[doc] {
			continue
		}

		mayReadClusters := hasClusterSecret && isApplicationSet(doc) && applicationset.NeedsCluster(doc.Object)
		if mayReadClusters || refersToAny(doc, namesByCluster[doc.Cluster]) || generatesFromAny(doc, f.dataPaths) {
			f.selected[doc] = true
		}
	}
}

// selectAppliedDocuments selects everything that a selected Kustomization or Application applies, at any depth.
func (f *Focus) selectAppliedDocuments() {
	selectedByRef := map[object.Ref][]*repo.Document{}
	for doc := range f.selected {
		ref := object.RefOf(&doc.Unstructured)
		selectedByRef[ref] = append(selectedByRef[ref], doc)
	}

	for _, doc := range f.snapshot.Documents {
		if !f.selected[doc] && isAppliedByAny(doc, selectedByRef) {
			f.selected[doc] = true
		}
	}
}

// isAppliedByAny reports whether one of the candidates applies a document, directly or indirectly.
func isAppliedByAny(doc *repo.Document, candidates map[object.Ref][]*repo.Document) bool {
	for applier := doc.AppliedBy(); applier != nil; applier = applier.AppliedBy {
		// The name is not enough, since it often repeats across clusters and in files outside any cluster.
		for _, candidate := range candidates[object.RefOf(applier.Unstructured())] {
			isInSameCluster := candidate.Cluster == doc.Cluster || candidate.Cluster == applier.Cluster
			if isInSameCluster && reflect.DeepEqual(candidate.Object["spec"], applier.Object["spec"]) {
				return true
			}
		}
	}

	return false
}

// isSelfContained reports whether the paths can be checked without the rest of the repository. No build may read
// them, and none of their ConfigMaps, Secrets and Flux sources may be used only by other files.
func (f *Focus) isSelfContained() bool {
	isOwnEnvironment := f.sharesDataNamesWithOtherFiles()
	unusedNames := f.selectedTargetNames("", f.referenceTargets())
	selectedFiles := map[string]bool{}

	for doc := range f.selected {
		// Most kinds depend on the CRDs, namespaces and releases of other files.
		needsOtherFiles := doc.Data == nil && !repo.IsOperatorResource(&doc.Unstructured)
		if needsOtherFiles && !isOwnEnvironment {
			return false
		}

		file := f.repositoryPath(doc.File)
		isPlainFile := doc.Built == nil && doc.Cluster == ""
		if !isPlainFile || !f.containsFile(file) || argoinstall.IsClusterSecret(doc.Object) {
			return false
		}

		selectedFiles[file] = true
		for name := range unusedNames {
			if refersToAny(doc, map[string]bool{name: true}) {
				delete(unusedNames, name)
			}
		}
	}

	// Every path must have contributed a document.
	if len(selectedFiles) != len(f.paths) {
		return false
	}

	isOutsideUser := func(doc *repo.Document) bool { return refersToAny(doc, unusedNames) }
	return !slices.ContainsFunc(f.snapshot.Documents, isOutsideUser)
}

// sharesDataNamesWithOtherFiles reports whether another file declares a selected ConfigMap or Secret too.
// The files then belong to different environments, even though nothing assigns them to clusters.
func (f *Focus) sharesDataNamesWithOtherFiles() bool {
	selectedRefs := map[object.Ref]bool{}
	for doc := range f.selected {
		if doc.Data != nil {
			selectedRefs[object.RefOf(&doc.Unstructured)] = true
		}
	}

	return slices.ContainsFunc(f.snapshot.Documents, func(doc *repo.Document) bool {
		return doc.Data != nil && !f.selected[doc] && selectedRefs[object.RefOf(&doc.Unstructured)]
	})
}

// referenceTargets returns all ConfigMaps, Secrets and Flux sources of the repository.
func (f *Focus) referenceTargets() []*repo.Document {
	var targets []*repo.Document
	for _, doc := range f.snapshot.Documents {
		if doc.Data != nil || isFluxSource(doc) {
			targets = append(targets, doc)
		}
	}

	return targets
}

// selectedTargetNames returns the names of the selected targets that the resources of a cluster can refer to.
func (f *Focus) selectedTargetNames(cluster string, targets []*repo.Document) map[string]bool {
	definedInCluster := map[string]bool{}
	for _, target := range targets {
		if target.Cluster == cluster {
			definedInCluster[target.GetName()] = true
		}
	}

	names := map[string]bool{}
	for _, target := range targets {
		if !f.selected[target] {
			continue
		}

		// A shared target from another cluster is a fallback for a name that this cluster does not define.
		isShared := isFluxSource(target) || target.Cluster == "" || cluster == ""
		isFallback := isShared && !definedInCluster[target.GetName()]
		if target.Cluster == cluster || isFallback {
			names[target.GetName()] = true
		}
	}

	return names
}

// refersToAny reports whether a document has one of the names in a reference, such as spec.valuesFrom[0].name.
func refersToAny(doc *repo.Document, names map[string]bool) bool {
	if len(names) == 0 {
		return false
	}

	return values.Any(doc.Object["spec"], nil, func(field values.Path, value any) bool {
		name, _ := value.(string)
		return names[name] && slices.ContainsFunc(field, isReferenceKey) && field[len(field)-1] == "name"
	})
}

func isReferenceKey(key string) bool {
	switch key {
	case "valuesFrom", "substituteFrom", "sourceRef", "chartRef", "versionRef":
		return true
	default:
		return false
	}
}

// generatesFromAny reports whether a document is an ApplicationSet whose files generator may read one of the files.
func generatesFromAny(doc *repo.Document, files []string) bool {
	if !isApplicationSet(doc) {
		return false
	}

	return values.Any(doc.Object["spec"], nil, func(field values.Path, value any) bool {
		glob, _ := value.(string)
		isInFilesGenerator := slices.Contains(field, "generators") && slices.Contains(field, "files")
		return glob != "" && isInFilesGenerator && globMayMatchAny(glob, files)
	})
}

// globMayMatchAny reports whether a glob such as "clusters/**/config.json" may match one of the files.
// It errs towards a match: every wildcard stands for any text, including slashes.
func globMayMatchAny(glob string, files []string) bool {
	literals := wildcardPattern.Split(path.Clean(glob), -1)
	for i, literal := range literals {
		literals[i] = regexp.QuoteMeta(literal)
	}

	pattern, err := regexp.Compile("^" + strings.Join(literals, ".*") + "$")
	if err != nil {
		return true
	}

	return slices.ContainsFunc(files, pattern.MatchString)
}

func isFluxSource(doc *repo.Document) bool {
	return repo.GroupOf(doc.GetAPIVersion()) == flux.GroupSource
}

func isApplicationSet(doc *repo.Document) bool {
	return deploy.KindOf(&doc.Unstructured) == argocd.KindApplicationSet
}

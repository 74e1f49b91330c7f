package gitops

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

var (
	errNoRef       = errors.New("no source has ref")
	errOutsideRoot = errors.New("leads out of its repository or chart, which Argo CD refuses")
)

// valueFile is a file from which an Argo CD Application takes Helm values.
type valueFile struct {
	// name identifies the file in findings.
	name string
	text []byte
	// usesHelmSecrets is true if Argo CD reads the file through the helm-secrets plugin.
	usesHelmSecrets bool
	// isEncryptedInGit is true if a Git filter, such as git-crypt, encrypts the file.
	isEncryptedInGit bool
}

// filePattern is an entry of helm.valueFiles, resolved to the repository or chart in which it is looked up.
type filePattern struct {
	// files are the files to search. It is nil if the chart that holds them is not available.
	files files
	// tree is the Git revision that holds the files. It is empty for a packaged chart.
	tree remote.Tree
	// name is a path or glob, relative to the root of files.
	name string
}

// addFiles adds a layer of values for each file in helm.valueFiles, in the order in which Argo CD passes them to Helm.
// Each file is added once. A file that is listed by name keeps that position, even if an earlier glob matches it.
func (v argoValues) addFiles(stack *layers) {
	entries := v.helm.texts("valueFiles")
	listField := v.field + ".valueFiles"

	matches := make([][]valueFile, len(entries))
	listedByName := map[string]bool{}
	for i, entry := range entries {
		matches[i] = v.open(stack, item(listField, i), entry)
		if !isGlob(entry) && len(matches[i]) > 0 {
			listedByName[matches[i][0].name] = true
		}
	}

	added := map[string]bool{}
	for i, entry := range entries {
		for _, file := range matches[i] {
			hasOwnEntry := isGlob(entry) && listedByName[file.name]
			if added[file.name] || hasOwnEntry {
				continue
			}

			added[file.name] = true
			v.addFile(stack, item(listField, i), file)
		}
	}
}

// addFile decodes a values file and adds it as the top layer.
func (v argoValues) addFile(stack *layers, field string, file valueFile) {
	helm3 := ArgoCDOf(v.facts).ArgoCDHasHelm3()
	tree, err := stack.cache.valuesFile(file.text, helm3)
	if err != nil {
		stack.invalidFile(field, file.name, err)
		stack.markUnparsed(file.text)
		return
	}

	if file.usesHelmSecrets {
		if tree["sops"] == nil {
			// The file is meant for a backend other than SOPS, so the resulting values are unknown.
			stack.conceal("file " + file.name)
			return
		}
		delete(tree, "sops")
	}

	isSecret := file.usesHelmSecrets || file.isEncryptedInGit
	stack.addText(values.ReferenceTree(field, file.name, isSecret, tree), file.text, documentsReadBy(helm3))
}

// open returns the files that a path, a glob or a helm-secrets URL selects.
// If the files cannot be read, it records the reason in stack.
func (v argoValues) open(stack *layers, field, entry string) []valueFile {
	if name, optional, ok := secretsFile(entry); ok {
		return v.openSecretsFile(stack, field, name, optional)
	}

	pattern, err := v.resolve(entry)

	// A generated Application has a placeholder for each parameter that only Argo CD knows.
	hasPlaceholder := v.hasMark(entry)
	mayBeAbsent := v.inferred || v.helm.is("ignoreMissingValueFiles")

	switch {
	case strings.Contains(entry, "://"):
		stack.unreadFile(field, entry, "value files are not read from URLs or through Helm plugins", "")
	case err != nil:
		v.reportUnresolvedFile(stack, field, entry, err)
	case pattern.files == nil, hasPlaceholder && mayBeAbsent:
		stack.lacks("file " + entry)
	case hasPlaceholder:
		stack.unreadFile(field, entry, "its name "+argosource.ErrUndecided.Error(), v.remedy)
	default:
		return v.readMatches(stack, field, pattern)
	}

	return nil
}

// openSecretsFile opens a file for the helm-secrets plugin. An optional file may be missing without a finding.
func (v argoValues) openSecretsFile(stack *layers, field, name string, optional bool) []valueFile {
	pattern, err := v.resolve(name) // The call of open below reports the error.
	canSearch := err == nil && pattern.files != nil
	if optional && canSearch && len(pattern.files.match(pattern.name)) == 0 {
		return nil
	}

	matches := v.open(stack, field, name)
	for i := range matches {
		matches[i].usesHelmSecrets = true
	}
	return matches
}

// resolve finds the location of a values file. Argo CD accepts three forms:
//
//	web.yaml          relative to the chart's folder
//	/web.yaml         relative to the root of the repository
//	$values/web.yaml  relative to the root of the source with "ref: values"
func (v argoValues) resolve(entry string) (filePattern, error) {
	firstSegment, rest, _ := strings.Cut(entry, "/")
	isVariable := strings.HasPrefix(firstSegment, "$ARGOCD_") || strings.HasPrefix(firstSegment, "${")
	if ref, ok := strings.CutPrefix(firstSegment, "$"); ok && !isVariable {
		return v.resolveInReferencedSource(ref, v.expand(rest))
	}

	return v.resolveInOwnSource(v.expand(entry))
}

func (v argoValues) resolveInReferencedSource(ref, name string) (filePattern, error) {
	i := slices.IndexFunc(v.sources, func(source argosource.Source) bool { return source.Spec["ref"] == ref })
	if i < 0 {
		return filePattern{}, fmt.Errorf("%w %q", errNoRef, ref)
	}
	if escapesRoot(name) {
		return filePattern{}, errOutsideRoot
	}

	tree, err := v.sources[i].Repository(v.facts.Repository)
	return filePattern{files: folderFiles{FS: tree.Files}, tree: tree, name: relative(name)}, err
}

// resolveInOwnSource locates a file in the chart or its Git repository. The pattern is empty if neither is available.
func (v argoValues) resolveInOwnSource(name string) (filePattern, error) {
	isRelative := !path.IsAbs(name)
	if isRelative && v.from.Files == nil && argosource.Undecided(v.source.Dir) {
		return filePattern{}, nil
	}

	var baseDir string
	if isRelative {
		baseDir = v.source.Dir
	}
	if escapesRoot(baseDir, name) {
		return filePattern{}, errOutsideRoot
	}

	switch {
	case v.from.Files != nil:
		if isRelative {
			name = path.Join(v.from.Path, name)
		}
		return filePattern{files: folderFiles{FS: v.from.Files}, tree: v.source.Tree, name: relative(name)}, nil
	case v.chart != nil:
		return filePattern{files: chartFiles(v.chart.Files()), name: relative(name)}, nil
	default:
		return filePattern{}, nil
	}
}

// readMatches reads all files that a pattern matches, and reports missing or unreadable files.
func (v argoValues) readMatches(stack *layers, field string, pattern filePattern) []valueFile {
	names := pattern.files.match(pattern.name)
	if len(names) == 0 {
		v.reportMissingFile(stack, field, pattern)
	}

	attributes := remote.NewAttributes(pattern.tree.Files)
	matches := make([]valueFile, 0, len(names))
	for _, name := range names {
		text, err := pattern.files.read(name)
		if err != nil {
			stack.fault(finding.Error, finding.ReferenceMissing, field, fmt.Sprintf("file %q cannot be read", name))
			continue
		}

		if pattern.tree.Files == nil {
			// The prefix tells a file in a packaged chart from a repository file of the same name.
			name = v.chart.Ref.Name + ":" + name
		}
		matches = append(matches, valueFile{
			name:             pattern.tree.Label(name),
			text:             applicationset.Unmarked(text),
			isEncryptedInGit: attributes.Encrypts(name),
		})
	}

	return matches
}

// reportUnresolvedFile reports a failure of resolve: as an error if Argo CD fails too, and otherwise as a warning.
func (v argoValues) reportUnresolvedFile(stack *layers, field, entry string, err error) {
	switch {
	case errors.Is(err, errNoRef), errors.Is(err, errOutsideRoot), errors.Is(err, remote.ErrNoRevision):
		stack.lacks("file " + entry)
		stack.fault(finding.Error, finding.ReferenceMissing, field, err.Error())
	case errors.Is(err, remote.ErrNoFiles), errors.Is(err, argosource.ErrUndecided):
		stack.unreadFile(field, entry, err.Error(), v.remedy)
	default:
		stack.unreadFile(field, entry, err.Error(), remote.Remedy(err))
	}
}

// reportMissingFile reports a pattern without matches. The finding is an error only if Argo CD certainly fails too.
func (v argoValues) reportMissingFile(stack *layers, field string, pattern filePattern) {
	label := pattern.tree.Label(pattern.name)
	isInGit := pattern.tree.Files != nil

	switch {
	case !isInGit && v.from.ByName:
		// A chart of the same name replaces the unavailable repository, which may have the file.
		stack.unreadFile(field, label, finding.WithoutCredentials(v.from.Unresolved), v.from.Remedy)
	case isInGit && remote.EmptySubmodule(pattern.tree.Files, pattern.name) != "":
		stack.unreadFile(field, label, "its repository is not checked out", remote.RemedyCheckOut)
	case v.helm.is("ignoreMissingValueFiles"):
		// Argo CD skips the file.
	case v.inferred:
		const reason = "it does not exist, but only Argo CD knows whether this Application does"
		stack.unreadFile(field, label, reason, v.remedy)
	default:
		stack.lacks("file " + label)
		stack.fault(finding.Error, finding.ReferenceMissing, field, fmt.Sprintf("file %q not found", label))
	}
}

// secretsFile returns the local file in a helm-secrets URL, such as secrets://FILE or secrets+age-import://KEY?FILE.
// A further question mark before FILE makes the file optional.
func secretsFile(url string) (name string, optional, ok bool) {
	scheme, name, _ := strings.Cut(url, "://")
	importsKey := strings.HasPrefix(scheme, "secrets+") && strings.Contains(scheme, "-import")
	if scheme != "secrets" && !importsKey {
		return "", false, false
	}

	if importsKey {
		_, name, _ = strings.Cut(name, "?")
	}

	name, optional = strings.CutPrefix(name, "?")
	isPlainPath := name != "" && !strings.Contains(name, "://") && !strings.Contains(name, "!")
	return name, optional, isPlainPath
}

func isGlob(name string) bool { return strings.ContainsAny(name, "*?[") }

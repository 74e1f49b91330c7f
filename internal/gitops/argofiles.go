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

// valueFile is a file that values are read from.
type valueFile struct {
	name string
	text []byte
	// decrypted says that helm-secrets reads it.
	decrypted bool
}

func isGlob(name string) bool { return strings.ContainsAny(name, "*?[") }

// addFiles adds each value file once. One that is listed by name keeps that place, even if a glob before it matches.
func (v argoValues) addFiles(out *layers) {
	names := v.helm.texts("valueFiles")
	found := make([][]valueFile, len(names))
	listed := map[string]bool{}
	added := map[string]bool{}
	for i, name := range names {
		found[i] = v.open(out, item(v.field+".valueFiles", i), name)
		if !isGlob(name) && len(found[i]) > 0 {
			listed[found[i][0].name] = true
		}
	}

	for i, name := range names {
		field := item(v.field+".valueFiles", i)
		for _, file := range found[i] {
			if added[file.name] || (isGlob(name) && listed[file.name]) {
				continue
			}
			added[file.name] = true
			file.addTo(out, field, ArgoCDOf(v.facts).ArgoCDHasHelm3())
		}
	}
}

func (f valueFile) addTo(out *layers, field string, helm3 bool) {
	tree, err := out.cache.valuesFile(f.text, helm3)
	switch {
	case err != nil:
		out.invalidFile(field, f.name, err)
	case f.decrypted && tree["sops"] == nil: // Another backend decides what its values become.
		out.conceal("file " + f.name)
	default:
		if f.decrypted {
			delete(tree, "sops")
		}
		out.addText(values.ReferenceTree(field, f.name, f.decrypted, tree), f.text)
	}
}

// secretsFile returns the file behind a URL of helm-secrets: secrets://FILE, or
// secrets+age-import://KEY?FILE and its relatives. A question mark before the file makes it
// optional.
func secretsFile(url string) (name string, optional, ok bool) {
	scheme, name, _ := strings.Cut(url, "://")
	if strings.HasPrefix(scheme, "secrets+") && strings.Contains(scheme, "-import") {
		_, name, _ = strings.Cut(name, "?")
	} else if scheme != "secrets" {
		return "", false, false
	}
	name, optional = strings.CutPrefix(name, "?")
	return name, optional, name != "" && !strings.Contains(name, "://") && !strings.Contains(name, "!")
}

// filePattern is an entry of valueFiles with the files that it is looked up in.
type filePattern struct {
	// in is nil if the chart that holds the files is not available.
	in files
	// tree is empty for the files of a packaged chart.
	tree remote.Tree
	name string
}

var (
	errNoRef       = errors.New("no source has ref")
	errOutsideRoot = errors.New("leads out of its repository or chart, which Argo CD refuses")
)

// resolve reads a path from the folder of the chart, from the root of the repository if it starts
// with a slash, or from the root of another source if it starts with its reference.
func (v argoValues) resolve(name string) (filePattern, error) {
	ref, below, _ := strings.Cut(name, "/")
	if strings.HasPrefix(ref, "$") && !strings.HasPrefix(ref, "$ARGOCD_") && !strings.HasPrefix(ref, "${") {
		i := slices.IndexFunc(v.sources, func(s argosource.Source) bool { return s.Spec["ref"] == ref[1:] })
		if i < 0 {
			return filePattern{}, fmt.Errorf("%w %q", errNoRef, ref[1:])
		}
		if leavesRoot(v.expand(below)) {
			return filePattern{}, errOutsideRoot
		}
		tree, err := v.sources[i].Repository(v.facts.Repository)
		return filePattern{folderFiles{tree.Files}, tree, relative(v.expand(below))}, err
	}

	name = v.expand(name)
	switch {
	case argosource.Undecided(v.source.Dir) && !path.IsAbs(name) && v.from.Files == nil:
	case path.IsAbs(name) && leavesRoot(name), !path.IsAbs(name) && leavesRoot(v.source.Dir, name):
		return filePattern{}, errOutsideRoot
	case v.from.Files != nil:
		if !path.IsAbs(name) {
			name = path.Join(v.from.Path, name)
		}
		return filePattern{folderFiles{v.from.Files}, v.source.Tree, relative(name)}, nil
	case v.chart != nil:
		return filePattern{in: chartFiles(v.chart.Files()), name: relative(name)}, nil
	}

	return filePattern{}, nil
}

// open reads the files that an entry stands for.
func (v argoValues) open(out *layers, field, name string) []valueFile {
	if file, optional, ok := secretsFile(name); ok {
		if pattern, err := v.resolve(
			file,
		); optional && err == nil && pattern.in != nil &&
			len(pattern.in.match(pattern.name)) == 0 {
			return nil
		}
		found := v.open(out, field, file)
		for i := range found {
			found[i].decrypted = true
		}
		return found
	}

	pattern, err := v.resolve(name)
	switch {
	case strings.Contains(name, "://"):
		out.unreadFile(field, name, "value files are not read from URLs or through Helm plugins", "")
	case errors.Is(err, errNoRef) || errors.Is(err, errOutsideRoot) || errors.Is(err, remote.ErrNoRevision):
		out.lacks("file " + name)
		out.fault(finding.Error, finding.ReferenceMissing, field, err.Error())
	case errors.Is(err, remote.ErrNoFiles) || errors.Is(err, argosource.ErrUndecided):
		out.unreadFile(field, name, err.Error(), v.remedy)
	case err != nil:
		out.unreadFile(field, name, err.Error(), remote.Remedy(err))
	case pattern.in == nil || (v.hasMark(name) && (v.inferred || v.helm.is("ignoreMissingValueFiles"))):
		out.lacks("file " + name)
	case v.hasMark(name):
		out.unreadFile(field, name, "its name "+argosource.ErrUndecided.Error(), v.remedy)
	default:
		return v.read(out, field, pattern)
	}

	return nil
}

func (v argoValues) read(out *layers, field string, pattern filePattern) []valueFile {
	names := pattern.in.match(pattern.name)
	label := pattern.tree.Label(pattern.name)
	switch {
	case len(names) > 0:
	case pattern.tree.Files == nil && v.from.ByName:
		out.unreadFile(field, label, finding.WithoutCredentials(v.from.Unresolved), v.from.Remedy)
	case pattern.tree.Files != nil && remote.EmptySubmodule(pattern.tree.Files, pattern.name) != "":
		out.unreadFile(field, label, "its repository is not checked out", remote.RemedyCheckOut)
	case v.helm.is("ignoreMissingValueFiles"):
	case v.inferred:
		out.unreadFile(
			field,
			label,
			"it does not exist, but only Argo CD knows whether this Application does",
			v.remedy,
		)
	default:
		out.lacks("file " + label)
		out.fault(finding.Error, finding.ReferenceMissing, field, fmt.Sprintf("file %q not found", label))
	}

	found := make([]valueFile, 0, len(names))
	for _, name := range names {
		text, err := pattern.in.read(name)
		if err != nil {
			out.fault(finding.Error, finding.ReferenceMissing, field, fmt.Sprintf("file %q cannot be read", name))
			continue
		}
		if pattern.tree.Files == nil {
			name = v.chart.Ref.Name + ":" + name // The repository may have a file of the same name.
		}
		found = append(found, valueFile{name: pattern.tree.Label(name), text: applicationset.Unmarked(text)})
	}

	return found
}

package build

import (
	"bytes"
	"errors"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// skipMarker makes Argo CD leave out any file that contains it.
const skipMarker = "+argocd:skip-file-rendering"

// anyExtensionOption makes Argo CD 3.6 and later read a selected file as YAML, whatever its extension is.
const anyExtensionOption = "disableExtensionFilter"

// ErrLinkCycle is the error that a file system returns for symbolic links that lead to each other.
var ErrLinkCycle = errors.New("the link leads into a cycle of links")

// RefusedFile is a file that makes Argo CD fail a whole directory source.
type RefusedFile struct {
	Problem
	// Uncertain is true if only Argo CD knows whether an ApplicationSet really generates this source.
	Uncertain bool
}

// unreadFolder is a subfolder that Argo CD skips, because the directory source does not set "recurse".
type unreadFolder struct {
	application *Resource
	// options is the "directory" field of the source.
	options map[string]any
}

// addDirectorySource adds the plain manifests that an Argo CD Application reads from a folder.
// The options are the "directory" field of the source, and provenance holds the cluster and the Application.
func (r *run) addDirectorySource(dir string, options map[string]any, provenance Resource) {
	application := provenance.AppliedBy
	options = r.supportedDirectoryOptions(options)

	err := fs.WalkDir(r.repository.files, dir, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == dir {
			return err
		}

		if !entry.IsDir() {
			isLink := entry.Type()&fs.ModeSymlink != 0
			r.addDirectoryFile(dir, name, isLink, options, provenance)
			return nil
		}
		if options["recurse"] != true {
			r.result.unreadFolders[name] = unreadFolder{application: application, options: options}
			return fs.SkipDir
		}
		return nil
	})
	if err != nil {
		r.reportObstacle(application.positionAt("spec"), provenance.BuiltBy, buildFailure(err))
	}
}

// supportedDirectoryOptions leaves out the options that the installed Argo CD does not have yet.
func (r *run) supportedDirectoryOptions(options map[string]any) map[string]any {
	isTooOld := r.options.AlwaysFiltersExtensions
	if options[anyExtensionOption] != true || isTooOld == nil || !isTooOld() {
		return options
	}

	supported := maps.Clone(options)
	delete(supported, anyExtensionOption)
	return supported
}

// addDirectoryFile adds one file of the directory source in dir, if Argo CD takes manifests from it.
func (r *run) addDirectoryFile(dir, name string, isLink bool, options map[string]any, provenance Resource) {
	application := provenance.AppliedBy
	if isExcluded(options, dir, name) {
		return
	}
	if application.inferred && r.options.Exclude(name) {
		return // The user's exclusion outweighs a guessed Application.
	}
	if !isIncluded(options, dir, name) {
		isCertain := !application.inferred && !applicationset.HasMark(values.StringAt(options, "include"))
		if isCertain {
			r.result.NotIncluded[name] = application
		}
		return
	}

	if strings.HasSuffix(name, ".jsonnet") {
		r.skipJsonnet(name, dir, options)
		return
	}
	if !passesExtensionFilter(options, name) {
		return
	}
	if accepted := r.checkDirectoryFile(name, isLink, provenance); !accepted {
		return
	}

	if r.canLeaveToCaller(dir, name, provenance.Cluster) {
		r.leaveToCaller(name, provenance)
	} else {
		r.addFile(name, provenance)
	}
}

// canLeaveToCaller reports whether the caller of Build reads a file anyway, so that recording its owner is enough.
// That works for one source per file. In a declared cluster, it only works for files that were named explicitly.
func (r *run) canLeaveToCaller(dir, name, cluster string) bool {
	if !isYAMLOrJSON(name) || r.result.fileHasOwner(name) || r.options.Exclude(name) {
		return false
	}
	if !r.isDeclared(cluster) && r.isRequested(dir) && !r.isHiddenFromCaller(name) {
		return true
	}
	return slices.Contains(r.options.Files, name) && !r.isRequested(name)
}

// isHiddenFromCaller reports whether a file lies in a chart or in a dot folder, which may be above the source's
// folder. The caller's search for manifests skips such folders, whereas Argo CD reads them.
func (r *run) isHiddenFromCaller(name string) bool {
	files := r.repository.files
	for dir := path.Dir(name); dir != "." && !slices.Contains(r.dirs, dir); dir = path.Dir(dir) {
		isChartTemplates := path.Base(dir) == "templates" && IsChart(files, path.Dir(dir))
		if r.isDotFolderOrChart(dir) || isChartTemplates {
			return true
		}
	}
	return false
}

// leaveToCaller records the Application of a file, and queues the builds of the file's resources that apply others.
func (r *run) leaveToCaller(name string, provenance Resource) {
	r.result.Files[name] = provenance
	r.markReached(name)

	for _, start := range r.startsByFile[name] {
		resource := provenance
		resource.Object = start.resource.Object
		resource.Inputs = start.resource.Inputs
		resource.origins = start.resource.origins
		r.enqueue(func() { r.follow(&resource) })
	}
}

// checkDirectoryFile returns whether Argo CD takes manifests from a file. It reports a file that fails the source.
func (r *run) checkDirectoryFile(name string, isLink bool, provenance Resource) (accepted bool) {
	source, err := r.repository.file(name)
	switch {
	case errors.Is(err, ErrLinkCycle):
		r.refuseFile(source, fileRejection{reason: ErrLinkCycle.Error(), line: 1}, provenance)
		return false
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, fs.ErrInvalid):
		return false // Argo CD skips a link that does not lead to a file.
	case err != nil && isLink && !errors.Is(err, errTooLarge):
		r.refuseFile(source, fileRejection{reason: "the link leads out of the repository", line: 1}, provenance)
		return false
	case err != nil:
		return true // The error is reported when the manifests are read.
	}

	content := UTF8(source.text)
	if bytes.Contains(content, []byte(skipMarker)) {
		r.result.Consumed[name] = true
		return false
	}

	// The cache only remembers accepted files, so a rejected file is always decoded here.
	var rejection *fileRejection
	key := memo.Sum("manifests of a directory", path.Ext(name), source.digest)
	accepted = r.repository.cache.Memo.Holds(key, func() bool {
		rejection = decodeAsArgoCD(name, content)
		return rejection == nil
	})
	if rejection != nil {
		r.refuseFile(source, *rejection, provenance)
	}
	return accepted
}

// refuseFile records that a file fails its directory source, unless Argo CD ignores the file.
func (r *run) refuseFile(source *file, rejection fileRejection, provenance Resource) {
	// A file that git-crypt has encrypted may be a manifest once it is unlocked.
	if rejection.isIgnored && !values.IsLocked(source.text) {
		return
	}

	r.recordGap(source.label)
	if !r.firstVisit("refused " + source.name) {
		return
	}

	problem := Problem{File: source.label, Line: rejection.line, Name: provenance.BuiltBy, Message: rejection.reason}
	r.result.Refused = append(r.result.Refused, RefusedFile{Problem: problem, Uncertain: provenance.AppliedBy.Assumed})
}

// DirectoryMayRead reports whether a directory source with the given options may read a file below its folder.
func DirectoryMayRead(options map[string]any, dir, name string) bool {
	// Jsonnet can import .jsonnet and .libsonnet files whatever the options say.
	if strings.HasSuffix(name, "sonnet") {
		return true
	}

	isReached := options["recurse"] == true || path.Dir(name) == dir
	if !isReached || !passesExtensionFilter(options, name) {
		return false
	}
	return values.Unknown(options) || isSelected(options, dir, name)
}

// ApplicationWithoutRecurse returns the nearest Application that would read a file if it set directory.recurse,
// and the folder of its source. The Application is nil if there is none.
func (r *Result) ApplicationWithoutRecurse(name string) (application *Resource, dir string) {
	for subfolder := path.Dir(name); subfolder != "." && subfolder != "/"; subfolder = path.Dir(subfolder) {
		unread, found := r.unreadFolders[subfolder]
		if !found {
			continue
		}

		sourceDir := path.Dir(subfolder)
		if !isSelected(unread.options, sourceDir, name) {
			return nil, ""
		}
		return unread.application, sourceDir
	}
	return nil, ""
}

// isSelected reports whether a file passes both the "include" and the "exclude" option of a directory source.
func isSelected(options map[string]any, dir, name string) bool {
	return isIncluded(options, dir, name) && !isExcluded(options, dir, name)
}

func isIncluded(options map[string]any, dir, name string) bool {
	pattern := values.StringAt(options, "include")
	return pattern == "" || matchesArgoGlob(pattern, dir, name)
}

func isExcluded(options map[string]any, dir, name string) bool {
	return matchesArgoGlob(values.StringAt(options, "exclude"), dir, name)
}

// matchesArgoGlob matches the path of a file below dir as Argo CD does. A star matches slashes too,
// so old/* matches old/deep/c.jsonnet.
func matchesArgoGlob(pattern, dir, name string) bool {
	hideSlashes := strings.NewReplacer("/", "\x00")
	relativeName := strings.TrimPrefix(name, dir+"/")
	return doublestar.MatchUnvalidated(hideSlashes.Replace(pattern), hideSlashes.Replace(relativeName))
}

func passesExtensionFilter(options map[string]any, name string) bool {
	return isYAMLOrJSON(name) || options[anyExtensionOption] == true
}

func isYAMLOrJSON(name string) bool {
	return isYAML(name) || strings.HasSuffix(name, ".json")
}

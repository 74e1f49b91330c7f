package build

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"iter"
	"path"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
	streams "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// skipMarker makes Argo CD leave out the file that has it anywhere.
const skipMarker = "+argocd:skip-file-rendering"

// ErrLinkCycle is the error of a file system for symbolic links that lead to each other.
var ErrLinkCycle = errors.New("the link leads into a cycle of links")

// RefusedFile is one that fails a directory source.
type RefusedFile struct {
	Problem
	// Uncertain says that only Argo CD knows whether the source exists as it is here.
	Uncertain bool
}

// addDirectory adds the files of a directory source. Those that the caller reads anyway stay with
// it, for one source and unless their cluster is declared.
func (r *run) addDirectory(dir string, options map[string]any, common Resource) {
	_, declared := r.objects.declared[common.Cluster]
	loose := !declared && r.wasAsked(dir)
	matches := func(option, name string) bool { return matchesOption(options, option, dir, name) }
	err := fs.WalkDir(r.repository.files, dir, func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil || name == dir:
			return err
		case entry.IsDir() && options["recurse"] != true:
			r.result.unreadFolders[name] = unreadFolder{common.AppliedBy, options}
			return fs.SkipDir
		case entry.IsDir(), matches("exclude", name), common.AppliedBy.inferred && r.options.Exclude(name):
		case values.StringAt(options, "include") != "" && !matches("include", name):
			if !common.AppliedBy.inferred && !applicationset.HasMark(values.StringAt(options, "include")) {
				r.result.NotIncluded[name] = common.AppliedBy
			}
		case strings.HasSuffix(name, ".jsonnet"):
			r.skipJsonnet(name, dir, options)
		case !isYAML(name) && !strings.HasSuffix(name, ".json"),
			!r.takes(name, entry.Type()&fs.ModeSymlink != 0, common):
		case r.result.Files[name].AppliedBy != nil, r.options.Exclude(name):
			r.addFile(name, common)
		case loose && !r.hiddenFromCaller(name), slices.Contains(r.options.Files, name) && !r.wasAsked(name):
			r.leaveToCaller(name, common)
		default:
			r.addFile(name, common)
		}

		return nil
	})
	if err != nil {
		r.stopped(common.AppliedBy.at("spec"), common.BuiltBy, obstacle{reason: err.Error(), cause: causeBuildFailed})
	}
}

// matchesOption reports whether include or exclude matches a file of a directory source. In these
// patterns a star matches slashes too.
func matchesOption(options map[string]any, option, dir, name string) bool {
	flat := strings.NewReplacer("/", "\x00")
	return doublestar.MatchUnvalidated(
		flat.Replace(values.StringAt(options, option)),
		flat.Replace(strings.TrimPrefix(name, dir+"/")),
	)
}

// DirectoryMayRead reports whether a directory source with some options may read a file below its folder.
func DirectoryMayRead(options map[string]any, dir, name string) bool {
	if strings.HasSuffix(name, "sonnet") { // Jsonnet imports files whatever the options say.
		return true
	}
	isReached := options["recurse"] == true || path.Dir(name) == dir
	isManifest := isYAML(name) || strings.HasSuffix(name, ".json")
	return isReached && isManifest && (values.Unknown(options) || isSelected(options, dir, name))
}

// isSelected reports whether include and exclude leave a file in a directory source.
func isSelected(options map[string]any, dir, name string) bool {
	isIncluded := values.StringAt(options, "include") == "" || matchesOption(options, "include", dir, name)
	return isIncluded && !matchesOption(options, "exclude", dir, name)
}

// unreadFolder is a subfolder of a directory source that does not recurse.
type unreadFolder struct {
	application *Resource
	options     map[string]any
}

// ApplicationWithoutRecurse returns the nearest Application that would read a file with directory.recurse, and its
// folder. It returns nil otherwise.
func (r *Result) ApplicationWithoutRecurse(name string) (application *Resource, dir string) {
	for below := path.Dir(name); below != "." && below != "/"; below = path.Dir(below) {
		folder, found := r.unreadFolders[below]
		if !found {
			continue
		}
		dir = path.Dir(below)
		if !isSelected(folder.options, dir, name) {
			return nil, ""
		}
		return folder.application, dir
	}
	return nil, ""
}

// leaveToCaller notes the Application of a file, and queues what the resources in it apply.
func (r *run) leaveToCaller(name string, common Resource) {
	r.result.Files[name] = common
	r.reach(name)
	for _, s := range r.inFile[name] {
		inner := common
		inner.Object = s.resource.Object
		inner.Inputs = s.resource.Inputs
		inner.origins = s.resource.origins
		r.queue = append(r.queue, func() { r.follow(&inner) })
	}
}

// hiddenFromCaller reports whether a file lies in a folder that a search for manifests leaves out,
// although Argo CD reads it. That folder may be above the source's own.
func (r *run) hiddenFromCaller(name string) bool {
	for at := path.Dir(name); at != "." && !slices.Contains(r.dirs, at); at = path.Dir(at) {
		isTemplates := path.Base(at) == "templates" && IsChart(r.repository.files, path.Dir(at))
		if strings.HasPrefix(path.Base(at), ".") || IsChart(r.repository.files, at) || isTemplates {
			return true
		}
	}
	return false
}

// takes reports whether Argo CD takes manifests from a file of a directory source, and notes a file
// that fails the whole source.
func (r *run) takes(name string, isLink bool, common Resource) bool {
	source, err := r.repository.file(name)
	switch {
	case errors.Is(err, ErrLinkCycle):
		r.refuse(source, decoded{problem: ErrLinkCycle.Error(), line: 1}, common)
		return false
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, fs.ErrInvalid): // Argo CD skips a link that leads to no file.
		return false
	case err != nil && isLink && !errors.Is(err, errTooLarge):
		r.refuse(source, decoded{problem: "the link leads out of the repository", line: 1}, common)
		return false
	case err != nil:
		return true
	}

	text := UTF8(source.text)
	if bytes.Contains(text, []byte(skipMarker)) {
		r.result.Consumed[name] = true
		return false
	}

	var found decoded
	if r.repository.cache.Memo.Holds(memo.Sum("manifests of a directory", path.Ext(name), source.digest), func() bool {
		found = decodeAsArgoCD(name, text)
		return found.problem == ""
	}) {
		return true
	}

	r.refuse(source, found, common)
	return false
}

func (r *run) refuse(source *file, found decoded, common Resource) {
	if found.ignored && !values.IsLocked(source.text) { // Once unlocked, it may be a manifest.
		return
	}

	r.gap(source.label)
	if r.first("refused " + source.name) {
		r.result.Refused = append(r.result.Refused, RefusedFile{
			Problem{
				File:    source.label,
				Line:    found.line,
				Name:    common.BuiltBy,
				Message: found.problem,
			}, common.AppliedBy.Assumed,
		})
	}
}

// decoded is what keeps Argo CD from using a file.
type decoded struct {
	// problem is empty for a file of manifests. Ignored says that Argo CD takes the file for
	// something else, and goes on.
	problem string
	line    int
	ignored bool
}

func decodeAsArgoCD(name string, text []byte) decoded {
	if strings.HasSuffix(name, ".json") {
		var object map[string]any
		if err := json.Unmarshal(text, &object); err != nil || object == nil {
			return decoded{problem: "the file is not one JSON object", line: 1}
		}
		return decoded{problem: notManifest(object), line: 1}
	}

	has := func(word string) bool { return bytes.Contains(text, []byte(word)) }
	ignored := !has("apiVersion:") || !has("kind:") || !has("metadata:")
	rest := text
	for document, err := range splitAsArgoCD(text) {
		if at := bytes.Index(rest, bytes.TrimSpace(document)); at >= 0 {
			rest = rest[at:]
		}

		line := 1 + bytes.Count(text[:len(text)-len(rest)], []byte("\n"))
		var object map[string]any
		if err == nil {
			document, err = values.YAMLToJSON(document)
		}

		switch {
		case err != nil:
			return decoded{"the file is not valid YAML", line, ignored}
		case json.Unmarshal(document, &object) != nil:
			return decoded{"the document is not a map", line, ignored}
		case object != nil && notManifest(object) != "":
			return decoded{notManifest(object), line, ignored && values.StringAt(object, "kind") == ""}
		}

		ignored = ignored && object == nil
	}

	return decoded{}
}

// splitAsArgoCD yields the documents of a file, which is a stream of JSON objects or else YAML.
func splitAsArgoCD(text []byte) iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		read := streams.NewYAMLReader(bufio.NewReader(bytes.NewReader(text))).Read
		if decoder := json.NewDecoder(bytes.NewReader(text)); streams.IsJSONBuffer(text) && isJSONStream(text) {
			read = func() (document []byte, err error) {
				err = decoder.Decode((*json.RawMessage)(&document))
				return document, err //nolint:wrapcheck // only its presence counts
			}
		}
		for {
			if document, err := read(); errors.Is(err, io.EOF) || !yield(document, err) || err != nil {
				return
			}
		}
	}
}

func isJSONStream(text []byte) bool {
	for decoder := json.NewDecoder(bytes.NewReader(text)); ; {
		if err := decoder.Decode(new(json.RawMessage)); err != nil {
			return errors.Is(err, io.EOF)
		}
	}
}

// notManifest says why an object cannot be applied, empty if it can.
func notManifest(object map[string]any) string {
	kind := values.StringAt(object, "kind")
	apiVersion := values.StringAt(object, "apiVersion")
	switch {
	case kind == "":
		return "the document has no kind"
	case strings.HasPrefix(apiVersion, "kustomize.config.k8s.io/") || (kind == types.KustomizationKind && apiVersion == ""):
		return "the kustomization file is taken for a manifest, since a directory source does not run Kustomize"
	}
	return ""
}

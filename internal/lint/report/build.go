package report

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"reflect"
	"regexp"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// BuiltObject is one object that a cluster gets, as it is printed. Fields may be added, never changed.
type BuiltObject struct {
	Cluster string `json:"cluster"`
	// AppliedBy is the Kustomization, HelmRelease, ResourceSet or Application, if one is known.
	AppliedBy *lint.Resource `json:"appliedBy,omitempty"`
	// Release is the name of the Helm release that renders it.
	Release string         `json:"release,omitempty"`
	Hook    string         `json:"hook,omitempty"`
	Object  map[string]any `json:"object"`

	// installs says that it is a resource that leads to other objects, which are listed by themselves.
	installs bool
}

// BuiltObjects returns the objects of a build, without their secrets unless showSecrets is set.
func BuiltObjects(built *lint.Built, showSecrets bool) []BuiltObject {
	entries := make([]*lint.Entry, len(built.Objects))
	for i, a := range built.Objects {
		entries[i] = a.Source.Entry
	}

	secrets := sync.OnceValue(func() values.Redactor { return lint.Secrets(entries...) })
	maskers := map[*lint.Entry]masker{}
	out := make([]BuiltObject, len(built.Objects))
	for i, a := range built.Objects {
		e := a.Source.Entry
		o := BuiltObject{Cluster: a.Destination, Hook: a.Hook, Object: a.Submitted.Object}
		declaresRelease := !a.Source.Rendered && e.Release != nil
		o.installs = tools.IsGitOpsResource(a.Submitted) || deploy.KindOf(a.Submitted) == flux.KindResourceSet || declaresRelease
		clean := func(text string) string { return text }
		if !showSecrets {
			if _, known := maskers[e]; !known {
				maskers[e] = maskerOf(e, secrets())
			}
			o.Object = maskers[e].object(o.Object)
			clean = maskers[e].Text
		}
		if by := a.Applier; by != nil {
			o.AppliedBy = &lint.Resource{
				APIVersion: by.GetAPIVersion(),
				Kind:       by.GetKind(),
				Namespace:  clean(by.GetNamespace()),
				Name:       clean(by.GetName()),
			}
		}
		if a.Source.Rendered {
			o.Release = clean(e.Release.Key.Name)
		}

		out[i] = o
	}

	return out
}

// masker masks the objects of one entry.
type masker struct {
	values.Redactor
	// checksums says that its values have a secret, which a checksum may cover.
	checksums bool
}

func maskerOf(e *lint.Entry, secrets values.Redactor) masker {
	m := masker{Redactor: secrets.With(lint.SecretValues(e))}
	if e.Release != nil {
		written := e.Release.Effective.Values()
		m.checksums = !reflect.DeepEqual(m.Value(nil, nil, written), any(written))
	}
	return m
}

func (m masker) object(content map[string]any) map[string]any {
	if m.checksums {
		content = diff.WithoutChecksums(content)
	}
	return m.Object(content)
}

// WriteBuiltJSON prints the objects with the findings that say what is missing.
func WriteBuiltJSON(w io.Writer, objects []BuiltObject, findings []Line) error {
	return WriteJSON(w, struct {
		Objects  []BuiltObject `json:"objects"`
		Findings []Line        `json:"findings"`
	}{objects, findings})
}

// WriteBuilt prints the objects as a stream of YAML documents.
func WriteBuilt(w io.Writer, objects []BuiltObject) error {
	for _, o := range objects {
		printf(w, "---\n")
		if err := o.write(w); err != nil {
			return err
		}
	}
	return nil
}

func (o BuiltObject) write(w io.Writer) error {
	if o.Cluster != "" {
		printf(w, "# Cluster: %s\n", oneLine(o.Cluster))
	}
	if o.AppliedBy != nil {
		printf(w, "# Applied by: %s\n", oneLine(o.AppliedBy.String()))
	}
	if o.Hook != "" {
		printf(w, "# Runs as: %s\n", oneLine(o.Hook))
	}
	return writeYAML(w, o.Object)
}

// BuiltFile is one object in the folder of its cluster.
type BuiltFile struct {
	Folder, Name string
	Content      []byte
}

// BuiltFiles gives each cluster a folder and each object a file. The names differ also where a file
// system ignores case.
func BuiltFiles(objects []BuiltObject) ([]BuiltFile, error) {
	folders := map[string]string{}
	taken := map[string]bool{}
	unique := func(parent, text string) string {
		base := safeName(text)
		name := base
		for n := 2; taken[parent+"/"+name]; n++ {
			name = fmt.Sprintf("%s_%d", base, n)
		}
		taken[parent+"/"+name] = true
		return name
	}
	out := make([]BuiltFile, len(objects))
	for i, o := range objects {
		if folders[o.Cluster] == "" {
			folders[o.Cluster] = unique("", o.Cluster)
		}
		var content bytes.Buffer
		if err := o.write(&content); err != nil {
			return nil, err
		}
		u := unstructured.Unstructured{Object: o.Object}
		folder := folders[o.Cluster]
		name := unique(folder, u.GetNamespace()+"_"+u.GetKind()+"_"+cmp.Or(u.GetName(), u.GetGenerateName()))
		out[i] = BuiltFile{Folder: folder, Name: name + ".yaml", Content: content.Bytes()}
	}

	return out, nil
}

var (
	unsafeInName = regexp.MustCompile(`[^a-z0-9._-]+`)
	// windowsDevice cannot be the name of a file, whatever its extension.
	windowsDevice = regexp.MustCompile(`^(con|prn|aux|nul|com\d|lpt\d)(\.|$)`)
)

// safeName returns one element of a path that is not hidden, is no option, and fits every common file system.
func safeName(text string) string {
	const maxLength = 200
	name := unsafeInName.ReplaceAllString(strings.ToLower(text), "_")
	name = strings.Trim(name[:min(len(name), maxLength)], "._-")
	if windowsDevice.MatchString(name) {
		return "_" + name
	}
	return cmp.Or(name, "cluster")
}
